import { readCrateDescription } from '../formats/cargo/gateway/crate-description.js'
import { type PackageWrite, readPackageBody } from '../formats/npm/gateway/package-body.js'
import { hasReason } from '../model/error.js'
import type { JsonLimits } from '../model/json-limits.js'
import { defineReaders } from '../runtime/content/content-reader.js'
import { parseJson } from './edge/json-body.js'
import { HttpError } from './gateway-error.js'

/** @param text the body of a request, without the bytes of its archive */
function readNpmWrite(text: Buffer, limits: JsonLimits): PackageWrite {
  return readPackageBody(parseJson(text, limits))
}

/** The readers of the JSON that npm and cargo send beside an archive. */
export const BODY_READERS = defineReaders({ readNpmWrite, readCrateDescription }, { isLinear: true })

/** Throws the error of such a reader. One from a worker has no HTTP status, and a body beyond a limit needs 413. */
export function throwBodyError(error: unknown): never {
  if (!hasReason(error, 'LIMIT_EXCEEDED')) throw error
  const { reason, message, help, details } = error
  throw new HttpError(413, { reason, message, help, details })
}
