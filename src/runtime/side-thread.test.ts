import { expect, onTestFinished, test, vi } from 'vitest'
import { SideThread } from './side-thread.js'

const FUNCTIONS = {
  spin: (): never => {
    for (;;);
  },
  exit: (): never => process.exit(1),
  answer: (): number => 42,
}

test('a call that does not end fails after a minute, and the one behind it runs', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  await using thread = new SideThread(FUNCTIONS)
  const endless = thread.run('spin')
  const next = thread.run('answer')
  vi.advanceTimersByTime(60_000)
  await expect(endless).rejects.toThrow('more than 60 seconds')
  expect(await next).toBe(42)
})

test('a call that ends the thread fails alone', async () => {
  await using thread = new SideThread(FUNCTIONS)
  const results = await Promise.allSettled([thread.run('exit'), thread.run('answer')])
  expect(results).toMatchObject([{ status: 'rejected' }, { value: 42 }])
})
