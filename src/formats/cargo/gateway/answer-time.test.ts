import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { ANSWER_MS, inTimeForCargo } from './answer-time.js'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

test('a write that ends in time gives its result, and no timer stays', async () => {
  expect(await inTimeForCargo(Promise.resolve('done'), 'wait')).toBe('done')
  await expect(inTimeForCargo(Promise.reject(new Error('refused')), 'wait')).rejects.toThrow('refused')
  expect(vi.getTimerCount()).toBe(0)
})

test('a write without an end is answered before cargo gives up after 30 seconds', async () => {
  const answer = expect(inTimeForCargo(new Promise(() => {}), 'look at it')).rejects.toMatchObject({
    status: 504,
    reason: 'DEADLINE',
    help: 'look at it',
  })
  await vi.advanceTimersByTimeAsync(ANSWER_MS)
  await answer
  expect(ANSWER_MS).toBeLessThan(30_000)
})
