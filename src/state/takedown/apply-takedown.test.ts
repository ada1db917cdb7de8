import { expect, it } from 'vitest'
import { access, changes, realKey, signerOf } from '../../../test/state/access.js'
import { NOON_MS, raise, register, requestId, sha256 } from '../../../test/state/history.js'
import { packageChange, setTag, unpublish } from '../../../test/state/package-change.js'
import { Replica } from '../../../test/state/replica.js'
import type { TakedownTarget } from '../../access/takedown-change.js'
import type { RegisterCommand } from '../../model/command.js'
import { LIMITS } from '../../model/limit.js'
import type { NodeId } from '../../model/node-id.js'
import { parsePackageId, parsePackageRef } from '../../model/package-id.js'
import { decodeEvent } from '../../trust/transparency/registry-event.js'
import { tagsOf } from '../package/tags.js'
import { README_LEASE_MS } from './takedowns.js'

const LEASE_END_MS = NOON_MS + LIMITS.blobLeaseMs
const left = { protocol: 'npm', name: 'left', version: '1.0.0' } as const
const withReadme = { metadata: { readmeSha256: sha256('readme') } }

async function opened(clusterVersion = 4) {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  await replica.apply(access(changes.claim('anna'), 'anna'))
  let request = 5_000
  const publish = (id: string, content: string, parts: Parameters<typeof register>[1] = {}) =>
    replica.apply(register(id, { verifiedKeys: [realKey('anna')], content, request: request++, ...parts }))
  const takeDown = (what: string | TakedownTarget, by = 'anna', reason = 'had a token') => {
    const target = typeof what === 'string' ? parsePackageId(what) : what
    return replica.apply(access({ action: 'takedown', target, reason }, by))
  }
  const cache = (content: string) => {
    const copies: Pick<RegisterCommand, 'holders' | 'leaseEndMs'> = {
      holders: ['node-1', 'node-2'] as NodeId[],
      leaseEndMs: LEASE_END_MS,
    }
    const kept = { ...left, ...copies, sha256: sha256(content), sizeBytes: 4, manifest: '{}' }
    return replica.apply({ type: 'upstream', requestId: requestId(request++), kept })
  }
  /** For each blob: `live`, or the time up to which its leases are void. */
  const fates = async (...contents: string[]) => {
    await using view = replica.view()
    return contents
      .map(sha256)
      .map((each) => (view.blobs.isReferenced(each) ? 'live' : view.blobs.leasesVoidUntilMs(each)))
  }
  return { replica, publish, takeDown, cache, fates }
}

it('an old version with a dependent loses its files and its tag, and both logs record it', async () => {
  const { replica, publish, fates } = await opened()
  await publish('acme/web@1.0.0', 'first')
  await publish('acme/web@1.1.0+linux', 'secret', withReadme)
  await replica.apply(packageChange(setTag('next', 'acme/web@1.1.0'), 'anna'))
  const dependencies = [{ ...parsePackageRef('acme/web'), requirement: '=1.1.0', kind: 'normal' as const }]
  await publish('acme/app@1.0.0', 'app', { metadata: { dependencies } })
  const laterMs = NOON_MS + LIMITS.unpublishMs + 1
  const id = parsePackageId('acme/web@1.1.0')
  const change = { action: 'takedown', target: id, reason: 'had a token' } as const
  expect(await replica.apply(access(change, 'anna', { signedAtMs: laterMs }), laterMs)).toMatchObject({
    changed: true,
  })
  const again = access({ ...change, reason: 'another' }, 'anna', { signedAtMs: laterMs })
  expect(await replica.apply(again)).toMatchObject({ changed: false })
  expect(await fates('first', 'secret', 'readme')).toEqual([
    'live',
    Number.MAX_SAFE_INTEGER,
    laterMs + LIMITS.blobLeaseMs,
  ])
  await using view = replica.view()
  expect(view.takedowns.refusal(id)).toMatchObject({
    reason: 'PURGED',
    details: { takedownReason: 'had a token', contentSha256: sha256('secret') },
  })
  const record = view.package(id)
  expect(record && tagsOf(record)).toEqual([{ name: 'latest', version: '1.0.0' }])
  expect(view.quotas.use(id.namespace).bytes).toBe('firstapp'.length)
  const leaf = decodeEvent(view.tree.leaf(view.tree.size - 1) as Uint8Array)
  expect(leaf).toMatchObject({ action: 'access', change: 'takedown' })
  const [feed] = (await view.changes.after(leaf.index - 1, 1)) ?? []
  expect(feed?.records.map(({ kind }) => kind)).toEqual(['unpublished', 'tagsChanged'])
})

it('only an admin may, with a reason that is short and printable, and not below cluster version 4', async () => {
  const { replica, publish, takeDown, fates } = await opened()
  await publish('acme/web@1.0.0', 'secret')
  await replica.apply(access(changes.add('bob'), 'anna'))
  await replica.apply(access(changes.grant('bob', 'owner', 'acme/'), 'anna'))
  expect(await takeDown('acme/web@1.0.0', 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
  const longest = 'x'.repeat(LIMITS.takedownReasonLengthMax)
  for (const reason of ['', `${longest}x`, 'a\u001b[2J'])
    expect(await takeDown('acme/web@1.0.0', 'anna', reason)).toMatchObject({ field: 'arguments.reason' })
  expect(await takeDown({ ...left, name: '../left' })).toMatchObject({ field: 'arguments.package' })
  expect(await fates('secret')).toEqual(['live'])
  expect(await takeDown('acme/web@1.0.0', 'anna', longest)).toMatchObject({ changed: true })
  expect(await (await opened(3)).takeDown('acme/web@1.0.0')).toMatchObject({ field: 'action' })
})

it('neither the number nor the archive is taken again, even if the version never was here', async () => {
  const { publish, takeDown } = await opened()
  await publish('acme/web@1.0.0', 'secret')
  await takeDown('acme/web@1.0.0')
  await takeDown('acme/lost@2.0.0')
  for (const id of ['acme/web@1.0.0', 'acme/web@1.0.0+other', 'acme/Lost@2.0.0'])
    expect(await publish(id, 'other'), id).toMatchObject({
      reason: 'VERSION_EXISTS',
      message: expect.stringContaining('was taken down (had a token)'),
    })
  const late = { leaseEndMs: LEASE_END_MS * 2 }
  expect(await publish('other/web@1.0.0', 'secret', late)).toMatchObject({ reason: 'PURGED' })
})

it('a file stays until the last version that has it is taken down', async () => {
  const { publish, takeDown, fates } = await opened()
  await publish('acme/web@1.0.0', 'secret', withReadme)
  await publish('staging/web@1.0.0', 'secret', withReadme)
  await takeDown('acme/web@1.0.0')
  expect(await fates('secret', 'readme')).toEqual(['live', 'live'])
  await takeDown('staging/web@1.0.0')
  expect(await fates('secret', 'readme')).toEqual([Number.MAX_SAFE_INTEGER, LEASE_END_MS])
})

it('the readme comes back only in an upload that began after the takedown', async () => {
  const { publish, takeDown, fates } = await opened()
  await publish('acme/web@1.0.0', 'secret', withReadme)
  await takeDown('acme/web@1.0.0')
  const next = (leaseEndMs: number) => publish('acme/web@1.0.1', 'clean', { ...withReadme, leaseEndMs })
  expect(await next(LEASE_END_MS)).toMatchObject({ reason: 'BLOB_MISSING', field: 'holders' })
  expect(await next(LEASE_END_MS + 1)).toMatchObject({ created: true })
  expect(await fates('readme')).toEqual(['live'])
})

it('the files of a version that was unpublished before do not wait for their leases', async () => {
  const { replica, publish, takeDown, fates } = await opened()
  await publish('acme/web@1.0.0', 'secret', withReadme)
  await replica.apply(packageChange(unpublish('acme/web@1.0.0'), 'anna'))
  expect(await fates('secret', 'readme')).toEqual([undefined, undefined])
  expect(await takeDown('acme/web@1.0.0')).toMatchObject({ changed: true })
  expect(await fates('secret', 'readme')).toEqual([Number.MAX_SAFE_INTEGER, LEASE_END_MS])
})

it.each(['before', 'after'])("an upstream's archive that is stored %s its takedown goes", async (when) => {
  const { replica, takeDown, cache, fates } = await opened()
  if (when === 'before') await cache('evil')
  await takeDown(left)
  await cache('evil')
  expect(await fates('evil')).toEqual([Number.MAX_SAFE_INTEGER])
  await using view = replica.view()
  expect(await view.takedowns.upstreamVersions(left)).toEqual(['1.0.0'])
  expect(await view.takedowns.upstreamVersions({ ...left, name: 'lef' })).toEqual([])
})

it("an upstream's version that a stolen key took down can be fetched again", async () => {
  const { replica, publish, takeDown, cache, fates } = await opened()
  await publish('acme/web@1.0.0', 'own')
  await cache('good')
  await replica.apply(access(changes.add('zoe'), 'anna'))
  await replica.apply(access(changes.grant('zoe', 'admin'), 'anna'))
  for (const target of [left, 'acme/web@1.0.0']) await takeDown(target, 'zoe')
  const revoke = { action: 'revokeKey', keyId: signerOf('zoe').keyId, compromisedSinceMs: NOON_MS } as const
  expect(await replica.apply(access(revoke, 'anna'))).toMatchObject({ changed: true })
  await cache('good')
  expect(await fates('good', 'own')).toEqual(['live', Number.MAX_SAFE_INTEGER])
})

it('an archive that another admin took down stays blocked after that', async () => {
  const { replica, publish, takeDown, cache, fates } = await opened()
  await publish('acme/web@1.0.0', 'same')
  await cache('same')
  await takeDown('acme/web@1.0.0')
  await replica.apply(access(changes.add('zoe'), 'anna'))
  await replica.apply(access(changes.grant('zoe', 'admin'), 'anna'))
  await takeDown(left, 'zoe')
  await replica.apply(access(changes.revoke('zoe', NOON_MS), 'anna'))
  expect(await fates('same')).toEqual([Number.MAX_SAFE_INTEGER])
})

it('a later lease of the readme is short, for nodes as for apply', async () => {
  const { replica, publish, takeDown, fates } = await opened()
  await publish('acme/web@1.0.0', 'secret', withReadme)
  await takeDown('acme/web@1.0.0')
  replica.log.stampMs = NOON_MS + README_LEASE_MS + 5
  const next = (leaseEndMs: number) => publish('acme/web@1.0.1', 'clean', { ...withReadme, leaseEndMs })
  expect(await next(LEASE_END_MS + 5)).toMatchObject({ reason: 'BLOB_MISSING', field: 'holders' })
  expect(await fates('readme')).toEqual([LEASE_END_MS + 5])
  expect(await next(LEASE_END_MS + 6)).toMatchObject({ created: true })
})
