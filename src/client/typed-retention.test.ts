import { expect, test } from 'vitest'
import { defaultsAfter } from './typed-retention.js'

test('the defaults take over in a linked prefix when the last rule that covers it is removed', () => {
  const policies = [
    { namespace: '*', retentionRules: [{ rule: 'default' }] },
    {
      namespace: 'acme',
      retentionRules: [{ rule: 'early' }, { rule: 'late' }],
      laterLinks: [{ prefix: 'pypi:acme-*', rules: ['early'] }],
    },
  ]
  const without = (removed: string) =>
    defaultsAfter(policies as never, 'acme' as never, (rule) => rule === removed, {
      hasSnapshots: false,
      hasLinks: true,
    })
  expect(['early', 'late'].map(without)).toEqual([[], ['default']])
})
