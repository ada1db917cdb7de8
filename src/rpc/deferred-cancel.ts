import type { ClientOptions } from '@grpc/grpc-js'

/**
 * Client options that make `cancel()` of a call take effect in the next turn of the event loop.
 *
 * Node reports a stream that the server has reset while nghttp2 still holds it, and promises settle within that report. A cancel of another
 * stream then flushes the connection. nghttp2 asks Node for the data of the stream that Node has forgotten, and sends empty frames for
 * ever: the process hangs and fills all memory.
 */
export const DEFERRED_CANCEL: Pick<ClientOptions, 'callInvocationTransformer'> = {
  callInvocationTransformer(properties) {
    const { call } = properties
    const { cancel } = call
    call.cancel = () => void setImmediate(() => cancel.call(call))
    return properties
  },
}
