import type { handleBidiStreamingCall } from '@grpc/grpc-js'
import { MarketplaceError } from '../model/error.js'
import type { CallOptions, RegistryContext } from '../registry/context.js'
import { RegisterLine, Turnstile, UNDER_WAY_MAX } from '../registry/publish/register-many.js'
import type { RegisterManyRequest__Output } from '../rpc/gen/ggen/marketplace/v1/RegisterManyRequest.js'
import type { RegisterManyResponse } from '../rpc/gen/ggen/marketplace/v1/RegisterManyResponse.js'
import { errorToMessage } from '../wire/error-details.js'
import { required } from '../wire/message.js'
import { type ApiContext, twoWayStream } from './call.js'
import { registeredToMessage, versionFromMessage } from './registered-version.js'
import { unexpected } from './status.js'
import { readMessages } from './upload.js'

const METHOD = 'RegisterMany'
/** Size of an answer in the send window. Answers are small, so their size is not measured. */
const ANSWER_BYTES = 512
/** Registrations that arrived before the stream broke continue, so they may take effect. */
const SEND_REST_AGAIN =
  'versions sent before the break may be registered; send those without an answer again, with the same request ids'

/**
 * Implements RegistryService.RegisterMany. Each answer has the sequence number of its request. A version that fails
 * does not affect the others.
 */
export function registerMany(
  registry: RegistryContext,
  api: ApiContext,
): handleBidiStreamingCall<RegisterManyRequest__Output, RegisterManyResponse> {
  return twoWayStream(
    api,
    METHOD,
    async (call, send, options) => {
      const line = new RegisterLine(registry)
      const ended = new Turnstile()
      let underWay = 0
      let broken: unknown
      const answer = async (request: RegisterManyRequest__Output) => {
        await send(await answerOne(line, registry, api, request, { ...options }))
      }
      const requests = readMessages<RegisterManyRequest__Output>(call, api.clock, undefined, SEND_REST_AGAIN)
      for await (const request of requests) {
        underWay++
        answer(request)
          .catch((error: unknown) => {
            broken ??= error
          })
          .finally(() => {
            underWay--
            ended.open()
          })
        while (underWay >= UNDER_WAY_MAX && broken === undefined) await ended.passed()
        if (broken !== undefined) break
      }
      while (underWay > 0) await ended.passed()
      if (broken !== undefined) throw broken
    },
    () => ANSWER_BYTES,
  )
}

async function answerOne(
  line: RegisterLine,
  registry: RegistryContext,
  api: ApiContext,
  request: RegisterManyRequest__Output,
  options: CallOptions,
): Promise<RegisterManyResponse> {
  const { sequence } = request
  try {
    const version = versionFromMessage(required(request.register, 'register'))
    const registered = await line.register(version, options)
    return { sequence, registered: registeredToMessage(registered, registry.state.historyId) }
  } catch (error) {
    const known =
      error instanceof MarketplaceError ? error : unexpected(error, METHOD, api.logger, options.caller)
    return { sequence, error: errorToMessage(known) as RegisterManyResponse['error'] }
  }
}
