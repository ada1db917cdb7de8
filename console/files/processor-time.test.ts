import { expect, test } from 'vitest'
import { withProcessorTime } from './processor-time.js'

test.each([
  [400, 1, 'done', [1_000]],
  [400, 0.1, 'done', [1_000, 2_000, 4_000]],
  [5_000, 1, undefined, [1_000]],
  [5_000, 0.25, undefined, [1_000, 2_000]],
])('a step of %i ms that gets %f of a processor gives %s', (neededMs, share, result, expected) => {
  const timeouts: number[] = []
  let usedMs = 0
  const step = (timeoutMs: number) => {
    timeouts.push(timeoutMs)
    usedMs += timeoutMs * share
    return timeoutMs * share >= neededMs ? 'done' : undefined
  }
  expect(withProcessorTime(1_000, step, () => usedMs)).toBe(result)
  expect(timeouts).toEqual(expected)
})
