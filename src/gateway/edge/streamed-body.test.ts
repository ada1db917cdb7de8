import type { IncomingMessage } from 'node:http'
import { PassThrough, Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { envelope } from '../../client/transport/envelope.js'
import { BATCH } from '../../client/transport/gateway-call.js'
import { LIMITS } from '../../model/limit.js'
import { type Clock, pause } from '../../runtime/clock.js'
import { openEnvelopes } from '../connect/envelope.js'
import { withHeartbeats } from '../connect/heartbeats.js'
import { MemoryBudget } from './memory-budget.js'
import { BODIES } from './route-table.js'
import { StreamedBody, streamMessages } from './streamed-body.js'

/** A clock whose newest timer fires when the test says so. */
function handClock() {
  let due = () => {}
  const after: Clock['after'] = (_, action) => {
    due = action
    return { cancel() {} }
  }
  return { clock: { after } as Clock, fire: () => due() }
}

function open(
  chunks: Iterable<Buffer> | Readable,
  { bytesMax = BODIES.upload.bytesMax, memoryBytes = 2 ** 24, aborted = false } = {},
) {
  const source = chunks instanceof Readable ? chunks : Readable.from(chunks)
  const request = Object.assign(source, {
    headers: {},
    httpVersionMajor: 2,
    aborted,
  }) as unknown as IncomingMessage
  const [clock, ended] = [new SimClock(), new AbortController()]
  const memory = new MemoryBudget(memoryBytes).reserve('ada')
  const context = {
    rule: { ...BODIES.upload, bytesMax },
    memory,
    clock: clock.forNode(),
    signal: ended.signal,
    onAccepted() {},
  }
  const read = async () => {
    const texts: string[] = []
    for await (const message of streamMessages(request, context)) texts.push(message.toString())
    return texts
  }
  return { read: read(), ended }
}
const of = (...texts: string[]) => Buffer.concat(texts.map((text) => envelope(Buffer.from(text))))

test('messages are the same wherever the chunks end', async () => {
  const body = of('one', '', 'three')
  for (let at = 1; at < body.length; at++)
    expect(await open([body.subarray(0, at), body.subarray(at)]).read).toEqual(['one', '', 'three'])
})

test('a stream may be larger than the memory for it, but no message may', async () => {
  const message = of('x'.repeat(1_000))
  expect(await open(Array(100).fill(message), { memoryBytes: 4_000 }).read).toHaveLength(100)
  await expect(open([of('x'.repeat(5_000))], { memoryBytes: 4_000 }).read).rejects.toMatchObject({
    reason: 'OVERLOADED',
  })
})

test('a body or a message above its limit is refused, the message by its length alone', async () => {
  await expect(open([of('one'), of('two')], { bytesMax: 15 }).read).rejects.toMatchObject({ status: 413 })
  const head = Buffer.alloc(5)
  head.writeUInt32BE(LIMITS.unaryMessageBytesMax + 1, 1)
  await expect(open([head]).read).rejects.toMatchObject({ status: 413 })
})

test('a body that is cut off or no longer allowed does not end like a whole one', async () => {
  await expect(open([of('one').subarray(0, 6)]).read).rejects.toMatchObject({ status: 400 })
  await expect(open([of('one')], { aborted: true }).read).rejects.toMatchObject({ status: 400 })
  const revoked = open(new Readable({ read() {} }))
  revoked.ended.abort(new Error('revoked'))
  await expect(revoked.read).rejects.toThrow('revoked')
})

test.each([
  ['that moves can take hours', BODIES.archive.stepBytes, 0, 'whole'],
  ['is not late while its reader is busy', 1, BODIES.archive.arrivalMs, 'whole'],
  ['that trickles ends', BODIES.archive.stepBytes / 4, 0, 408],
  ['that is silent ends', 0, 0, 408],
  ['without a length ends at its limit', BODIES.archive.stepBytes * 2, 0, 413],
])('a body %s', async (_, chunkBytes, busyMs, outcome) => {
  const request = Object.assign(new PassThrough(), { headers: {}, httpVersionMajor: 2 })
  const simulated = new SimClock()
  const clock = simulated.forNode()
  const rule = { ...BODIES.archive, bytesMax: 300 * BODIES.archive.stepBytes }
  const memory = new MemoryBudget(0).reserve('ada')
  const context = { rule, memory, clock, signal: new AbortController().signal, onAccepted() {} }
  for (let n = 1; n <= 200; n++)
    clock.after(n * 0.6 * rule.arrivalMs, () => request[n < 200 ? 'write' : 'end'](Buffer.alloc(chunkBytes)))
  const read = async () => {
    for await (const _ of new StreamedBody(request as unknown as IncomingMessage, context).chunks)
      if (busyMs > 0) await pause(clock, busyMs)
    return 'whole'
  }
  let ended: unknown
  void read()
    .catch(({ status }) => status)
    .then((value) => {
      ended = value
    })
  for (; ended === undefined; simulated.runNext()) await new Promise(setImmediate)
  expect(ended).toBe(outcome)
})

test('a batch has a limit on its messages', () => {
  const batch = (count: number) => openEnvelopes(of(...Array(count).fill('')), BATCH.messagesMax)
  expect(batch(BATCH.messagesMax)).toHaveLength(BATCH.messagesMax)
  expect(() => batch(BATCH.messagesMax + 1)).toThrow('too many messages')
})

test.each([
  [true, [0x80, 0]],
  [false, [0]],
])('a silent answer gets a heartbeat only if its request has ended: %s', async (hasEnded, flags) => {
  const { clock, fire } = handClock()
  let speak = () => {}
  async function* answers() {
    await new Promise<void>((resolve) => {
      speak = resolve
    })
    yield of('late')
  }
  const reading = Readable.from(
    withHeartbeats(answers(), clock, () => {
      speak()
      return hasEnded
    }),
  ).toArray()
  await new Promise(setImmediate)
  fire()
  expect((await reading).map((each) => each[0])).toEqual(flags)
})
