import { Writable } from 'node:stream'
import { expect, test } from 'vitest'
import { runUntil } from '../../../test/sim/run-until.js'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { pause } from '../../runtime/clock.js'
import { Endpoint } from '../transport/endpoint.js'
import { sendStream } from './publish-call.js'

/** Sends 40 messages with a limit of 1,000 ms for silence. */
function send({ sourceMs = 0, lineMs = 0 }) {
  const time = new SimClock()
  const clock = time.forNode()
  async function* messages() {
    for (let at = 0; at < 40; at++) yield await pause(clock, sourceMs).then(() => at)
  }
  const open = (answer: (error: Error | null, value?: string) => void) => {
    const write = (_: unknown, __: unknown, done: () => void) => void clock.after(lineMs, done)
    const call = new Writable({ objectMode: true, write }).on('finish', () => answer(null, 'stored'))
    return Object.assign(call, { cancel: () => answer(new Error('cancelled')) }) as never
  }
  const caller = { clock, times: { stallMs: 1_000 } } as never
  return runUntil(
    time,
    sendStream(new Endpoint('node:1', undefined as never), caller, open, messages(), () => 0),
  )
}

test('neither a slow source nor a slow line counts as silence', async () => {
  expect([await send({ sourceMs: 5_000 }), await send({ lineMs: 300 })]).toEqual(['stored', 'stored'])
})

test('a line that takes nothing for too long does', async () => {
  await expect(send({ lineMs: 1_500 })).rejects.toMatchObject({ reason: 'DEADLINE' })
})
