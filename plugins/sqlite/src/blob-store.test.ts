import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { countIn } from '../../../test/integration/takedown-site.js'
import { withSqlite } from './index.js'

test.each([100, 3_000_000])(
  'a deleted file of %i bytes is in no free page and not in the log',
  async (sizeBytes) => {
    const folder = await mkdtemp(join(tmpdir(), 'ggen-sqlite-'))
    onTestFinished(() => rm(folder, { recursive: true }))
    await using store = await withSqlite(join(folder, 'registry.db')).openBytes({})
    const [secret, other] = [Buffer.from('a secret'), Buffer.from('a neighbour')]
    await store.write([other])
    const { digest } = await store.write([Buffer.alloc(sizeBytes, secret)])
    expect(await countIn(folder, [secret])).toBe(1)
    await store.delete(digest)
    expect([await countIn(folder, [secret]), await countIn(folder, [other])]).toEqual([0, 1])
  },
)
