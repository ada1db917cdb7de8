import { expect, test } from 'vitest'
import { nodeClock } from './node-clock.js'
import { Semaphore } from './semaphore.js'

/** Work that continues until the test releases it. */
function held() {
  let release = () => {}
  const until = new Promise<void>((resolve) => {
    release = resolve
  })
  return { release, work: () => until }
}

test('so many run, the others wait in the order in which they came, one more is refused', async () => {
  const semaphore = new Semaphore(1, { clock: nodeClock, waitingMax: 2, what: 'resolution' })
  const first = held()
  const order: string[] = []
  const running = semaphore.run(() => first.work().then(() => order.push('first')), 10_000)
  const second = semaphore.run(async () => order.push('second'), 10_000)
  const third = semaphore.run(async () => order.push('third'), 10_000)
  await expect(semaphore.run(async () => {}, 10_000)).rejects.toMatchObject({ reason: 'OVERLOADED' })
  first.release()
  await Promise.all([running, second, third])
  expect(order).toEqual(['first', 'second', 'third'])
  expect(await semaphore.run(async () => 'again', 10)).toBe('again')
})

test('whoever waits too long, or goes away, leaves its place to others', async () => {
  const semaphore = new Semaphore(1, { clock: nodeClock, waitingMax: 1, what: 'resolution' })
  const first = held()
  const running = semaphore.run(first.work, 10_000)
  await expect(semaphore.run(async () => {}, 20)).rejects.toMatchObject({ reason: 'DEADLINE' })
  const gone = new AbortController()
  const waiting = semaphore.run(async () => {}, 10_000, gone.signal)
  gone.abort()
  await expect(waiting).rejects.toMatchObject({ reason: 'CANCELLED' })
  const last = semaphore.run(async () => 'last', 10_000)
  first.release()
  await running
  expect(await last).toBe('last')
})

test('work whose caller has already gone neither runs nor waits', async () => {
  const semaphore = new Semaphore(1, { clock: nodeClock, waitingMax: 1, what: 'resolution' })
  const gone = AbortSignal.abort()
  const none = async () => expect.fail('the work must not run')
  await expect(semaphore.run(none, 10, gone)).rejects.toMatchObject({ reason: 'CANCELLED' })
  const first = held()
  const running = semaphore.run(first.work, 10)
  await expect(semaphore.run(none, 10, gone)).rejects.toMatchObject({ reason: 'CANCELLED' })
  first.release()
  await running
})

test('work that fails gives its permit back', async () => {
  const semaphore = new Semaphore(1, { clock: nodeClock, waitingMax: 0, what: 'resolution' })
  await expect(semaphore.run(() => Promise.reject(new Error('no')), 10)).rejects.toThrow('no')
  expect(await semaphore.run(async () => 'yes', 10)).toBe('yes')
})

test('never more operations than permits, first come first served, and a failure frees its permit', async () => {
  const semaphore = new Semaphore(3)
  const order: number[] = []
  let running = 0
  let most = 0
  const operation = (number: number) =>
    semaphore.run(async () => {
      order.push(number)
      most = Math.max(most, ++running)
      for (let turns = 0; turns < 1 + (number % 4); turns++) await Promise.resolve()
      running--
      if (number % 5 === 0) throw new Error(`no ${number}`)
      return number
    })
  const results = await Promise.allSettled(Array.from({ length: 50 }, (_, i) => operation(i)))
  expect(most).toBe(3)
  expect(order).toEqual(Array.from({ length: 50 }, (_, i) => i))
  expect(results.filter(({ status }) => status === 'rejected')).toHaveLength(10)
  expect(await semaphore.run(async () => 'free')).toBe('free')
})
