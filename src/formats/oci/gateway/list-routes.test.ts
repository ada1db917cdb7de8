import type { FastifyReply } from 'fastify'
import { expect, test, vi } from 'vitest'
import { GATEWAY_LIMITS } from '../../../gateway/gateway-limits.js'
import { LIMITS } from '../../../model/limit.js'
import { listNames } from './list-routes.js'

const { listedNamesMax } = GATEWAY_LIMITS

test.each([
  { total: 2_500, query: {}, listed: 2_500 },
  { total: 2_500, query: { n: '1500' }, listed: 1_500 },
  { total: listedNamesMax + 1, query: {}, listed: listedNamesMax },
])('of $total names, $listed are listed for $query', async ({ total, query, listed }) => {
  const all = Array.from({ length: total }, (_, at) => `${at}`)
  const header = vi.fn()
  const names = await listNames(
    query,
    { header } as unknown as FastifyReply,
    '/list',
    async (after, limit) => {
      const from = Number(after ?? -1) + 1
      const to = from + Math.min(limit, LIMITS.pageEntriesMax)
      return { entries: all.slice(from, to), hasMore: to < total }
    },
  )
  expect(names.join()).toBe(all.slice(0, listed).join())
  const next = ['link', `</list?n=${listed}&last=${listed - 1}>; rel="next"`]
  expect(header.mock.calls).toEqual(listed < total ? [next] : [])
})
