import { beforeEach, expect, test } from 'vitest'
import { runFor } from '../../../test/sim/run-until.js'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { access, changes, signerOf } from '../../../test/state/access.js'
import { configuration, NOON_MS, raise } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import type { ApiMethod } from '../../access/method-access.js'
import { MarketplaceError } from '../../model/error.js'
import { authorizationText } from '../../trust/authorization.js'
import { OpensslVerifier } from '../../trust/openssl-verifier.js'
import { type StatementFields, signStatement } from '../../trust/statement.js'
import { CallerCheck } from './caller-check.js'

const { add, claim, grant, mode, revoke, token } = changes
const { clusterId } = configuration()
const OURS = 'aa'.repeat(32)

let replica: Replica
/** What the node shows of its state; behind {@link replica} until {@link catchUp}. */
let seen: Replica
let check: CallerCheck
let simulated: SimClock
let hasQuorum: boolean
let isReplaying: boolean
/** Whether linearizable reads fail, although the node still knows a leader. */
let isCutOff: boolean

const run = (change: AccessChange, by = 'ada') => replica.apply(access(change, by))
const nowMs = () => NOON_MS + simulated.now

beforeEach(async () => {
  replica = await Replica.open()
  seen = replica
  simulated = new SimClock()
  const sim = simulated.forNode()
  hasQuorum = true
  isReplaying = false
  isCutOff = false
  for (const change of [claim('ada'), add('bob'), grant('bob', 'reader'), mode('private')]) await run(change)
  check = new CallerCheck({
    state: {
      clusterId,
      get applied() {
        return seen.machine
      },
      status: () => ({ hasQuorum }) as never,
      view: async ({ consistency } = {}) => {
        if (consistency === 'stale') return seen.view()
        if (isCutOff) throw new MarketplaceError({ reason: 'NO_LEADER', message: 'cut off', help: '' })
        return replica.view()
      },
    },
    isReplaying: () => isReplaying,
    backupKey: signerOf('claim secret').publicKey,
    verifier: new OpensslVerifier(),
    clock: { ...sim, wallMs: nowMs, monotonicMs: () => sim.monotonicMs(), after: sim.after.bind(sim) },
    certificates: () => new Set([OURS]),
  })
})

type Parts = Partial<StatementFields> & { readonly isEncrypted?: boolean }

function credentials(
  who: string,
  { isEncrypted = false, ...parts }: Parts = {},
  kind: 'proof' | 'call' = 'proof',
) {
  const statement = signStatement(signerOf(who), kind, {
    action: 'identify',
    clusterId,
    signedAtMs: nowMs(),
    ...parts,
  })
  return {
    authorization: authorizationText({ kind, statement }),
    isEncrypted,
    machine: '10.0.0.9',
    signedArguments: () => ({}),
  }
}

async function admitted(method: ApiMethod, given: Parameters<CallerCheck['admit']>[1]): Promise<string> {
  try {
    return (await check.admit(method, given))?.holder.account?.name ?? 'nobody'
  } catch (error) {
    if (error instanceof MarketplaceError) return error.reason
    throw error
  }
}

test('a reader reads, again and again, until its key is revoked', async () => {
  const bob = credentials('bob')
  expect(await admitted('Get', bob)).toBe('bob')
  expect(check.admit('Get', bob)).toMatchObject({ keyId: signerOf('bob').keyId })
  await run(revoke('bob'))
  expect(await admitted('Get', bob)).toBe('KEY_REVOKED')
})

const silent = {
  authorization: undefined,
  machine: '10.0.0.9',
  isEncrypted: false,
  signedArguments: () => ({}),
}

test('whoever says nothing, or has no role, is refused', async () => {
  expect(await admitted('Get', silent)).toBe('CALLER_UNKNOWN')
  expect(await admitted('Get', credentials('stranger'))).toBe('NOT_ALLOWED')
  expect(await admitted('HealthCheck', silent)).toBe('nobody')
})

test.each<[string, Parts, boolean]>([
  ['of another registry', { clusterId: 'd2'.repeat(16) as never }, false],
  ['that is older than five minutes', { signedAtMs: NOON_MS - 5 * 60_000 - 1 }, false],
  ['for a connection to another server', { certificate: 'bb'.repeat(32), isEncrypted: true }, false],
  ['made over plain text, on an encrypted connection', { isEncrypted: true }, false],
  ['made over an encrypted connection, in plain text', { certificate: OURS }, false],
  ['for this server', { certificate: OURS, isEncrypted: true }, true],
])('a proof %s', async (_, parts, isGood) => {
  expect(await admitted('Get', credentials('bob', parts))).toBe(isGood ? 'bob' : 'CALLER_UNKNOWN')
})

test('a proof that was good is not good for ever', async () => {
  const bob = credentials('bob')
  expect(await admitted('Get', bob)).toBe('bob')
  await runFor(simulated, 5 * 60_000 + 1)
  expect(await admitted('Get', bob)).toBe('CALLER_UNKNOWN')
})

test('what an admin does is signed itself: the call, with its arguments', async () => {
  const signed = (parts: Parts = {}) =>
    credentials(
      'ada',
      { action: 'Snapshot', arguments: {}, requestId: 'ab'.repeat(16) as never, ...parts },
      'call',
    )
  expect(await admitted('Snapshot', signed())).toBe('ada')
  expect(await admitted('Snapshot', credentials('ada'))).toBe('CALLER_UNKNOWN')
  expect(await admitted('Heal', signed())).toBe('CALLER_UNKNOWN')
  expect(await admitted('Snapshot', signed({ arguments: { to: 'node-2' } }))).toBe('CALLER_UNKNOWN')
  const bob = { ...signed(), ...credentials('bob', { action: 'Snapshot', arguments: {} }, 'call') }
  expect(await admitted('Snapshot', bob)).toBe('NOT_ALLOWED')
})

test('a token of an admin reads, and administers nothing', async () => {
  await run(token('ada', 'ci'))
  expect(await admitted('Get', credentials('ci'))).toBe('ada')
  const call = credentials('ci', { action: 'Snapshot', arguments: {} }, 'call')
  expect(await admitted('Snapshot', call)).toBe('NOT_ALLOWED')
})

test('a node that is behind looks at the newest state before it refuses', async () => {
  seen = await Replica.open()
  for (const change of [claim('ada'), mode('private')]) await seen.apply(access(change, 'ada'))
  expect(await admitted('Get', credentials('bob'))).toBe('bob')
  expect(await admitted('WhoAmI', credentials('bob'))).toBe('bob')
  hasQuorum = false
  expect(await admitted('WhoAmI', credentials('bob'))).toBe('nobody')
})

test('a node that is behind names the account of a new key, as far as it reaches a majority', async () => {
  seen = await Replica.open()
  for (const change of [claim('ada'), mode('private')]) await seen.apply(access(change, 'ada'))
  expect(await admitted('WhoAmI', credentials('bob'))).toBe('bob')
  expect(await admitted('Status', credentials('bob'))).toBe('bob')
  expect(await admitted('WhoAmI', credentials('eve'))).toBe('nobody')
  hasQuorum = false
  expect(await admitted('WhoAmI', credentials('bob'))).toBe('nobody')
})

test('a node that is behind lets anonymous callers read a registry that was just opened, as far as it reaches a majority', async () => {
  seen = await Replica.open()
  for (const change of [claim('ada'), mode('private')]) await seen.apply(access(change, 'ada'))
  await run(mode('guarded'))
  expect(await admitted('Get', silent)).toBe('nobody')
  expect(await admitted('Register', silent)).toBe('CALLER_UNKNOWN')
  hasQuorum = false
  expect(await admitted('Get', silent)).toBe('CALLER_UNKNOWN')
})

test('a node without contact to a majority answers for ten minutes', async () => {
  expect(await admitted('Get', credentials('bob'))).toBe('bob')
  hasQuorum = false
  await runFor(simulated, 10 * 60_000)
  expect(await admitted('Get', credentials('bob'))).toBe('bob')
  await runFor(simulated, 1)
  expect(await admitted('Get', credentials('bob'))).toBe('NO_QUORUM')
  hasQuorum = true
  expect(await admitted('Get', credentials('bob'))).toBe('bob')
})

test('a machine that sends many wrong signatures has to wait, also with a good one', async () => {
  const bob = credentials('bob')
  const wrong = {
    ...bob,
    authorization: bob.authorization.replace(/.$/, (last) => (last === 'A' ? 'Q' : 'A')),
  }
  const forged = () =>
    admitted('Get', {
      ...wrong,
      authorization: `${wrong.authorization.slice(0, 60)}x${wrong.authorization.slice(61)}`,
    })
  for (let i = 0; i < 20; i++) expect(await forged()).toBe('SIGNATURE_INVALID')
  expect(await forged()).toBe('OVERLOADED')
  expect(await admitted('Get', bob)).toBe('OVERLOADED')
  expect(await admitted('Get', { ...bob, machine: '10.0.0.10' })).toBe('bob')
  await runFor(simulated, 2_000)
  expect(await admitted('Get', credentials('bob', { signedAtMs: nowMs() - 1 }))).toBe('bob')
})

test('a node that replays the log does not take a private registry for the open one that it once was', async () => {
  seen = await Replica.open()
  isReplaying = true
  const anonymous = { ...credentials('bob'), authorization: undefined }
  expect(() => check.admit('Get', anonymous)).toThrow('still catching up')
  expect(check.admit('HealthCheck', anonymous)).toBeUndefined()
})

test('a caller with a wrong clock is told to correct it', async () => {
  const late = credentials('bob', { signedAtMs: nowMs() + 10 * 60_000 })
  await expect(async () => check.admit('Get', late)).rejects.toMatchObject({
    help: expect.stringContaining('clock'),
  })
})

test('a reader backs up only while an admin allows it, whatever is cached', async () => {
  await replica.apply(raise(4))
  await run({ action: 'confirmBackups' })
  const [bob, name] = [credentials('bob'), 'bob' as never]
  expect([await admitted('Get', bob), await admitted('Backup', bob)]).toEqual(['bob', 'NOT_ALLOWED'])
  await run({ action: 'allowBackup', name })
  expect([await admitted('Backup', bob), await admitted('Backup', bob)]).toEqual(['bob', 'bob'])
  await run({ action: 'denyBackup', name })
  await expect(async () => check.admit('Backup', bob)).rejects.toMatchObject({
    help: 'an admin (ada) can allow it: ggen-market access backups allow bob',
  })
})

test('the key of the claim secret backs up without a majority, and does nothing else', async () => {
  expect(await admitted('Get', credentials('claim secret'))).toBe('NOT_ALLOWED')
  hasQuorum = false
  await runFor(simulated, 10 * 60_000 + 1)
  const node = credentials('claim secret')
  for (const method of ['Backup', 'Download'] as const)
    expect(await check.admit(method, node)).toMatchObject({ backsUp: true, reads: false })
  expect(await admitted('Backup', credentials('ada'))).toBe('NO_QUORUM')
  const forged = node.authorization.replace(/(?<=^.{80})./, (letter) => (letter === 'A' ? 'B' : 'A'))
  expect(await admitted('Backup', { ...node, authorization: forged })).toBe('SIGNATURE_INVALID')
})

test('a node that does not know yet that it is cut off asks an anonymous caller to log in', async () => {
  isCutOff = true
  expect(await admitted('Get', silent)).toBe('CALLER_UNKNOWN')
})

test('the ten minutes count from the last contact, also if the node had no calls', async () => {
  await using _ = check.watchContact()
  await runFor(simulated, 11 * 60_000)
  hasQuorum = false
  expect(await admitted('Get', silent)).toBe('CALLER_UNKNOWN')
  expect(await admitted('Get', credentials('bob'))).toBe('bob')
})

test('a node that replays the log does not say that a key has no account', async () => {
  seen = await Replica.open()
  isReplaying = true
  expect(await admitted('WhoAmI', credentials('bob'))).toBe('NOT_CAUGHT_UP')
  expect(await admitted('WhoAmI', silent)).toBe('nobody')
})
