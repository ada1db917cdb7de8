import type { MarketplaceError, StatusCode } from '../../model/error.js'
import { responseCodeOf } from '../../model/out-of-service.js'
import { messageType } from '../../rpc/services.js'
import { errorInfoOf } from '../../wire/error-details.js'
import { HttpError, httpStatusOf } from '../gateway-error.js'

/** Code and HTTP status of each error (Connect protocol, "Error Codes"). */
const CODES = {
  CANCELLED: ['canceled', 499],
  INVALID_ARGUMENT: ['invalid_argument', 400],
  DEADLINE_EXCEEDED: ['deadline_exceeded', 504],
  NOT_FOUND: ['not_found', 404],
  ALREADY_EXISTS: ['already_exists', 409],
  PERMISSION_DENIED: ['permission_denied', 403],
  RESOURCE_EXHAUSTED: ['resource_exhausted', 429],
  FAILED_PRECONDITION: ['failed_precondition', 400],
  ABORTED: ['aborted', 409],
  OUT_OF_RANGE: ['out_of_range', 400],
  UNIMPLEMENTED: ['unimplemented', 501],
  INTERNAL: ['internal', 500],
  UNAVAILABLE: ['unavailable', 503],
  DATA_LOSS: ['data_loss', 500],
  UNAUTHENTICATED: ['unauthenticated', 401],
} as const satisfies Record<StatusCode, readonly [code: string, status: number]>

export function connectStatusOf(error: MarketplaceError): number {
  const hasOwnStatus = error instanceof HttpError || error.details.takenDownAt !== undefined
  return hasOwnStatus ? httpStatusOf(error) : CODES[responseCodeOf(error)][1]
}

/** Returns an error as Connect writes it: with the same details as over gRPC. */
export function connectError(error: MarketplaceError): object {
  const info = errorInfoOf(error)
  const value = messageType('google.rpc.ErrorInfo').serialize(info).toString('base64').replace(/=+$/, '')
  return {
    code: CODES[responseCodeOf(error)][0],
    message: error.message,
    details: [{ type: 'google.rpc.ErrorInfo', value, debug: info }],
  }
}
