import { expect, test } from 'vitest'
import type { NodeStatus } from '../node/node-status.js'
import type { StateView } from '../state/state-view.js'
import { MirrorAge } from './mirror-age.js'

/** A mirror that had this much when it began, and whose first question to the leader waits for `answer`. */
function mirrorWith(appliedIndex: number) {
  let answer = () => {}
  const answered = new Promise<void>((resolve) => {
    answer = resolve
  })
  const view = async () => {
    await answered
    return { [Symbol.asyncDispose]: async () => {} } as StateView
  }
  const status = () => ({ appliedIndex }) as NodeStatus
  const clock = { monotonicMs: () => 5, wallMs: () => 5, after: () => ({ cancel: () => {} }) }
  const age = new MirrorAge({ view, status }, clock)
  age.start()
  return { age, answer }
}

test('a new mirror is filling until it has everything once', async () => {
  const { age, answer } = mirrorWith(0)
  expect([age.isFilling, age.ageMs()]).toEqual([true, Number.POSITIVE_INFINITY])
  answer()
  await expect.poll(() => age.isFilling).toBe(false)
  expect(age.ageMs()).toBe(0)
})

test('a mirror that was there before serves what it has, though it has not heard of the cluster since', () => {
  expect(mirrorWith(7).age.isFilling).toBe(false)
})

test('it stops without waiting for its next question', async () => {
  const { age, answer } = mirrorWith(0)
  answer()
  await expect.poll(() => age.isFilling).toBe(false)
  // No timer of this clock ever fires.
  await expect(age[Symbol.asyncDispose]()).resolves.toBeUndefined()
})
