import { beforeEach, expect, it } from 'vitest'
import { access, changes, realKey } from '../../../test/state/access.js'
import { NOON_MS, raise, register, requestId } from '../../../test/state/history.js'
import { packageChange, setTag } from '../../../test/state/package-change.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { parsePackageId, parsePackageRef, toNamespace } from '../../model/package-id.js'
import { decodeEvent } from '../../trust/transparency/registry-event.js'

const anna = { verifiedKeys: [realKey('anna')] }
const DAY_MS = 86_400_000
const namespace = toNamespace('acme')
let replica: Replica

const publish = (id: string, fields: Partial<PackageMetadata> = {}) =>
  replica.apply(register(id, { ...anna, content: id, metadata: fields, leaseEndMs: Number.MAX_SAFE_INTEGER }))
const keepFor = (purgePrereleasesDays: number) =>
  replica.apply(
    access({ action: 'setPolicy', namespace, purgePrereleasesDays }, 'anna', {
      signedAtMs: replica.log.stampMs,
    }),
  )
const purge = (ids: readonly string[], seenIndex = replica.machine.appliedIndex) =>
  replica.apply({
    type: 'purge',
    requestId: requestId(1),
    seenIndex,
    ids: ids.map((id) => parsePackageId(id)),
  })

/** Which versions of acme/web still have their content. */
async function left(): Promise<string[]> {
  await using view = replica.view()
  const { versions } = view.package(parsePackageRef('acme/web')) ?? { versions: [] }
  return versions.filter(({ unpublished }) => !unpublished).map(({ version }) => version)
}

beforeEach(async () => {
  replica = await Replica.open()
  await replica.apply(raise(3))
  for (const version of ['1.0.0-rc.1', '1.0.0-rc.2', '1.0.0', '1.1.0-rc.1'])
    await publish(`acme/web@${version}`)
})

it('takes the content of an old pre-release, and says who wanted it', async () => {
  await keepFor(30)
  replica.log.stampMs = NOON_MS + 30 * DAY_MS
  await purge(['acme/web@1.0.0-rc.1'])
  expect(await left()).toHaveLength(4)
  replica.log.stampMs++
  await purge(['acme/web@1.0.0-rc.1', 'acme/web@1.0.0-rc.2', 'acme/web@1.0.0', 'acme/web@1.1.0-rc.1'])
  expect(await left()).toEqual(['1.0.0', '1.1.0-rc.1'])
  await using view = replica.view()
  const id = parsePackageId('acme/web@1.0.0-rc.1')
  expect(view.version(id)).toMatchObject({
    yankReason: 'purged',
    unpublished: { purged: true, contentSha256: expect.anything() },
  })
  const { tree } = view
  expect(decodeEvent(tree.leaf(tree.size - 2) as Uint8Array)).toMatchObject({
    action: 'purge',
    id,
    keyIds: [realKey('anna').keyId],
  })
  expect((await view.changes.after(view.appliedIndex - 1, 1))?.[0]?.records).toMatchObject([
    { kind: 'unpublished', id },
    { kind: 'unpublished' },
  ])
  const again = register('acme/web@1.0.0-rc.1', { ...anna, request: 7, content: 'other' })
  expect(await replica.apply(again)).toMatchObject({
    reason: 'VERSION_EXISTS',
    message: expect.stringContaining('was purged'),
  })
})

it('keeps what got a tag, a dependent or no policy after the leader looked', async () => {
  replica.log.stampMs = NOON_MS + 40 * DAY_MS
  const both = ['acme/web@1.0.0-rc.1', 'acme/web@1.0.0-rc.2']
  await purge(both)
  await keepFor(30)
  const seenIndex = replica.machine.appliedIndex
  const tag = setTag('next', 'acme/web@1.0.0-rc.1')
  await replica.apply(packageChange(tag, 'anna', { signedAtMs: replica.log.stampMs }))
  const dependency = { ...parsePackageRef('acme/web'), requirement: '=1.0.0-rc.2', kind: 'normal' } as const
  await publish('app@1.0.0', { dependencies: [dependency] })
  await purge(both, seenIndex)
  expect(await left()).toHaveLength(4)
  // The leader knows of the dependent now, and would not name rc.2 any more.
  await purge(both)
  expect(await left()).toEqual(['1.0.0-rc.1', '1.0.0', '1.1.0-rc.1'])
  await keepFor(0)
  await using view = replica.view()
  expect(await view.policies.list()).toEqual([])
})

it('does nothing if the leader looked long ago', async () => {
  await keepFor(1)
  replica.log.stampMs = NOON_MS + 2 * DAY_MS
  const seenIndex = replica.machine.appliedIndex
  for (let entries = 0; entries < 1_000; entries++) await replica.empty()
  await purge(['acme/web@1.0.0-rc.1'], seenIndex)
  expect(await left()).toHaveLength(4)
})

it('a rule that a stolen key has set ends with the key', async () => {
  const apply = (change: AccessChange, by: string) => replica.apply(access(change, by))
  await apply(changes.claim('ada'), 'ada')
  await apply({ action: 'setPolicy', namespace: toNamespace('other'), purgePrereleasesDays: 90 }, 'ada')
  await keepFor(1)
  expect(await apply(changes.revoke('anna', NOON_MS), 'ada')).toMatchObject({ changed: true })
  await using view = replica.view()
  expect(await view.policies.list()).toMatchObject([{ scope: 'other', purge: { days: 90 } }])
})
