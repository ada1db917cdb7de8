import type { Channel, ChannelCredentials, MethodDefinition } from '@grpc/grpc-js'
import { isOpenUrl, notEncrypted } from '../../model/address.js'
import { defined } from '../../model/assert.js'
import { CLUSTER_VERSION } from '../../model/command.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { NAMES_HEADER } from '../../model/names-header.js'
import type { ClusterId } from '../../model/node-id.js'
import { quietly } from '../../model/quietly.js'
import {
  createServiceClient,
  messageType,
  type ServiceClients,
  serviceDefinition,
} from '../../rpc/services.js'
import { inTime } from '../../runtime/clock.js'
import { unreachable } from './call-error.js'
import type { CallerIdentity } from './caller-identity.js'
import { ClientTls } from './client-tls.js'
import { Endpoint, type NamedService, SERVICES } from './endpoint.js'
import { NODE_CERTIFICATE_HEADER, TRANSPORT_HEADER } from './envelope.js'
import { GatewayCall, type Send } from './gateway-call.js'
import { GatewayConnection } from './gateway-connection.js'
import { connectionFailure, foreignAnswer, olderGateway } from './gateway-failure.js'
import type { ProgramTracer } from './program-tracer.js'
import { NothingSent } from './retry.js'
import { webClock } from './web-runtime.js'

/** A greeting goes on after its caller has stopped waiting, so that a later attempt finds its result. */
const GREETING_MS = 15_000

type Method = MethodDefinition<unknown, unknown>

/** A client's connection to a registry at the URL of its gateway, or of a proxy in front of several. */
export class GatewayEndpoint extends Endpoint {
  #connection: GatewayConnection | undefined
  /** Resolves once a gateway has answered. Absent before the first call, and after a failure. */
  #greeting: Promise<void> | undefined
  #certificate: string | undefined
  #isDown = false
  #isClosed = false

  /** @param credentials if they are those of `withTls`, an https URL trusts their CAs; else those of this machine */
  constructor(
    url: string,
    credentials: ChannelCredentials,
    identity?: CallerIdentity | undefined,
    tracer?: ProgramTracer | undefined,
  ) {
    super(url, credentials, webClock, identity, tracer)
  }

  /** Resolves once a gateway has answered an anonymous call. So a wrong URL gets neither a proof nor a write. @throws NothingSent */
  override async connected(waitMs: number): Promise<void> {
    const late = () =>
      new NothingSent(
        unreachable(
          this.address,
          `no answer within ${waitMs} ms`,
          undefined,
          'check the address, and your network',
        ),
      )
    await (Number.isFinite(waitMs) ? inTime(webClock, waitMs, this.#greeted(), late) : this.#greeted())
  }

  override get isDown(): boolean {
    return this.#isDown
  }

  /** That of the node behind the gateway, as the gateway tells it. */
  override get certificate(): string | undefined {
    return this.#certificate
  }

  override close(): void {
    this.#isClosed = true
    this.#connection?.close()
    super.close()
  }

  protected override open<Name extends NamedService>(name: Name): ServiceClients[Name] {
    const methods = Object.values(serviceDefinition(name)) as Method[]
    const createCall: Channel['createCall'] = (path, deadline) => {
      const method = defined(
        methods.find((each) => each.path === path),
        path,
      )
      return new GatewayCall(method, Number(deadline), this.#sender(method, Number(deadline)))
    }
    // A client of grpc-js uses nothing else of its channel for calls.
    const channelOverride = { createCall, close() {} } as Channel
    return createServiceClient(name, this.address, this.credentials, { channelOverride })
  }

  #connect(): GatewayConnection {
    const { address, credentials } = this
    const tls = () => (credentials instanceof ClientTls ? credentials : new ClientTls()).context
    this.#connection ??= new GatewayConnection(address, address.startsWith('https:') ? tls() : undefined)
    return this.#connection
  }

  #greeted(): Promise<void> {
    if (this.#isClosed)
      return Promise.reject(
        new NothingSent(
          unreachable(this.address, 'the client is closed', undefined, 'build a new one'),
          true,
        ),
      )
    if (this.identity !== undefined && isOpenUrl(this.address))
      return Promise.reject(new NothingSent(notEncrypted(this.address), true))
    this.#greeting ??= this.#greet().catch((error: unknown) => {
      this.#greeting = undefined
      this.#isDown = true
      const { reason, isLasting } = connectionFailure(this.address, error)
      const isWrong = isLasting || hasReason(reason, 'CONFIG_INVALID', 'UNSUPPORTED')
      throw new NothingSent(reason, isWrong && this.#connection?.hasAnswered !== true)
    })
    return this.#greeting
  }

  async #greet(): Promise<void> {
    const connection = this.#connect()
    let clusterId: string | undefined
    const answers = connection.exchange({
      path: `/${SERVICES.trust}/WhoAmI`,
      isStream: false,
      body: Buffer.alloc(0),
      headers: { 'connect-timeout-ms': GREETING_MS },
      signal: AbortSignal.timeout(GREETING_MS),
      onAnswer: ({ headers }) => {
        if (headers[TRANSPORT_HEADER] === undefined) throw olderGateway(this.address)
        this.#certificate = headers[NODE_CERTIFICATE_HEADER]?.toString()
      },
    })
    const { deserialize } = messageType('ggen.marketplace.v1.WhoAmIResponse')
    for await (const answer of answers) clusterId = quietly(() => deserialize(answer).clusterId)
    if (!clusterId)
      throw foreignAnswer(this.address, { statusCode: 200, headers: {} }, connection.hasAnswered)
    connection.hasAnswered = true
    this.#isDown = false
    this.identity?.met(clusterId as ClusterId)
  }

  #sender(method: Method, deadlineMs: number): Send {
    const traceparent = this.tracer?.traceparent()
    return (body, message, signal) => this.#send(method, deadlineMs, traceparent, body, message, signal)
  }

  async *#send(
    method: Method,
    deadlineMs: number,
    traceparent: string | undefined,
    ...[body, message, signal]: Parameters<Send>
  ): AsyncGenerator<Buffer, void, undefined> {
    const { path, requestStream, responseStream } = method
    const certificate = this.#certificate
    try {
      await this.#greeted()
      const authorization = this.identity?.authorization(
        { certificate: () => certificate, audience: new URL(this.address).origin },
        path,
        () => message && method.requestDeserialize(message),
      )
      const headers = {
        [NAMES_HEADER]: CLUSTER_VERSION,
        ...(authorization && { authorization }),
        ...(traceparent && { traceparent }),
        ...(Number.isFinite(deadlineMs) && {
          'connect-timeout-ms': Math.max(1, Math.ceil(deadlineMs - Date.now())),
        }),
      }
      yield* this.#connect().exchange({
        path,
        isStream: requestStream || responseStream,
        headers,
        body,
        signal,
      })
    } catch (error) {
      throw signal.aborted ? error : this.#explained(error, method, certificate)
    }
  }

  /** @param signed the certificate that the proof named */
  #explained(error: unknown, { requestStream }: Method, signed: string | undefined): MarketplaceError {
    const { reason: known } = error instanceof NothingSent ? error : connectionFailure(this.address, error)
    const { reason, field, message, details } = known
    // The next attempt then knows whether it has sent anything.
    if (reason === 'UNREACHABLE') this.#greeting = undefined
    const withHelp = (help: string) => new MarketplaceError({ reason, field, message, details, help })
    if (field === 'authorization.certificate' && details.certificate !== signed) {
      this.#certificate = details.certificate
      const message = `the gateway at ${this.address} now uses a node with another certificate`
      return new MarketplaceError({ reason: 'NOT_PROPOSED', message, help: 'try again', cause: known })
    }
    if (field === 'authorization.signedAt' && requestStream)
      return withHelp(
        'check your clock. If a proxy held back a slow upload, turn that off; in nginx: proxy_request_buffering off',
      )
    if (reason === 'CALLER_UNKNOWN' && field === 'authorization' && this.identity === undefined)
      return withHelp(
        `log in with \`ggen-market login ${this.address}\`, or set GGEN_MARKET_TOKEN; the client library takes a key with \`withIdentity\``,
      )
    return known
  }
}
