import type { UsedToken } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import type { ApplyContext } from '../apply-context.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateWriter } from '../stored-value.js'
import { readAccountKey } from './state-access-store.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** Longer than the token can be used, and than an upload with the key can take. */
const REMEMBERED_MS = LIMITS.buildKeyMs + Math.max(LIMITS.uploadMs, LIMITS.identityTokenMs) + 3_600_000
/** Each sign-in adds one to the memory, so a backlog shrinks. */
const FORGOTTEN_PER_SIGN_IN = 4

/** Checks that a node has verified a token of an issuer, which nobody used before. @throws NOT_ALLOWED */
export function checkToken({ writer }: ApplyContext, token: UsedToken | undefined): UsedToken {
  if (token === undefined)
    throw new MarketplaceError({
      reason: 'NOT_ALLOWED',
      field: 'identity_token',
      message: 'a sign-in needs the token of an issuer',
      help: 'send the token together with the signed text',
    })
  if (writer.get(keys.usedToken(token.sha256)) === undefined) return token
  throw new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'identity_token',
    message: 'somebody has signed in with this token already, and it counts once',
    help: 'ask the issuer for a new one. A build that has only one signs in once, with `ggen-market login`',
  })
}

/** Remembers a sign-in, and forgets old ones. The keys of builds are forgotten with them; what they published stays. */
export function rememberSignIn(
  { writer, counters }: ApplyContext,
  { sha256 }: UsedToken,
  keyId: KeyId,
): void {
  const { logTimeMs } = counters
  let { first, next } = readBody(writer, keys.signIns(), (input) => ({
    first: input.uint(),
    next: input.uint(),
  })) ?? { first: 0, next: 0 }
  for (let count = 0; count < FORGOTTEN_PER_SIGN_IN && first < next; count++, first++)
    if (!forgetBefore(writer, first, logTimeMs - REMEMBERED_MS)) break
  writer.put(keys.usedToken(sha256), bodyEncoder().view())
  writer.put(keys.signIn(next), bodyEncoder().uint(logTimeMs).hex(keyId, 8).raw(sha256).view())
  next++
  writer.put(keys.signIns(), bodyEncoder().uint(first).uint(next).view())
}

/** Returns false if the sign-in is newer. */
function forgetBefore(writer: StateWriter, sequence: number, beforeMs: number): boolean {
  const past = readBody(writer, keys.signIn(sequence), (input) => ({
    atMs: input.uint(),
    keyId: input.hex(8) as KeyId,
    sha256: input.raw(32).slice(),
  }))
  if (past === undefined || past.atMs >= beforeMs) return false
  writer.delete(keys.signIn(sequence))
  writer.delete(keys.usedToken(past.sha256))
  const key = readAccountKey(writer, past.keyId)
  // Names can belong to the key of a person. What was revoked stays so.
  if (key?.signedIn !== 'build' || key.revoked !== undefined) return true
  writer.delete(keys.accountKey(past.keyId))
  if (writer.get(keys.keyUse(past.keyId)) !== undefined) writer.delete(keys.keyUse(past.keyId))
  return true
}
