import { type LookupAddress, type LookupOptions, lookup } from 'node:dns'
import {
  type ClientRequest,
  type IncomingMessage,
  type RequestOptions,
  request as requestPlain,
} from 'node:http'
import { request as requestSecure } from 'node:https'
import { isIP, type LookupFunction } from 'node:net'
import { MarketplaceError } from '../../model/error.js'
import {
  ADDRESS_ATTEMPT_MS,
  type Outbound,
  type OutboundAnswer,
  type OutboundDownload,
  type OutboundRequest,
  type OutboundStream,
  USER_AGENT,
} from './outbound.js'
import { ProxyAgent, SecureProxyAgent } from './proxy-agents.js'
import { type Environment, hostOf, unknownCaHelp } from './proxy-settings.js'
import { isPublicAddress } from './public-address.js'

/** For the connection of a download, however long its answer may take. */
const CONNECT_MS = 20_000

/** An idle connection ends after this long. */
const IDLE_MS = 30_000
/** A body that nobody wants is read for this long and this far, so that its connection can be used again. */
const DISCARD = { ms: 1_000, bytesMax: 64 * 1024 } as const
/** Behind a proxy, DNS may not answer for names outside at all. */
const LOOKUP_BEHIND_PROXY_MS = 2_000
/** Names that public DNS does not have: those without a dot, and those in domains for private use. */
const PRIVATE_NAME = /^[^.]+\.?$|\.(internal|local|localdomain|lan|home|corp|intranet|private|svc|arpa)\.?$/

/** Connections that may go anywhere, and others that refuse private addresses. They are never mixed. */
interface Agents {
  readonly 'http:': ProxyAgent
  readonly 'https:': SecureProxyAgent
}

type Resolve = (
  host: string,
  options: LookupOptions,
  done: (error: Error | null, found: LookupAddress[]) => void,
) => void

const resolveInDns: Resolve = (host, options, done) => lookup(host, { ...options, all: true }, done)

/** Follows `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. */
export class NodeOutbound implements Outbound {
  readonly #free: Agents
  readonly #guarded: Agents

  /**
   * @param resolve finds the addresses of hosts that must be public
   * @param ca in PEM. It replaces the CAs of the system
   */
  constructor(env: Environment = process.env, resolve: Resolve = resolveInDns, ca?: string) {
    const lookupPublic = publicLookup(resolve)
    const options = {
      keepAlive: true,
      timeout: IDLE_MS,
      autoSelectFamilyAttemptTimeout: ADDRESS_ATTEMPT_MS,
      ...(ca && { ca }),
    }
    const guarded = { ...options, lookup: lookupPublic }
    this.#free = { 'http:': new ProxyAgent(options, env), 'https:': new SecureProxyAgent(options, env) }
    this.#guarded = {
      'http:': new ProxyAgent(guarded, env),
      'https:': new SecureProxyAgent(guarded, env, (host) => checkBehindProxy(host, lookupPublic)),
    }
  }

  async send(request: OutboundRequest): Promise<OutboundAnswer> {
    const url = checkedUrl(request)
    const agents = request.mayBePrivate ? this.#free : this.#guarded
    const { method, headers, body, timeoutMs } = request
    const signal = AbortSignal.timeout(timeoutMs)
    const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) }
    const options = { method, headers: { ...headers, ...length }, signal }
    const sent = requestWith(agents, url, options)
    try {
      return await answerTo(sent, request, signal)
    } catch (error) {
      if (error instanceof MarketplaceError) throw error
      if (signal.aborted) throw tooSlow(url, timeoutMs)
      throw unreachable(url, error)
    }
  }

  async open(download: OutboundDownload): Promise<OutboundStream> {
    const url = checkedUrl(download)
    const { method = 'GET', headers, silenceMs } = download
    const sent = requestWith(download.mayBePrivate ? this.#free : this.#guarded, url, { method, headers })
    const errorOf = (error: unknown) => (error instanceof MarketplaceError ? error : unreachable(url, error))
    let late: NodeJS.Timeout | undefined
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const giveUp = (afterMs: number) => {
        reject(tooSlow(url, afterMs))
        sent.destroy()
      }
      // A server may think for long, but it takes the request at once.
      const connectMs = Math.min(silenceMs, CONNECT_MS)
      late = setTimeout(() => {
        if (sent.writableFinished && silenceMs > connectMs)
          late = setTimeout(giveUp, silenceMs - connectMs, silenceMs)
        else giveUp(connectMs)
      }, connectMs)
      sent.on('response', resolve)
      // An error after the headers reaches whoever reads the body.
      sent.on('error', (error) => reject(errorOf(error)))
      sent.end()
    }).finally(() => clearTimeout(late))
    answer.on('error', () => {})
    sent.setTimeout(silenceMs, () => answer.destroy(tooSlow(url, silenceMs)))
    const { statusCode: status = 0, headers: received } = answer
    return { status, headers: received, body: readAll(answer, errorOf), close: () => discard(answer) }
  }

  close(): void {
    for (const agents of [this.#free, this.#guarded])
      for (const agent of Object.values(agents)) agent.destroy()
  }
}

function requestWith(agents: Agents, url: URL, given: RequestOptions): ClientRequest {
  const options = { ...given, headers: { 'user-agent': USER_AGENT, ...given.headers } }
  return url.protocol === 'https:'
    ? requestSecure(url, { ...options, agent: agents['https:'] })
    : requestPlain(url, { ...options, agent: agents['http:'] })
}

async function* readAll(
  answer: IncomingMessage,
  errorOf: (error: unknown) => MarketplaceError,
): AsyncIterable<Uint8Array> {
  try {
    yield* answer as AsyncIterable<Uint8Array>
  } catch (error) {
    throw errorOf(error)
  }
}

function discard(answer: IncomingMessage): void {
  if (answer.destroyed) return
  const late = setTimeout(() => answer.destroy(), DISCARD.ms).unref()
  let bytes = 0
  answer.on('close', () => clearTimeout(late))
  answer.on('data', ({ length }: Uint8Array) => {
    bytes += length
    if (bytes > DISCARD.bytesMax) answer.destroy()
  })
}

function tooSlow({ origin }: URL, waitedMs: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'DEADLINE',
    message: `${origin} did not answer within ${waitedMs / 1000} s`,
    help: 'check whether it works',
  })
}

function unreachable({ origin }: URL, cause: unknown): MarketplaceError {
  const { message, code } = cause as NodeJS.ErrnoException
  if (code === 'EPROTO' || code === 'ERR_SSL_WRONG_VERSION_NUMBER')
    return new MarketplaceError({
      reason: 'UNREACHABLE',
      message: `${origin} cannot be reached: the TLS handshake failed`,
      help: 'if it does not encrypt, write http:// instead of https://',
      cause,
    })
  return new MarketplaceError({
    reason: 'UNREACHABLE',
    // If several addresses fail, the error has no message.
    message: `${origin} cannot be reached: ${message || code}`,
    help:
      unknownCaHelp(code) ??
      'check the address, its name in DNS, and its certificate. If the way out is a proxy, set HTTPS_PROXY',
    cause,
  })
}

/** @throws INVALID_ARGUMENT, NOT_ALLOWED */
function checkedUrl({ url: text, mayBePrivate }: Pick<OutboundRequest, 'url' | 'mayBePrivate'>): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (url === undefined || (url.protocol !== 'https:' && url.protocol !== 'http:'))
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      message: `${JSON.stringify(text.slice(0, 200))} is not an address of a server`,
      help: 'use one that begins with https://',
    })
  if (mayBePrivate) return url
  if (url.protocol === 'http:')
    throw new MarketplaceError({
      reason: 'NOT_ALLOWED',
      message: `${url.origin} does not encrypt`,
      help: 'use https; an admin can allow plain HTTP for one address',
    })
  const host = hostOf(url)
  // Node asks for no lookup if the host is an address.
  if (isIP(host) !== 0 && !isPublicAddress(host)) throw notPublic(host, host)
  return url
}

/** Finds the addresses of a host for a connection, which then goes to one of these. So a name cannot change its address after the check. */
function publicLookup(resolve: Resolve): LookupFunction {
  return (host, options, done) =>
    resolve(host, options, (error, found) => {
      if (error !== null) return done(error, [])
      const refused = found.find(({ address }) => !isPublicAddress(address))
      if (refused !== undefined) return done(notPublic(host, refused.address), [])
      if (options.all === true) return done(null, found)
      const [first] = found
      return done(null, first?.address ?? '', first?.family)
    })
}

/**
 * A proxy resolves the name itself, and may reach private addresses. So this refuses what is known here to be private. A name that only the proxy can
 * resolve passes: its server still needs a valid certificate for it.
 * @throws NOT_ALLOWED
 */
function checkBehindProxy(host: string, lookupPublic: LookupFunction): Promise<void> {
  return new Promise((resolve, reject) => {
    if (isIP(host) !== 0) return resolve()
    if (PRIVATE_NAME.test(host)) return reject(notPublic(host, host))
    const late = setTimeout(resolve, LOOKUP_BEHIND_PROXY_MS)
    lookupPublic(host, {}, (error) => {
      clearTimeout(late)
      if (error instanceof MarketplaceError) reject(error)
      else resolve()
    })
  })
}

function notPublic(host: string, address: string): MarketplaceError {
  const what = host === address ? address : `${host} has the address ${address}, which`
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    message: `${what} is not on the public internet`,
    help: 'an admin can allow an address of this machine or of a private network',
  })
}

function answerTo(
  sent: ClientRequest,
  { body, answerBytesMax, url }: OutboundRequest,
  signal: AbortSignal,
): Promise<OutboundAnswer> {
  return new Promise((resolve, reject) => {
    // While a request waits for its tunnel, ending it reports nothing.
    signal.addEventListener('abort', () => reject(signal.reason))
    sent.on('error', reject)
    sent.on('response', (answer) => {
      const { statusCode: status = 0, headers } = answer
      const chunks: Uint8Array[] = []
      let bytes = 0
      answer.on('error', reject)
      if (answerBytesMax === 0) {
        resolve({ status, headers, body: new Uint8Array() })
        // What still comes is dropped, so that the connection can be used again.
        answer.resume()
        return
      }
      answer.on('data', (chunk: Uint8Array) => {
        chunks.push(chunk)
        bytes += chunk.length
        if (bytes <= answerBytesMax) return
        answer.destroy(
          new MarketplaceError({
            reason: 'LIMIT_EXCEEDED',
            message: `the answer of ${new URL(url).origin} is too long: the limit is ${answerBytesMax} bytes`,
            help: 'check the address',
          }),
        )
      })
      answer.on('end', () => resolve({ status, headers, body: Buffer.concat(chunks) }))
    })
    sent.end(body)
  })
}
