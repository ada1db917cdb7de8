import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { NO_POOL } from '../../../runtime/content/content-reader.js'
import { unpackedText } from '../../../runtime/content/expansion.js'
import { once } from '../../../runtime/streams.js'
import type { DocumentRequests } from '../../../upstream/document-requests.js'
import { fetchRegistration, REGISTRATION_LIMITS } from './registration.js'

const FEED = 'https://feed.example'

/** Reads a registration whose pages all have this entry. */
async function read(pageCount: number, entry: object) {
  const packed = (value: object) => gzipSync(JSON.stringify(value), { level: 6 })
  const index = packed({ items: Array(pageCount).fill({ '@id': `${FEED}/page` }) })
  const page = packed({ items: [{ catalogEntry: { version: '1.0.0', ...entry } }] })
  const requests: DocumentRequests = {
    upstream: { upstream: 'feed', url: FEED } as DocumentRequests['upstream'],
    nowMs: 0,
    read: (reader, ...input) => NO_POOL.run('', reader, ...input),
    settings: async () => ({ registrations: FEED, content: FEED }) as never,
    get: (url, _, use) =>
      use({ status: 200, headers: {}, body: once(url.endsWith('page') ? page : index) } as never),
  }
  const found = await fetchRegistration('web', requests)
  return found && JSON.parse(unpackedText(found.document))
}

test('tags are cut before they are split', async () => {
  const [entry] = (await read(1, { tags: 'a '.repeat(100_000) })) ?? []
  expect(entry?.tags).toHaveLength(REGISTRATION_LIMITS.textLengthMax / 2)
})

test('the pages have one limit together for what they unpack to', async () => {
  const entry = { unread: ' '.repeat(REGISTRATION_LIMITS.baseBytes / 8) }
  expect(await read(7, entry)).toHaveLength(1)
  await expect(read(400, entry)).rejects.toThrow(/its pages about web unpack to more than \d+ bytes/)
})

test('and one for their dependencies and tags', async () => {
  const entry = { dependencyGroups: Array(REGISTRATION_LIMITS.listEntriesMax / 4).fill({}) }
  await expect(read(5, entry)).rejects.toThrow(
    `more than ${REGISTRATION_LIMITS.listEntriesMax} dependencies and tags`,
  )
})

test('a long history of versions that repeat each other is within the limit for unpacking', () => {
  const dependencies = Array.from({ length: 60 }, (_, at) => ({ id: `Acme.Part${at}`, range: '[1.0.0, )' }))
  const items = Array.from({ length: 1_000 }, (_, at) => ({
    catalogEntry: { version: `1.0.${at}`, dependencyGroups: [{ dependencies }] },
  }))
  const page = JSON.stringify({ items })
  expect(page.length / gzipSync(page, { level: 9 }).length).toBeLessThan(REGISTRATION_LIMITS.expansionMax)
})
