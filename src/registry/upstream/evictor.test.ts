import { beforeEach, expect, test, vi } from 'vitest'
import { runFor, runUntil } from '../../../test/sim/run-until.js'
import { UPSTREAM } from '../../../test/sim/scripted-upstream.js'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { access, changes, realKey } from '../../../test/state/access.js'
import { NOON_MS, raise, register } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import {
  keepVersion,
  npmVersion,
  setNpmUpstream,
  upstreamCommand,
} from '../../../test/state/upstream-cache.js'
import type { AccessChange } from '../../access/access-change.js'
import { type CacheLimit, toNamePattern } from '../../access/upstream/upstream.js'
import type { Command } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { parsePackageRef } from '../../model/package-id.js'
import { silentLogger } from '../../runtime/logger.js'
import { MemoryMetrics } from '../../runtime/memory-metrics.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import type { UpstreamResponse } from '../../upstream/upstream-documents.js'
import { UpstreamFailure } from '../../upstream/upstream-failure.js'
import { cacheEntries, cacheUsage } from './cache-usage.js'
import { EVICTION_LIMITS, Evictor } from './evictor.js'
import { USE_LIMITS, VersionUses } from './version-uses.js'

const DAY_MS = 86_400_000
const down = new UpstreamFailure(UPSTREAM, 'no answer', { kind: 'unreachable' })

let simulated: SimClock
let replica: Replica
let days: number
let role: string
let isCutOff: boolean
let proposed: Command[]
let asked: string[]
/** What the upstream says in place of listing the cached version. */
let answers: Record<string, () => Promise<UpstreamResponse> | UpstreamResponse>
let metrics: MemoryMetrics
let evictor: Evictor
let uses: VersionUses

const nowMs = () => NOON_MS + days * DAY_MS + Math.floor(simulated.now)
const apply = (command: Command) => replica.apply(command, nowMs())
const change = (what: AccessChange) => apply(access(what, 'ada', { signedAtMs: nowMs() }))
const limit = (to: CacheLimit) => change({ action: 'setUpstreamCacheLimit', ...to })
const cached = async () => (await cacheEntries(replica.view(), nowMs())).map(({ name }) => name)
const stored = (name: string) => replica.view().upstreams.version(npmVersion(name)) as StoredVersion
const round = () => runUntil(simulated, evictor.run())
const listing = (hash: string, version = '1.0.0') =>
  ({ kind: 'document', document: new Uint8Array(), versions: [{ version, hash }] }) as const

async function keep(...names: readonly string[]): Promise<void> {
  for (const name of names) await apply(keepVersion(name))
}

beforeEach(async () => {
  simulated = new SimClock()
  ;[days, role, isCutOff, proposed, asked, answers] = [0, 'leader', false, [], [], {}]
  metrics = new MemoryMetrics()
  replica = await Replica.open()
  await apply(raise(3))
  await change(changes.claim('ada'))
  await change(setNpmUpstream())
  await keep('legacy')
  await apply(raise(4))
  const sim = simulated.forNode()
  const parts = {
    clock: { wallMs: nowMs, monotonicMs: () => sim.monotonicMs(), after: sim.after.bind(sim) },
    state: {
      applied: replica.machine,
      status: () => ({ role }),
      view: async () => replica.view(),
      async propose(command: Command) {
        if (isCutOff) throw new MarketplaceError({ reason: 'NO_LEADER', message: 'no leader', help: '' })
        proposed.push(command)
        return { result: await apply(command), index: replica.machine.appliedIndex }
      },
    },
    upstreamDocuments: {
      async find(_: unknown, name: string, options: object) {
        expect(options).toEqual({ isNew: true })
        asked.push(name)
        return answers[name]?.() ?? listing(name)
      },
    },
    random: { bytes: (count: number) => new Uint8Array(count) },
    logger: silentLogger,
    metrics,
  }
  evictor = new Evictor(parts as never)
  uses = new VersionUses(parts as never)
})

test('without a limit nothing is evicted, and with one the least recently used go first, as previewed', async () => {
  await keep('a', 'b', 'c')
  days = 1
  await apply(upstreamCommand({ used: [npmVersion('a')] }))
  await round()
  expect([asked, proposed]).toEqual([[], []])
  await limit({ sizeBytesMax: 200 })
  expect(await cacheUsage(replica.view(), nowMs())).toMatchObject([
    { upstream: 'public', cached: { versions: 4, bytes: 400 }, evictable: { versions: 2, bytes: 200 } },
  ])
  await round()
  expect(await cached()).toEqual(['c', 'a'])
  expect(await metrics.exportPrometheus()).toMatch(/upstream_cache_bytes 200.*upstream_evictions_total 2/s)
})

test('a version from before uses were recorded counts as used on the day on which that began', async () => {
  days = 500
  await limit({ unusedDaysMax: 90 })
  days += 90
  await keep('new')
  await round()
  expect(await cached()).toEqual(['legacy', 'new'])
  days++
  await round()
  expect(await cached()).toEqual(['new'])
})

test('what is pinned or cannot be fetched again stays, and the next version goes in its place', async () => {
  answers = {
    legacy: () => listing('legacy', '2.0.0'),
    gone: () => ({ kind: 'absent' }),
    changed: () => listing('other'),
    secret: () => ({ kind: 'absent', isDoubtful: true }),
    garbled: () => ({ kind: 'away', error: new UpstreamFailure(UPSTREAM, 'not JSON') }),
  }
  await keep('gone', 'changed', 'secret', 'garbled', 'pinned', 'ours', '@no/upstream', 'plain', 'newest')
  await change({ ...setNpmUpstream(), packages: [...'lgcspon'].map((each) => toNamePattern(`${each}*`)) })
  await change({ action: 'pinUpstreamPackages', packages: toNamePattern('pin*') })
  await change({ action: 'reserveNames', packages: toNamePattern('ours') })
  await limit({ sizeBytesMax: 900 })
  await round()
  expect(asked).toEqual([...Object.keys(answers), 'plain'])
  expect(await cached()).toEqual([...Object.keys(answers), 'pinned', 'ours', '@no/upstream', 'newest'])
  expect(Object.keys(answers).filter((name) => stored(name).withdrawn)).toEqual(['legacy', 'gone'])
  // The address of the upstream may have been wrong for a while.
  answers = {}
  await limit({ sizeBytesMax: 800 })
  await round()
  expect(stored('legacy')).toMatchObject({ withdrawn: false, evicted: true })
})

test.each<UpstreamResponse>([
  { kind: 'away', error: down },
  { ...listing('legacy'), staleBecause: down },
])(
  'an outage pauses eviction for that upstream alone, costs the others nothing, and is shown: $kind',
  async (answer) => {
    answers = { legacy: () => answer }
    await change(setNpmUpstream('partner', '@partner/*'))
    await keep('a', '@partner/old', '@partner/new')
    await limit({ sizeBytesMax: 100 })
    await round()
    await round()
    expect(asked).toEqual(['legacy', '@partner/old', 'legacy'])
    expect(await cached()).toEqual(['legacy', 'a', '@partner/new'])
    expect(replica.view().upstreams.pauses).toEqual([{ upstream: 'public', failure: down.message }])
    expect(proposed).toHaveLength(2)
    answers = {}
    await round()
    expect([await cached(), replica.view().upstreams.pauses]).toEqual([['@partner/new'], []])
  },
)

test('no upstream learns of a name that is reserved during a round', async () => {
  await keep('ours')
  answers.legacy = async () => {
    await change({ action: 'reserveNames', packages: toNamePattern('ours') })
    return listing('legacy')
  }
  await limit({ sizeBytesMax: 1 })
  await round()
  expect(asked).toEqual(['legacy'])
})

test('only the leader works: in batches, soon after a change of the limit, and then at intervals', async () => {
  await keep(...Array.from({ length: EVICTION_LIMITS.batchVersionsMax }, (_, at) => `p${at}`))
  role = 'follower'
  evictor.start()
  await limit({ sizeBytesMax: 1 })
  await runFor(simulated, 2 * EVICTION_LIMITS.lookMs)
  expect(asked).toEqual([])
  role = 'leader'
  await runFor(simulated, 2 * EVICTION_LIMITS.lookMs)
  expect(proposed.map((each) => each.type === 'upstream' && each.evicted?.ids.length)).toEqual([
    EVICTION_LIMITS.batchVersionsMax,
    1,
  ])
  await keep('later')
  await runFor(simulated, EVICTION_LIMITS.roundMs / 2)
  expect(await cached()).toEqual(['later'])
  await runFor(simulated, EVICTION_LIMITS.roundMs)
  expect(await cached()).toEqual([])
})

test('a node stops without waiting for an upstream', async () => {
  answers.legacy = () => new Promise(() => {})
  await limit({ sizeBytesMax: 1 })
  evictor.start()
  await runFor(simulated, 2 * EVICTION_LIMITS.lookMs)
  await runUntil(simulated, evictor[Symbol.asyncDispose]())
  expect([asked, proposed]).toEqual([['legacy'], []])
})

test('the downloads of a day are one write, which waits for the cluster', async () => {
  await keep('a')
  days = 1
  isCutOff = true
  for (const name of ['a', 'legacy', 'a']) uses.note(stored(name))
  await runFor(simulated, 2 * USE_LIMITS.gatherMs)
  isCutOff = false
  await runFor(simulated, 2 * USE_LIMITS.gatherMs)
  uses.note(stored('a'))
  await uses[Symbol.asyncDispose]()
  expect(proposed).toMatchObject([{ used: [npmVersion('a'), npmVersion('legacy')] }])
})

test('waiting uses and their batches have limits', async () => {
  const one = stored('legacy')
  vi.spyOn(replica, 'apply').mockResolvedValue({ type: 'ticked' })
  for (let at = 0; at <= USE_LIMITS.waitingVersionsMax; at++) uses.note({ ...one, name: `p${at}` })
  await uses[Symbol.asyncDispose]()
  expect(proposed).toHaveLength(USE_LIMITS.waitingVersionsMax / USE_LIMITS.batchVersionsMax)
})

test('a cached version that an own one replaces does not end the round', async () => {
  await keep('a')
  await apply(raise(6))
  await change({ action: 'unhidePackage', ref: parsePackageRef('legacy'), merge: true })
  const own = register('legacy@1.0.0', { verifiedKeys: [realKey('ada')], content: undefined })
  expect(await apply(own)).toMatchObject({ type: 'registered' })
  await limit({ sizeBytesMax: 1 })
  await round()
  expect([asked, await cached()]).toEqual([['a'], ['legacy']])
})
