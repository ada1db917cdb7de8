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
  const running = semaphore.run(() => first.work().then(() => order.push('first')))
  const second = semaphore.run(async () => order.push('second'))
  const third = semaphore.run(async () => order.push('third'))
  await expect(semaphore.run(async () => {})).rejects.toMatchObject({ reason: 'OVERLOADED' })
  first.release()
  await Promise.all([running, second, third])
  expect(order).toEqual(['first', 'second', 'third'])
  expect(await semaphore.run(async () => 'again')).toBe('again')
})

test('whoever waits too long, or goes away, leaves its place to others', async () => {
  const semaphore = new Semaphore(1, { clock: nodeClock, waitingMax: 1, what: 'resolution' })
  const first = held()
  const running = semaphore.run(first.work)
  await expect(semaphore.run(async () => {}, { waitMs: 20 })).rejects.toMatchObject({ reason: 'DEADLINE' })
  const gone = new AbortController()
  const waiting = semaphore.run(async () => {}, { signal: gone.signal })
  gone.abort()
  await expect(waiting).rejects.toMatchObject({ reason: 'CANCELLED' })
  const last = semaphore.run(async () => 'last')
  first.release()
  await running
  expect(await last).toBe('last')
})

test('work whose caller has already gone neither runs nor waits', async () => {
  const semaphore = new Semaphore(1, { clock: nodeClock, waitingMax: 1, what: 'resolution' })
  const gone = AbortSignal.abort()
  const none = async () => expect.fail('the work must not run')
  await expect(semaphore.run(none, { signal: gone })).rejects.toMatchObject({ reason: 'CANCELLED' })
  const first = held()
  const running = semaphore.run(first.work)
  await expect(semaphore.run(none, { signal: gone })).rejects.toMatchObject({ reason: 'CANCELLED' })
  first.release()
  await running
})

test('work that fails gives its permit back', async () => {
  const semaphore = new Semaphore(1, { clock: nodeClock, waitingMax: 0, what: 'resolution' })
  await expect(semaphore.run(() => Promise.reject(new Error('no')))).rejects.toThrow('no')
  expect(await semaphore.run(async () => 'yes')).toBe('yes')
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

test("callers take turns, and one's full queue does not refuse another", async () => {
  const semaphore = new Semaphore(1, { clock: nodeClock, waitingMax: 3, what: 'resolution' })
  const [short, long] = [held(), held()]
  const running = [
    semaphore.run(short.work, { caller: 'short' }),
    semaphore.run(long.work, { caller: 'long' }),
  ]
  const order: string[] = []
  const runAs = (caller: string) => semaphore.run(async () => order.push(caller), { caller })
  const waiting = ['ci', 'ci', 'ci'].map(runAs)
  await expect(runAs('ci')).rejects.toMatchObject({ reason: 'OVERLOADED' })
  waiting.push(runAs('ada'))
  short.release()
  await Promise.all(waiting)
  expect(order).toEqual(['ci', 'ada', 'ci', 'ci'])
  long.release()
  await Promise.all(running)
})
