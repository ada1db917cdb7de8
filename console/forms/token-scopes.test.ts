import { expect, test } from 'vitest'
import { PEOPLE_FORMS } from './people-forms.js'
import { scopeField } from './token-scopes.js'

test('a rotated service token has the scopes and the limits of the old one', async () => {
  const scope = scopeField({
    role: 'publisher',
    scope: 'acme/',
    further: [{ role: 'reader', scope: 'pay/' }],
  })
  const changes: unknown[] = []
  const signing = {
    nowMs: 1,
    newToken: async () => '01'.repeat(32),
    change: (each: unknown) => changes.push(each),
  }
  await PEOPLE_FORMS.createServiceToken?.send(
    { name: 'ci', role: 'publisher', scope, noDelete: 'on', days: '90' },
    signing as never,
  )
  expect(changes).toMatchObject([
    {
      scope: { namespace: 'acme' },
      further: [{ role: 'reader', scope: { namespace: 'pay' } }],
      noDelete: true,
    },
  ])
})
