import { expect, test } from 'vitest'
import { MarketplaceError } from '../model/error.js'
import type { Clock } from './clock.js'
import { LeaderTask, type LeaderTaskOptions } from './leader-task.js'
import { silentLogger } from './logger.js'

/** A task under a clock that jumps from timer to timer. `runs` has the time at which each run began. */
function taskWith(options: Partial<LeaderTaskOptions>) {
  const timers = new Set<{ readonly atMs: number; readonly fire: () => void }>()
  let nowMs = 0
  const clock = {
    monotonicMs: () => nowMs,
    after(delayMs: number, fire: () => void) {
      const timer = { atMs: nowMs + delayMs, fire }
      timers.add(timer)
      return { cancel: () => void timers.delete(timer) }
    },
  } as Clock
  const node = { role: 'leader' }
  const runs: number[] = []
  const run = async () => {
    runs.push(nowMs)
    await options.run?.()
  }
  const parts = { clock, logger: silentLogger, state: { status: () => node } }
  const task = new LeaderTask(parts, { ...options, what: 'work', run })
  async function until(endMs: number): Promise<void> {
    for (;;) {
      await new Promise(setImmediate)
      const [next] = [...timers].sort((one, other) => one.atMs - other.atMs)
      nowMs = Math.min(next?.atMs ?? endMs, endMs)
      if (next === undefined || next.atMs > endMs) return
      timers.delete(next)
      next.fire()
    }
  }
  return { task, node, runs, timers, until }
}

test('a periodic task runs only while its node leads, and goes on after an election', async () => {
  let looks = 0
  const { task, node, runs, until } = taskWith({ everyMs: 10, onFollower: () => looks++ })
  task.runIn()
  await until(25)
  node.role = 'follower'
  await until(45)
  node.role = 'leader'
  await until(55)
  expect([runs, looks]).toEqual([[10, 20, 50], 2])
})

test('the earliest request counts, and without one there is no timer', async () => {
  const { task, runs, timers, until } = taskWith({})
  for (const delayMs of [30, 10, 20]) task.runIn(delayMs)
  await until(100)
  expect([runs, timers.size]).toEqual([[10], 0])
})

test('a request during a run waits for its end and for the rest', async () => {
  let finish = () => {}
  const run = () =>
    new Promise<void>((resolve) => {
      finish = resolve
    })
  const { task, runs, until } = taskWith({ run, restMs: 5 })
  task.runIn(0)
  await until(1)
  task.runIn(0)
  await until(50)
  finish()
  await until(100)
  expect(runs).toEqual([0, 55])
})

test('a failed run is tried again, but not after the task has ended', async () => {
  const run = () => Promise.reject(new MarketplaceError({ reason: 'NO_QUORUM', message: 'no', help: '' }))
  const { task, runs, timers, until } = taskWith({ run, retryMs: 7 })
  task.runIn(0)
  await until(15)
  await task[Symbol.asyncDispose]()
  task.runIn(0)
  expect([runs, timers.size]).toEqual([[0, 7, 14], 0])
})
