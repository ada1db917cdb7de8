import { expect, it } from 'vitest'
import { access, changes } from '../../../test/state/access.js'
import { configuration, raise } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import { toAccountName } from '../../access/account-name.js'
import type { AccessCommand } from '../../model/command.js'
import { decodeCommand, encodeCommand } from '../../model/command-codec.js'
import type { HistoryId } from '../../model/node-id.js'
import { encodePassword } from '../../model/password-record.js'
import { sha256Hex } from '../../trust/sha256.js'

const bob = toAccountName('bob')

function record(fill: number, sealedBytes = 48) {
  return { proofSha256: new Uint8Array(32).fill(fill), sealedSeed: new Uint8Array(sealedBytes).fill(fill) }
}

/** Sets a password as its owner does: the hash of the record is signed, and the record comes beside it. */
function setPassword(of: ReturnType<typeof record>, by = 'bob'): AccessCommand {
  const password = encodePassword(of)
  const change: AccessChange = { action: 'setPassword', name: bob, recordSha256: sha256Hex(password) }
  return { ...access(change, by), password }
}

const removal: AccessChange = { action: 'setPassword', name: bob }
const CHANGED = { type: 'accessChanged', changed: true }
const SAME = { type: 'accessChanged', changed: false }

async function withAccounts() {
  const replica = await Replica.open()
  await replica.apply(raise(3))
  await replica.apply(access(changes.claim('ada'), 'ada'))
  await replica.apply(access(changes.add('bob'), 'ada'))
  const password = async () => {
    await using view = replica.view()
    return view.access.password(bob)
  }
  return { replica, password }
}

it('an account sets and changes its password, and the public text does not have it', async () => {
  const { replica, password } = await withAccounts()
  expect(await replica.apply(setPassword(record(1)))).toMatchObject(CHANGED)
  expect(await replica.apply(setPassword(record(1)))).toMatchObject(SAME)
  expect(await password()).toEqual(record(1))
  expect(await replica.apply(setPassword(record(2)))).toMatchObject(CHANGED)
  expect(await password()).toEqual(record(2))
  expect(replica.machine.access?.changedIndex).toBe(replica.machine.appliedIndex)
  await using view = replica.view()
  const [newest] = (await view.access.listAccessChanges(0, 100)).slice(-1)
  expect(newest?.statement.text).toContain(sha256Hex(encodePassword(record(2))))
  const command = setPassword(record(3))
  expect(decodeCommand(encodeCommand(command))).toEqual(command)
})

it('nobody else sets it, not even an admin or a token, but an admin can remove it', async () => {
  const { replica, password } = await withAccounts()
  await replica.apply(access(changes.token('bob', 'ci'), 'bob'))
  for (const who of ['ada', 'ci', 'eve'])
    expect(await replica.apply(setPassword(record(1), who))).toMatchObject({ reason: 'NOT_ALLOWED' })
  await replica.apply(setPassword(record(1)))
  expect(await replica.apply(access(removal, 'eve'))).toMatchObject({ reason: 'NOT_ALLOWED' })
  expect(await replica.apply(access(removal, 'ada'))).toMatchObject(CHANGED)
  expect(await replica.apply(access(removal, 'bob'))).toMatchObject(SAME)
  expect(await password()).toBeUndefined()
})

it('a record that was not signed or cannot be read is refused', async () => {
  const { replica, password } = await withAccounts()
  for (const wrong of [undefined, encodePassword(record(2))])
    expect(await replica.apply({ ...setPassword(record(1)), password: wrong })).toMatchObject({
      reason: 'INVALID_ARGUMENT',
      field: 'password',
    })
  expect(await replica.apply(setPassword(record(1, 10)))).toMatchObject({ reason: 'INVALID_ARGUMENT' })
  expect(await password()).toBeUndefined()
})

it('a password ends with its account, and waits after a restore as tokens do', async () => {
  const { replica, password } = await withAccounts()
  await replica.apply(setPassword(record(1)))
  await replica.configure({ ...configuration(), historyId: 'b3'.repeat(16) as HistoryId })
  expect(await password()).toBeUndefined()
  await replica.apply(access({ action: 'confirmTokens' }, 'ada'))
  expect(await password()).toEqual(record(1))
  await replica.apply(access(changes.end('bob'), 'ada'))
  expect(await password()).toBeUndefined()
})

it.each([
  [4, 'accessChanged'],
  [5, 'refused'],
])(
  'in cluster version %i, the login token of a replaced or removed password gets %s',
  async (version, outcome) => {
    const { replica } = await withAccounts()
    await replica.apply(raise(version))
    const logIn = async (by: string): Promise<string> =>
      (await replica.apply(access(changes.token('bob', `npm of ${by}`), by))).type
    for (const [fill, name] of ['old', 'new'].entries()) {
      await replica.apply(access({ ...changes.token('bob', name), purpose: 'login' } as AccessChange, 'bob'))
      await replica.apply(setPassword(record(fill)))
    }
    expect([await logIn('old'), await logIn('new')]).toEqual([outcome, 'accessChanged'])
    await replica.apply(access(removal, 'ada'))
    expect(await logIn('new')).toBe(outcome)
  },
)
