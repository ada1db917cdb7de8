import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Client, credentials } from '@grpc/grpc-js'
import protobuf from 'protobufjs'
import { CLIENT_CHANNEL_OPTIONS } from '../src/rpc/http2-window.js'
import { rootFile } from './nodes.js'

const READY_MS = 30_000
const asIs = (bytes: Buffer): Buffer => bytes

/** Some etcd servers on this machine and a connection to their leader. Go builds the server, so the first start takes minutes. */
export class EtcdCluster {
  private constructor(
    private readonly folder: string,
    readonly processes: readonly ChildProcess[],
    private readonly client: Client,
  ) {}

  /** Returns undefined if Go is not installed. */
  static async start(servers = 3): Promise<EtcdCluster | undefined> {
    if (spawnSync('go', ['version']).status !== 0) return undefined
    const program = buildServer()
    const { freePorts } = (await import(rootFile('test/chaos/node-facts.mjs'))) as {
      freePorts(count: number): Promise<number[]>
    }
    const ports = await freePorts(servers * 2)
    const urls = ports.map((port) => `http://127.0.0.1:${port}`)
    const folder = mkdtempSync(join(tmpdir(), 'ggen-bench-etcd-'))
    const members = Array.from({ length: servers }, (_, i) => ({
      name: `etcd-${i + 1}`,
      client: urls[i] as string,
      peer: urls[servers + i] as string,
    }))
    const cluster = members.map(({ name, peer }) => `${name}=${peer}`).join(',')
    const processes = members.map(({ name, client, peer }) =>
      spawn(
        program,
        [
          '--name',
          name,
          '--data-dir',
          join(folder, name),
          '--log-level',
          'error',
          '--listen-client-urls',
          client,
          '--advertise-client-urls',
          client,
          '--listen-peer-urls',
          peer,
          '--initial-advertise-peer-urls',
          peer,
          '--initial-cluster',
          cluster,
          '--initial-cluster-state',
          'new',
        ],
        { stdio: ['ignore', 'ignore', 'inherit'] },
      ),
    )
    process.once('exit', () => {
      for (const child of processes) child.kill('SIGKILL')
      rmSync(folder, { recursive: true, force: true })
    })
    const address = await leaderOf(members.map(({ client }) => client.replace('http://', '')))
    return new EtcdCluster(
      folder,
      processes,
      new Client(address, credentials.createInsecure(), CLIENT_CHANNEL_OPTIONS),
    )
  }

  put(key: string, value: Uint8Array): Promise<Buffer> {
    return call(this.client, 'KV/Put', fields(Buffer.from(key), value))
  }

  /** Linearizable, as etcd reads by default. */
  get(key: string): Promise<Buffer> {
    return call(this.client, 'KV/Range', fields(Buffer.from(key)))
  }

  stop(): void {
    this.client.close()
    for (const child of this.processes) child.kill('SIGKILL')
    rmSync(this.folder, { recursive: true, force: true })
  }
}

function buildServer(): string {
  const program = fileURLToPath(rootFile('.build/etcd'))
  const cwd = fileURLToPath(rootFile('bench/etcd'))
  execFileSync('go', ['build', '-o', program, '.'], { cwd, stdio: ['ignore', 'inherit', 'inherit'] })
  return program
}

/** Waits for a leader. etcd names it in the answer to Maintenance/Status. */
async function leaderOf(addresses: readonly string[]): Promise<string> {
  const endMs = performance.now() + READY_MS
  while (performance.now() < endMs) {
    for (const address of addresses) {
      const client = new Client(address, credentials.createInsecure())
      try {
        const { header, leader } = STATUS.decode(
          await call(client, 'Maintenance/Status', Buffer.alloc(0)),
        ) as unknown as {
          header: { memberId: bigint }
          leader: bigint
        }
        if (String(leader) !== '0' && String(leader) === String(header.memberId)) return address
      } catch {
        // It is still starting.
      } finally {
        client.close()
      }
    }
    await pause(100)
  }
  throw new Error(`etcd has no leader after ${READY_MS / 1_000} s`)
}

/** Only what is read of it. */
const STATUS = protobuf
  .parse(
    `syntax = "proto3";
     message Header { uint64 cluster_id = 1; uint64 member_id = 2; }
     message Status { Header header = 1; uint64 leader = 4; }`,
  )
  .root.lookupType('Status')

/** A message whose first fields are these bytes. */
function fields(...values: readonly Uint8Array[]): Buffer {
  const writer = protobuf.Writer.create()
  values.forEach((value, at) => {
    writer.uint32(((at + 1) << 3) | 2).bytes(value)
  })
  return Buffer.from(writer.finish())
}

function call(client: Client, method: string, request: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(`/etcdserverpb.${method}`, asIs, asIs, request, (error, answer) =>
      error === null && answer !== undefined ? resolve(answer) : reject(error ?? new Error('no answer')),
    )
  })
}
