import { beforeEach, expect, test } from 'vitest'
import { FinishedLogins } from '../../../access/finished-logins.js'
import { LOGIN_LIMITS } from '../../../access/login-limits.js'
import { MarketplaceError } from '../../../model/error.js'
import type { Clock } from '../../../runtime/clock.js'
import { LoginSessions } from './login-sessions.js'

let nowMs = 0
const clock: Clock = { monotonicMs: () => nowMs, wallMs: () => nowMs, after: () => ({ cancel() {} }) }
let atNodes: FinishedLogins
const nodes = {
  finishLogin: async (id: string, sealed: Uint8Array) => atNodes.finish(id, sealed),
  findLogin: async (id: string) => atNodes.find(id),
}
/** Each step goes through another gateway. */
const gateway = () => new LoginSessions(clock, nodes)
beforeEach(() => {
  nowMs = Date.parse('2026-01-01')
  atNodes = new FinishedLogins(() => nowMs)
})

test('a client waits until the page got a token, and then collects it', async () => {
  const { pageId, secret } = gateway().open()
  expect(await gateway().collect(secret)).toBe('waiting')
  expect(await gateway().finish(pageId, 'one', nodes)).toBe(true)
  expect(await gateway().collect(secret)).toEqual({ token: 'one' })
})

test('neither the address of the page, nor another key, nor a node gives the token', async () => {
  const { pageId } = gateway().open()
  await gateway().finish(pageId, 'the token', nodes)
  expect(await gateway().collect(pageId)).toBeUndefined()
  expect(await gateway().collect(`${pageId}${gateway().open().secret.slice(-44)}`)).toBeUndefined()
  expect(Buffer.from(atNodes.find(pageId)?.sealedToken ?? 'the token').includes('the token')).toBe(false)
})

test('a second token for the same login is refused', async () => {
  const { pageId, secret } = gateway().open()
  await gateway().finish(pageId, 'one', nodes)
  expect(await gateway().isOpen(pageId)).toBe(false)
  expect(await gateway().finish(pageId, 'two', nodes)).toBe(false)
  expect(await gateway().collect(secret)).toEqual({ token: 'one' })
})

test('a client that lost the answer can ask again, but not for long', async () => {
  const { pageId, secret } = gateway().open()
  await gateway().finish(pageId, 'one', nodes)
  nowMs += LOGIN_LIMITS.collectMs - 1
  expect(await gateway().collect(secret)).toEqual({ token: 'one' })
  nowMs += 1
  expect(await gateway().collect(secret)).toBeUndefined()
  expect(await gateway().isOpen(pageId)).toBe(false)
})

test('a login expires, with or without a token', async () => {
  const { pageId, secret } = gateway().open()
  nowMs += LOGIN_LIMITS.loginMs
  expect(await gateway().collect(secret)).toBeUndefined()
  expect(await gateway().finish(pageId, 'one', nodes)).toBe(false)
})

test('with nodes of an earlier release, the client waits until it reaches the gateway that has the token', async () => {
  const unsupported = () =>
    Promise.reject(new MarketplaceError({ reason: 'UNSUPPORTED', message: '', help: '' }))
  const old = { finishLogin: unsupported, findLogin: unsupported }
  const [one, other] = [new LoginSessions(clock, old), new LoginSessions(clock, old)]
  const { pageId, secret } = other.open()
  expect(await one.finish(pageId, 'one', old)).toBe(true)
  expect([await other.collect(secret), await one.collect(secret)]).toEqual(['waiting', { token: 'one' }])
})

test('above the limit, the oldest finished login is forgotten', () => {
  for (let n = 0; n <= LOGIN_LIMITS.finishedMax; n++) atNodes.finish(`${n}`, Uint8Array.of(1))
  expect([atNodes.find('0'), atNodes.find('1')]).toEqual([undefined, { sealedToken: Uint8Array.of(1) }])
})
