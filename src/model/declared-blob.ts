import type { Digest } from './content-hash.js'
import { MarketplaceError } from './error.js'

/** What a writer says about its bytes, before or after them. */
export interface Declared {
  readonly digest?: Digest
  readonly sizeBytes?: number
}

/** @throws SIZE_MISMATCH or HASH_MISMATCH if the bytes that arrived are not the declared ones */
export function checkDeclared(info: Required<Declared>, expect: Declared): void {
  if (expect.sizeBytes !== undefined && info.sizeBytes !== expect.sizeBytes)
    throw sizeMismatch(expect.sizeBytes, String(info.sizeBytes))
  if (expect.digest !== undefined && info.digest !== expect.digest)
    throw new MarketplaceError({
      reason: 'HASH_MISMATCH',
      message: `the bytes hash to ${info.digest}, not to the declared ${expect.digest}`,
      help: 'hash the bytes again and send the same ones',
      field: 'contentHash',
      details: { declared: expect.digest, actual: info.digest },
    })
}

export function sizeMismatch(declared: number, actual: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'SIZE_MISMATCH',
    message: `${actual} bytes arrived, ${declared} were declared`,
    help: 'declare the exact size of the bytes that you send',
    field: 'sizeBytes',
    details: { declared: String(declared), actual },
  })
}
