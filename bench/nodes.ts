import type { ChildProcess } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { credentials } from '@grpc/grpc-js'
import { toAccountName } from '../src/access/account-name.js'
import type { MarketplaceClient } from '../src/client/marketplace-client.js'
import { MarketplaceBuilder } from '../src/compose/marketplace-builder.js'
import { quietly } from '../src/model/quietly.js'
import { CLIENT_CHANNEL_OPTIONS } from '../src/rpc/http2-window.js'
import { createServiceClient, type ServiceClients } from '../src/rpc/services.js'
import { Ed25519Signer } from '../src/trust/signer.js'
import { benchSigner } from './registration.js'

/** A node process, as test/chaos/process-cluster.mjs keeps it. */
export interface NodeProcess {
  readonly id: string
  readonly client: string
  /** Set if the node starts a gateway. */
  readonly gateway: string | undefined
  readonly folder: string
  /** Its data folder. */
  readonly data: string
  readonly child: ChildProcess | undefined
}

/** Node processes on free ports, as test/chaos/process-cluster.mjs starts them from what `make build` made. */
export interface NodeCluster {
  readonly nodes: readonly NodeProcess[]
  readonly endpoints: readonly string[]
  /** The command line of another build, for nodes that start from now on. */
  program: string | undefined
  start(): Promise<void>
  launch(node: NodeProcess): void
  ready(node: NodeProcess): Promise<void>
  kill(node: NodeProcess, signal?: NodeJS.Signals): Promise<void>
  leader(): Promise<NodeProcess>
  close(): Promise<void>
}

export type Registry = ServiceClients['ggen.marketplace.v1.RegistryService']

/** Files that are no part of the compiled tree. */
export function rootFile(path: string): string {
  return new URL(`../../${path}`, import.meta.url).href
}

/** @param settings environment of each node */
export async function makeCluster(
  settings: Readonly<Record<string, string>> = {},
  count = 3,
  { gateways = false } = {},
): Promise<NodeCluster> {
  const module = (await import(rootFile('test/chaos/process-cluster.mjs'))) as {
    ProcessCluster: {
      make(
        count: number,
        options: { settings: Readonly<Record<string, string>>; gateways: boolean },
      ): Promise<NodeCluster>
    }
  }
  return module.ProcessCluster.make(count, { settings, gateways })
}

/** The bare stub of a node: no retries, no signing, no checks. A load client must not be what is measured. */
export function registryOf(node: NodeProcess): Registry {
  return createServiceClient(
    'ggen.marketplace.v1.RegistryService',
    node.client,
    credentials.createInsecure(),
    CLIENT_CHANNEL_OPTIONS,
  )
}

/** Resident memory of a node, MiB. */
export function residentMib(node: NodeProcess): number {
  return memoryMib(node.child?.pid, 'VmRSS')
}

/** The most that it has been. */
export function peakMib(node: NodeProcess): number {
  return peakMibOf(node.child?.pid)
}

/** The same for any process. */
export function peakMibOf(pid: number | undefined): number {
  return memoryMib(pid, 'VmHWM')
}

/** The same without mapped files, whose pages the system takes back when it needs them. */
export function allocatedMib(node: NodeProcess): number {
  return memoryMib(node.child?.pid, 'RssAnon')
}

/** As {@link allocatedMib}, for a process and all its descendants. Mapped files would count the program once for each. */
export function allocatedByTreeMib(root: number | undefined): number {
  const processes = readdirSync('/proc')
    .filter(Number)
    .map((pid) => {
      // A process can end at any moment.
      const status = quietly(() => readFileSync(`/proc/${pid}/status`, 'utf8')) ?? ''
      return {
        pid: Number(pid),
        parent: Number(/^PPid:\s+(\d+)/m.exec(status)?.[1]),
        kib: Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1] ?? 0),
      }
    })
  const tree = processes.filter(({ pid }) => pid === root)
  // The loop also visits what it adds.
  for (const { pid } of tree) tree.push(...processes.filter(({ parent }) => parent === pid))
  return tree.reduce((sum, { kib }) => sum + kib, 0) / 1_024
}

/** @param field of /proc/PID/status */
export function memoryMib(pid: number | undefined, field: string): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(status)?.[1]) / 1_024
}

/** Processor time that a node has used since it started, ms. (Linux counts it in hundredths of a second.) */
export function processorMs(node: NodeProcess): number {
  return processorMsOf(node.child?.pid ?? 0)
}

/** The same for any process. */
export function processorMsOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) * 10
}

/** A client of the leader, as the admin of a registry that it claims. */
export async function claim(leader: NodeProcess): Promise<MarketplaceClient> {
  const client = new MarketplaceBuilder().withCluster([leader.client]).withIdentity(benchSigner).build()
  const secret = readFileSync(join(leader.data, 'claim-secret'), 'utf8').trim()
  await client.access.change(benchSigner, { action: 'claimRegistry', name: toAccountName('bench') }, secret)
  return client
}

/** Gives the admin of {@link claim} a token. */
export async function createToken(
  admin: MarketplaceClient,
  seed: Uint8Array,
  role: 'reader' | 'publisher',
  forMs = 3_600_000,
): Promise<void> {
  await admin.access.change(benchSigner, {
    action: 'createToken',
    name: toAccountName('bench'),
    publicKey: Ed25519Signer.fromSeed(seed).publicKey,
    role,
    scope: {},
    label: role,
    untilMs: Date.now() + forMs,
  })
}
