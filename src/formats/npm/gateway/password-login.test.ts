import { expect, test } from 'vitest'
import { SimClock } from '../../../../test/sim/sim-clock.js'
import type { Scrypt } from '../../../client/password.js'
import { MarketplaceError } from '../../../model/error.js'
import { PASSWORD_CHECKS, PasswordLogins } from './password-login.js'

/** Every password is wrong. */
function wrongLogins() {
  const checked: string[] = []
  const logIn = async (_account: string, password: string, scrypt: Scrypt) => {
    await scrypt(password, '', 0, {})
    throw new MarketplaceError({ reason: 'CALLER_UNKNOWN', message: '', help: '' })
  }
  const parts = { anonymous: { client: { access: { logIn } } }, clock: new SimClock().forNode() }
  const logins = new PasswordLogins(parts as never, async (password) => Buffer.alloc(checked.push(password)))
  const attempt = (account: string, password: string, address = 'a') =>
    logins.newToken(account, password, address).catch(({ reason }: MarketplaceError) => reason)
  return { checked, attempt }
}

test('a locked account is refused without a check, and others are still checked', async () => {
  const { checked, attempt } = wrongLogins()
  for (let n = 0; n < 10; n++) await attempt('bob', 'wrong')
  expect([await attempt('bob', 'locked'), await attempt('ada', 'other')]).toEqual([
    'OVERLOADED',
    'CALLER_UNKNOWN',
  ])
  expect(checked.slice(10)).toEqual(['other'])
})

test('addresses take turns, and one cannot fill the queue', async () => {
  const { checked, attempt } = wrongLogins()
  const many = Array.from({ length: PASSWORD_CHECKS.ofAddressMax + 2 }, (_, n) => attempt(`user${n}`, 'many'))
  const reasons = await Promise.all([...many, attempt('ada', 'one', 'b')])
  expect(reasons.slice(-3)).toEqual(['CALLER_UNKNOWN', 'OVERLOADED', 'CALLER_UNKNOWN'])
  expect(checked.indexOf('one')).toBe(2)
})
