import { MarketplaceError } from '../model/error.js'
import type { ClusterId } from '../model/node-id.js'
import { type AccessChange, readAccessChange } from './access-change.js'
import { JsonFields } from './json-fields.js'

/** What the text of a signed change says. */
export interface SignedText<Change> {
  readonly change: Change
  readonly requestId: string
  readonly signedAtMs: number
}

export type SignedAccessChange = SignedText<AccessChange>

/**
 * Reads the text of a signed change. Its signature is verified elsewhere.
 * @throws INVALID_ARGUMENT, INVALID_NAME, LIMIT_EXCEEDED; SIGNATURE_INVALID if it was signed for another registry. Apply stores these
 *   refusals with the request.
 */
export function readSignedChange(text: string, clusterId: ClusterId | undefined): SignedAccessChange {
  return readSignedText(text, clusterId, readAccessChange)
}

/**
 * Does the same for any kind of change.
 * @param readChange reads the change from its action and its signed arguments
 */
export function readSignedText<Change>(
  text: string,
  clusterId: ClusterId | undefined,
  readChange: (action: string, given: unknown) => Change,
): SignedText<Change> {
  const fields = new JsonFields(parsed(text), 'statement')
  const change = readChange(fields.text('action'), fields.object('arguments'))
  if (fields.text('clusterId') !== clusterId)
    throw new MarketplaceError({
      reason: 'SIGNATURE_INVALID',
      field: 'statement.clusterId',
      message: `this was signed for another registry; the cluster id of this one is ${clusterId}`,
      help: 'sign it again for this one',
    })
  const signed = { change, requestId: fields.text('requestId'), signedAtMs: fields.time('signedAt') }
  fields.end()
  return signed
}

/** Reads a change that was accepted before, whichever registry it was signed for. */
export function readAcceptedChange(text: string): AccessChange {
  const fields = new JsonFields(parsed(text), 'statement')
  return readAccessChange(fields.text('action'), fields.object('arguments'))
}

/** Reads only the time at which a change was signed. */
export function readSignedAtMs(text: string): number {
  return new JsonFields(parsed(text), 'statement').time('signedAt')
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // The words of V8 differ between releases, and every member must compute the same refusal.
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'statement',
      message: 'the signed text is not JSON',
      help: 'sign the text described in proto/test-vectors/README.md',
    })
  }
}
