import {
  type Agent,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request as plainRequest,
} from 'node:http'
import { request as secureRequest } from 'node:https'
import type { Readable } from 'node:stream'
import type { SecureContext } from 'node:tls'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { quietly } from '../../model/quietly.js'
import { ProxyAgent, SecureProxyAgent } from '../../runtime/outbound/proxy-agents.js'
import { unreachable } from './call-error.js'
import { EnvelopeReader, FLAGS, TRANSPORT_HEADER } from './envelope.js'
import { errorInJson, foreignAnswer } from './gateway-failure.js'

const TYPES = { unary: 'application/proto', stream: 'application/connect+proto' } as const

/** One HTTP request to a method. */
export interface Exchange {
  /** `/ggen.marketplace.v1.RegistryService/Get` */
  readonly path: string
  /** Whether the messages of both sides are in envelopes. */
  readonly isStream: boolean
  readonly headers: OutgoingHttpHeaders
  readonly body: Buffer | Readable
  readonly signal: AbortSignal
  readonly onAnswer?: ((answer: IncomingMessage) => void) | undefined
}

/** Calls a gateway by the Connect protocol over HTTP/1.1, which every proxy passes on. It follows `HTTPS_PROXY` and `NO_PROXY`. */
export class GatewayConnection {
  /** Whether a gateway has ever answered. */
  hasAnswered = false
  readonly #agent: Agent

  /** @param secureContext has the CAs to trust; undefined for plain HTTP */
  constructor(
    readonly url: string,
    private readonly secureContext: SecureContext | undefined,
  ) {
    this.#agent =
      secureContext === undefined
        ? new ProxyAgent({ keepAlive: true }, process.env)
        : new SecureProxyAgent({ keepAlive: true, secureContext }, process.env)
  }

  /** Yields the messages of the answer. @throws the registry's errors, those of {@link foreignAnswer}, and the system's */
  async *exchange(exchange: Exchange): AsyncGenerator<Buffer, void, undefined> {
    const { path, isStream, body, signal } = exchange
    const type = isStream ? TYPES.stream : TYPES.unary
    const request = (this.secureContext === undefined ? plainRequest : secureRequest)(`${this.url}${path}`, {
      method: 'POST',
      agent: this.#agent,
      signal,
      headers: {
        ...exchange.headers,
        'content-type': type,
        'connect-protocol-version': '1',
        [TRANSPORT_HEADER]: '1',
        ...(Buffer.isBuffer(body) && { 'content-length': body.length }),
      },
    })
    let answer: IncomingMessage | undefined
    try {
      answer = await new Promise<IncomingMessage>((resolve, reject) => {
        request.on('error', reject).on('response', resolve)
        if (Buffer.isBuffer(body)) request.end(body)
        else body.pipe(request)
      })
      if (answer.statusCode !== 200 || answer.headers['content-type'] !== type)
        throw await this.#refusal(answer)
      exchange.onAnswer?.(answer)
      if (isStream) yield* this.#messages(answer)
      else yield await this.#whole(answer)
    } finally {
      // An answer can come before the request has ended. Such a connection takes no other request.
      if (answer?.readableEnded !== true || !request.writableEnded) request.destroy()
    }
  }

  close(): void {
    this.#agent.destroy()
  }

  async #refusal(answer: IncomingMessage): Promise<MarketplaceError> {
    const isJson = answer.headers['content-type']?.startsWith('application/json') === true
    const text = isJson ? (await this.#whole(answer)).toString() : ''
    return errorInJson(quietly(() => JSON.parse(text))) ?? foreignAnswer(this.url, answer, this.hasAnswered)
  }

  async #whole(answer: IncomingMessage): Promise<Buffer> {
    const chunks: Buffer[] = []
    let sizeBytes = 0
    for await (const chunk of answer) {
      sizeBytes += chunk.length
      this.#checkSize(sizeBytes)
      chunks.push(chunk)
    }
    return Buffer.concat(chunks)
  }

  async *#messages(answer: IncomingMessage): AsyncGenerator<Buffer, void, undefined> {
    const reader = new EnvelopeReader((sizeBytes) => this.#checkSize(sizeBytes))
    let end: { readonly error?: unknown } | undefined
    // Reads on after the last envelope, so that the connection can be used again.
    for await (const chunk of answer)
      for (const { flags, message } of reader.read(chunk)) {
        if (flags === FLAGS.message) yield message
        if (flags === FLAGS.end) end = quietly(() => JSON.parse(message.toString()) ?? undefined)
      }
    if (end === undefined) throw unreachable(this.url, 'the stream broke', undefined, 'try again')
    if (end.error !== undefined) throw errorInJson(end.error) ?? foreignAnswer(this.url, answer, true)
  }

  #checkSize(sizeBytes: number): void {
    if (sizeBytes <= LIMITS.unaryMessageBytesMax) return
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      message: `${this.url} sends a message of more than ${LIMITS.unaryMessageBytesMax} bytes`,
      help: 'ask for less in one call',
    })
  }
}
