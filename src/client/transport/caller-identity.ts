import { InterceptingCall, type Interceptor, type Metadata, type MethodDefinition } from '@grpc/grpc-js'
import { METHOD_ACCESS, methodOfPath } from '../../access/method-access.js'
import type { Signer } from '../../interface/crypto-verifier.js'
import { defined } from '../../model/assert.js'
import { type ClientProtocol, PROTOCOL_HEADER } from '../../model/client-protocol.js'
import type { ClusterId } from '../../model/node-id.js'
import { newRequestId } from '../../model/request-id.js'
import { type ServiceDefinitions, serviceDefinition } from '../../rpc/services.js'
import type { Clock } from '../../runtime/clock.js'
import type { Random } from '../../runtime/random.js'
import { authorizationText } from '../../trust/authorization.js'
import { type StatementFields, signStatement } from '../../trust/statement.js'
import { signedArguments } from '../../wire/signed-arguments.js'

/** A proof is used again for this long. Nodes accept it for five minutes. */
const PROOF_MS = 2 * 60_000

/** What the identity needs to know about a connection. */
export interface ProvenConnection {
  /** SHA-256 of the certificate that the node showed, in hex. Undefined on a connection in plain text. */
  readonly certificate: () => string | undefined
  /** Origin of the gateway's URL. Absent on a connection to a node. */
  readonly audience?: string
}

type Receiver = Pick<StatementFields, 'clusterId' | 'certificate' | 'audience'>

/** Proves to nodes who makes a call. The key itself never leaves this process. */
export class CallerIdentity {
  /** By certificate and audience. */
  readonly #proofs = new Map<string, { readonly text: string; readonly endMs: number }>()

  /**
   * @param clusterId the registry that the key is for. Default: the one that answers first.
   * @param protocol the protocol through which the caller reached a gateway, for the audit
   */
  constructor(
    readonly signer: Signer,
    private readonly clock: Clock,
    private readonly random: Random,
    private clusterId?: ClusterId | undefined,
    private readonly protocol?: ClientProtocol | undefined,
  ) {}

  /** Until then, calls go without a proof. */
  get knowsRegistry(): boolean {
    return this.clusterId !== undefined
  }

  /** Notes which registry has answered. Only the first one counts. */
  met(clusterId: ClusterId): void {
    this.clusterId ??= clusterId
  }

  /**
   * Adds an authorization to every call over a connection. Calls that need an admin are signed themselves.
   * It must not wait for anything: if a call is cancelled or reaches its deadline before its start, grpc-js never ends it.
   */
  interceptor(connection: ProvenConnection): Interceptor {
    return (options, nextCall) => {
      const { path, requestStream } = options.method_definition
      const authorized = (metadata: Metadata, message: unknown) => {
        const text = this.authorization(connection, path, () => message)
        if (text === undefined) return metadata
        if (this.protocol !== undefined) metadata.set(PROTOCOL_HEADER, this.protocol)
        metadata.set('authorization', text)
        return metadata
      }
      if (signedMethod(path) === undefined || requestStream)
        return new InterceptingCall(nextCall(options), {
          start: (metadata, listener, next) => next(authorized(metadata, undefined), listener),
        })
      // The arguments are part of the signature, so the call starts only when they are known.
      let begin = (_message: unknown) => {}
      return new InterceptingCall(nextCall(options), {
        start: (metadata, listener, next) => {
          begin = (message) => next(authorized(metadata, message), listener)
        },
        sendMessage: (message, next) => {
          begin(asReceived(path, message))
          next(message)
        },
      })
    }
  }

  /**
   * Returns the header `authorization` of a call; undefined if the node asks for none.
   * @param message returns the request as the node decodes it; undefined for a stream
   */
  authorization(connection: ProvenConnection, path: string, message: () => unknown): string | undefined {
    const { clusterId } = this
    if (clusterId === undefined) return undefined
    const receiver = { clusterId, certificate: connection.certificate(), audience: connection.audience }
    const method = signedMethod(path)
    return method === undefined ? this.#proof(receiver) : this.#call(receiver, method, message())
  }

  #proof(receiver: Receiver): string {
    const key = `${receiver.certificate} ${receiver.audience}`
    const nowMs = this.clock.wallMs()
    const known = this.#proofs.get(key)
    if (known !== undefined && nowMs < known.endMs) return known.text
    const statement = signStatement(this.signer, 'proof', {
      action: 'identify',
      ...receiver,
      signedAtMs: Math.floor(nowMs),
    })
    const text = authorizationText({ kind: 'proof', statement })
    this.#proofs.set(key, { text, endMs: nowMs + PROOF_MS })
    return text
  }

  #call(receiver: Receiver, method: string, message: unknown): string {
    const statement = signStatement(this.signer, 'call', {
      action: method,
      arguments: signedArguments(message),
      ...receiver,
      requestId: newRequestId(this.random),
      signedAtMs: Math.floor(this.clock.wallMs()),
    })
    return authorizationText({ kind: 'call', statement })
  }
}

/** Returns the name of a method whose calls are signed themselves. */
function signedMethod(path: string): string | undefined {
  const method = methodOfPath(path)
  return method !== undefined && METHOD_ACCESS[method] === 'administer' ? method : undefined
}

/** Returns a request as the node decodes it, since both sides must see the same arguments. */
function asReceived(path: string, message: unknown): unknown {
  const [, service = '', name = ''] = path.split('/')
  const methods = Object.values(serviceDefinition(service as keyof ServiceDefinitions)) as MethodDefinition<
    unknown,
    unknown
  >[]
  const method = defined(
    methods.find((each) => each.path === path),
    name,
  )
  return method.requestDeserialize(method.requestSerialize(message))
}
