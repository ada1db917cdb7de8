import { Metadata, type ServiceError, type StatusObject, type status } from '@grpc/grpc-js'
import { type ErrorReason, MarketplaceError } from '../model/error.js'
import { responseCodeOf } from '../model/out-of-service.js'
import { startOfText } from '../model/quoted.js'
import type { Principal } from '../registry/context.js'
import { messageType } from '../rpc/services.js'
import type { Logger } from '../runtime/logger.js'
import { raiseCoreFailure } from '../runtime/stray-errors.js'
import { DETAILS_KEY, type DetailCodecs, encodeErrorDetails, STATUS_NUMBER } from '../wire/error-details.js'

let codecs: DetailCodecs | undefined

function detailCodecs(): DetailCodecs {
  codecs ??= { status: messageType('google.rpc.Status'), errorInfo: messageType('google.rpc.ErrorInfo') }
  return codecs
}

/** An error as handlers return it to gRPC: status, message, and details for programs. */
export type CallFailure = Pick<ServiceError, 'name' | 'message'> &
  StatusObject & { readonly reason: ErrorReason }

/** An error with the status that a standard service prescribes, instead of the usual status of its reason. */
export class PrescribedStatus extends MarketplaceError {
  constructor(
    readonly prescribed: status,
    parts: ConstructorParameters<typeof MarketplaceError>[0],
  ) {
    super(parts)
  }
}

/** Converts anything that a handler can throw into a gRPC failure. Only this function maps errors to statuses. */
export function toCallFailure(
  error: unknown,
  method: string,
  logger: Logger,
  caller?: Principal,
): CallFailure {
  const known = error instanceof MarketplaceError ? error : unexpected(error, method, logger, caller)
  const code = known instanceof PrescribedStatus ? known.prescribed : STATUS_NUMBER[responseCodeOf(known)]
  for (const lengthMax of TEXT_LENGTHS_MAX) {
    const failure = failureOf(shortened(known, lengthMax), code)
    if (headerBytes(failure) <= HEADER_BYTES_MAX) return failure
  }
  // The details are too many to fit even when they are shortened. Omit them: the reason matters most.
  const { reason, message, help } = shortened(known, TEXT_LENGTH_MIN)
  return failureOf(new MarketplaceError({ reason, message, help }), code)
}

function failureOf(error: MarketplaceError, code: status): CallFailure {
  const metadata = new Metadata()
  metadata.set(DETAILS_KEY, encodeErrorDetails(error, detailCodecs(), code))
  const { name, reason, message } = error
  return { name, reason, message, code, details: message, metadata }
}

/**
 * Logs an unexpected error, which is a bug in this program, and returns an INTERNAL error for the caller. The text of
 * the original can contain anything, so it goes only to the log.
 */
export function unexpected(
  error: unknown,
  method: string,
  logger: Logger,
  caller?: Principal,
): MarketplaceError {
  raiseCoreFailure(error)
  logger.error({ error, method, caller: caller?.address }, 'a call failed with an unexpected error')
  return new MarketplaceError({
    reason: 'INTERNAL',
    message: `${method} failed inside the registry`,
    help: 'try again; if it keeps failing, see the log of the node',
  })
}

/** Errors are sent in headers, and some clients accept only 8 KiB of headers. The rest is for those that gRPC adds. */
const HEADER_BYTES_MAX = 7 * 1024
/** Texts are shortened to the first of these lengths with which the error fits. */
const TEXT_LENGTHS_MAX = [4_000, 2_000, 1_000, 500, 250, 100] as const
const TEXT_LENGTH_MIN = 100

/**
 * Returns the size of an error in headers. The message is percent-encoded, with nine bytes for a Chinese character. The
 * details are in base64, and contain the message a second time.
 */
function headerBytes({ details, metadata }: CallFailure): number {
  const binary = metadata.get(DETAILS_KEY).reduce((bytes, value) => bytes + value.length, 0)
  return encodeURI(details).length + Math.ceil(binary / 3) * 4
}

/** Shortens each text to `lengthMax`, and replaces lone surrogates, which cannot be sent in a header. */
function shortened(error: MarketplaceError, lengthMax: number): MarketplaceError {
  const cut = (text: string) =>
    (text.length <= lengthMax ? text : `${startOfText(text, lengthMax)}…`).toWellFormed()
  const { reason, message, help, field, details } = error
  return new MarketplaceError({
    reason,
    message: cut(message),
    help: cut(help),
    field: field === undefined ? undefined : cut(field),
    details: Object.fromEntries(Object.entries(details).map(([name, value]) => [name, cut(value)])),
  })
}
