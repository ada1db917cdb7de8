import { randomBytes } from 'node:crypto'
import type { AccessScope } from '../access/access-scope.js'
import { buildIdentity } from '../client/build-identity.js'
import type { ClientProtocol } from '../model/client-protocol.js'
import { LIMITS } from '../model/limit.js'
import { Ed25519Signer } from '../trust/signer.js'
import { formatToken } from '../trust/token-text.js'
import type { GatewayParts } from './gateway.js'
import { HttpError } from './gateway-error.js'

/** A token with which a build publishes. */
export interface BuildToken {
  readonly token: string
  readonly untilMs: number
}

/**
 * Gives a build a token for that of its service. Both are forgotten here.
 * @param about the package that it will publish, if that is known
 * @throws CALLER_UNKNOWN if the token does not count, or no account trusts the build; NOT_ALLOWED if it was used before
 */
export async function newBuildToken(
  { connect, clock }: Pick<GatewayParts, 'connect' | 'clock'>,
  identityToken: string,
  protocol: ClientProtocol,
  about?: AccessScope,
): Promise<BuildToken> {
  const seed = randomBytes(32)
  const signer = Ed25519Signer.fromSeed(seed)
  // Nobody knows this key yet, but nodes note the protocol of calls with a key only.
  await using client = connect(signer, protocol)
  const identity = buildIdentity(await client.access.identitiesOf(identityToken), about)
  if (identity === undefined)
    throw new HttpError(403, {
      reason: 'NOT_ALLOWED',
      field: 'identity_token',
      message: 'no account trusts this CI job',
      help: 'an account can do that: ggen-market access trust',
    })
  const untilMs = Math.floor(clock.wallMs()) + LIMITS.buildKeyMs
  await client.access.signIn(signer, identity, identityToken)
  return { token: formatToken(seed), untilMs }
}
