import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { found } from '../../../test/conformance/search-index.js'
import { metadataOf, signedVersion } from '../../../test/registry/signed-package.js'
import { openTestRegistry } from '../../../test/registry/test-registry.js'
import { openNativeIndex } from '../../search/native-index.js'
import { register } from '../publish/register.js'
import { SearchFeed } from './search-feed.js'

test('an index whose commit has failed is rebuilt, although nobody writes or waits for it', async () => {
  const work = await mkdtemp(join(tmpdir(), 'ggen-search-feed-'))
  onTestFinished(() => rm(work, { recursive: true }))
  await using registry = await openTestRegistry()
  const { state, describer, clock, logger } = registry.context
  await using index = await openNativeIndex(join(work, 'search'), state.historyId)
  await using feed = new SearchFeed({ state, index, describer, clock, logger })
  feed.start()
  await feed.reach(registry.state.applied.appliedIndex, 60_000)
  await rm(join(work, 'search'), { recursive: true, maxRetries: 5 })
  await register(registry.context, signedVersion(metadataOf('acme/web@1.0.0')))
  await expect.poll(() => found(index, 'web'), { timeout: 60_000 }).toEqual(['acme/web'])
})
