import { connect } from 'node:net'
import { brotliCompressSync, gzipSync } from 'node:zlib'
import { routeTable } from '../../src/gateway/edge/route-table.js'
import { EMPTY_DIGEST, formatDigest } from '../../src/model/image-name.js'
import { pathOf } from '../integration/private-registry.js'
import type { SeededRandom } from '../sim/seeded-random.js'

const ROUTES = [...routeTable()].map(([key, rule]) => ({ key, rule }))
const METHODS = [
  'GET',
  'HEAD',
  'POST',
  'PUT',
  'PATCH',
  'DELETE',
  'OPTIONS',
  'TRACE',
  'QUERY',
  'CONNECT',
  'PROPFIND',
  'get',
]
const EMPTY_BLOB = formatDigest(EMPTY_DIGEST)
const TEXTS = [
  '',
  ' ',
  '_',
  '.',
  '..',
  '0',
  '-1',
  '1e999',
  'NaN',
  '9'.repeat(20),
  'null',
  'true',
  'latest',
  '*',
  '^1',
  '1.0.0',
  '1.0.0+é',
  '__proto__',
  'constructor',
  'toString',
  'web',
  'acme/web',
  '@acme/web',
  '@',
  '@/',
  'a@b@c',
  'é',
  '😀',
  '\0',
  '\r\nx: y',
  '"',
  '\\',
  'a'.repeat(300),
  'a'.repeat(2_000),
  'kind:',
  '"open',
  '/account',
  '//other.example',
  '0123456789abcdef',
  'json',
  'proto',
  'sha256:',
  `sha256:${'0'.repeat(64)}`,
  EMPTY_BLOB,
  'blobs/uploads',
  'anonymous',
]
const RAW_PARTS = ['%', '%zz', '%00', '%ff', '%c0%af', '%2e%2e', '%252f', '%ed%a0%80', ';x', '\xff', '#']
const NAMES = [
  'text',
  'size',
  'from',
  'q',
  'page',
  'per_page',
  'limit',
  'cursor',
  'package',
  'locked',
  'days',
  'facets',
  'tag',
  'next',
  'query',
  'variables',
  'operationName',
  'encoding',
  'message',
  'base64',
  'issuer',
  'nonce',
  'account',
  'token',
  'fresh',
  'name',
  'vers',
  'deps',
  'version',
  'versions',
  '_attachments',
  'dist-tags',
  'maintainers',
  'users',
  'data',
  'p.tgz',
  'jwt',
  'dependencies',
  'packages',
  'access',
  'reason',
  'id',
  'ref',
  'namespace',
  'pageSize',
  'pageToken',
  'statement',
  '__proto__',
  'toString',
]
/** Of the routes at `/v2/`. */
const IMAGE_PARAMETERS = ['digest', 'mount', 'from', 'tag', 'n', 'last', 'artifactType', 'ns', 'scope']
const TYPES = [
  'application/json',
  'application/json; charset=utf-16',
  'application/proto',
  'application/connect+json',
  'application/connect+proto',
  'application/x-www-form-urlencoded',
  'application/gzip',
  'text/plain',
  'multipart/form-data',
  'a',
  ';',
]
const HEADERS: Readonly<Record<string, readonly string[]>> = {
  accept: [
    'text/html',
    '*/*;q=0',
    'application/vnd.npm.install-v1+json',
    'application/graphql-response+json',
    ';;',
  ],
  'accept-encoding': ['gzip', 'gzip;q=0', '*'],
  range: ['bytes=0-0', 'bytes=-0', 'bytes=5-1', 'bytes=99999999999999999999-', 'bytes=0-1,3-4'],
  'content-range': ['0-0', '5-1', 'bytes 0-1/2', '0-99999999999999999999'],
  cookie: ['ggen_market_token=%', 'ggen_sign_in=bnVsbA', '=;;'],
  expect: ['100-continue', 'other'],
  origin: ['null', 'http://localhost'],
  'if-none-match': ['*', 'W/'],
  'connect-timeout-ms': ['0', '9999999999'],
  'registry-consistency': ['stale', 'linearizable'],
  'registry-min-index': ['1'],
  'registry-history': ['other'],
  'x-forwarded-proto': ['https'],
  'x-forwarded-host': ['[', 'localhost:x'],
  'x-ggen-signed-call': ['x'],
  traceparent: ['00-0-0-0'],
  upgrade: ['websocket'],
}

/** A request as bytes. */
export interface OddRequest {
  readonly bytes: Buffer
  /** Whether the client leaves without waiting for an answer. */
  readonly isCut: boolean
}

/** Makes requests for the routes of the route table, with odd methods, paths, headers, encodings, lengths and bodies. */
export class OddRequests {
  #count = 0

  /** @param bodies valid ones, to be damaged */
  constructor(
    private readonly random: SeededRandom,
    private readonly token: string,
    private readonly bodies: readonly Buffer[],
  ) {}

  next(): OddRequest {
    const { key, rule } = ROUTES[this.#count++ % ROUTES.length] as (typeof ROUTES)[number]
    const [ownMethod = '', route = ''] = key.split(' ')
    const method = this.#often(8) ? ownMethod : this.#pick(METHODS)
    const path = pathOf(route, (value) => (this.#often(6) ? value : this.#part()))
    const names = route.startsWith('/v2/') ? IMAGE_PARAMETERS : NAMES
    const query = this.#some(3, () => `${this.#pick(names)}=${this.#part()}`).join('&')
    const headers = [`host: ${this.#often(40) ? 'localhost' : this.#headerText()}`, 'connection: close']
    // From many addresses, so that the throttle delays none.
    headers.push(`x-forwarded-for: 127.${[0, 0, 0].map(() => this.random.below(256)).join('.')}`)
    // That route ends the token.
    if (this.#often(4) && !route.endsWith('trusted_publishing/tokens'))
      headers.push(`authorization: Bearer ${this.token}`)
    else if (this.#often(2))
      headers.push(
        `authorization: ${this.#pick(['Basic ', 'Bearer ', 'Ggen-Proof ', ''])}${this.#headerText()}`,
      )
    for (const [name, values] of this.#some(2, () => this.#pick(Object.entries(HEADERS))))
      headers.push(`${name}: ${this.#often(4) ? this.#pick(values) : this.#headerText()}`)
    const hasBody = this.#often(rule.body === undefined ? 1.2 : 20)
    const body = hasBody
      ? this.#framed(this.#encoded(this.#body(route, headers), headers), headers)
      : this.#encoded(Buffer.alloc(0), headers).subarray(0, 0)
    const head = `${method} ${path}${query && `?${query}`} HTTP/1.1\r\n${headers.join('\r\n')}\r\n\r\n`
    const bytes = Buffer.concat([Buffer.from(head, 'latin1'), body])
    if (this.#often(10)) return { bytes, isCut: false }
    return {
      bytes: bytes.subarray(0, this.#often(2) ? bytes.length : this.random.below(bytes.length)),
      isCut: true,
    }
  }

  #body(route: string, headers: string[]): Buffer {
    const isForm = /account$|login\/:pageId/.test(route)
    const type = this.#often(3)
      ? isForm
        ? 'application/x-www-form-urlencoded'
        : 'application/json'
      : this.#pick(TYPES)
    if (this.#often(10))
      headers.push(
        `content-type: ${route.startsWith('/api/') && !route.endsWith('yank') ? 'application/gzip' : type}`,
      )
    if (isForm) return Buffer.from(this.#some(3, () => `${this.#pick(NAMES)}=${this.#part()}`).join('&'))
    const json = Buffer.from(JSON.stringify(this.#value(0)))
    const sized = (start: number[]) => Buffer.concat([Buffer.from(start), json])
    const [low, high] = [json.length & 255, json.length >> 8]
    if (type.includes('connect+')) return sized([0, 0, 0, high, low])
    if (route.endsWith('crates/new') && this.#often(2))
      return Buffer.concat([sized([low, high, 0, 0]), Buffer.alloc(4)])
    if (this.#often(3)) return json
    if (this.#often(2)) {
      const damaged = Buffer.from(this.#pick(this.bodies))
      damaged[this.random.below(damaged.length)] = this.random.below(256)
      return damaged
    }
    return this.#often(2)
      ? Buffer.from(this.random.bytes(this.random.below(200)))
      : Buffer.from(this.#pick(['[', '{"a":', '"']).repeat(20_000))
  }

  #encoded(body: Buffer, headers: string[]): Buffer {
    if (this.#often(5)) return body
    const encoding = this.#pick(['gzip', 'gzip', 'gzip', 'br', 'identity', 'gzip, gzip', ''])
    headers.push(`content-encoding: ${encoding}`)
    if (!this.#often(4)) return body
    const packed = encoding === 'br' ? brotliCompressSync(body.subarray(0, 100)) : gzipSync(body)
    return this.#often(4) ? packed : packed.subarray(0, -4)
  }

  #framed(body: Buffer, headers: string[]): Buffer {
    if (this.#often(5)) {
      const odd = [0, body.length + 1, body.length >> 1, -1, 2 ** 40, 'x']
      headers.push(`content-length: ${this.#often(12) ? body.length : this.#pick(odd)}`)
      return body
    }
    headers.push('transfer-encoding: chunked')
    const size = this.#often(10) ? body.length.toString(16) : 'z'
    return Buffer.concat([Buffer.from(`${size}\r\n`), body, Buffer.from('\r\n0\r\n\r\n')])
  }

  #value(depth: number): unknown {
    const kind =
      depth === 0 && this.#often(5) ? 0 : this.random.below(depth > 3 ? 3 : 6) + (depth > 3 ? 3 : 0)
    if (kind < 2) return Object.fromEntries(this.#some(4, () => [this.#pick(NAMES), this.#value(depth + 1)]))
    if (kind === 2) return this.#some(3, () => this.#value(depth + 1))
    return kind === 3 ? this.#pick([null, true, 0, -1, 1.5, 2 ** 53, '\ud800']) : this.#pick(TEXTS)
  }

  #part(): string {
    return this.#often(5) ? encodeURIComponent(this.#pick(TEXTS)) : this.#pick(RAW_PARTS)
  }

  #headerText(): string {
    return this.#pick(TEXTS).replace(/[\r\n]/g, '')
  }

  /** False once in so many times. */
  #often(times: number): boolean {
    return this.random.below(times * 10) >= 10
  }

  #some<T>(countMax: number, make: () => T): T[] {
    return Array.from({ length: this.random.below(countMax + 1) }, make)
  }

  #pick<T>(values: readonly T[]): T {
    return values[this.random.below(values.length)] as T
  }
}

/** A request that announces more than it sends, or that begins a watch, has no end. */
const PATIENCE_MS = 500

/** Sends a request over a connection of its own. @returns the status and the start of the answer; 0 if there was none */
export function sendOdd(
  port: number,
  { bytes, isCut }: OddRequest,
): Promise<{ status: number; text: string }> {
  return new Promise((resolve) => {
    let text = ''
    const socket = connect(port, '127.0.0.1').setTimeout(PATIENCE_MS, () => socket.destroy())
    socket.on('data', (chunk) => {
      text = `${text}${chunk.toString('latin1')}`.slice(0, 2_000)
    })
    socket.on('error', () => {})
    socket.on('close', () => resolve({ status: Number(/HTTP\/1\.1 ([2-5]\d\d)/.exec(text)?.[1] ?? 0), text }))
    socket.write(bytes, () => isCut && socket.resetAndDestroy())
  })
}
