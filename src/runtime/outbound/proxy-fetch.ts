import { type IncomingMessage, request as requestPlain } from 'node:http'
import { request as requestSecure } from 'node:https'
import { pipeline, type Readable, type Transform } from 'node:stream'
import { createBrotliDecompress, createUnzip } from 'node:zlib'
import { ADDRESS_ATTEMPT_MS, USER_AGENT } from './outbound.js'
import { ProxyAgent, SecureProxyAgent } from './proxy-agents.js'

/** As in the Fetch standard. */
const REDIRECTS_MAX = 20
const DECODERS: ReadonlyMap<string, () => Transform> = new Map([
  ['gzip', createUnzip],
  ['x-gzip', createUnzip],
  ['deflate', createUnzip],
  ['br', createBrotliDecompress],
])

const AGENT_OPTIONS = { keepAlive: true, timeout: 5_000, autoSelectFamilyAttemptTimeout: ADDRESS_ATTEMPT_MS }
/** Their idle connections do not keep the process alive. */
const plainAgent = new ProxyAgent(AGENT_OPTIONS, process.env)
const secureAgent = new SecureProxyAgent(AGENT_OPTIONS, process.env)

export interface FetchOptions {
  /** By lower-case name. `authorization` is dropped at a redirect to another origin. */
  readonly headers: Readonly<Record<string, string>>
  /** Also ends a body that nobody reads. */
  readonly signal: AbortSignal
  /** Whether the body stays as it was sent, whatever `Content-Encoding` says. Default false. */
  readonly isRaw?: boolean
}

/** The part of `Response` that downloads need. */
export interface FetchedResponse extends Pick<Response, 'ok' | 'status' | 'headers' | 'url'> {
  readonly body: AsyncIterable<Uint8Array>
}

/** A GET like that of `fetch`, which in Node 20 ignores `HTTPS_PROXY`. Follows redirects and decodes the body. It may reach private addresses. */
export async function proxyFetch(address: string, options: FetchOptions): Promise<FetchedResponse> {
  let url = new URL(address)
  let { headers } = options
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const answer = await get(url, { headers, signal: options.signal })
    const { statusCode: status = 0 } = answer
    const { location } = answer.headers
    if (location === undefined || ![301, 302, 303, 307, 308].includes(status)) {
      const received = Object.entries(answer.headers).map(([name, value]) => [name, String(value)])
      const ok = status >= 200 && status < 300
      return {
        ok,
        status,
        url: url.href,
        headers: new Headers(Object.fromEntries(received)),
        body: options.isRaw === true ? answer : decoded(answer),
      }
    }
    answer.resume()
    const next = new URL(location, url)
    const { authorization: _, ...others } = headers
    if (next.origin !== url.origin) headers = others
    url = next
  }
  throw new Error(`it redirects more than ${REDIRECTS_MAX} times`)
}

function get(url: URL, { headers: given, signal }: FetchOptions): Promise<IncomingMessage> {
  const headers = { accept: '*/*', 'user-agent': USER_AGENT, ...given }
  return new Promise((resolve, reject) => {
    signal.throwIfAborted()
    const request =
      url.protocol === 'https:'
        ? requestSecure(url, { headers, agent: secureAgent })
        : requestPlain(url, { headers, agent: plainAgent })
    // While a request waits for its tunnel, ending it reports nothing.
    const abort = () => {
      reject(signal.reason)
      request.destroy()
    }
    signal.addEventListener('abort', abort)
    request.on('close', () => signal.removeEventListener('abort', abort))
    request.on('error', reject).on('response', resolve).end()
  })
}

function decoded(answer: IncomingMessage): Readable {
  const decoder = DECODERS.get(answer.headers['content-encoding']?.toLowerCase() ?? '')
  // An error reaches whoever reads the result.
  return decoder === undefined ? answer : pipeline(answer, decoder(), () => {})
}
