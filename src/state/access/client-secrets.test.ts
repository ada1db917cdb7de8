import { expect, it } from 'vitest'
import { access, changes } from '../../../test/state/access.js'
import { raise } from '../../../test/state/history.js'
import { Replica } from '../../../test/state/replica.js'
import type { AccessChange } from '../../access/access-change.js'
import { clientSecretChange } from '../../client/salted-secret.js'
import { LIMITS } from '../../model/limit.js'

const issuer = 'https://login.example.org'
const listing = (clientId: string, title = 'Login') =>
  ({ action: 'setIssuer', issuer, title, clientId }) as const

function setSecret(secret: string, by = 'ada') {
  const { change, attachment } = clientSecretChange(issuer, secret)
  return { ...access(change, by), attachment }
}

async function withIssuer(clusterVersion = 5) {
  const replica = await Replica.open()
  await replica.apply(raise(clusterVersion))
  for (const change of [changes.claim('ada'), changes.add('bob'), listing('packages')])
    await replica.apply(access(change, 'ada'))
  const stored = async () => {
    await using view = replica.view()
    return view.access.clientSecret(issuer)
  }
  return { replica, stored }
}

it('only an admin sets a secret, and the same secret is signed with another hash each time', async () => {
  const { replica, stored } = await withIssuer()
  expect(await replica.apply(setSecret('one', 'bob'))).toMatchObject({ reason: 'NOT_ALLOWED' })
  expect(await replica.apply(setSecret('one'))).toMatchObject({ changed: true })
  expect(await replica.apply(setSecret('one'))).toMatchObject({ changed: false })
  expect(await stored()).toBe('one')
  expect(clientSecretChange(issuer, 'one').change).not.toEqual(clientSecretChange(issuer, 'one').change)
})

it.each<[string, AccessChange, string | undefined]>([
  ['stays with a new title', listing('packages', 'Us'), 'one'],
  ['goes with its client', listing('other'), undefined],
  ['goes with its issuer', { action: 'removeIssuer', issuer }, undefined],
  ['can be removed', { action: 'setClientSecret', issuer }, undefined],
])('a secret %s', async (_, change, expected) => {
  const { replica, stored } = await withIssuer()
  await replica.apply(setSecret('one'))
  expect(await replica.apply(access(change, 'ada'))).toMatchObject({ changed: true })
  await replica.apply(access(listing('packages'), 'ada'))
  expect(await stored()).toBe(expected)
})

it('a secret that was not signed, or that OAuth does not allow, is refused', async () => {
  const { replica, stored } = await withIssuer()
  const longest = 'x'.repeat(LIMITS.clientSecretLengthMax)
  const swapped = { ...setSecret('one'), attachment: setSecret('two').attachment }
  for (const command of [swapped, ...['', 'a\nb', 'ä', `${longest}x`].map((each) => setSecret(each))])
    expect(await replica.apply(command)).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'attachment' })
  expect(await stored()).toBeUndefined()
  expect(await replica.apply(setSecret(longest))).toMatchObject({ changed: true })
})

it('cluster version 4 does not know the action', async () => {
  const { replica } = await withIssuer(4)
  expect(await replica.apply(setSecret('one'))).toMatchObject({ reason: 'INVALID_ARGUMENT', field: 'action' })
})
