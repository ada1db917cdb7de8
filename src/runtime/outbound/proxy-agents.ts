import {
  type ClientRequest,
  type ClientRequestArgs,
  Agent as PlainAgent,
  request as requestPlain,
} from 'node:http'
import { type AgentOptions, request as requestSecure, Agent as SecureAgent } from 'node:https'
import { isIP, isIPv6, type Socket } from 'node:net'
import { unescape as percentDecode } from 'node:querystring'
import type { Duplex } from 'node:stream'
import { connect as connectSecure } from 'node:tls'
import { MarketplaceError } from '../../model/error.js'
import { type Environment, hostOf, portOf, proxyFor } from './proxy-settings.js'

/** A proxy that takes longer to open a tunnel counts as unreachable. */
const TUNNEL_MS = 30_000

type Target = ClientRequestArgs & { readonly socket?: Socket }
type Connected = (error: Error | null, socket: Duplex) => void

/** Node's agents have this method, and its type declarations lack it. */
const { addRequest } = PlainAgent.prototype as unknown as Pick<ProxyAgent, 'addRequest'>

/** An agent for plain HTTP that follows `HTTP_PROXY`. The proxy gets the whole address (RFC 9112 §3.2.2): most refuse tunnels to port 80. */
export class ProxyAgent extends PlainAgent {
  constructor(
    options: AgentOptions,
    private readonly env: Environment,
  ) {
    super(options)
  }

  /** @throws INVALID_ARGUMENT if the variable names no proxy */
  addRequest(request: ClientRequest, target: Target): void {
    const url = urlOf('http:', target)
    const proxy = proxyFor(url, this.env)
    if (proxy !== undefined) {
      request.path = `${url.origin}${request.path}`
      for (const [name, value] of Object.entries(credentialsOf(proxy))) request.setHeader(name, value)
    }
    addRequest.call(this, request, target)
  }

  override createConnection(target: Target): Duplex | null | undefined {
    const proxy = proxyFor(urlOf('http:', target), this.env)
    if (proxy === undefined) return super.createConnection(target)
    const address = addressOf(proxy)
    return proxy.protocol === 'https:' ? connectSecure(address) : super.createConnection(address)
  }
}

/** An agent for HTTPS that follows `HTTPS_PROXY`, with CONNECT (RFC 9110 §9.3.6). It checks the certificate of the server inside the tunnel. */
export class SecureProxyAgent extends SecureAgent {
  /** Tunnels that are not open yet. */
  readonly #opening = new Set<AbortController>()

  /** @param checkHost refuses a host before the proxy hears of it */
  constructor(
    options: AgentOptions,
    private readonly env: Environment,
    private readonly checkHost?: (host: string) => Promise<void>,
  ) {
    super(options)
  }

  override createConnection(target: Target, done?: Connected): undefined {
    this.#connect(target).then(
      (socket) => done?.(null, socket),
      (error) => done?.(error, undefined as never),
    )
  }

  override destroy(): void {
    for (const opening of this.#opening) opening.abort()
    super.destroy()
  }

  async #connect(target: Target): Promise<Duplex> {
    const url = urlOf('https:', target)
    const proxy = proxyFor(url, this.env)
    if (proxy === undefined) return super.createConnection(target) as Duplex
    const opening = new AbortController()
    this.#opening.add(opening)
    try {
      await this.checkHost?.(hostOf(url))
      const socket = await openTunnel(proxy, url, opening.signal)
      return super.createConnection({ ...target, socket } as Target) as Duplex
    } finally {
      this.#opening.delete(opening)
    }
  }
}

/** @throws UNREACHABLE */
function openTunnel(proxy: URL, target: URL, signal: AbortSignal): Promise<Socket> {
  const authority = `${target.hostname}:${portOf(target)}`
  const request = (proxy.protocol === 'https:' ? requestSecure : requestPlain)({
    ...addressOf(proxy),
    method: 'CONNECT',
    path: authority,
    agent: false,
    signal,
    timeout: TUNNEL_MS,
    headers: { host: authority, connection: 'keep-alive', ...credentialsOf(proxy) },
  })
  return new Promise((resolve, reject) => {
    const fail = (why: string, help: string, cause?: unknown) => {
      const message = `${target.origin} cannot be reached through the proxy ${proxy.host}: ${why}`
      reject(new MarketplaceError({ reason: 'UNREACHABLE', message, help, cause }))
    }
    request.on('timeout', () => request.destroy(new Error(`no answer within ${TUNNEL_MS / 1000} s`)))
    request.on('error', (error) => fail(error.message, 'check HTTPS_PROXY', error))
    request.on('connect', ({ statusCode = 0 }, socket) => {
      socket.setTimeout(0)
      if (statusCode >= 200 && statusCode < 300) return resolve(socket)
      socket.destroy()
      fail(
        `it answers with status ${statusCode}`,
        statusCode === 407 || statusCode === 401
          ? 'put the right name and password into HTTPS_PROXY: http://NAME:PASSWORD@HOST:PORT'
          : 'let the proxy allow this host, or list the host in NO_PROXY',
      )
    })
    request.end()
  })
}

function urlOf(protocol: string, { host, port }: Target): URL {
  return new URL(`${protocol}//${isIPv6(host ?? '') ? `[${host}]` : host}:${port}`)
}

/** TLS names no IP addresses (RFC 6066 §3). */
function addressOf(proxy: URL): {
  readonly host: string
  readonly port: number
  readonly servername: string
} {
  const host = hostOf(proxy)
  return { host, port: portOf(proxy), servername: isIP(host) === 0 ? host : '' }
}

function credentialsOf({ username, password }: URL): Readonly<Record<string, string>> {
  if (username === '' && password === '') return {}
  const pair = Buffer.from(`${percentDecode(username)}:${percentDecode(password)}`)
  return { 'proxy-authorization': `Basic ${pair.toString('base64')}` }
}
