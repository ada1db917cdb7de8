import { createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { MarketplaceBuilder } from '../../src/compose/marketplace-builder.js'
import { MarketplaceError } from '../../src/model/error.js'
import { parsePackageId } from '../../src/model/package-id.js'
import { DETAILS_KEY } from '../../src/wire/error-details.js'
import { newSigner, packageFixture } from './package-fixture.js'

type Answer = (stream: ServerHttp2Stream) => void

const HEADERS = { ':status': 200, 'content-type': 'application/grpc+proto' }
const only =
  (headers: Record<string, string | string[]>): Answer =>
  (stream) =>
    stream.respond({ ...HEADERS, ...headers }, { endStream: true })
const trailing =
  (headers: Record<string, string | string[]>, ...body: number[]): Answer =>
  (stream) => {
    stream.respond(HEADERS, { waitForTrailers: true })
    stream.on('wantTrailers', () => stream.sendTrailers(headers))
    stream.end(Buffer.from(body))
  }

/** What proxies, other servers and cut connections make of an answer. */
const ANSWERS: Record<string, Answer> = {
  'a text that is not percent-encoded': only({
    'grpc-status': '3',
    'grpc-message': '100% \u00ff %ff %ED%A0%BD',
  }),
  'no text and no details': only({ 'grpc-status': '9' }),
  'a code that nobody knows': only({ 'grpc-status': '99', 'grpc-message': 'x' }),
  'a code that is no number': trailing({ 'grpc-status': 'soon' }),
  'two codes': only({ 'grpc-status': ['0', '5'] }),
  'no status at all': trailing({ 'x-proxy': 'y' }),
  'details that are no base64': only({ 'grpc-status': '5', [DETAILS_KEY]: '%%%' }),
  'details that were cut': only({
    'grpc-status': '5',
    [DETAILS_KEY]: 'CAUSBHRleHQaRgoodHlwZS5nb29nbGVhcGlz',
  }),
  'details that are too long': only({ 'grpc-status': '5', [DETAILS_KEY]: 'A'.repeat(12_000) }),
  'success without an answer': trailing({ 'grpc-status': '0' }),
  'an answer that does not decode': trailing({ 'grpc-status': '0' }, 0, 0, 0, 0, 2, 0x0a, 0xff),
  'half of an answer': trailing({ 'grpc-status': '0' }, 0, 0, 0, 1, 0, 7),
  'a page of a proxy': (stream) => {
    stream.respond({ ':status': 502, 'content-type': 'text/html' })
    stream.end('<h1>Bad gateway</h1>')
  },
  'a stream that is cut': (stream) => {
    stream.respond(HEADERS)
    stream.close(2)
  },
  'a connection that is cut': (stream) => stream.session?.destroy(),
}

const uncaught: unknown[] = []
const note = (error: unknown) => void uncaught.push(error)
let server: Http2Server
let answer: Answer

beforeAll(async () => {
  process.on('uncaughtException', note)
  process.on('unhandledRejection', note)
  server = createServer()
  server.on('sessionError', () => {})
  server.on('stream', (stream) => {
    stream.on('error', () => {})
    stream.resume()
    answer(stream)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
})

afterAll(() => {
  server.close()
  process.off('uncaughtException', note)
  process.off('unhandledRejection', note)
})

test.each(Object.keys(ANSWERS))('%s is an error to the client, and ends no process', async (name) => {
  answer = ANSWERS[name] as Answer
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const times = { allMs: 400, writeTotalMs: 400 }
  await using client = new MarketplaceBuilder().withCluster([endpoint]).withTimes(times).build()
  const id = parsePackageId('acme/web@1.0.0')
  const { metadata, content } = await packageFixture('acme/web@1.0.0')
  const version = { metadata, signers: [newSigner()] }
  const each = async (outcomes: AsyncIterable<unknown>) => {
    for await (const outcome of outcomes)
      if (outcome instanceof Object && 'error' in outcome) throw outcome.error
  }
  const calls: Record<string, () => Promise<unknown>> = {
    get: () => client.get(id),
    publish: () => client.publish(version, content),
    registerMany: () => each(client.registerMany(one({ version }))),
    download: () => each(client.download({ id, sha256: content.sha256 })),
    status: () => client.clusterStatus(),
  }
  const ends = Object.entries(calls).map(async ([call, run]) => [
    call,
    await run().then(() => 'well', kindOf),
  ])
  expect(await Promise.all(ends)).toEqual(Object.keys(calls).map((call) => [call, 'MarketplaceError']))
  expect(uncaught).toEqual([])
})

async function* one<T>(value: T): AsyncGenerator<T> {
  yield value
}

function kindOf(error: unknown): unknown {
  const saysWhy = error instanceof MarketplaceError && /[^ :]$/.test(error.message)
  return saysWhy ? 'MarketplaceError' : error
}
