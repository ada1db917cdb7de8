import { beforeEach, describe, expect, test } from 'vitest'
import { access, changes, realKey, signerOf } from '../../../test/state/access.js'
import { NOON_MS, raise, register } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import { toAccountName } from '../../access/account-name.js'
import { toNamePattern, toUpstreamName } from '../../access/upstream/upstream.js'
import { parsePackageId, parsePackageRef } from '../../model/package-id.js'

const { add, claim, grant, key, mode, revoke, token } = changes
const MINUTE_MS = 60_000
const THEFT_MS = NOON_MS + 10 * MINUTE_MS

let replica: Replica
let requests: number

/** The admins ada and zoe, and the account bob. All times are minutes after noon. */
beforeEach(async () => {
  replica = await Replica.open()
  requests = 0
  await replica.apply(raise(3), NOON_MS)
  await change(1, 'ada', claim('ada'), add('zoe'), grant('zoe', 'admin'), add('bob'))
})

async function run(minute: number, by: string, what: AccessChange) {
  const stampMs = NOON_MS + minute * MINUTE_MS
  return replica.apply(access(what, by, { signedAtMs: stampMs }), stampMs)
}

async function change(minute: number, by: string, ...all: readonly AccessChange[]): Promise<void> {
  for (const each of all) expect(await run(minute, by, each)).toMatchObject({ changed: true })
}

async function publish(minute: number, id: string, ...by: readonly string[]): Promise<void> {
  const signatures = by.map((who) => ({
    keyId: signerOf(who).keyId,
    algorithm: 'ed25519' as const,
    value: new Uint8Array(64),
  }))
  const command = register(id, { request: ++requests, verifiedKeys: by.map(realKey), signatures })
  expect(await replica.apply(command, NOON_MS + minute * MINUTE_MS)).toMatchObject({ created: true })
}

const account = (name: string) => replica.view().accessFacts().book.account(toAccountName(name))
const versionsOf = (name: string) =>
  replica
    .view()
    .package(parsePackageRef(name))
    ?.versions.map(({ version }) => version)
const refusalOf = (id: string) => replica.view().distrusted.refusal(parsePackageId(id))

describe('a key that was stolen', () => {
  test('puts no registry behind this one, and releases no name', async () => {
    const address = { protocol: 'npm', url: 'https://example.org', mayBePrivate: false } as const
    const all = [toNamePattern('*')]
    const [first, second, ours] = ['first', 'second', 'acme-*'] as const
    const upstream = (name: string) => ({ upstream: toUpstreamName(name), packages: all, ...address })
    const allow = { packages: toNamePattern('*'), demand: { kind: 'allow' } } as const
    await change(5, 'ada', { action: 'setUpstream', ...upstream(first) })
    await change(5, 'ada', { action: 'reserveNames', packages: toNamePattern(ours) })
    await change(12, 'ada', { action: 'setUpstream', ...upstream(second) })
    await change(12, 'ada', { action: 'setUpstreamRule', rule: toUpstreamName('all'), ...allow })
    await change(12, 'ada', { action: 'releaseNames', packages: toNamePattern(ours) })
    await change(15, 'zoe', revoke('ada', THEFT_MS))
    const { upstreams, reserved, rules } = replica.view().upstreams.settings
    expect(upstreams.map((each) => each.upstream)).toEqual([first])
    expect([reserved, rules]).toEqual([[ours], []])
  })

  test('takes along what it gave to others since then, and no more', async () => {
    await change(5, 'ada', key('ada', 'ada-old'), grant('bob', 'publisher', 'acme/'))
    await change(12, 'ada', add('mal'), grant('mal', 'admin'), token('ada', 'ada-token'))
    await change(13, 'mal', add('mal-two'), grant('mal-two', 'owner', 'acme/'), key('mal', 'mal-more'))
    await change(13, 'mal', grant('bob', 'owner', 'zeta/'))
    await change(14, 'zoe', add('eve'), grant('eve', 'reader'))
    await change(15, 'zoe', revoke('ada', THEFT_MS))

    expect([account('mal'), account('mal-two')]).toEqual([undefined, undefined])
    expect(account('ada')).toMatchObject({ keyIds: [signerOf('ada-old').keyId], tokenIds: [] })
    expect(account('bob')?.roles).toMatchObject([{ role: 'publisher', scope: { namespace: 'acme' } }])
    expect(account('eve')?.roles).toHaveLength(1)
    expect(replica.machine.access?.admins).toEqual(['ada', 'zoe'])
    for (const who of ['ada', 'mal', 'mal-two', 'mal-more', 'ada-token'])
      expect(await run(16, who, mode('private'))).toMatchObject({ reason: 'KEY_REVOKED' })
    expect(await run(16, 'ada-old', mode('private'))).toMatchObject({ changed: true })
  })

  test('makes the versions distrusted that nobody else signed since then', async () => {
    await publish(5, 'acme/web@1.0.0', 'ada')
    await change(11, 'ada', key('ada', 'ada-new'))
    await publish(11, 'acme/web@1.1.0', 'ada')
    await publish(11, 'acme/web@1.2.0', 'ada', 'zoe')
    await publish(11, 'acme/web@1.3.0', 'ada-new')
    await publish(11, 'evil@1.0.0', 'ada')
    await publish(11, 'fine@1.0.0', 'bob')
    await change(12, 'zoe', revoke('ada', THEFT_MS))

    expect(versionsOf('acme/web')).toEqual(['1.0.0', '1.2.0'])
    expect([versionsOf('evil'), versionsOf('fine')]).toEqual([undefined, ['1.0.0']])
    expect(refusalOf('acme/web@1.0.0')).toBeUndefined()
    expect(refusalOf('acme/web@1.1.0')).toMatchObject({
      reason: 'VERSION_DISTRUSTED',
      message: expect.stringContaining(signerOf('ada').keyId),
      details: { keyId: signerOf('ada').keyId, since: new Date(THEFT_MS).toISOString() },
    })
    expect(refusalOf('acme/web@1.3.0')).toMatchObject({ details: { keyId: signerOf('ada-new').keyId } })
    expect(refusalOf('acme/web@1.1.0')?.help).toContain('use another version')
    expect(refusalOf('evil@1.0.0')?.help).toContain('use another package')
  })

  test('can have been stolen earlier than an admin thought, but not later', async () => {
    await publish(5, 'acme/web@1.0.0', 'bob')
    await publish(11, 'acme/web@1.1.0', 'bob')
    await change(12, 'bob', revoke('bob'))
    expect(versionsOf('acme/web')).toEqual(['1.0.0', '1.1.0'])
    await change(13, 'zoe', revoke('bob', THEFT_MS))
    expect(versionsOf('acme/web')).toEqual(['1.0.0'])
    expect(await run(14, 'zoe', revoke('bob', THEFT_MS + 1))).toMatchObject({ changed: false })
    expect(versionsOf('acme/web')).toEqual(['1.0.0'])
    await change(15, 'ada', revoke('bob', NOON_MS))
    expect(versionsOf('acme/web')).toBeUndefined()
  })

  test('is only for whoever may revoke it, and for admins after that', async () => {
    expect(await run(11, 'bob', revoke('zoe', NOON_MS))).toMatchObject({ reason: 'NOT_ALLOWED' })
    await change(11, 'bob', key('bob', 'bob-two'), revoke('bob'))
    expect(await run(12, 'bob-two', revoke('bob', NOON_MS))).toMatchObject({ reason: 'NOT_ALLOWED' })
    await change(12, 'ada', revoke('bob', NOON_MS))
  })

  test('cannot have been stolen at a time to come', async () => {
    expect(await run(11, 'ada', revoke('bob', NOON_MS + 12 * MINUTE_MS))).toMatchObject({
      reason: 'INVALID_ARGUMENT',
      field: 'arguments.compromisedSince',
    })
  })

  test('never takes the last admin along', async () => {
    await change(9, 'ada', revoke('zoe'))
    await change(11, 'ada', key('ada', 'ada-new'))
    expect(await run(12, 'ada-new', revoke('ada', THEFT_MS))).toMatchObject({ reason: 'LAST_ADMIN' })
    expect(account('ada')?.keyIds).toHaveLength(2)
    await change(12, 'ada-new', revoke('ada', THEFT_MS + 2 * MINUTE_MS))
  })

  test('leaves the names of its accounts free for others', async () => {
    await publish(5, 'own@1.0.0', 'bob')
    await change(11, 'ada', add('carl'), grant('carl', 'publisher'))
    await publish(11, 'claimed@1.0.0', 'carl')
    await change(12, 'zoe', revoke('ada', THEFT_MS))
    await change(13, 'zoe', add('carl', 'carl-new'), grant('carl', 'reader'))
    // An earlier time does not end the account that zoe added.
    await change(14, 'zoe', revoke('ada', THEFT_MS - MINUTE_MS))
    expect(account('carl')).toMatchObject({
      keyIds: [signerOf('carl-new').keyId],
      roles: [{ role: 'reader' }],
    })
    const command = register('claimed@1.1.0', { request: ++requests, verifiedKeys: [realKey('carl-new')] })
    expect(await replica.apply(command)).toMatchObject({ reason: 'NOT_OWNER' })
  })
})
