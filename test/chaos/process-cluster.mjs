// Three real node processes on free ports and folders of their own, for tests that kill them.
import { spawn } from 'node:child_process'
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { encryption, newBuilder } from './encryption.mjs'
import { FaultControl } from './fault-control.mjs'
import { makePrivate } from './identity.mjs'
import { freePorts, leaderOf, untilReady } from './node-facts.mjs'
import { PeerProxy } from './peer-proxy.mjs'

const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))
/** As `make cluster` starts them. */
const NODE_ENVIRONMENT = { MALLOC_ARENA_MAX: '2' }

export class ProcessCluster {
  /**
   * @param options `settings` are GGEN_MARKET_… variables; `library` is the fault library, without which disks and clocks are the
   * machine's; `proxied` puts a proxy before each peer port; `gateways`: each node serves npm and cargo; `volumes`, a disk for each node, instead of a
   * temporary folder; `hosts`, one of a {@link HostNetwork} for each node, instead of this machine; `readyMs`, how long a start may take
   */
  static async make(
    count = 3,
    { settings = {}, library, proxied = false, gateways = false, volumes, hosts = [], readyMs } = {},
  ) {
    const folder = mkdtempSync(join(tmpdir(), 'ggen-market-'))
    const ports = await freePorts(count * 5)
    const nodes = Array.from({ length: count }, (_, i) => {
      const id = `node-${i + 1}`
      const [client, peer, http, proxy, gateway] = [0, 1, 2, 3, 4].map((kind) =>
        addressAt(hosts[i], ports[i * 5 + kind]),
      )
      const volume = volumes?.[i]
      const home = join(folder, id)
      mkdirSync(home)
      return {
        id,
        client,
        peer,
        http,
        proxyAddress: proxied ? proxy : undefined,
        gateway: gateways ? gateway : undefined,
        folder: home,
        log: join(home, 'log'),
        data: join(volume?.data ?? home, 'data'),
        volume,
        host: hosts[i],
        control: library && new FaultControl(join(home, 'faults')),
        child: undefined,
      }
    })
    return new ProcessCluster(folder, nodes, {
      settings: { ...encryption?.settings('require'), ...settings },
      library,
      readyMs,
    })
  }

  constructor(folder, nodes, { settings, library, readyMs }) {
    this.folder = folder
    this.nodes = nodes
    this.settings = settings
    this.library = library
    this.readyMs = readyMs
    /** The command line of another build, for the nodes launched from now on. */
    this.program = undefined
    // Whatever ends this test, no node outlives it.
    process.once('exit', () => {
      for (const node of this.nodes) node.child?.kill('SIGKILL')
    })
  }

  get endpoints() {
    return this.nodes.map((node) => node.client)
  }

  /** At which the nodes reach this process. */
  hostAddress() {
    return '127.0.0.1'
  }

  dataFolder(node) {
    return node.data
  }

  /**
   * One more node, with an empty folder, that asks those there to be let in; not launched yet. `more` can name its `id`, its `host`, `settings` for it
   * alone, and those that it asks in `join`.
   */
  async another(more = {}) {
    const id = more.id ?? `node-${this.nodes.length + 1}`
    const [client, peer, http] = (await freePorts(3)).map((port) => addressAt(more.host, port))
    const folder = join(this.folder, id)
    mkdirSync(folder)
    const data = join(folder, 'data')
    const addresses = { client, peer, http, join: this.endpoints }
    const node = { id, ...addresses, folder, log: join(folder, 'log'), data, ...more }
    this.nodes.push(node)
    return node
  }

  launch(node) {
    if (node.child !== undefined) return
    const log = openSync(node.log, 'a')
    const founders = this.nodes.filter((member) => member.join === undefined)
    const members =
      node.join === undefined
        ? founders.flatMap((member) => [
            '--member',
            `${member.id}=${member.proxyAddress ?? member.peer},${member.client}`,
          ])
        : ['--join', node.join.join(',')]
    const listen = ['--listen', node.client, '--peer-listen', node.peer, '--http-listen', node.http]
    if (node.gateway !== undefined) listen.push('--gateway-listen', node.gateway)
    const identity = ['--node-id', node.id, '--data', node.data, '--cluster-token', 'process cluster']
    const faults = this.library && { LD_PRELOAD: this.library, NODE_FAULTS: node.control.path }
    const program = [process.execPath, this.program ?? join(root, 'dist/cli/main.js')]
    const [command, ...args] = [...(node.host?.enter ?? []), ...program, 'serve']
    const child = spawn(command, [...args, ...identity, ...listen, ...members], {
      stdio: ['ignore', log, log],
      env: { ...NODE_ENVIRONMENT, ...process.env, ...this.settings, ...node.settings, ...faults },
    })
    closeSync(log)
    node.child = child
    node.exited = new Promise((resolve) => child.once('exit', resolve))
  }

  async start() {
    for (const node of this.nodes) {
      if (node.proxyAddress !== undefined) node.proxy ??= await PeerProxy.listen(node.proxyAddress, node.peer)
      this.launch(node)
    }
    await Promise.all(this.nodes.map((node) => this.ready(node)))
    await makePrivate(this, newBuilder)
  }

  /** Resolves with the exit code, null where the signal itself ended it. */
  async kill(node, signal = 'SIGKILL') {
    const { child, exited } = node
    if (child === undefined) return undefined
    child.kill(signal)
    await exited
    node.child = undefined
    return child.exitCode
  }

  /** SIGTERM; returns when it has ended. */
  async stop(node) {
    const { child } = node
    await this.kill(node, 'SIGTERM')
    if (child !== undefined && child.exitCode !== 0)
      throw new Error(`${node.id} ended with ${child.exitCode ?? child.signalCode} on SIGTERM`)
  }

  pause(node) {
    node.child?.kill('SIGSTOP')
  }

  resume(node) {
    node.child?.kill('SIGCONT')
  }

  isRunning(node) {
    return node.child !== undefined && node.child.exitCode === null && node.child.signalCode === null
  }

  ready(node) {
    const gone = () => !this.isRunning(node)
    return untilReady(node, { gone, words: () => this.words(node), withinMs: this.readyMs })
  }

  /** The last lines of its log. */
  words(node, lines = 15) {
    return readFileSync(node.log, 'utf8').trimEnd().split('\n').slice(-lines).join('\n')
  }

  leader() {
    return leaderOf(this.nodes)
  }

  /** Breaks all connections that the others hold to this node, and refuses new ones. */
  cutSockets(node) {
    node.proxy.cut()
  }

  healNetwork(node) {
    node.proxy?.heal()
  }

  /** The disks forget what was not synced, the nodes run on them for aliveMs and die. */
  async cutPower(nodes, { flush, aliveMs = 0 }) {
    for (const { volume } of nodes) volume.cutPower({ flush })
    await pause(aliveMs)
    await Promise.all(nodes.map((node) => this.kill(node)))
    for (const { volume } of nodes) {
      volume.unmount()
      volume.mount()
    }
  }

  /** Ends every fault; nodes that do not run are left so. */
  heal() {
    for (const node of this.nodes) {
      node.control?.heal()
      this.resume(node)
      this.healNetwork(node)
      if (!this.isRunning(node)) node.child = undefined
    }
  }

  async close() {
    await Promise.all(this.nodes.map((node) => this.kill(node)))
    for (const node of this.nodes) {
      await node.proxy?.close()
      node.control?.close()
    }
    rmSync(this.folder, { recursive: true, force: true })
  }
}

function addressAt(host, port) {
  return `${host?.address ?? '127.0.0.1'}:${port}`
}
