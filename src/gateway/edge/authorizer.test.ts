import { beforeEach, expect, test } from 'vitest'
import { FakeRegistry } from '../../../test/registry/fake-feed.js'
import type { Clock } from '../../runtime/clock.js'
import { ChangeFeed } from '../cache/change-feed.js'
import type { GatewayCaller } from '../callers.js'
import { Authorizer, checkRole, GRANT_MS, type Grant } from './authorizer.js'

let nowMs = 0
const clock: Clock = { monotonicMs: () => nowMs, wallMs: () => nowMs, after: () => ({ cancel() {} }) }
let registry: FakeRegistry
let authorizer: Authorizer
beforeEach(() => {
  nowMs = 0
  registry = new FakeRegistry()
  authorizer = new Authorizer(new ChangeFeed(clock), clock)
})

async function together(...callers: GatewayCaller[]): Promise<string> {
  const results = await Promise.allSettled(callers.map((each) => authorizer.authorize(each, 'linearizable')))
  return results.map(({ status }) => (status === 'fulfilled' ? 'yes' : 'no')).join(' ')
}

test('a revoked caller is refused although an allowed one asks for both', async () => {
  const [ada, bob] = [registry.caller('ada'), registry.caller('bob')]
  expect(await together(ada, bob)).toBe('yes yes')
  registry.revoke('bob')
  expect(await together(ada, bob, bob)).toBe('yes no no')
  expect([authorizer.knows(ada), authorizer.knows(bob)]).toEqual([true, false])
})

test.each([
  ['its key expires', { keyUntilMs: 500 }, 500],
  ['a role expires', { roles: [{ role: 'reader', scope: '*', untilMs: 700 }] }, 700],
  ['it is old', {}, GRANT_MS],
] as const)('a grant is cached until %s', async (_, me, endMs) => {
  const [ada, bob] = [registry.caller('ada'), registry.caller('bob', me)]
  await together(ada, bob)
  // Nothing is written: only a node that is asked would know.
  registry.revoked.add('bob')
  nowMs = endMs - 1
  expect(await together(ada, bob)).toBe('yes yes')
  nowMs = endMs
  expect(await together(ada, bob)).toBe('yes no')
})

test('an answer from before a revocation that arrives after it is not cached', async () => {
  const [ada, bob] = [registry.caller('ada'), registry.caller('bob')]
  let arrive = () => {}
  registry.gate = new Promise((resolve) => {
    arrive = resolve
  })
  const slow = together(bob)
  registry.gate = Promise.resolve()
  registry.accessIndex = ++registry.index
  await together(ada)
  arrive()
  expect(await slow).toBe('yes')
  registry.revoked.add('bob')
  expect(await together(ada, bob)).toBe('yes no')
})

test.each([
  ['a read-only token', { account: 'ada', isReadOnly: true }, 'can only read'],
  ['a key without an account', { isReadOnly: false }, 'does not know key'],
])('%s passes the routes of readers, and not those of publishers', async (_, fields, why) => {
  const caller = registry.caller('ada')
  const grant = { mode: 'guarded', ...fields } as Grant
  await checkRole('reader', caller, grant, () => undefined)
  await expect(checkRole('publisher', caller, grant, () => undefined)).rejects.toThrow(why)
})
