import type { ChangeReceipt } from '../../interface/registry.js'
import { assert } from '../../model/assert.js'
import type { ChangeCommand, RequestId } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { SignedChange } from '../../model/signed-write.js'
import { verifyChange } from '../../trust/signature-check.js'
import { proposeFor } from '../access/caller-protocol.js'
import { changeRefusal } from '../access/signing-time.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext } from '../context.js'

export type { SignedChange } from '../../model/signed-write.js'

/**
 * Yanks, unyanks or deprecates a version. Idempotent.
 * @throws INVALID_ARGUMENT, LIMIT_EXCEEDED, SIGNATURE_MISSING, SIGNATURE_INVALID, SIGNATURE_STALE,
 *   NOT_OWNER, PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, NOT_PROPOSED, OUTCOME_UNKNOWN
 */
export async function change(
  context: Pick<RegistryContext, 'state' | 'verifier'>,
  request: SignedChange,
  options: CallOptions = {},
): Promise<Unstamped<ChangeReceipt>> {
  const { action, id, text, signedAtMs } = request
  const requestId = requireRequestId(request.requestId)
  checkText(text, action)
  checkTime(signedAtMs)
  const { signature } = request
  const { clusterId } = context.state
  const verifiedKey = verifyChange(
    { action, id, text, clusterId, requestId, signedAtMs },
    signature,
    request.publicKey,
    context.verifier,
  )
  assert(signature !== undefined, 'a verified change has a signature')
  const command: ChangeCommand = {
    type: action,
    requestId,
    id,
    // The signature of an unyank covers no text, so apply refuses one.
    text: action === 'unyank' ? undefined : text,
    signedAtMs,
    verifiedKey,
    signature: signature.value,
  }
  const { result } = await proposeFor(context.state, command, options)
  if (result.type === 'refused') throw changeRefusal(result, signedAtMs)
  assert(result.type === 'changed', () => `${action} had the unexpected result ${result.type}`)
  return { index: result.index, id: result.id, changed: result.changed }
}

function checkText(text: string | undefined, action: ChangeCommand['type']): void {
  if (text === undefined || Buffer.byteLength(text) <= LIMITS.textBytesMax) return
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: action === 'yank' ? 'reason' : 'deprecated',
    message: `the text of a ${action} has ${Buffer.byteLength(text)} bytes, the limit is ${LIMITS.textBytesMax}`,
    help: 'shorten it',
    details: { limit: String(LIMITS.textBytesMax) },
  })
}

/** Latest time that RFC 3339 can express. */
const TIME_MS_MAX = 253_402_300_799_999

/** @throws INVALID_ARGUMENT */
export function checkTime(signedAtMs: number): void {
  if (signedAtMs > 0 && signedAtMs <= TIME_MS_MAX) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'signed_at_ms',
    message: `signed_at_ms ${signedAtMs} is not a valid time`,
    help: 'send the time that you signed, in milliseconds since the Unix epoch',
  })
}

/**
 * @throws INVALID_ARGUMENT if the id is missing. The node cannot make one, because the id is part
 *   of what was signed
 */
export function requireRequestId(requestId: RequestId | undefined): RequestId {
  if (requestId !== undefined) return requestId
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'request_id',
    message: 'request_id is missing',
    help: 'make 16 random bytes, include them in what you sign, and send them as request_id',
  })
}
