// Clusters with failures, and the alerts that these must fire. Failures that do not disturb each other share a cluster.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { ClassicLevel } from 'classic-level'
import { keys } from '../../dist/state/key-layout.js'
import { seal, unseal } from '../../dist/state/stored-value.js'
import { buildFaultLibrary } from '../chaos/fault-control.mjs'
import { LoopVolume } from '../chaos/loop-volume.mjs'
import { root } from './prometheus.mjs'
import { download } from './traffic.mjs'

/** So much space stays free on the disk that is nearly full. */
const LEFT_BYTES = 40 * 1024 * 1024

/** At a time. So a member with a slow disk is soon far behind. */
const WRITES = 32

/** Elections begin after 4 s instead of 0.4 s: on a busy machine, a late node is not a failure. */
const PATIENT = { GGEN_MARKET_RAFT_TICK_MS: '500' }

/** At SIGUSR2, a node throws an error that nobody catches. */
const STRAY_ERROR = `process.on('SIGUSR2', () => { throw new Error('provoked') })`

const inNode = (code) => ({ NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(code)}` })

/** Waits for nodes again if they are not ready within a minute: nine of them share this machine. */
export async function patiently(start, tries = 10) {
  for (let left = tries - 1; ; left--)
    try {
      return await start()
    } catch (error) {
      if (left === 0) throw error
    }
}

/** Removes the package files of all nodes, so that none can send them to another. */
function loseFiles(cluster) {
  for (const node of cluster.nodes) {
    const folder = join(cluster.dataFolder(node), 'blobs')
    const shards = readdirSync(folder).filter((name) => /^[0-9a-f]{2}$/.test(name))
    for (const shard of shards)
      for (const file of readdirSync(join(folder, shard))) rmSync(join(folder, shard, file))
  }
}

/** Changes the running hash of the state of a node that is down, as one wrongly applied entry would have done. */
async function alterState(dataFolder) {
  const state = join(dataFolder, readFileSync(join(dataFolder, 'CURRENT'), 'utf8').trim())
  const level = new ClassicLevel(state, { keyEncoding: 'view', valueEncoding: 'view' })
  const key = keys.applied()
  // It ends with the hash.
  const body = unseal(key, await level.get(key)).slice()
  body[body.length - 1] ^= 1
  await level.put(key, seal(key, body), { sync: true })
  await level.close()
}

/** Writes without a pause, many calls at a time, and asks for a lost package file between the writes. */
async function insist({ client, signer, begun }, signal) {
  const lost = await begun
  const { id } = lost
  while (!signal.aborted) {
    const writes = Array.from({ length: WRITES }, () => client.yank(id, 'again and again', signer))
    await Promise.allSettled(writes)
    await download(client, lost).catch(() => {})
  }
}

/** Stops a node for 0.3 s again and again, as a limit of its processor time does. */
async function throttle(cluster, node, signal) {
  while (!signal.aborted) {
    cluster.pause(node)
    await pause(300)
    cluster.resume(node)
    await pause(300)
  }
}

/**
 * `provoke` gets the cluster, its traffic, `until(alert)`, which waits for an alert, and `signal`, which ends it. It ends by itself if there
 * are no `alerts`.
 */
export const FAILURES = [
  {
    name: 'ailing',
    alerts: [
      'GgenMarketPackagesMissing',
      'GgenMarketDiskFilling',
      'GgenMarketClockWrong',
      'GgenMarketStrayErrors',
      'GgenMarketSearchBehind',
      'GgenMarketBackupOld',
      'GgenMarketCertificateEnds',
      'GgenMarketEventLoopSlow',
      'GgenMarketDiskSlow',
      'GgenMarketMemberBehind',
    ],
    encrypted: true,
    // No backup and no search: a search makes the nodes update their index.
    backup: false,
    searches: false,
    settings: { ...PATIENT, GGEN_MARKET_SEARCH_COMMIT_MS: '600000', ...inNode(STRAY_ERROR) },
    prepare() {
      const folder = mkdtempSync(join(tmpdir(), 'ggen-failures-'))
      return { folder, library: buildFaultLibrary(folder), volumes: [LoopVolume.make(folder, 'small')] }
    },
    cleanUp({ folder, volumes }) {
      for (const volume of volumes) volume.close()
      rmSync(folder, { recursive: true, force: true })
    },
    async provoke({ cluster, traffic, certificates, signal }) {
      const [first, second, third] = cluster.nodes
      loseFiles(cluster)
      await patiently(() => traffic.client.transferLeadership(first.id))
      const renew = ['cluster', 'certificates', certificates.folder, '--renew', '--days', '10']
      execFileSync(process.execPath, [join(root, 'dist/cli/main.js'), ...renew], { stdio: 'ignore' })
      const fillerBytes = first.volume.freeBytes - LEFT_BYTES
      execFileSync('fallocate', ['-l', String(fillerBytes), join(first.volume.path, 'filler-0')])
      first.child.kill('SIGUSR2')
      second.control.clockOffsetMs(3_600_000)
      third.control.syncDelayMs(40_000)
      await Promise.all([throttle(cluster, second, signal), insist(traffic, signal)])
    },
  },
  {
    name: 'failing',
    settings: PATIENT,
    alerts: [
      'GgenMarketElections',
      'GgenMarketRestarts',
      'GgenMarketStateDiffers',
      'GgenMarketNodeOut',
      'GgenMarketNodeDown',
      'GgenMarketMemberSilent',
      'GgenMarketNoQuorum',
    ],
    async provoke({ cluster, until }) {
      const leader = await patiently(() => cluster.leader())
      const [node, other] = cluster.nodes.filter((each) => each !== leader)
      await cluster.stop(node)
      await alterState(cluster.dataFolder(node))
      cluster.launch(node)
      await until('GgenMarketStateDiffers')
      await until('GgenMarketNodeOut')

      await cluster.kill(node)
      await until('GgenMarketNodeDown')
      await until('GgenMarketMemberSilent')
      for (let starts = 0; starts < 4; starts++) {
        cluster.launch(node)
        await patiently(() => cluster.ready(node))
        // Prometheus has to see each start.
        await pause(20_000)
        await cluster.kill(node)
      }
      cluster.launch(node)
      await until('GgenMarketRestarts')

      for (let hung = 0; hung < 5; hung++) {
        const hanging = await patiently(() => cluster.leader())
        cluster.pause(hanging)
        await pause(12_000)
        cluster.resume(hanging)
        await pause(17_000)
      }
      await until('GgenMarketElections')
      await Promise.all([node, other].map((each) => cluster.kill(each)))
    },
  },
  {
    name: 'alone',
    settings: PATIENT,
    alerts: ['GgenMarketCallsFail'],
    async provoke({ cluster }) {
      const [, ...others] = cluster.nodes
      await Promise.all(others.map((each) => cluster.kill(each)))
    },
  },
  {
    name: 'unadvised',
    settings: PATIENT,
    alerts: ['GgenMarketAdvisoriesOld'],
    prepare() {
      const folder = mkdtempSync(join(tmpdir(), 'ggen-failures-'))
      return { folder, library: buildFaultLibrary(folder), volumes: [] }
    },
    cleanUp({ folder }) {
      rmSync(folder, { recursive: true, force: true })
    },
    async provoke({ cluster }) {
      const env = {
        GGEN_MARKET_HOME: join(cluster.folder, 'home'),
        GGEN_MARKET_ENDPOINTS: cluster.endpoints.join(','),
      }
      const market = (args, input) =>
        execFileSync(process.execPath, [join(root, 'dist/cli/main.js'), ...args], { env, input })
      market(['access', 'claim', 'ada', '--data', cluster.dataFolder(cluster.nodes[0])])
      market(['access', 'mode', 'open'])
      const affected = [{ package: { ecosystem: 'npm', name: 'weak' }, versions: ['1.0.0'] }]
      market(
        ['import', 'advisories', '-'],
        JSON.stringify({ id: 'TEST-1', modified: '2026-01-01T00:00:00Z', affected }),
      )
      await pause(60_000)
      for (const node of cluster.nodes) node.control.clockOffsetMs(4 * 86_400_000)
    },
  },
  { name: 'healthy', settings: PATIENT, alerts: [], encrypted: true, watchS: 420 },
]
