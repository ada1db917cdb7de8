import { hash } from 'node:crypto'
import { once } from 'node:events'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { MarketplaceError } from '../model/error.js'
import { ArchiveCache } from './cache/archive-cache.js'
import { sendArchive } from './package-file.js'

test.each([
  { sizeBytes: 100, sentBytes: 0, comesAlong: true },
  { sizeBytes: 2_000_000, sentBytes: 0, comesAlong: false },
  { sizeBytes: 2_000_000, sentBytes: 1_000, comesAlong: false },
  { sizeBytes: 2_000_000, sentBytes: 1_000, comesAlong: true },
  { sizeBytes: 2_000_000, sentBytes: 2_000, comesAlong: false, isDamaged: true },
])(
  'an archive of $sizeBytes bytes that is removed after $sentBytes is fetched again',
  async ({ sizeBytes, sentBytes, comesAlong, isDamaged }) => {
    const bytes = Buffer.alloc(sizeBytes, 'archive')
    let isStored = false
    async function* download({ offset }: { readonly offset: number }): AsyncGenerator<Buffer, void, void> {
      if (isStored) return yield bytes.subarray(offset)
      if (offset < sentBytes) yield isDamaged ? Buffer.alloc(sentBytes) : bytes.subarray(offset, sentBytes)
      throw new MarketplaceError({ reason: 'BLOB_NOT_FOUND', message: 'removed', help: '' })
    }
    async function refetch() {
      isStored = !comesAlong
      return comesAlong ? bytes : undefined
    }
    let body: Buffer | Readable = Buffer.alloc(0)
    const reply: object = {
      request: { headers: {}, method: 'GET' },
      header: () => reply,
      type: () => reply,
      send(sent: typeof body) {
        body = sent
      },
    }
    const [parts, caller] = [
      { archives: new ArchiveCache(1) },
      { client: { download }, reports: { addFile() {} } },
    ]
    await sendArchive(
      parts as never,
      caller as never,
      { sha256: hash('sha256', bytes) as never, sizeBytes, refetch },
      reply as never,
    )
    const received = buffer(Readable.from(body))
    if (isDamaged) await expect(received).rejects.toMatchObject({ reason: 'VERIFICATION_FAILED' })
    else expect((await received).equals(bytes)).toBe(true)
  },
)

test.each([0, 1])('a download from a node ends if its client leaves after %i chunks', async (readChunks) => {
  let isOpen = false
  async function* download() {
    isOpen = true
    try {
      for (;;) yield Buffer.alloc(100_000)
    } finally {
      isOpen = false
    }
  }
  const reply: object = {
    request: { headers: {}, method: 'GET' },
    header: () => reply,
    type: () => reply,
    send: (body: Readable) => body,
  }
  const caller = { client: { download }, reports: { addFile() {} } }
  const archive = { sha256: 'a'.repeat(64), sizeBytes: 2_000_000 }
  const parts = { archives: new ArchiveCache(1) }
  const sent: unknown = await sendArchive(parts as never, caller as never, archive as never, reply as never)
  const body = sent as Readable
  if (readChunks > 0) await once(body, 'readable')
  expect(isOpen).toBe(true)
  await once(body.destroy(), 'close')
  expect(isOpen).toBe(false)
})
