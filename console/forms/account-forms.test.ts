import { expect, it } from 'vitest'
import { hexToBytes } from '../../src/model/codec.js'
import { changesOf } from '../../test/console/form-changes.js'

const key = '07'.repeat(32)
const nowMs = Date.parse('2026-12-01T00:00:00Z')

it('a form can ask for several changes, each with its own fields', async () => {
  const typed = { name: 'bob', kind: 'person', publicKey: key, role: 'publisher', scope: 'acme/', days: '30' }
  expect(await changesOf('addAccount', typed, nowMs)).toEqual([
    { action: 'addAccount', name: 'bob', kind: 'person', publicKey: hexToBytes(key) },
    {
      action: 'grantRole',
      name: 'bob',
      role: 'publisher',
      scope: { namespace: 'acme' },
      untilMs: Date.parse('2026-12-31T00:00:00Z'),
    },
  ])
})

it('an empty scope is the whole registry, and an empty number of days no end', async () => {
  expect(await changesOf('grantRole', { name: 'bob', role: 'reader', scope: '', days: '' })).toEqual([
    { action: 'grantRole', name: 'bob', role: 'reader', scope: {}, untilMs: undefined },
  ])
})

it('what the registry would refuse is refused before anything is signed', async () => {
  await expect(changesOf('endAccount', { name: 'Bob' })).rejects.toThrow('not a valid name')
  await expect(changesOf('addKey', { name: 'bob', publicKey: 'abc' })).rejects.toThrow('publicKey')
})

it.each(['@acme', '@acme/*', 'acme/'])('%j is the namespace', async (scope) => {
  const [change] = await changesOf('grantRole', { name: 'bob', role: 'publisher', scope })
  expect(change).toHaveProperty('scope', { namespace: 'acme' })
})
