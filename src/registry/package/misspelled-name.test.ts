import { expect, test } from 'vitest'
import { metadataOf, signedVersion } from '../../../test/registry/signed-package.js'
import { openTestRegistry } from '../../../test/registry/test-registry.js'
import { register } from '../publish/register.js'
import { facets } from '../search/discovery.js'
import { search } from '../search/search.js'

test('a whole package name with a typing error finds the package, and one that is only half right finds nothing', async () => {
  await using registry = await openTestRegistry()
  const { context } = registry
  for (const id of ['acme/web-framework@1.0.0', 'acme/yaml@1.0.0'])
    await register(context, signedVersion(metadataOf(id)))
  const { appliedIndex: minIndex } = context.state.status()
  const cases: readonly [string, string[], string?][] = [
    ['acme/web-framwork', ['web-framework'], 'acme webframework'],
    ['@acme/web-framwork@^1.0.0', ['web-framework'], 'acme webframework'],
    ['acmee/web-framework', ['web-framework'], 'acme web-framework'],
    ['acme/web-framwork kind:tool', []],
    ['acme/zeppelin', []],
    ['acme/web-framework', ['web-framework']],
  ]
  for (const [text, names, read] of cases) {
    const found = await search(context, { text, page: { size: 10, token: '' }, minIndex })
    expect([text, found.hits.map(({ id }) => id.name), found.read]).toEqual([text, names, read])
    const counted = await facets(context, { text, facets: ['kinds'], limit: 0, minIndex })
    expect([text, counted.total]).toEqual([text, names.length])
  }
})
