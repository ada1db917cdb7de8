import { hash } from 'node:crypto'
import { describe, expect, test, vi } from 'vitest'
import {
  archiveOf,
  inChunks,
  metadataOf,
  signedPublish,
  signedVersion,
} from '../../../test/registry/signed-package.js'
import { openTestRegistry } from '../../../test/registry/test-registry.js'
import type { DownloadsCommand } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { noteUpstreamDownload } from '../inventory/downloaders.js'
import { download } from '../publish/content.js'
import { publish } from '../publish/publish.js'
import { register } from '../publish/register.js'
import { UNSTORED_WAIT_MS } from './download-counter.js'
import { getStats } from './stats.js'

const { id } = metadataOf('acme/web@1.0.0')

async function opened() {
  const registry = await openTestRegistry()
  await register(registry.context, signedVersion(metadataOf('acme/web@1.0.0')))
  const counted = async () => (await getStats(registry.context, id, {})).downloads
  const batches = () =>
    registry.state.proposed.filter(
      (command): command is DownloadsCommand => command.type === 'dailyDownloads',
    )
  return { registry, counted, batches }
}

describe('counting downloads', () => {
  test('many downloads are proposed in one batch, and an idle node proposes nothing', async () => {
    const { registry, counted, batches } = await opened()
    await using _ = registry
    await registry.downloads.flush()
    expect(batches()).toHaveLength(0)
    for (let at = 0; at < 5; at++) registry.downloads.count(id)
    await registry.downloads.flush()
    await registry.downloads.flush()
    expect(batches().map((batch) => batch.counts)).toEqual([[{ id, count: 5 }]])
    expect(await counted()).toBe(5)
  })

  test.each(['before', 'after'] as const)(
    'a batch whose outcome was lost %s it was applied is proposed again and counts once',
    async (at) => {
      const { registry, counted, batches } = await opened()
      await using _ = registry
      const error = new MarketplaceError({ reason: 'OUTCOME_UNKNOWN', message: 'unknown', help: 'again' })
      registry.state.failures.push({ error, at })
      registry.downloads.count(id)
      await registry.downloads.flush()
      registry.downloads.count(id)
      await registry.downloads.flush()
      await registry.downloads.flush()
      expect(await counted()).toBe(2)
      const epochs = batches().map((batch) => batch.epoch)
      expect(epochs[0]).toBe(epochs[1])
    },
  )

  test('a download in any number of parts counts once, with its last byte; a request after the last byte does not count', async () => {
    const registry = await openTestRegistry()
    await using _ = registry
    const metadata = metadataOf('acme/web@1.0.0')
    const bytes = await archiveOf(metadata)
    await publish(registry.context, signedPublish(metadata, bytes), inChunks(bytes))
    const part = async (offset: number, length: number) => {
      const opened = await download(registry.context, { id, offset, length })
      let received = 0
      for await (const chunk of opened.body) received += chunk.length
      opened.sent()
      await registry.downloads.flush()
      return [received, (await getStats(registry.context, id, {})).downloads]
    }
    const size = bytes.length
    expect(await part(0, 50)).toEqual([50, 0])
    expect(await part(50, 0)).toEqual([size - 50, 1])
    expect(await part(size, 0)).toEqual([0, 1])
    expect(await part(0, size)).toEqual([size, 2])
  })

  test.each([
    ['waits for it', 0, 1],
    ['is dropped after an hour', UNSTORED_WAIT_MS, 0],
  ])('the download of a file that is not stored yet %s', async (_name, passedMs, rows) => {
    const { registry, batches } = await opened()
    await using _ = registry
    const { context, downloads } = registry
    const metadata = metadataOf('acme/late@1.0.0')
    const bytes = await archiveOf(metadata)
    await noteUpstreamDownload(context, hash('sha256', bytes) as Digest, {})
    {
      const laterMs = context.clock.monotonicMs() + passedMs
      using _clock = vi.spyOn(context.clock, 'monotonicMs').mockReturnValue(laterMs)
      await downloads.flush()
    }
    expect(batches()).toEqual([])
    await publish(context, signedPublish(metadata, bytes), inChunks(bytes))
    await downloads.flush()
    expect(batches().flatMap(({ downloaders = [] }) => downloaders)).toHaveLength(rows)
  })

  test('the remaining counts are proposed when the node stops', async () => {
    const { registry, counted } = await opened()
    registry.downloads.count(id)
    await registry.downloads[Symbol.asyncDispose]()
    expect(await counted()).toBe(1)
    await registry[Symbol.asyncDispose]()
  })

  test('if the clock went back, a batch with an old epoch is not counted, and is proposed again with a later one', async () => {
    const { registry, counted } = await opened()
    await using _ = registry
    const ahead: DownloadsCommand = {
      type: 'dailyDownloads',
      requestId: '0'.repeat(32) as DownloadsCommand['requestId'],
      nodeId: registry.state.nodeId,
      epoch: Date.now() + 60_000,
      counts: [],
    }
    await registry.state.propose(ahead)
    registry.downloads.count(id)
    await registry.downloads.flush()
    await registry.downloads.flush()
    expect(await counted()).toBe(1)
  })
})
