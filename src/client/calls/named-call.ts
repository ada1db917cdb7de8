import type { ClientReadableStream, Metadata } from '@grpc/grpc-js'
import { METHOD_ACCESS, methodOfPath } from '../../access/method-access.js'
import { newRequestId } from '../../model/request-id.js'
import type { NamedMethod } from '../../rpc/named-method.js'
import type { Message } from '../../rpc/proto-json.js'
import { requestIdToMessage } from '../../wire/request-options.js'
import { fromCallError } from '../transport/call-error.js'
import type { Endpoint, NamedService } from '../transport/endpoint.js'
import type { Invoke, RpcClient } from '../transport/rpc-client.js'

/** Makes the calls of other programs, which a gateway knows by the name of their method only. */
export class NamedCalls {
  constructor(private readonly cluster: () => Promise<RpcClient>) {}

  /** Calls a unary method. A write without a request id gets one, so that it takes effect once. @throws what the method throws */
  async unary(method: NamedMethod & { readonly service: NamedService }, request: Message): Promise<Message> {
    const caller = await this.cluster()
    const named = methodOfPath(method.path)
    const isWrite = method.hasRequestId || (named !== undefined && METHOD_ACCESS[named] === 'administer')
    const lacksId = method.hasRequestId && !((request.requestId as Uint8Array | undefined)?.length ?? 0)
    const sent = lacksId
      ? { ...request, requestId: requestIdToMessage(newRequestId(caller.random)) }
      : request
    return caller.unary<Message>(isWrite ? 'write' : 'read', (endpoint, ...rest) =>
      methodAt<Invoke<Message>>(endpoint, method)(sent as never, ...rest),
    )
  }

  /**
   * Calls a server-streaming method. A stream that breaks does not go on at another node: only the program knows where it was.
   * @param ended ends the call
   * @throws what the method throws
   */
  async *serverStream(
    method: NamedMethod & { readonly service: NamedService },
    request: Message,
    ended: AbortSignal,
  ): AsyncGenerator<Message, void, undefined> {
    const caller = await this.cluster()
    const { address, call } = await caller.attempts('read', async (endpoint) => ({
      address: endpoint.address,
      call: methodAt<StreamingMethod>(endpoint, method)(request, caller.metadata()),
    }))
    // The iterator reports a broken stream. Without this listener, the error event would end the process.
    call.on('error', () => {})
    const cancel = () => call.cancel()
    ended.addEventListener('abort', cancel)
    try {
      if (ended.aborted) return
      yield* call as AsyncIterable<Message>
    } catch (error) {
      if (!ended.aborted) throw fromCallError(error, address)
    } finally {
      ended.removeEventListener('abort', cancel)
      call.cancel()
    }
  }
}

type StreamingMethod = (request: Message, metadata: Metadata) => ClientReadableStream<Message>

function methodAt<Method>(
  endpoint: Endpoint,
  { service, name }: NamedMethod & { readonly service: NamedService },
): Method {
  const client = endpoint.client(service) as unknown as Readonly<Record<string, (...rest: never) => unknown>>
  return client[name]?.bind(client) as Method
}
