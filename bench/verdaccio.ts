import { execFileSync, spawn } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { rootFile } from './nodes.js'
import { stopProcess } from './stop-process.js'

const VERSION = '6.10.4'
/** It does not run on the oldest Node that this project supports. */
const NODE = `node-linux-${process.arch}`
const NODE_VERSION = '24'
const READY_MS = 60_000
/** As its documentation recommends for an uplink that gets many requests. */
const AGENT = { keepAlive: true, maxSockets: 40, maxFreeSockets: 10 }

export interface VerdaccioOptions {
  /** Folder with its packages. Default: an empty one. */
  readonly storage?: string
  /** Address of the registry that it asks for packages it does not have. */
  readonly uplink?: string
  /** File with a line of JSON for each request. */
  readonly log?: string
  /** Whether it has its pages, and the list of its own packages that they need. */
  readonly hasPages?: boolean
}

/** A running verdaccio. It ends with this process at the latest. */
export interface Verdaccio {
  readonly address: string
  stop(): Promise<void>
}

/** Starts verdaccio, another npm registry, on this machine. The first start installs it. */
export async function startVerdaccio(options: VerdaccioOptions = {}): Promise<Verdaccio> {
  const modules = install()
  const { freePorts } = (await import(rootFile('test/chaos/node-facts.mjs'))) as {
    freePorts(count: number): Promise<number[]>
  }
  const [port] = await freePorts(1)
  const folder = mkdtempSync(join(tmpdir(), 'ggen-bench-verdaccio-'))
  const settings = {
    storage: options.storage ?? join(folder, 'storage'),
    auth: { htpasswd: { file: join(folder, 'htpasswd') } },
    uplinks: options.uplink === undefined ? {} : { first: { url: options.uplink, agent_options: AGENT } },
    packages: {
      '**': {
        access: '$all',
        publish: '$all',
        unpublish: '$all',
        ...(options.uplink !== undefined && { proxy: 'first' }),
      },
    },
    max_body_size: '200mb',
    // It counts searches too, and refuses the hundreds that a bench sends.
    userRateLimit: { windowMs: 1_000, max: 1_000_000 },
    log:
      options.log === undefined
        ? { type: 'stdout', format: 'json', level: 'error' }
        : { type: 'file', path: options.log, format: 'json', level: 'http' },
    web: { enable: options.hasPages ?? false },
  }
  // JSON is YAML as well.
  const file = join(folder, 'config.yaml')
  writeFileSync(file, JSON.stringify(settings))
  const args = [join(modules, 'verdaccio/bin/verdaccio'), '--config', file, '--listen', `127.0.0.1:${port}`]
  const child = spawn(join(modules, NODE, 'bin/node'), args, { stdio: ['ignore', 'ignore', 'inherit'] })
  const stop = () => stopProcess(child)
  process.once('exit', () => {
    child.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  })
  const address = `http://127.0.0.1:${port}`
  for (const endMs = Date.now() + READY_MS; Date.now() < endMs; await pause(200))
    if ((await fetch(`${address}/-/ping`).catch(() => undefined))?.ok) return { address, stop }
  throw new Error('verdaccio did not start')
}

/** @returns the folder of its modules */
function install(): string {
  const folder = fileURLToPath(rootFile('.build/verdaccio'))
  const modules = join(folder, 'node_modules')
  if (!existsSync(join(modules, NODE, 'bin/node'))) {
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'package.json'), '{"private":true}')
    const packages = [`verdaccio@${VERSION}`, `${NODE}@${NODE_VERSION}`]
    execFileSync(
      'npm',
      ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', ...packages],
      {
        cwd: folder,
        stdio: ['ignore', 'ignore', 'inherit'],
      },
    )
  }
  return modules
}
