import { credentials } from '@grpc/grpc-js'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { OddMessages, ServerDescription } from '../../test/integration/odd-message.js'
import { SeededRandom } from '../../test/sim/seeded-random.js'
import { DescriptorIndex } from '../api/descriptor-index.js'
import { collect } from '../interface/whole-content.js'
import { AssertionFailure, defined } from '../model/assert.js'
import { type ClusterId, type HistoryId, type Incarnation, toNodeId } from '../model/node-id.js'
import { silentLogger } from '../runtime/logger.js'
import { silentMetrics } from '../runtime/metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { CallFrame__Output } from './gen/ggen/raft/v1/CallFrame.js'
import type { ExchangeFrame__Output } from './gen/ggen/raft/v1/ExchangeFrame.js'
import { GrpcTransport } from './grpc-transport.js'
import { toHello } from './peer-hello.js'
import { plainPeers } from './peer-security.js'
import { createServiceClient, readDescriptorSet, type ServiceClients, serviceDefinition } from './services.js'

const HERE = toNodeId('node-1')
const member = (id: string) => ({
  nodeId: toNodeId(id),
  clusterId: 'c1'.repeat(16) as ClusterId,
  historyId: 'e1'.repeat(16) as HistoryId,
  incarnation: 'ab'.repeat(16) as Incarnation,
  startMarks: [],
  configurationIndex: 0,
})

let transport: GrpcTransport
let client: ServiceClients['ggen.raft.v1.PeerService']
const logged: unknown[] = []

beforeEach(async () => {
  logged.length = 0
  transport = await GrpcTransport.listen({
    self: member('node-1'),
    listen: '127.0.0.1:0',
    security: plainPeers,
    admit: () => {},
    onRefusalReport: () => {
      throw new TypeError('x is not a function')
    },
    clock: nodeClock,
    random: nodeRandom,
    logger: { ...silentLogger, error: (fields) => void logged.push(fields) },
    metrics: silentMetrics,
  })
  transport.serve('fail', async () => {
    throw new AssertionFailure('1 is 2')
  })
  transport.serve('echo', async (_from, { header, body }) =>
    body === undefined ? { header } : { header, body },
  )
  client = createServiceClient('ggen.raft.v1.PeerService', transport.address, credentials.createInsecure())
})

afterEach(async () => {
  client.close()
  await transport[Symbol.asyncDispose]()
})

/** Calls a procedure as a member, and returns the kinds of frames in its answer. */
async function answerOf(procedure: string): Promise<string> {
  const stream = client.call()
  stream.on('error', () => {})
  stream.write({ hello: toHello(member('node-2'), HERE) })
  stream.write({ header: { procedure, header: Buffer.of(7), hasBody: false } })
  const frames: CallFrame__Output[] = []
  for await (const frame of stream) frames.push(frame)
  return frames.map(({ content, failure }) => failure?.reason ?? content).join(' ')
}

test('a contradiction that a call of a member meets is answered and logged, and the node goes on', async () => {
  expect(await answerOf('fail')).toBe('hello INTERNAL')
  expect(logged).toEqual([{ error: expect.any(AssertionFailure), procedure: 'fail' }])
  expect(await answerOf('echo')).toBe('hello header')
})

test('an error that nobody foresaw in a stream of messages ends that stream alone', async () => {
  const stream = client.exchange()
  stream.write({ hello: toHello(member('node-2'), HERE, 'raft') })
  stream.write({ failure: { reason: 'MEMBER_REMOVED', message: 'go away' } })
  const frames: ExchangeFrame__Output[] = []
  for await (const frame of stream) frames.push(frame)
  expect(frames[0]?.content).toBe('hello')
  expect(logged).toEqual([{ error: expect.any(TypeError), procedure: 'a stream of messages' }])
  expect(await answerOf('echo')).toBe('hello header')
})

test('odd frames of somebody who was let in end nothing but their stream', async () => {
  const file = new DescriptorIndex(readDescriptorSet()).fileOfSymbol('ggen.raft.v1.PeerService')
  const description = new ServerDescription([defined(file, 'peer service').bytes])
  const asIs = (bytes: Buffer) => bytes
  const random = new SeededRandom(1)
  for (const { path, input } of description.methods)
    for (let round = 0; round < 40; round++) {
      const messages = new OddMessages(description, random.fork(`${path} ${round}`))
      const hello = toHello(member('node-2'), HERE, 'raft')
      const stream = client.makeBidiStreamRequest(path, asIs, asIs, { deadline: Date.now() + 5_000 })
      const over = new Promise((resolve) => stream.on('status', resolve))
      stream.on('error', () => {}).resume()
      stream.write(serviceDefinition('ggen.raft.v1.PeerService').Exchange.requestSerialize({ hello }))
      for (let i = 0; i <= round % 4; i++) stream.write(messages.message(input, 500))
      stream.end()
      await over
    }
  expect(await answerOf('echo')).toBe('hello header')
})

test('a stream that was kept open for more calls ends when its caller ends it', async () => {
  transport.serve('store', async (_from, { body }) => ({ header: await collect(body!) }))
  const stream = client.call()
  stream.write({ hello: toHello(member('node-2'), HERE) })
  stream.write({ header: { procedure: 'store', hasBody: true, keepOpen: true } })
  stream.write({ chunk: Buffer.from('one') })
  stream.write({ trailer: { bodyBytes: 3 } })
  stream.end()
  const [, answer, ...more] = await stream.toArray()
  expect([answer.header.keepOpen, String(answer.header.header), more]).toEqual([true, 'one', []])
})
