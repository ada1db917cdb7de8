import { describe, expect, test } from 'vitest'
import { access, changes, signerOf } from '../../test/state/access.js'
import { NOON_MS, raise } from '../../test/state/history.js'
import { Replica } from '../../test/state/replica.js'
import { toNodeId } from '../model/node-id.js'
import type { AccessChange, TokenPurpose } from './access-change.js'

const HOUR_MS = 3_600_000
const oneTime = (purpose: TokenPurpose, name = 'ada', key = 'once') =>
  ({ ...changes.token(name, key), role: 'reader', purpose }) as AccessChange
const nodeKey = signerOf('node').publicKey
const join = (name = 'new', address = '10.9.9.9:7501') => {
  const id = toNodeId(name)
  return { action: 'changeMembers', add: { id, address }, promote: id, nodeKey } as const
}

/** A registry with the admins ada and zoe, and the reader bob. */
async function opened(clusterVersion = 4) {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  const run = (change: AccessChange, by = 'ada', atMs?: number) =>
    replica.apply(access(change, by, atMs === undefined ? {} : { signedAtMs: atMs }), atMs)
  const { claim, add, grant } = changes
  for (const each of [claim('ada'), add('zoe'), grant('zoe', 'admin'), add('bob'), grant('bob', 'reader')])
    await run(each)
  const book = async () => {
    await using view = replica.view()
    const { book } = view.accessFacts()
    return { ...book.settings, keyIds: book.account('ada' as never)?.keyIds }
  }
  return { replica, run, book }
}

describe('an invitation', () => {
  test('approves one node with its key, and then nothing', async () => {
    const { replica, run, book } = await opened()
    await run(oneTime('invitation'))
    expect(await run(join(), 'once')).toMatchObject({ changed: true })
    expect(await run(join('next', '10.9.9.8:7501'), 'once')).toMatchObject({ reason: 'KEY_REVOKED' })
    await run({ action: 'changeMembers', add: { id: toNodeId('new'), address: '10.9.9.7:7501' } })
    await replica.reopen()
    const { members, issuers } = await book()
    expect(members?.at(-1)).toEqual({ id: 'new', address: '10.9.9.7:7501', voter: true, publicKey: nodeKey })
    expect(members?.filter(({ publicKey }) => publicKey)).toHaveLength(1)
    expect(issuers).toBeUndefined()
  })

  test('can do nothing else, and a refusal does not use it up', async () => {
    const { run, book } = await opened()
    await run(oneTime('invitation'))
    const [member] = (await book()).members ?? []
    for (const other of [
      { ...join(), remove: member?.id },
      { ...join(), promote: member?.id },
      { ...join(), nodeKey: undefined },
      changes.key('ada', 'thief'),
      changes.token('ada', 'thief'),
      changes.mode('guarded'),
    ])
      expect(await run(other, 'once')).toMatchObject({ reason: 'NOT_ALLOWED' })
    for (const taken of [join(member?.id), join('new', member?.address)])
      expect(await run(taken, 'once')).toMatchObject({ reason: 'MEMBER_EXISTS' })
    expect(await run(join(), 'once')).toMatchObject({ changed: true })
  })

  test('ends with its time, with the role of its maker, and with a stolen key', async () => {
    const { run } = await opened()
    for (const name of ['ada', 'zoe', 'bob']) await run(oneTime('invitation', name, `of ${name}`), name)
    expect(await run(join(), 'of bob')).toMatchObject({ reason: 'NOT_ALLOWED' })
    await run(changes.grant('zoe', 'owner'))
    expect(await run(join(), 'of zoe')).toMatchObject({ reason: 'NOT_ALLOWED' })
    await run(changes.grant('zoe', 'admin'))
    await run(changes.revoke('zoe', NOON_MS - HOUR_MS))
    expect(await run(join(), 'of zoe')).toMatchObject({ reason: 'KEY_REVOKED' })
    expect(await run(join(), 'of ada', NOON_MS + HOUR_MS)).toMatchObject({ reason: 'KEY_REVOKED' })
  })
})

test('a sign-in link adds one key to its own account, and can do nothing else', async () => {
  const { run, book } = await opened()
  await run(oneTime('link'))
  for (const other of [changes.key('zoe', 'browser'), join(), oneTime('link', 'ada', 'another')])
    expect(await run(other, 'once')).toMatchObject({ reason: 'NOT_ALLOWED' })
  expect(await run(changes.key('ada', 'browser'), 'once')).toMatchObject({ changed: true })
  expect(await run(changes.key('ada', 'second'), 'once')).toMatchObject({ reason: 'KEY_REVOKED' })
  expect((await book()).keyIds).toEqual([signerOf('ada').keyId, signerOf('browser').keyId])
})

test('below cluster version 4, all of this is refused in the words of the older releases', async () => {
  const { run } = await opened(3)
  expect(await run(oneTime('link'))).toMatchObject({ message: 'arguments.purpose is "link", not login' })
  expect(await run(join())).toMatchObject({ message: 'arguments.nodeKey is not known to this release' })
})

test('from cluster version 5, an open registry takes an invited node only on the same machine', async () => {
  const { run } = await opened(5)
  for (const key of ['near', 'far']) await run(oneTime('invitation', 'ada', key))
  expect(await run(join('near', '127.0.0.1:7599'), 'near')).toMatchObject({ changed: true })
  expect(await run(join(), 'far')).toMatchObject({ message: expect.stringContaining('the registry is open') })
  await run(changes.mode('guarded'))
  expect(await run(join(), 'far')).toMatchObject({ changed: true })
})
