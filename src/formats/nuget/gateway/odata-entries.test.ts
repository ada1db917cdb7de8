import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { FRAMEWORK_LENGTH_MAX, selectODataEntries } from './odata-entries.js'

test('a group whose framework is too long for any client is left out', () => {
  const longest = 'n'.repeat(FRAMEWORK_LENGTH_MAX)
  const dependencyGroups = [longest, `${longest}n`].map((targetFramework) => ({
    targetFramework,
    dependencies: [{ id: 'A', range: '[1.0.0, )' }],
  }))
  const catalogEntry = { id: 'Web', version: '1.0.0', listed: true, tags: [], dependencyGroups }
  const registration = gzipSync(JSON.stringify({ items: [{ items: [{ catalogEntry }] }] }))
  const [entry] = selectODataEntries(registration, { conditions: [], order: [] })
  expect(entry?.Dependencies).toBe(`A:[1.0.0, ):${longest}`)
})
