import { beforeEach, describe, expect, test } from 'vitest'
import { runFor } from '../../../test/sim/run-until.js'
import { SimClock, type SimNodeClock } from '../../../test/sim/sim-clock.js'
import { access, changes } from '../../../test/state/access.js'
import { configuration, NOON_MS, raise, requestId, sha256 } from '../../../test/state/history.js'
import { imageCommands, type ManifestParts } from '../../../test/state/image-commands.js'
import { Replica } from '../../../test/state/replica.js'
import { downloadsOf, removeRule, setCleanup, setRule } from '../../../test/state/retention.js'
import type { AccessChange } from '../../access/access-change.js'
import { type CleanupConditions, NO_CLEANUP } from '../../access/image-rules.js'
import { parsePolicyScope } from '../../access/policy-scope.js'
import type { CleanupCommand, Command } from '../../model/command.js'
import { clusterVersionOf, decodeCommand, encodeCommand } from '../../model/command-codec.js'
import type { ImageTag } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { HistoryId } from '../../model/node-id.js'
import type { Flush } from '../../node/replicated-state.js'
import { silentLogger } from '../../runtime/logger.js'
import { imageEventOf } from '../../trust/transparency/image-event.js'
import { decodeEvent } from '../../trust/transparency/registry-event.js'
import { previewCleanup } from './cleanup-preview.js'
import { ImageCleaner } from './image-cleaner.js'

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const SOON_MS = 3_000

let simulated: SimClock
let replica: Replica
let proposed: CleanupCommand[]
let onLanded: ((flush: Flush) => void) | undefined
let beforeProposal: (() => Promise<unknown>) | undefined
let names: Set<string>

const nowMs = () => NOON_MS + Math.floor(simulated.now)
const web = imageCommands('acme/web', 'anna', nowMs)
const tagAbout = (name: string, suffix = '') => `sha256-${sha256(name)}${suffix}`

/** Returns the reason of a refusal, or `ok`. */
async function apply(command: Command): Promise<string> {
  const after = replica.machine.appliedIndex
  const result = await replica.apply(command, nowMs())
  await using view = replica.view()
  onLanded?.({ after, through: after + 1, changes: (await view.changes.after(after, 1)) as Flush['changes'] })
  return result.type === 'refused' ? result.reason : 'ok'
}

const sign = (change: AccessChange, by = 'anna') => apply(access(change, by, { signedAtMs: nowMs() }))
const immutable = (scope: string, ...immutableTags: string[]) =>
  ({ action: 'setPolicy', namespace: parsePolicyScope(scope), immutableTags }) as const

async function push(name: string, parts: ManifestParts = {}, to = web): Promise<void> {
  names.add(name)
  for (const blob of parts.blobs ?? []) await apply(to.link(blob))
  expect(await apply(to.put(name, parts))).toBe('ok')
}

async function pushTagged(...tags: string[]): Promise<void> {
  for (const tag of tags) await push(tag, { tags: [tag] })
}

const rows = () => replica.view().images.in(web.ref)
const manifests = () => [...names].filter((name) => rows().manifest(sha256(name))).join(' ')
const tags = async (of = web) =>
  (await replica.view().images.tags(of.ref, undefined, 999)).map(({ tag }) => tag).join(' ')

function parts(sim = simulated.forNode()) {
  const clock = { wallMs: nowMs, monotonicMs: () => sim.monotonicMs(), after: sim.after.bind(sim) }
  const state = {
    status: () => ({ role: 'leader', term: 1 }),
    view: async () => replica.view(),
    onLanded(listener: typeof onLanded) {
      onLanded = listener
      return () => {}
    },
    async propose(command: CleanupCommand) {
      proposed.push(command)
      await beforeProposal?.()
      await apply(command)
    },
  }
  return {
    state,
    clock,
    random: { bytes: (count: number) => new Uint8Array(count) },
    logger: silentLogger,
  } as never
}

function startLeader(): SimNodeClock {
  const clock = simulated.forNode()
  new ImageCleaner(parts(clock)).start()
  return clock
}

async function clean(conditions: Partial<CleanupConditions>): Promise<void> {
  expect(await sign(setCleanup('old', conditions))).toBe('ok')
  await runFor(simulated, SOON_MS)
}

/** As a leader would that has looked long ago. */
const propose = (given: Partial<CleanupCommand>) =>
  apply({
    type: 'cleanup',
    requestId: requestId(0),
    ref: web.ref,
    rule: 'old',
    lastTags: [],
    removals: [],
    expired: [],
    links: [],
    ...given,
  })
const tagged = (tag: string, name = tag) => ({ tag: tag as ImageTag, digest: sha256(name) })

beforeEach(async () => {
  ;[simulated, proposed, onLanded, names] = [new SimClock(), [], undefined, new Set()]
  beforeProposal = undefined
  replica = await Replica.open()
  await replica.apply(raise(4))
  await sign(changes.claim('anna'))
})

describe('the leader', () => {
  let clock: SimNodeClock
  beforeEach(() => {
    clock = startLeader()
  })

  test('follows a retention rule only if that names tags, and as long as it does', async () => {
    await apply(raise(5))
    await pushTagged('pr-1', 'pr-2', 'v1')
    await sign(setRule('old', { keepLast: 1 }))
    await runFor(simulated, SOON_MS)
    expect(await tags()).toBe('pr-1 pr-2 v1')
    expect(await sign(setRule('old', { keepLast: 1, tags: ['pr-*'] }))).toBe('ok')
    await runFor(simulated, SOON_MS)
    expect(await tags()).toBe('pr-2 v1')
    await sign(setRule('old', { keepLast: 1 }))
    await pushTagged('pr-3')
    await runFor(simulated, SOON_MS)
    expect(await tags()).toBe('pr-2 pr-3 v1')
    // The condition for versions says nothing about tags, so all of them would go.
    expect(await sign(setRule('old', { versions: ['*-rc*'], tags: ['*'] }))).toBe('INVALID_ARGUMENT')
  })

  test('follows the default of the registry only in a namespace without any rule of its own', async () => {
    await apply(raise(5))
    await pushTagged('pr-1', 'pr-2')
    await sign(setRule('own', { keepLast: 5 }))
    await sign(setRule('old', { keepLast: 1, tags: ['*'] }, '*'))
    await runFor(simulated, SOON_MS)
    await propose({ lastTags: ['pr-2' as ImageTag], removals: [tagged('pr-1')] })
    expect(await tags()).toBe('pr-1 pr-2')
    await sign(removeRule('own'))
    await runFor(simulated, HOUR_MS + SOON_MS)
    expect(await tags()).toBe('pr-2')
  })

  test('ranks an import from the future as pushed now, and a new push clears its tombstone', async () => {
    await apply(raise(5))
    await apply({ ...web.put('ahead', { tags: ['ahead'] }), createdAtMs: nowMs() + DAY_MS })
    await pushTagged('own')
    await clean({ keepLast: 1 })
    expect(await tags()).toBe('own')
    expect(rows().tombstone('ahead' as ImageTag)).toEqual({ digest: sha256('ahead'), rule: 'old' })
    await pushTagged('ahead')
    expect(rows().tombstone('ahead' as ImageTag)).toBeUndefined()
  })

  test('has no timer in a registry without images', async () => {
    await clean({ keepLast: 1 })
    expect([clock.pending, proposed]).toEqual([0, []])
  })

  test('keeps the last pushed tags, within seconds of a rule or a push', async () => {
    await pushTagged('latest', 'a', 'b', 'c', 'a')
    await clean({ keepLast: 2 })
    expect([await tags(), manifests()]).toEqual(['a c latest', 'latest a c'])
    await pushTagged('d')
    await runFor(simulated, SOON_MS)
    expect(await tags()).toBe('a d latest')
    await runFor(simulated, 2 * HOUR_MS)
    expect(proposed).toHaveLength(2)
  })

  test('looks again if one of the last tags went before its command arrived', async () => {
    await clean({ keepLast: 2 })
    await pushTagged('a', 'b', 'c', 'd')
    beforeProposal = () => apply(web.untag('d'))
    await runFor(simulated, SOON_MS)
    expect(await tags()).toBe('b c')
  })

  test('obeys the patterns, and no rule for packages or of another namespace', async () => {
    const others = ['acme/tools/web', 'acme/tools/db', 'other/tools/web'].map((name) =>
      imageCommands(name, 'anna', nowMs),
    )
    for (const to of [web, ...others]) await push('a', { tags: ['pr-1', 'pr-2', 'v1', 'latest'] }, to)
    await sign(setRule('all', { versions: ['v*'], releases: true }))
    await clean({ repositories: ['tools/*', '!*/db'], tags: ['pr-*', '!pr-2', 'latest'] })
    const all = 'latest pr-1 pr-2 v1'
    expect(await Promise.all([web, ...others].map(tags))).toEqual([all, 'pr-2 v1', all, all])
  })

  test('removes with an image what only it needs: platforms, referrers and signatures, as the preview says', async () => {
    await push('amd', { blobs: ['base', 'own layer'] })
    await push('shared', { blobs: ['base'] })
    await push('pinned', { tags: ['latest'] })
    await push('old', { manifests: ['amd', 'shared', 'pinned'], tags: ['v1'] })
    await push('new', { manifests: ['shared'], tags: ['v2'] })
    await push('sbom', { subject: 'amd' })
    await push('proof', { subject: 'sbom' })
    await push('fallback', { manifests: ['sbom'], tags: [tagAbout('amd')] })
    for (const name of ['old', 'new', 'elsewhere'])
      await push(`${name}.sig`, { tags: [tagAbout(name, '.sig')] })
    const bytes = rows().repository()?.bytes ?? 0
    const preview = await previewCleanup(
      parts(),
      web.ref.namespace,
      { ...NO_CLEANUP, rule: 'x', keepLast: 1 },
      {},
    )
    await clean({ keepLast: 1 })
    expect(manifests()).toBe('shared pinned new new.sig elsewhere.sig')
    expect(preview).toMatchObject({
      tagCount: 3,
      manifestCount: 6,
      sizeBytes: bytes - (rows().repository()?.bytes ?? 0),
    })
    expect(Object.fromEntries(preview.kept.map(Object.values))).toEqual({
      latest: 1,
      keepLast: 1,
      referrer: 2,
    })
    await clean({ tags: ['sha256-*'] })
    expect(manifests()).toBe('shared pinned new new.sig')
    for (const command of proposed) {
      expect(clusterVersionOf(encodeCommand(command))).toBe(4)
      expect(decodeCommand(encodeCommand(command))).toEqual(command)
    }
  })

  test('leaves an untagged manifest an hour for its index, which even then brings it back', async () => {
    await push('subject', { tags: ['v1'] })
    await push('referrer', { subject: 'subject' })
    await push('child', { blobs: ['layer'] })
    await runFor(simulated, LIMITS.untaggedManifestMs - 2 * SOON_MS)
    await clean({ untagged: true })
    expect(manifests()).toBe('subject referrer child')
    await runFor(simulated, HOUR_MS)
    expect(manifests()).toBe('subject referrer')
    await push('index', { manifests: ['child'], tags: ['v2'] })
    await runFor(simulated, 2 * DAY_MS)
    expect([manifests(), rows().link(sha256('layer'))?.manifests]).toEqual([
      'subject referrer child index',
      1,
    ])
  })

  test('leaves what was pushed by digest since its tag or index was', async () => {
    for (const name of ['again', 'once']) await push(name)
    for (let times = 0; times < 2; times++) {
      await push('once')
      await push('index', { manifests: ['again', 'once'], tags: ['v1'] })
    }
    await pushTagged('v2')
    for (const name of ['again', 'v2']) await push(name)
    await clean({ tags: ['v*'] })
    expect([await tags(), manifests()]).toEqual(['', 'again v2'])
  })

  test('counts age from the last push, and a pull of one platform for its index', async () => {
    await push('arm')
    await push('index', { manifests: ['arm'], tags: ['multi'] })
    await pushTagged('pulled', 'unused', 'repushed')
    await runFor(simulated, 5 * DAY_MS)
    await clean({ notPulledDays: 2, olderThanDays: 3 })
    await runFor(simulated, DAY_MS)
    expect(proposed).toEqual([])
    await apply({ ...downloadsOf(1, []), digests: ['arm', 'pulled'].map(sha256) })
    await pushTagged('repushed')
    await runFor(simulated, 2 * DAY_MS)
    expect(await tags()).toBe('multi pulled repushed')
    await runFor(simulated, DAY_MS - 2 * HOUR_MS)
    expect(await tags()).toBe('repushed')
    await runFor(simulated, 4 * HOUR_MS)
    expect(await tags()).toBe('')
  })

  test('leaves nothing of abandoned blobs and expired manifests after a day, without any rule', async () => {
    await apply(web.link('abandoned'))
    await push('a', { blobs: ['layer'], tags: ['a'] })
    await clean({ tags: ['a'] })
    await sign(removeRule('old'))
    await runFor(simulated, LIMITS.unusedLinkMs - HOUR_MS)
    expect(rows().repository()?.otherRows).toBe(3)
    await runFor(simulated, 3 * HOUR_MS)
    expect(rows().repository()).toBeUndefined()
    expect(
      ['abandoned', 'a', 'layer'].filter((each) => replica.view().blobs.isReferenced(sha256(each))),
    ).toEqual([])
  })

  test('splits a large removal into bounded entries', async () => {
    const all = Array.from({ length: LIMITS.cleanupRemovalsMax + 1 }, (_, at) => `t${at}`)
    while (all.length > 0) await push('a', { tags: all.splice(-LIMITS.pushedTagsMax) })
    await clean({ tags: ['t*'] })
    expect([proposed.map(({ removals }) => removals.length), manifests()]).toEqual([[100, 1], ''])
  })

  test('finds the last tags among more than it reads at once', async () => {
    const all = Array.from({ length: 600 }, (_, at) => `t${at}`)
    await pushTagged('z')
    while (all.length > 0) await push('a', { tags: all.splice(-LIMITS.pushedTagsMax) })
    await pushTagged('a1', 'z1')
    await clean({ keepLast: 2 })
    expect(await tags()).toBe('a1 z1')
  })

  test('gives each manifest with very many blobs an entry, and apply would stop after one', async () => {
    await apply(web.link('layer'))
    const blobs = Array.from({ length: LIMITS.cleanupRowsMax }, () => 'layer')
    for (const name of ['a', 'b', 'c']) await apply(web.put(name, { blobs, tags: [name] }))
    await sign(setCleanup('old', { tags: ['a', 'b', 'c'] }))
    await propose({ removals: [tagged('a'), tagged('b')] })
    expect(await tags()).toBe('b c')
    await runFor(simulated, SOON_MS)
    expect([await tags(), proposed.length]).toEqual(['', 2])
  })

  test('waits for an admin after a restore', async () => {
    await clean({ keepLast: 1 })
    await pushTagged('a', 'b')
    await replica.configure({ ...configuration(), historyId: 'b3'.repeat(16) as HistoryId })
    await runFor(simulated, SOON_MS)
    await propose({ lastTags: ['b' as ImageTag], removals: [tagged('a')] })
    expect(await tags()).toBe('a b')
    await sign({ action: 'confirmTokens' })
    await runFor(simulated, SOON_MS)
    expect(await tags()).toBe('b')
  })
})

describe('apply', () => {
  test('checks the last tags, the digest and the rule again', async () => {
    await pushTagged('a', 'b', 'c', 'latest')
    await clean({ keepLast: 2 })
    const remove = (last: string, given: Partial<CleanupCommand> = {}) =>
      propose({ lastTags: last.split(' ') as ImageTag[], removals: [tagged('a')], ...given })
    for (const last of ['b', 'b b', 'b gone', 'b latest', 'a b']) await remove(last)
    await remove('b c', { rule: 'other' })
    await remove('b c', {
      removals: [tagged('a', 'b'), { digest: sha256('a') }, { ...tagged('a'), follows: sha256('b') }],
    })
    expect(await tags()).toBe('a b c latest')
    await remove('b c')
    await remove('b c')
    expect(await tags()).toBe('b c latest')
  })

  test('takes no blob or manifest before its day is over', async () => {
    await push('a', { blobs: ['layer'], tags: ['a'] })
    await push('b', { blobs: ['used'] })
    await clean({ tags: ['a'] })
    await propose({ removals: [tagged('a')] })
    const all = { expired: ['a', 'b'].map(sha256), links: ['layer', 'used'].map(sha256) }
    await runFor(simulated, LIMITS.unusedLinkMs)
    await propose(all)
    expect(rows().repository()).toMatchObject({ manifests: 1, otherRows: 3 })
    await runFor(simulated, 10)
    await propose(all)
    expect(rows().repository()).toMatchObject({ manifests: 1, otherRows: 1 })
  })

  test('lets the next leader finish an image, but not take a referrer that came later', async () => {
    await push('child')
    await push('index', { manifests: ['child'], tags: ['a'] })
    await push('early', { subject: 'index' })
    await clean({ tags: ['a'] })
    await propose({ removals: [tagged('a', 'index')] })
    await push('late', { subject: 'index' })
    await push('signature', { tags: [tagAbout('index', '.sig')] })
    startLeader()
    await runFor(simulated, SOON_MS)
    expect(manifests()).toBe('late signature')
  })

  test('records each removal with the key and proof of its rule', async () => {
    await pushTagged('a')
    await clean({ tags: ['a'] })
    const index = replica.machine.appliedIndex
    await propose({ removals: [tagged('a')] })
    await using view = replica.view()
    const [set, ...leaves] = [3, 2, 1].map((back) =>
      decodeEvent(view.tree.leaf(view.tree.size - back) as Uint8Array),
    )
    expect(leaves.map((leaf) => imageEventOf(leaf)?.action)).toEqual(['deleteTag', 'deleteManifest'])
    for (const leaf of leaves)
      expect(leaf).toMatchObject({ keyIds: set?.keyIds, proofSha256: set?.proofSha256 })
    const records = (await view.changes.after(index, 9))?.flatMap((each) => each.records)
    expect(records?.map(({ kind }) => kind)).toEqual(['tagDeleted', 'manifestDeleted'])
  })
})

describe('a rule', () => {
  const rules = () =>
    replica
      .view()
      .policies.in(web.ref.namespace)
      .cleanup.map(({ rule }) => rule)

  test('needs an owner, and ends with the stolen key that set it', async () => {
    await sign(changes.add('bob'))
    expect(await sign(setCleanup('bad', { keepLast: 1 }), 'bob')).toBe('NOT_ALLOWED')
    await sign(changes.grant('bob', 'owner', 'acme/'))
    await sign(setCleanup('bad', { keepLast: 1 }), 'bob')
    await sign(setCleanup('good', { keepLast: LIMITS.keptTagsMax }))
    expect(rules()).toEqual(['bad', 'good'])
    await sign(changes.revoke('bob', NOON_MS))
    expect(rules()).toEqual(['good'])
  })

  test('does not replace one for packages, nor the reverse', async () => {
    const [images, packages] = [setCleanup('a', { keepLast: 1 }), setRule('a', { keepLast: 1 })]
    const outcomes = []
    for (const change of [images, packages, removeRule('a'), packages, images])
      outcomes.push(await sign(change))
    expect(outcomes.join(' ')).toBe('ok NAME_TAKEN ok ok NAME_TAKEN')
  })

  test.each([
    { repositories: ['web'] },
    { tags: ['*'] },
    { tags: ['!v*'] },
    { tags: ['web:v1'] },
    { untagged: true, keepLast: 1 },
    { untagged: true, repositories: ['Web'] },
    { keepLast: LIMITS.keptTagsMax + 1 },
  ])('with %j is refused', async (conditions) => {
    expect(await sign(setCleanup('a', conditions))).toBe('INVALID_ARGUMENT')
  })
})

describe('an immutable tag', () => {
  test('is not moved, deleted or cleaned up, but can be pushed again', async () => {
    await push('a', { tags: ['v1', 'v1-rc', 'dev'] })
    await sign(immutable('acme', 'v*', '!*-rc'))
    for (const command of [web.put('b', { tags: ['new', 'v1'] }), web.untag('v1'), web.delete('a')])
      expect(await apply(command)).toBe('VERSION_EXISTS')
    await push('a', { tags: ['v1'] })
    await push('b', { tags: ['v1-rc', 'dev', 'v2'] })
    startLeader()
    await clean({ tags: ['v*'] })
    expect(await tags()).toBe('dev v1 v2')
    await sign(immutable('acme'))
    await runFor(simulated, SOON_MS)
    expect(await tags()).toBe('dev')
  })

  test.each([
    ['acme', 'web:*', 'VERSION_EXISTS'],
    ['acme', 'db:*', 'ok'],
    ['other', '*', 'ok'],
    ['*', 'acme/w*:v1', 'VERSION_EXISTS'],
    ['*', 'web:*', 'ok'],
  ])('by a rule of %s for %s gives %s, and signatures still move', async (scope, pattern, outcome) => {
    expect(await sign(immutable(scope, pattern))).toBe('ok')
    await push('a', { tags: ['v1', tagAbout('a', '.sig')] })
    await push('b', { tags: [tagAbout('a', '.sig')] })
    expect(await apply(web.untag('v1'))).toBe(outcome)
  })

  test('is unknown below cluster version 4', async () => {
    replica = await Replica.open()
    await replica.apply(raise(3))
    await sign(changes.claim('anna'))
    for (const change of [immutable('acme', 'v*'), setCleanup('a', { keepLast: 1 })])
      expect(await sign(change)).toBe('INVALID_ARGUMENT')
  })
})
