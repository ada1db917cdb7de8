import { beforeEach, expect, test } from 'vitest'
import { access, changes, realKey, signerOf } from '../../../test/state/access.js'
import { configuration, raise, register } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import { toAccountName } from '../../access/account-name.js'
import { parsePackageRef } from '../../model/package-id.js'
import type { ReplicatedState } from '../../node/replicated-state.js'
import { TrustChains } from './trust-chains.js'

const { add, claim, grant, mode } = changes
let replica: Replica
let state: ReplicatedState
let chains: TrustChains
let requests: number

beforeEach(async () => {
  replica = await Replica.open()
  const { clusterId, historyId } = configuration()
  state = { clusterId, historyId, view: async () => replica.view() } as unknown as ReplicatedState
  chains = new TrustChains({ state })
  requests = 0
  await replica.apply(raise(3))
})

async function change(by: string, ...all: readonly AccessChange[]): Promise<void> {
  for (const each of all) expect(await replica.apply(access(each, by))).toMatchObject({ changed: true })
}

async function publish(id: string, by: string): Promise<void> {
  const { keyId } = signerOf(by)
  const signatures = [{ keyId, algorithm: 'ed25519', value: new Uint8Array(64) }] as const
  const command = register(id, { request: ++requests, verifiedKeys: [realKey(by)], signatures })
  expect(await replica.apply(command)).toMatchObject({ created: true })
}

/** The actions that the chain of a package consists of, or who signed it without one. */
async function found(name: string): Promise<readonly string[]> {
  const { changes, ownerKeyIds } = await chains.find(parsePackageRef(name), {})
  return [...changes.map(({ statement }) => JSON.parse(statement.text).action), ...ownerKeyIds]
}

test('what was published before the claim has no chain; later versions have one, also at the first call after a change', async () => {
  await publish('acme/web@1.0.0', 'bob')
  expect(await found('acme/web')).toEqual([signerOf('bob').keyId])
  await change('ada', claim('ada'), mode('guarded'), add('carl'), grant('carl', 'publisher', 'acme/'))
  expect(await found('acme/web')).toEqual([signerOf('bob').keyId])
  await publish('acme/web@1.1.0', 'carl')
  const toCarl = ['claimRegistry', 'addAccount', 'grantRole']
  expect(await Promise.all([found('acme/web'), found('acme/web')])).toEqual([toCarl, toCarl])
})

test('whom an owner by key let publish has no chain: no signed change proves that owner', async () => {
  await publish('acme/web@1.0.0', 'bob')
  await change('ada', claim('ada'), add('carl'))
  await change('bob', grant('carl', 'publisher', 'acme/web'))
  await publish('acme/web@1.1.0', 'carl')
  expect(await found('acme/web')).toEqual([signerOf('carl').keyId])
})

test('the chain of a build shows the issuer, the identity and the sign-in', async () => {
  const issuer = 'https://login.example.org'
  const listed = { title: 'Login', audience: 'https://packages.example.org' }
  const name = toAccountName('bob')
  const identity = { name, use: 'build', issuer, claims: { sub: '7' }, scope: {} } as const
  await change('ada', claim('ada'), mode('guarded'), add('bob'), { action: 'setIssuer', issuer, ...listed })
  await change('ada', grant('bob', 'publisher', 'acme/'))
  await change('ada', { action: 'trustIdentity', ...identity, claims: { sub: '8' } })
  await change('bob', { action: 'trustIdentity', ...identity })
  const usedToken = { sha256: new Uint8Array(32) }
  const signIn = access({ action: 'signIn', ...identity }, 'build')
  expect(await replica.apply({ ...signIn, usedToken })).toMatchObject({ changed: true })
  await publish('acme/web@1.0.0', 'build')
  expect(await found('acme/web')).toEqual([
    'claimRegistry',
    'addAccount',
    'setIssuer',
    'grantRole',
    'trustIdentity',
    'signIn',
  ])
})

test('a chain above the limit is refused, with a way out', async () => {
  await change('ada', claim('ada'), add('bob'), add('carl'), grant('bob', 'owner', 'acme/'))
  await change('bob', grant('carl', 'publisher', 'acme/'))
  await publish('acme/web@1.0.0', 'carl')
  await publish('acme/kit@1.0.0', 'bob')
  expect(await found('acme/kit')).toHaveLength(3)
  expect(await found('acme/web')).toHaveLength(5)
  const few = new TrustChains({ state }, 4)
  await few.find(parsePackageRef('acme/kit'), {})
  await expect(few.find(parsePackageRef('acme/web'), {})).rejects.toMatchObject({
    reason: 'LIMIT_EXCEEDED',
    help: expect.stringContaining('grant the role directly'),
  })
})
