import { afterEach, expect, it, vi } from 'vitest'
import { startTimer } from '../../runtime/clock.js'
import { CachePurge, IN_FLIGHT_MS, RETRY_MS } from './cache-purge.js'

afterEach(() => void vi.useRealTimers())

function opened() {
  vi.useFakeTimers()
  const [memory, keys] = [new Set(['old']), new Set(['old'])]
  const shared = {
    isAway: false,
    get: async () => undefined,
    put: (key: string) => void keys.add(key),
    clear: async () => !shared.isAway && keys.clear() === undefined,
    [Symbol.asyncDispose]: async () => {},
  }
  const purge = new CachePurge(
    { wallMs: () => Date.now(), monotonicMs: () => Date.now(), after: startTimer },
    shared,
  )
  purge.add(() => memory.clear())
  return { memory, keys, shared, purge }
}

it('empties the caches at once, and again for requests that were under way', async () => {
  const { memory, keys, purge } = opened()
  purge.begin(Date.now())
  purge.put('own', Buffer.alloc(0))
  expect([...memory, ...keys]).toEqual([])
  for (const each of [memory, keys]) each.add('late')
  await vi.advanceTimersByTimeAsync(IN_FLIGHT_MS)
  purge.put('new', Buffer.alloc(0))
  expect([...memory, ...keys]).toEqual(['new'])
})

it('waits for a shared cache that is down', async () => {
  const { keys, shared, purge } = opened()
  shared.isAway = true
  purge.begin(Date.now())
  await vi.advanceTimersByTimeAsync(2 * IN_FLIGHT_MS)
  shared.isAway = false
  await vi.advanceTimersByTimeAsync(RETRY_MS)
  expect([...keys]).toEqual([])
})

it('leaves the shared cache alone if the takedown is older than its entries', () => {
  const { keys, purge } = opened()
  purge.begin(Date.now() - 3 * 24 * 60 * 60_000)
  expect([...keys]).toEqual(['old'])
})
