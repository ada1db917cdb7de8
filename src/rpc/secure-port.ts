import { lookup } from 'node:dns/promises'
import { createServer as createHttp2Server, type Http2Server } from 'node:http2'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import {
  createServer as createTlsServer,
  type SecureContextOptions,
  type TLSSocket,
  type Server as TlsServer,
} from 'node:tls'
import { status } from '@grpc/grpc-js'
import { LRUCache } from 'lru-cache'
import { splitAddress } from '../model/address.js'
import { TLS_REQUIRED } from './tls-handshake.js'

/** How a port treats encrypted and plain connections. */
export interface PortSecurity {
  /** Absent: only plain text, and encrypted connections fail. */
  readonly tls?: PortTls | undefined
  /** Whether plain connections are refused. Their calls get an answer that says so. Default false. */
  readonly requireTls?: boolean
  /** Called with the address of each plain connection that is refused. */
  readonly onRefused?: (from: string | undefined) => void
}

export interface PortTls {
  /** Certificate and key for the next connection. If another object is returned, it takes effect without a restart. */
  readonly certificate: () => SecureContextOptions
  /**
   * Asks the other side for a certificate. Any certificate is accepted: it only proves that the other side holds its key,
   * and the caller decides what this key may do. Default false.
   */
  readonly mutual?: boolean
  /** Called if both sides could not agree on an encrypted connection. */
  readonly onFailed?: (error: Error, from: string | undefined) => void
}

export const PLAIN_TEXT: PortSecurity = {}

/** First byte of every encrypted connection (RFC 8446 §5.1: a record of type handshake). HTTP/2 begins with `PRI`. */
const TLS_HANDSHAKE = 0x16
/** Time that a new connection has for its first byte and the TLS handshake. */
const GREETING_MS = 10_000

/** Machines that are listed as users of plain text, and how long after their last connection. */
const LISTED_MAX = 16
const LISTED_MS = 24 * 3_600_000

/** Connections of a port that are open now. */
export interface OpenConnections {
  readonly encrypted: number
  readonly plainText: number
  /** Addresses of machines that used plain text in the last day, up to 16, the latest first. */
  readonly plainTextFrom: readonly string[]
}

/**
 * A listening port that takes plain and encrypted connections side by side. It looks at the first byte of each, and hands it on
 * once it can carry HTTP/2.
 */
export class SecurePort {
  /** Every connection. */
  readonly #sockets = new Set<Socket>()
  readonly #encrypted = new Set<Socket>()
  readonly #plainText = new Set<Socket>()
  /** When a connection in plain text of each machine last ended. */
  readonly #plainTextMs = new LRUCache<string, number>({ max: LISTED_MAX })
  readonly #tls: TlsServer | undefined
  #certificate: SecureContextOptions | undefined
  /** Connections that were not handed on, by address and port of the other side, each with the timer that ends it. */
  readonly #greetings = new Map<string, { readonly socket: Socket; readonly late: NodeJS.Timeout }>()
  #closed = false

  private constructor(
    private readonly listeners: readonly Server[],
    private readonly security: PortSecurity,
    private readonly take: (connection: Socket) => void,
  ) {
    this.#tls = security.tls === undefined ? undefined : this.#tlsServer(security.tls)
    for (const listener of listeners) {
      listener.on('connection', (socket) => this.#greet(socket))
      // A connection that could not be accepted, for example because too many files are open, is the client's to repeat.
      listener.on('error', () => {})
    }
  }

  /**
   * @param take gets each connection that can carry HTTP/2
   * @throws the system's error
   */
  static async listen(
    address: string,
    security: PortSecurity,
    take: (connection: Socket) => void,
  ): Promise<SecurePort> {
    return new SecurePort(await listenEverywhere(address), security, take)
  }

  get port(): number {
    return portOf(this.listeners[0] as Server)
  }

  get open(): OpenConnections {
    const sinceMs = performance.now() - LISTED_MS
    const open = [...this.#plainText].flatMap(({ remoteAddress }) => remoteAddress ?? [])
    const ended = [...this.#plainTextMs].filter(([, atMs]) => atMs > sinceMs).map(([address]) => address)
    return {
      encrypted: this.#encrypted.size,
      plainText: this.#plainText.size,
      plainTextFrom: [...new Set([...open.reverse(), ...ended])].slice(0, LISTED_MAX),
    }
  }

  #endedPlainText(address: string | undefined): void {
    if (address !== undefined) this.#plainTextMs.set(address, performance.now())
  }

  /** Takes no more connections. Resolves once the open ones have ended. */
  async close(): Promise<void> {
    this.#closed = true
    for (const { socket } of this.#greetings.values()) socket.destroy()
    await Promise.all(this.listeners.map((listener) => new Promise((resolve) => listener.close(resolve))))
  }

  /** Ends all connections at once. */
  hangUp(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  #greet(socket: Socket): void {
    this.#sockets.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
    // An error also ends the connection, which is reported by what it carries.
    socket.on('error', () => {})
    if (this.#tls === undefined) return this.#carry(socket, this.#plainText)
    const from = nameOf(socket)
    this.#greetings.set(from, { socket, late: setTimeout(() => socket.destroy(), GREETING_MS) })
    socket.once('close', () => this.#greeted(from))
    socket.once('readable', () => {
      const first: Buffer | null = socket.read()
      if (first === null) return socket.destroy()
      socket.unshift(first)
      if (first[0] === TLS_HANDSHAKE) this.#encrypt(socket)
      else if (this.security.requireTls === true) this.#refuse(socket)
      else this.#carry(socket, this.#plainText)
    })
  }

  /** The timer of the greeting ends the connection of a client that does not leave after the refusal. */
  #refuse(socket: Socket): void {
    this.security.onRefused?.(socket.remoteAddress)
    refusingServer().emit('connection', socket)
  }

  #encrypt(socket: Socket): void {
    const certificate = this.security.tls?.certificate()
    if (certificate !== undefined && certificate !== this.#certificate) {
      this.#tls?.setSecureContext(certificate)
      this.#certificate = certificate
    }
    this.#tls?.emit('connection', socket)
  }

  #tlsServer({ mutual = false, onFailed = () => {} }: PortTls): TlsServer {
    const server = createTlsServer({
      ALPNProtocols: ['h2'],
      requestCert: mutual,
      rejectUnauthorized: false,
      handshakeTimeout: GREETING_MS,
    })
    server.on('secureConnection', (connection: TLSSocket) => {
      connection.on('error', () => {})
      if (mutual && connection.getPeerCertificate().raw === undefined) return void connection.destroy()
      // Otherwise grpc-js shows neither that the connection is encrypted, nor the certificate of the other side. Whether that one may do
      // something is up to whoever takes the call.
      connection.authorized = true
      this.#carry(connection, this.#encrypted)
    })
    server.on('tlsClientError', (error: Error, connection: TLSSocket) => {
      onFailed(error, connection.remoteAddress)
      connection.destroy()
    })
    return server
  }

  #greeted(from: string): void {
    clearTimeout(this.#greetings.get(from)?.late)
    this.#greetings.delete(from)
  }

  #carry(connection: Socket, open: Set<Socket>): void {
    this.#greeted(nameOf(connection))
    // What would carry it is already stopping, and would neither end it nor refuse its calls.
    if (this.#closed) return void connection.destroy()
    open.add(connection)
    // A closed socket no longer knows the address.
    const { remoteAddress } = connection
    connection.once('close', () => {
      open.delete(connection)
      if (open === this.#plainText) this.#endedPlainText(remoteAddress)
    })
    this.take(connection)
  }
}

function nameOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`
}

function portOf(listener: Server): number {
  return (listener.address() as AddressInfo).port
}

/** Listens on every address of a host name, such as 127.0.0.1 and ::1 for localhost. One that works is enough. */
async function listenEverywhere(address: string): Promise<readonly Server[]> {
  const { host, port } = splitAddress(address)
  const listeners: Server[] = []
  let failure: unknown
  for (const { address: each } of await lookup(host, { all: true })) {
    try {
      listeners.push(await listen(each, listeners[0] === undefined ? port : portOf(listeners[0])))
    } catch (error) {
      failure ??= error
    }
  }
  if (listeners.length === 0) throw failure
  return listeners
}

function listen(host: string, port: number): Promise<Server> {
  const listener = createServer({ noDelay: true })
  return new Promise((resolve, reject) => {
    listener.once('error', reject)
    listener.listen({ host, port }, () => {
      listener.off('error', reject)
      resolve(listener)
    })
  })
}

let refusing: Http2Server | undefined

/** Answers every call over plain text with the reason why it is refused, so that callers need not guess. */
function refusingServer(): Http2Server {
  if (refusing !== undefined) return refusing
  refusing = createHttp2Server()
  refusing.on('stream', (stream) => {
    stream.on('error', () => {})
    const headers = {
      ':status': 200,
      'content-type': 'application/grpc',
      'grpc-status': status.UNAVAILABLE,
      'grpc-message': encodeURI(TLS_REQUIRED),
    }
    stream.respond(headers, { endStream: true })
  })
  return refusing
}
