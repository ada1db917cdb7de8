import { hash } from 'node:crypto'
import { expect, test, vi } from 'vitest'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { withUserInfo } from './user-info.js'

const rule = { allow: ['groups=staff', 'hd=example.org'], groupsClaim: 'groups', teams: [] }
const outage = new MarketplaceError({ reason: 'UPSTREAM_FAILED', message: 'it is down', help: '' })

/** Returns the claims of a sign-in as sub 7, and how often UserInfo was asked. */
async function signIn(claims: object, answer: object | Error, accessToken = 'opaque') {
  const userInfo = vi.fn(async () =>
    answer instanceof Error ? Promise.reject(answer) : { sub: '7', ...answer },
  )
  const question = { issuer: {}, rule, token: { payload: { sub: '7', ...claims } }, accessToken }
  const { payload } = await withUserInfo({ userInfo }, question as never)
  return { ...payload, asked: userInfo.mock.calls.length }
}

test('UserInfo adds the claims that a token lacks, and replaces none', async () => {
  const found = await signIn({ name: 'Kim' }, { name: 'Ada', groups: ['staff'] })
  expect(found).toEqual({ sub: '7', name: 'Kim', groups: ['staff'], asked: 1 })
})

test('it is not asked for a token that is enough, or without an access token', async () => {
  expect(await signIn({ name: 'Kim', groups: ['staff'] }, outage)).toMatchObject({ asked: 0 })
  expect(await signIn({ name: 'Kim', groups: [], hd: 'other' }, outage)).toMatchObject({ asked: 0 })
  expect(await signIn({}, outage, '')).toMatchObject({ asked: 0 })
})

test('an outage is no refusal by the rule, and does not stop a person who lacks only a name', async () => {
  await expect(signIn({ name: 'Kim' }, outage)).rejects.toBe(outage)
  expect(await signIn({ groups: ['staff'] }, outage)).toMatchObject({ asked: 1 })
})

test('the access token must be of the same person, and of the same answer if the ID token names it', async () => {
  await expect(signIn({}, { sub: '8', groups: ['staff'] })).rejects.toThrow('another person')
  const atHash = hash('sha256', 'opaque', 'buffer').subarray(0, 16).toString('base64url')
  expect(await signIn({ at_hash: atHash }, {})).toMatchObject({ asked: 1 })
  await expect(signIn({ at_hash: atHash }, {}, 'other')).rejects.toThrow('was not issued with')
  await expect(signIn({}, {}, 'a\r\nb')).rejects.toThrow('characters')
  await expect(signIn({}, {}, 'a'.repeat(LIMITS.identityTokenLengthMax + 1))).rejects.toThrow('too long')
})
