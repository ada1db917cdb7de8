import { expect, it } from 'vitest'
import { LIMITS } from '../../model/limit.js'
import { matchesWrite, type WriteFilter } from '../../model/write-filter.js'
import type { ListedWrite } from '../../state/access/write-record.js'
import { searchWrites } from './writes.js'

/** The older ones were removed. The time of each is its position, and every 30,000th was refused. */
const [OLDEST, END] = [500, 100_500]

/** Returns the positions on all pages, and the most records that one call has read. */
async function search(filter: WriteFilter, size: number) {
  let [read, readMax] = [0, 0]
  const log = {
    async listWrites(before = END, limit: number) {
      const length = Math.max(0, Math.min(limit, before - OLDEST))
      read += length
      return Array.from({ length }, (_, at) => {
        const position = before - 1 - at
        return { position, atMs: position, outcome: position % 30_000 ? 'ok' : 'NOT_ALLOWED' } as ListedWrite
      })
    },
  }
  const positions: number[] = []
  let next: number | undefined
  do {
    read = 0
    const page = await searchWrites(log, filter, next, size)
    positions.push(...page.entries.map(({ position }) => position))
    readMax = Math.max(readMax, read)
    next = page.next
  } while (next !== undefined)
  return { positions, readMax }
}

it('a filter finds each entry once across pages, and no call searches more than the limit', async () => {
  const all = { positions: [90_000, 60_000, 30_000], readMax: LIMITS.auditSearchedWritesMax }
  expect(await search({ refused: true }, 1)).toEqual(all)
})

it('a range of time is found without reading what lies outside', async () => {
  const { positions, readMax } = await search({ sinceMs: 600, untilMs: 605 }, 2)
  expect(positions).toEqual([604, 603, 602, 601, 600])
  expect(readMax).toBeLessThan(25)
  expect((await search({ untilMs: 1 }, 2)).positions).toEqual([])
  expect((await search({ sinceMs: END - 1, untilMs: END + 9 }, 2)).positions).toEqual([END - 1])
})

it.each([
  [{ scope: '@acme' }, 'publish', 'acme/web@1.0.0', true],
  [{ scope: '@acme' }, 'publish', 'acme@1.0.0', false],
  [{ scope: '@acme' }, 'setQuota', 'acme', true],
  [{ scope: 'acme' }, 'setQuota', 'acme', false],
  [{ scope: 'types/node' }, 'takedown', '@types/node@1.0.0', true],
  [{ scope: '@acme/Web_kit' }, 'yank', 'acme/web-kit@1.0.0', true],
  [{ scope: 'acme/web' }, 'yank', 'acme/web-kit@1.0.0', false],
  [{ scope: 'acme/web@1.0.0' }, 'yank', 'acme/web@1.0.1', false],
  [{ action: 'role' }, 'grantRole', '*', true],
  [{ action: 'grantRole' }, 'grantRole', '*', true],
  [{ action: 'publish' }, 'unpublish', '*', false],
])('%j for %s %s is %s', (filter, action, scope, matches) => {
  expect(matchesWrite(filter, { action, scope, outcome: 'ok' })).toBe(matches)
})
