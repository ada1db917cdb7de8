import { expect, test } from 'vitest'
import { plannedAccounts } from './planned-accounts.js'

test('no two people get one account, and no name brings anything into a shell', () => {
  const names = ['jane@a.example', 'jane@b.example', 'jane', '$(reboot)', '李']
  const planned = plannedAccounts(
    names.map((name) => ({ name, isAdmin: false, roles: [] })),
    [],
  )
  expect(planned.map(({ commands }) => commands[0]?.split(' ')[2])).toEqual([
    'jane-2',
    'jane-3',
    'jane',
    'reboot',
    'user',
  ])
})
