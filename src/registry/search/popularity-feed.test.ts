import { expect, test } from 'vitest'
import { metadataOf, signedVersion } from '../../../test/registry/signed-package.js'
import { openTestRegistry } from '../../../test/registry/test-registry.js'
import { silentLogger } from '../../runtime/logger.js'
import type { PopularPackage } from '../../search/search-index.js'
import { register } from '../publish/register.js'
import { PopularityFeed } from './popularity-feed.js'
import { search } from './search.js'

test('packages that others depend on, or that are downloaded, are found first', async () => {
  await using registry = await openTestRegistry()
  const { context } = registry
  const publish = (name: string, more = {}) =>
    register(
      context,
      signedVersion({ ...metadataOf(`acme/${name}@1.0.0`), description: 'a parser', ...more }),
    )
  for (const name of ['a-parser', 'b-parser', 'c-parser']) await publish(name)
  await publish('user', {
    dependencies: [{ namespace: 'acme', name: 'c-parser', requirement: '^1.0.0', kind: 'normal' }],
  })
  registry.downloads.count({ ...metadataOf('acme/b-parser@1.0.0').id })
  await registry.downloads.flush()

  const { state, clock, search: searched } = context
  const told: (readonly PopularPackage[])[] = []
  const index = {
    setPopularity: (packages: readonly PopularPackage[]) => {
      told.push(packages)
      return searched.setPopularity(packages)
    },
  }
  await using feed = new PopularityFeed({ state, index, clock, logger: silentLogger })
  await feed.refresh()
  await feed.refresh()
  expect(told).toEqual([
    [
      [expect.any(Number), 1],
      [expect.any(Number), 100],
    ],
  ])

  const { appliedIndex: minIndex } = state.status()
  const { hits } = await search(context, { text: 'parser', page: { size: 10, token: '' }, minIndex })
  expect(hits.map(({ id }) => id.name).slice(0, 3)).toEqual(['c-parser', 'b-parser', 'a-parser'])
})
