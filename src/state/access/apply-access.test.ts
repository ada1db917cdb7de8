import { describe, expect, test } from 'vitest'
import { access, changes, realKey, signedOwnerChange, signerOf } from '../../../test/state/access.js'
import { configuration, NOON_MS, quota, raise, register } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import type { HistoryId } from '../../model/node-id.js'
import { parseQuotaScope } from '../../model/quota-scope.js'

const { add, claim, end, grant, key, mode, revoke, token, withdraw } = changes

/** A registry with the admin ada, the accounts bob and carl without roles, and the given mode. */
async function claimed(in_: 'open' | 'guarded' | 'private' = 'open') {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  const run = (change: AccessChange, by = 'ada') => replica.apply(access(change, by))
  await run(claim('ada'))
  await run(add('bob'))
  await run(add('carl'))
  if (in_ !== 'open') await run(mode(in_))
  let request = 0
  const publish = (id: string, by: string) =>
    replica.apply(register(id, { request: ++request, verifiedKeys: [realKey(by)] }))
  return { replica, run, publish }
}

const CHANGED = { type: 'accessChanged', changed: true }
const SAME = { type: 'accessChanged', changed: false }

describe('a claim', () => {
  test('makes its signer the admin, once', async () => {
    const replica = await Replica.open()
    expect(await replica.apply(access(claim('ada'), 'ada'))).toMatchObject(CHANGED)
    expect(replica.machine.access).toEqual({
      mode: 'open',
      claimedIndex: 2,
      changedIndex: 2,
      admins: ['ada'],
      members: ['node-1', 'node-2', 'node-3'].map((id) => ({ id, address: `${id}:7501`, voter: true })),
    })
    expect(await replica.apply(access(claim('eve'), 'eve'))).toMatchObject({
      reason: 'REGISTRY_CLAIMED',
      details: { admins: 'ada' },
    })
  })

  test('is needed before anything else can be changed', async () => {
    const replica = await Replica.open()
    expect(await replica.apply(access(mode('private'), 'ada'))).toMatchObject({
      reason: 'NOT_ALLOWED',
      help: expect.stringContaining('access claim'),
    })
  })
})

describe('a signed change', () => {
  test('is refused if one bit of text, key or signature is another', async () => {
    const { replica } = await claimed()
    const flipped = (bytes: Uint8Array) => bytes.map((byte, at) => (at === 5 ? byte ^ 1 : byte))
    type Statement = ReturnType<typeof access>['statement']
    for (const forge of [
      ({ text }: Statement) => ({ text: text.replace('private', 'guarded') }),
      ({ signature }: Statement) => ({ signature: flipped(signature) }),
      () => ({ publicKey: realKey('bob').publicKey }),
    ]) {
      const command = access(mode('private'), 'ada')
      const { statement } = command
      expect(
        await replica.apply({ ...command, statement: { ...statement, ...forge(statement) } }),
      ).toMatchObject({ reason: 'SIGNATURE_INVALID' })
    }
    expect(replica.machine.access?.mode).toBe('open')
  })

  test('is refused if it was signed for another registry, for another request, or too long ago', async () => {
    const { replica } = await claimed()
    const other = access(mode('private'), 'ada', { clusterId: 'd2'.repeat(16) as never })
    expect(await replica.apply(other)).toMatchObject({
      reason: 'SIGNATURE_INVALID',
      message: expect.stringContaining('another registry'),
    })
    const good = access(mode('private'), 'ada')
    expect(await replica.apply({ ...good, requestId: 'ab'.repeat(16) as never })).toMatchObject({
      reason: 'SIGNATURE_INVALID',
      field: 'statement.requestId',
    })
    const old = access(mode('private'), 'ada', { signedAtMs: NOON_MS - 5 * 60_000 - 1 })
    expect(await replica.apply(old)).toMatchObject({ reason: 'SIGNATURE_STALE' })
  })

  test('changes nothing the second time, and says so', async () => {
    const { run } = await claimed()
    for (const change of [mode('private'), grant('bob', 'publisher', 'acme/'), key('bob', 'bob2')]) {
      expect(await run(change)).toMatchObject(CHANGED)
      if (change.action !== 'setAccessMode') expect(await run(change)).toMatchObject(SAME)
    }
  })
})

describe('roles', () => {
  test('only an admin makes accounts, admins and modes; only an owner grants below', async () => {
    const { run } = await claimed()
    for (const change of [add('dan'), mode('private'), grant('bob', 'admin'), end('carl'), revoke('carl')])
      expect(await run(change, 'bob')).toMatchObject({ reason: 'NOT_ALLOWED', details: { role: 'admin' } })
    expect(await run(grant('carl', 'publisher', 'acme/web'), 'bob')).toMatchObject({
      reason: 'NOT_ALLOWED',
      message: 'this change needs the role owner in acme/web',
    })
    await run(grant('bob', 'publisher', 'acme/'))
    expect(await run(grant('carl', 'publisher', 'acme/web'), 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
    await run(grant('bob', 'owner', 'acme/'))
    expect(await run(grant('carl', 'publisher', 'acme/web'), 'bob')).toMatchObject(CHANGED)
    expect(await run(grant('carl', 'publisher', 'other/web'), 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
    expect(await run(withdraw('carl', 'acme/Web'), 'bob')).toMatchObject(CHANGED)
  })

  test('the owner by key of a name can grant there, as before', async () => {
    const { run, publish } = await claimed()
    await publish('acme/web@1.0.0', 'bob')
    expect(await run(grant('carl', 'publisher', 'acme/web'), 'bob')).toMatchObject(CHANGED)
    expect(await publish('acme/web@1.1.0', 'carl')).toMatchObject({ created: true })
    expect(await publish('acme/kit@1.0.0', 'carl')).toMatchObject({ reason: 'NOT_OWNER' })
  })

  test('a role ends at its time', async () => {
    const { replica, run, publish } = await claimed('guarded')
    await run(grant('bob', 'publisher', 'acme/', NOON_MS + 1_000))
    expect(await publish('acme/web@1.0.0', 'bob')).toMatchObject({ created: true })
    replica.log.stampMs = NOON_MS + 1_000
    expect(await publish('acme/web@1.1.0', 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
  })

  test('a package with owners of its own takes no publisher from its namespace, but one from the registry', async () => {
    const { run, replica, publish } = await claimed()
    await publish('acme/web@1.0.0', 'ada')
    const forged = { ...signedOwnerChange('addOwner', 'acme/web', 'eve', 'ada'), verifiedKey: realKey('bob') }
    expect(await replica.apply(forged)).toMatchObject({ reason: 'SIGNATURE_INVALID' })
    const given = await replica.apply(signedOwnerChange('transferOwnership', 'acme/web', 'zoe', 'ada'))
    expect(given).toMatchObject({ type: 'ownersChanged', changed: true })
    await run(grant('bob', 'publisher', 'acme/'))
    await run(grant('carl', 'publisher'))
    expect(await publish('acme/web@1.1.0', 'bob')).toMatchObject({ reason: 'NOT_OWNER' })
    expect(await publish('acme/kit@1.0.0', 'bob')).toMatchObject({ created: true })
    for (const who of ['carl', 'zoe'])
      expect(await publish(`acme/web@2.0.0-${who}`, who)).toMatchObject({ created: true })
  })

  test('reader and admin are roles of the whole registry', async () => {
    const { run } = await claimed()
    for (const role of ['reader', 'admin'] as const)
      expect(await run(grant('bob', role, 'acme/'))).toMatchObject({ reason: 'INVALID_ARGUMENT' })
  })
})

describe('publishing', () => {
  test('in an open registry, anybody claims a free name', async () => {
    const { publish } = await claimed()
    expect(await publish('fresh@1.0.0', 'stranger')).toMatchObject({ created: true })
    expect(await publish('fresh@1.1.0', 'bob')).toMatchObject({ reason: 'NOT_OWNER' })
  })

  test('in a guarded one it needs a role, and claims no name', async () => {
    const { run, publish } = await claimed('guarded')
    expect(await publish('fresh@1.0.0', 'bob')).toMatchObject({
      reason: 'NOT_ALLOWED',
      help: 'an admin (ada) can grant it: ggen-market access grant NAME publisher fresh',
    })
    await run(grant('bob', 'publisher', 'fresh'))
    expect(await publish('fresh@1.0.0', 'bob')).toMatchObject({ created: true })
    await run(withdraw('bob', 'fresh'))
    expect(await publish('fresh@1.1.0', 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
  })

  test('all keys of an account own what one of them claimed', async () => {
    const { run, publish } = await claimed()
    await publish('acme/web@1.0.0', 'bob')
    await run(key('bob', 'bob2'), 'bob')
    await run(revoke('bob'), 'bob2')
    expect(await publish('acme/web@1.1.0', 'bob')).toMatchObject({ reason: 'KEY_REVOKED' })
    expect(await publish('acme/web@1.1.0', 'bob2')).toMatchObject({ created: true })
  })
})

describe('tokens', () => {
  test('publish in their scope for their account, and do nothing else', async () => {
    const { run, publish } = await claimed()
    await publish('acme/web@1.0.0', 'bob')
    expect(await run(token('bob', 'ci', 'acme/'), 'bob')).toMatchObject(CHANGED)
    expect(await publish('acme/web@1.1.0', 'ci')).toMatchObject({ created: true })
    expect(await publish('other@1.0.0', 'ci')).toMatchObject({ reason: 'NOT_ALLOWED' })
    for (const change of [key('bob', 'more'), token('bob', 'more'), grant('carl', 'publisher', 'acme/')])
      expect(await run(change, 'ci')).toMatchObject({ reason: 'NOT_ALLOWED' })
  })

  test('of a password make other tokens for their account, and do nothing else', async () => {
    const { run, publish } = await claimed('guarded')
    await run(grant('bob', 'publisher'))
    const login = { ...token('bob', 'login'), purpose: 'login' } as AccessChange
    expect(await run(login, 'bob')).toMatchObject(CHANGED)
    expect(await publish('fresh@1.0.0', 'login')).toMatchObject({ reason: 'NOT_ALLOWED' })
    expect(await run(token('carl', 'npm'), 'login')).toMatchObject({ reason: 'NOT_ALLOWED' })
    const another = { ...token('bob', 'second'), purpose: 'login' } as AccessChange
    expect(await run(another, 'login')).toMatchObject({ reason: 'NOT_ALLOWED' })
    expect(await run(token('bob', 'npm'), 'login')).toMatchObject(CHANGED)
    expect(await publish('fresh@1.0.0', 'npm')).toMatchObject({ created: true })
  })

  test('are made by their own account only, and end at their time', async () => {
    const { replica, run, publish } = await claimed()
    expect(await run(token('bob', 'ci'), 'carl')).toMatchObject({ reason: 'NOT_ALLOWED' })
    await run(token('bob', 'ci', '*', NOON_MS + 1_000), 'bob')
    replica.log.stampMs = NOON_MS + 1_000
    expect(await publish('fresh@1.0.0', 'ci')).toMatchObject({
      reason: 'KEY_REVOKED',
      message: expect.stringMatching(/token .* of bob expired/),
    })
  })

  test('never own: a name that a token claims belongs to the keys of its account', async () => {
    const { replica, run, publish } = await claimed()
    await run(token('bob', 'ci'), 'bob')
    await publish('fresh@1.0.0', 'ci')
    await using view = replica.view()
    expect(view.owners.of({ name: 'fresh' as never })?.keyIds).toEqual([signerOf('bob').keyId])
  })
})

describe('revoking', () => {
  test('everybody can revoke their own key, also where there is no admin', async () => {
    const replica = await Replica.open()
    expect(await replica.apply(access(revoke('bob'), 'carl'))).toMatchObject({ reason: 'NOT_ALLOWED' })
    expect(await replica.apply(access(revoke('bob'), 'bob'))).toMatchObject(CHANGED)
    const refused = await replica.apply(register('fresh@1.0.0', { verifiedKeys: [realKey('bob')] }))
    expect(refused).toMatchObject({ reason: 'KEY_REVOKED' })
  })

  test('an account that ends takes its keys, tokens and roles with it, and its name is gone', async () => {
    const { run, publish } = await claimed('guarded')
    await run(grant('bob', 'publisher'))
    await run(token('bob', 'ci'), 'bob')
    expect(await run(end('bob'))).toMatchObject(CHANGED)
    for (const who of ['bob', 'ci'])
      expect(await publish('fresh@1.0.0', who)).toMatchObject({ reason: 'KEY_REVOKED' })
    expect(await run(add('bob', 'new'))).toMatchObject({ reason: 'ACCOUNT_EXISTS' })
    expect(await run(grant('bob', 'publisher'))).toMatchObject({ reason: 'ACCOUNT_UNKNOWN' })
  })

  test('the last admin cannot go in any way, and of two who end each other the first one wins', async () => {
    const { run } = await claimed()
    const ways = [end('ada'), revoke('ada'), withdraw('ada'), grant('ada', 'reader')]
    for (const way of ways) expect(await run(way)).toMatchObject({ reason: 'LAST_ADMIN' })
    await run(grant('bob', 'admin', '*', NOON_MS + 60_000))
    expect(await run(end('ada'))).toMatchObject({ reason: 'LAST_ADMIN' })
    await run(grant('bob', 'admin'))
    expect(await run(end('ada'), 'bob')).toMatchObject(CHANGED)
    expect(await run(end('bob'), 'ada')).toMatchObject({ reason: 'KEY_REVOKED' })
    expect(await run(end('bob'), 'bob')).toMatchObject({ reason: 'LAST_ADMIN' })
  })
})

test('after a restore, tokens wait for an admin’s word; other keys do not', async () => {
  const { replica, run, publish } = await claimed()
  await run(token('bob', 'ci'), 'bob')
  await replica.configure({ ...configuration(), historyId: 'b3'.repeat(16) as HistoryId })
  expect(await publish('fresh@1.0.0', 'ci')).toMatchObject({
    reason: 'KEY_REVOKED',
    message: expect.stringContaining('restored from a backup'),
  })
  expect(await publish('other@1.0.0', 'bob')).toMatchObject({ created: true })
  await run(token('bob', 'newer'), 'bob')
  expect(await publish('newer@1.0.0', 'newer')).toMatchObject({ created: true })
  expect(await run({ action: 'confirmTokens' }, 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
  expect(await run({ action: 'confirmTokens' })).toMatchObject(CHANGED)
  expect(await publish('fresh@1.0.0', 'ci')).toMatchObject({ created: true })
})

test('once there is an admin, a quota needs an admin’s signature', async () => {
  const { replica, run } = await claimed()
  expect(await replica.apply(quota('acme', { bytesMax: 9 }, 1))).toMatchObject({ reason: 'NOT_ALLOWED' })
  const set: AccessChange = {
    action: 'setQuota',
    namespace: parseQuotaScope('acme'),
    quota: { bytesMax: 9 },
  }
  expect(await run(set, 'bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
  expect(await run(set)).toMatchObject(CHANGED)
  expect(await run(set)).toMatchObject(SAME)
})
