import { beforeEach, expect, test } from 'vitest'
import { runFor } from '../../../test/sim/run-until.js'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { access, changes, realKey } from '../../../test/state/access.js'
import { NOON_MS, raise, register, requestId } from '../../../test/state/history.js'
import { addFile } from '../../../test/state/release-file.js'
import { Replica } from '../../../test/state/replica.js'
import { removeRule, setRule } from '../../../test/state/retention.js'
import type { Command } from '../../model/command.js'
import { parsePackageId, parsePackageRef, toNamespace } from '../../model/package-id.js'
import type { ViewOptions } from '../../node/replicated-state.js'
import { silentLogger } from '../../runtime/logger.js'
import { Purger } from './purger.js'
import { retentionUsage } from './retention-usage.js'

const DAY_MS = 86_400_000
const HOUR_MS = 3_600_000
const anna = { verifiedKeys: [realKey('anna')], leaseEndMs: Number.MAX_SAFE_INTEGER }
const namespace = toNamespace('acme')

let simulated: SimClock
let replica: Replica
let leader: string
let proposed: { readonly by: string; readonly command: Command }[]
/** Called before each proposal is applied. */
let onPropose: () => void

const nowMs = () => NOON_MS + Math.floor(simulated.now)
const keepFor = (purgePrereleasesDays: number) =>
  replica.apply(
    access({ action: 'setPolicy', namespace, purgePrereleasesDays }, 'anna', { signedAtMs: nowMs() }),
    nowMs(),
  )

/** @param view default: the newest state */
function node(id: string, view = (_options: ViewOptions) => replica.view()): Purger {
  const sim = simulated.forNode()
  const clock = { wallMs: nowMs, monotonicMs: () => sim.monotonicMs(), after: sim.after.bind(sim) }
  const state = {
    status: () => ({ role: leader === id ? 'leader' : 'follower' }),
    view: async (options: ViewOptions) => view(options),
    propose: async (command: Command) => {
      onPropose()
      proposed.push({ by: id, command })
      return { result: await replica.apply(command, nowMs()), index: replica.machine.appliedIndex }
    },
  }
  const random = { bytes: (count: number) => new Uint8Array(count), below: () => 0 }
  const purger = new Purger({ state, clock, random, logger: silentLogger } as never)
  purger.start()
  return purger
}

async function left(name: string): Promise<string[]> {
  await using view = replica.view()
  const { versions } = view.package(parsePackageRef(name)) ?? { versions: [] }
  return versions.filter(({ unpublished }) => !unpublished).map(({ version }) => version)
}

beforeEach(async () => {
  simulated = new SimClock()
  replica = await Replica.open()
  leader = 'one'
  proposed = []
  onPropose = () => {}
  await replica.apply(raise(3))
})

test('old pre-releases go within minutes of a new policy, and others when they are old enough', async () => {
  for (const id of ['acme/web@1.0.0-rc.1', 'acme/web@1.0.0', 'other/web@1.0.0-rc.1', 'other/web@1.0.0'])
    await replica.apply(register(id, anna))
  node('one')
  node('two')
  await runFor(simulated, 2 * DAY_MS)
  expect(proposed).toEqual([])
  await replica.apply(register('acme/web@1.1.0-rc.1', anna), nowMs())
  await replica.apply(register('acme/web@1.1.0', anna), nowMs())
  await keepFor(1)
  await runFor(simulated, 2 * 60_000)
  expect(await left('acme/web')).toEqual(['1.0.0', '1.1.0-rc.1', '1.1.0'])
  await runFor(simulated, DAY_MS + HOUR_MS)
  expect(await left('acme/web')).toEqual(['1.0.0', '1.1.0'])
  expect(await left('other/web')).toHaveLength(2)
  expect(proposed.map(({ by }) => by)).toEqual(['one', 'one'])
})

test('old builds of a snapshot go without any rule, but neither imported ones nor those of a scope with a rule', async () => {
  for (const version of [4, 5]) await replica.apply(raise(version))
  const builds = (snapshot: string, count: number) =>
    Array.from({ length: count }, (_, at) => `${snapshot}-20260101.00000${at}-${at + 1}`)
  const deploy = (name: string, version: string, more = {}) =>
    replica.apply({ ...addFile(`maven:${name}@${version}`, `a-${version}.jar`), ...more })
  for (const version of [...builds('1', 1), ...builds('2', 7), '2-rc1']) await deploy('com.acme:a', version)
  const [rare = '', ...later] = builds('2', 7)
  await replica.apply(addFile(`maven:com.native:a@${rare}`, `a-${rare}-linux.jar`))
  for (const version of later) await deploy('com.native:a', version)
  for (const [at, version] of builds('2', 7).entries()) {
    await deploy('com.old:a', version, { importRank: at + 1 })
    await deploy('com.kept:a', version)
  }
  await replica.apply(access(changes.claim('anna'), 'anna'))
  await replica.apply(access(setRule('long', { olderThanDays: 900 }, 'maven:com.kept.*'), 'anna'))
  await runFor(simulated, 30 * DAY_MS - 2 * HOUR_MS)
  node('one')
  await runFor(simulated, HOUR_MS)
  expect(proposed).toEqual([])
  await runFor(simulated, 3 * HOUR_MS)
  expect(await left('maven:com.acme:a')).toEqual([...builds('1', 1), '2-rc1', ...builds('2', 7).slice(2)])
  expect(await left('maven:com.native:a')).toEqual([rare, ...later.slice(1)])
  for (const name of ['com.old:a', 'com.kept:a']) expect(await left(`maven:${name}`)).toHaveLength(7)

  const confirmed = setRule('snapshots', { versions: ['*-SNAPSHOT'], olderThanDays: 30 }, 'maven:*')
  await replica.apply(access(confirmed, 'anna', { signedAtMs: nowMs() }), nowMs())
  await runFor(simulated, HOUR_MS)
  expect(await left('maven:com.old:a')).toEqual(builds('2', 7).slice(-1))
  expect(await left('maven:com.acme:a')).toEqual([...builds('1', 1), '2-rc1', ...builds('2', 7).slice(-1)])
})

test('a pre-release stays while any version of another package admits it', async () => {
  const dependsOn = (requirement: string) => ({
    dependencies: [{ ...parsePackageRef('acme/web'), requirement, kind: 'dev' as const }],
  })
  for (const version of ['1.0.0-rc.1', '1.0.0-rc.2', '1.1.0-rc.1', '2.0.0-rc.1', '2.0.0'])
    await replica.apply(register(`acme/web@${version}`, anna))
  await replica.apply(register('app@1.0.0', { ...anna, metadata: dependsOn('^1.0.0-rc.2') }))
  await replica.apply(register('app@2.0.0', { ...anna, metadata: dependsOn('^2.0.0') }))
  await replica.apply(register('imported@1.0.0', { ...anna, metadata: dependsOn('=2.0.0-rc.1') }))
  await keepFor(1)
  node('one')
  await runFor(simulated, 2 * DAY_MS)
  expect(await left('acme/web')).toEqual(['1.0.0-rc.2', '2.0.0-rc.1', '2.0.0'])
})

test('the next leader goes on where the last one stopped, in small steps', async () => {
  const count = 120
  for (let at = 1; at <= count; at++) await replica.apply(register(`acme/web@1.0.0-rc.${at}`, anna))
  await replica.apply(register('acme/web@1.0.0', anna))
  await keepFor(1)
  onPropose = () => {
    if (proposed.length === 1) leader = 'two'
  }
  node('one')
  node('two')
  await runFor(simulated, 2 * DAY_MS)
  expect(await left('acme/web')).toEqual(['1.0.0'])
  expect(proposed.map(({ by }) => by)).toEqual(['one', 'one', 'two'])
  await using view = replica.view()
  expect(view.quotas.use(namespace)).toMatchObject({ versions: count + 1 })
  const { length } = proposed
  await runFor(simulated, DAY_MS)
  expect(proposed).toHaveLength(length)
})

test('each batch sees the one before, however late the node flushes', async () => {
  const flushed = await Replica.open()
  await flushed.apply(raise(3))
  const versions = [...Array.from({ length: 60 }, (_, at) => `1.0.0-rc.${at}`), '1.0.0']
  const policy = access({ action: 'setPolicy', namespace, purgePrereleasesDays: 1 }, 'anna')
  for (const command of [...versions.map((version) => register(`acme/web@${version}`, anna)), policy])
    for (const each of [replica, flushed]) await each.apply(command, nowMs())
  await runFor(simulated, 2 * DAY_MS)
  node('one', ({ minIndex = 0 }) => (minIndex > flushed.machine.appliedIndex ? replica : flushed).view())
  await runFor(simulated, 2 * 60_000)
  expect(await left('acme/web')).toEqual(['1.0.0'])
})

test('releases go as the preview says: all that a staying version admits stay, and the others follow their dependents', async () => {
  const publish = (id: string, on?: string) => {
    const [name = '', requirement = ''] = on?.split('@') ?? []
    const dependencies = on ? [{ ...parsePackageRef(name), requirement, kind: 'normal' as const }] : []
    return replica.apply(register(id, { ...anna, metadata: { dependencies } }))
  }
  await replica.apply(raise(4))
  for (const version of ['1.0.0', '1.1.0', '1.2.0', '1.3.0', '1.4.0']) await publish(`acme/core@${version}`)
  await publish('other/app@1.0.0', 'acme/core@^1.2.0')
  await publish('acme/web@1.0.0', 'acme/core@=1.0.0')
  await publish('acme/web@1.1.0')
  for (const change of [changes.claim('anna'), setRule('last', { keepLast: 1, releases: true })])
    await replica.apply(access(change, 'anna'))
  await using view = replica.view()
  const usage = await retentionUsage(view, { nowMs: nowMs(), work: { step: () => undefined } })
  node('one')
  await runFor(simulated, 3 * HOUR_MS)
  expect([await left('acme/core'), await left('acme/web')]).toEqual([['1.2.0', '1.3.0', '1.4.0'], ['1.1.0']])
  await using after = replica.view()
  const sizeBytes = view.quotas.use(namespace).bytes - after.quotas.use(namespace).bytes
  expect(usage).toEqual([{ namespace, rule: 'last', versionCount: 3, sizeBytes }])
})

test('the default of the registry purges where no other rule is set, and only an admin sets it', async () => {
  const sign = (change: Parameters<typeof access>[0], by = 'anna') =>
    replica.apply(access(change, by, { signedAtMs: nowMs() }), nowMs())
  const names = ['acme/web', 'other/web', 'web']
  for (const name of names)
    for (const version of ['1.0.0-rc.1', '1.0.0']) await replica.apply(register(`${name}@${version}`, anna))
  await replica.apply(raise(5))
  const everywhere = setRule('old', { olderThanDays: 1 }, '*')
  expect(await sign(everywhere)).toMatchObject({ reason: 'NOT_ALLOWED' })
  await sign(changes.claim('anna'))
  await sign(changes.add('bob'))
  await sign(changes.grant('bob', 'owner', 'acme/'))
  expect(await sign(everywhere, 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
  await sign(setRule('own', { olderThanDays: 100 }), 'bob')
  await sign(everywhere)
  node('one')
  await runFor(simulated, 2 * DAY_MS)
  const counts = () => Promise.all(names.map(async (name) => (await left(name)).length))
  expect(await counts()).toEqual([2, 1, 1])

  // Apply checks it too, for a leader that has looked before the rule of acme was set.
  const ids = [parsePackageId('acme/web@1.0.0-rc.1')]
  await replica.apply(
    { type: 'purge', requestId: requestId(0), seenIndex: replica.machine.appliedIndex, ids },
    nowMs(),
  )
  expect(await counts()).toEqual([2, 1, 1])
  await sign(removeRule('own'), 'bob')
  await runFor(simulated, 2 * 60_000)
  expect(await counts()).toEqual([1, 1, 1])
})
