import { credentials, Metadata } from '@grpc/grpc-js'
import { afterEach, describe, expect, it } from 'vitest'
import { freePorts } from '../../../test/integration/test-cluster.js'
import { type CallServer, type Get, startCallServer } from '../../../test/registry/call-server.js'
import { SimClock } from '../../../test/sim/sim-clock.js'
import { LIMITS } from '../../model/limit.js'
import type { Clock } from '../../runtime/clock.js'
import type { Received } from '../../wire/message.js'
import { CALLS_ALONE_MAX } from './call-multiplexer.js'
import { CALL_BYTES_MAX, CALL_STREAM_TIMES } from './call-stream.js'
import { Endpoint } from './endpoint.js'

const FOREVER_MS = 600_000
const named: Get = async ({ id }) => ({ historyId: id?.name ?? '' })

const undo: (() => unknown)[] = []
afterEach(async () => {
  for (const step of undo.splice(0).reverse()) await step()
})

async function serve(get: Get, options?: Parameters<typeof startCallServer>[1]): Promise<CallServer> {
  const server = await startCallServer(get, options)
  undo.push(() => server.stop(0))
  return server
}

/** Time stands still unless a test moves it: however slow the machine is, calls follow one another at once. */
function connect(
  { address }: CallServer,
  clock: Clock = new SimClock().forNode(),
  idleMs?: number,
): Endpoint {
  const endpoint = new Endpoint(address, credentials.createInsecure(), clock, undefined, undefined, idleMs)
  undo.push(() => endpoint.close())
  return endpoint
}

/** The server answers with the name. */
async function get(endpoint: Endpoint, name: string, deadline = Number.POSITIVE_INFINITY): Promise<string> {
  const answer = await endpoint.unary<Received<'GetResponse'>>((done) =>
    endpoint.registry.get({ id: { name } }, new Metadata(), { deadline }, done),
  )
  return answer.historyId
}

/** As many calls as are made by themselves, and two that open a stream. */
const COUNT = CALLS_ALONE_MAX + 2

/** Makes calls at once, and expects the answer of each. */
async function getMany(endpoint: Endpoint, count: number): Promise<void> {
  const names = Array.from({ length: count }, (_, n) => `package-${n}`)
  expect(await Promise.all(names.map((name) => get(endpoint, name)))).toEqual(names)
}

/** Calls that end when the test says so. */
function held() {
  const release: (() => void)[] = []
  let onStart: () => void = () => {}
  const hold: Get = async (request, options) => {
    await new Promise<void>((resolve) => {
      release.push(resolve)
      onStart()
    })
    return named(request, options)
  }
  const started = (count: number) =>
    new Promise<void>((resolve) => {
      onStart = () => release.length >= count && resolve()
      onStart()
    })
  return { hold, release, started }
}

describe('the calls to a node', () => {
  it('share one stream, except the first ones', async () => {
    const server = await serve(named)
    const endpoint = connect(server)
    await getMany(endpoint, CALLS_ALONE_MAX)
    expect([server.alone, server.streams]).toEqual([CALLS_ALONE_MAX, 0])
    await getMany(endpoint, 100)
    expect([server.alone, server.streams]).toEqual([CALLS_ALONE_MAX, 1])
  })

  it('share it too if they all waited for the connection', async () => {
    const { hold, started, release } = held()
    const server = await serve(hold)
    const endpoint = connect(server)
    const calls = Array.from({ length: 2 * COUNT }, async () => {
      await endpoint.connected(FOREVER_MS)
      return get(endpoint, 'x')
    })
    await started(2 * COUNT)
    expect([server.alone, server.streams]).toEqual([CALLS_ALONE_MAX, 1])
    for (const answer of release) answer()
    await Promise.all(calls)
  })

  it('are made by themselves if the node has no streams of calls, until it was restarted with a newer release', async () => {
    const [port = 0] = await freePorts(1)
    const address = `127.0.0.1:${port}`
    const old = await serve(named, { address, streams: false })
    const endpoint = connect(old)
    await getMany(endpoint, COUNT)
    await getMany(endpoint, COUNT)
    expect(old.alone).toBe(2 * COUNT)
    await old.stop(0)
    const newer = await serve(named, { address })
    await endpoint.connected(FOREVER_MS)
    await getMany(endpoint, 10)
    expect([newer.alone, newer.streams]).toEqual([0, 1])
  })

  it('fail as unreachable if the connection breaks', async () => {
    const { hold, started } = held()
    const server = await serve(hold)
    const endpoint = connect(server)
    const calls = Promise.allSettled(Array.from({ length: COUNT }, () => get(endpoint, 'x')))
    await started(COUNT)
    await server.stop(0)
    for (const call of await calls)
      expect(call).toMatchObject({ status: 'rejected', reason: { reason: 'UNREACHABLE' } })
  })

  it('get their answers if the client is closed meanwhile', async () => {
    const { hold, started, release } = held()
    const server = await serve(hold)
    const endpoint = connect(server)
    const calls = getMany(endpoint, COUNT)
    await started(COUNT)
    endpoint.close()
    for (const answer of release) answer()
    await calls
    await server.stop(FOREVER_MS)
  })

  it('get their answers if the node stops meanwhile, and do not delay its stop', async () => {
    const { hold, started, release } = held()
    const server = await serve(hold)
    const endpoint = connect(server)
    const calls = getMany(endpoint, COUNT)
    await started(COUNT)
    server.stopStreams()
    const stopped = server.stop(FOREVER_MS)
    for (const answer of release) answer()
    await calls
    await stopped
  })
})

describe('a stream of calls', () => {
  it('ends a call whose time is over, and ignores its answer', async () => {
    const { hold, started, release } = held()
    const time = new SimClock()
    const clock = time.forNode()
    const endpoint = connect(await serve(hold), clock)
    const alone = getMany(endpoint, CALLS_ALONE_MAX)
    const late = get(endpoint, 'late', clock.wallMs() + 5_000)
    const patient = get(endpoint, 'patient')
    const failed = expect(late).rejects.toMatchObject({ reason: 'DEADLINE' })
    await started(COUNT)
    while (time.now < 5_000) time.runNext()
    await failed
    for (const answer of release) answer()
    expect(await patient).toBe('patient')
    await alone
  })

  it('ends when no calls are made any more, since it would keep the process from exiting', async () => {
    const time = new SimClock()
    const server = await serve(named)
    const endpoint = connect(server, time.forNode())
    await getMany(endpoint, COUNT)
    expect(server.streams).toBe(1)
    while (time.now < CALL_STREAM_TIMES.idleMs) time.runNext()
    // Waits for the stream, since it would go on by itself.
    await server.stop(FOREVER_MS)
    expect(server.streams).toBe(0)
  })

  it('stays open during pauses, for as long as the client has asked', async () => {
    const time = new SimClock()
    const clock = time.forNode()
    const server = await serve(named)
    const endpoint = connect(server, clock, 1_000)
    await getMany(endpoint, COUNT)
    clock.after(900, () => {})
    while (time.now < 900) time.runNext()
    await getMany(endpoint, 1)
    expect([server.alone, server.streams]).toEqual([CALLS_ALONE_MAX, 1])
    while (time.now < 1_900) time.runNext()
    await server.stop(FOREVER_MS)
    expect(server.streams).toBe(0)
  })

  it.each([1_000, CALL_BYTES_MAX + 1])(
    'takes calls of %i bytes and more, or leaves them to gRPC',
    async (length) => {
      const server = await serve(named)
      const endpoint = connect(server)
      await getMany(endpoint, COUNT)
      const name = 'x'.repeat(length)
      expect(await get(endpoint, name)).toBe(name)
      expect(server.alone).toBe(CALLS_ALONE_MAX + (length > CALL_BYTES_MAX ? 1 : 0))
    },
  )

  it('has the same limit for answers as a call by itself', async () => {
    const answer =
      (bytes: number): Get =>
      async () => ({ readme: Buffer.alloc(bytes) })
    const room = 16
    for (const bytes of [LIMITS.unaryMessageBytesMax - room, LIMITS.unaryMessageBytesMax]) {
      const endpoint = connect(await serve(answer(bytes)))
      const calls = Array.from({ length: COUNT }, () => get(endpoint, 'x'))
      const [alone, ...others] = await Promise.allSettled(calls)
      for (const other of others) expect(other).toEqual(alone)
      expect(alone?.status).toBe(bytes < LIMITS.unaryMessageBytesMax ? 'fulfilled' : 'rejected')
    }
  })
})
