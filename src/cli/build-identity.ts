import { randomBytes } from 'node:crypto'
import { buildIdentity } from '../client/build-identity.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import { hasReason } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { type PackageRef, packageKey } from '../model/package-id.js'
import { Ed25519Signer } from '../trust/signer.js'
import { formatToken } from '../trust/token-text.js'
import { type BuildEnvironment, findToken } from './build-token.js'
import type { Output } from './output.js'
import type { Identity } from './registry-place.js'

/** A key that a build signed in with. */
export interface BuildKey extends Identity {
  readonly clusterId: string
  /** The key as the text of a token, for later commands of the build. */
  readonly token: string
  readonly untilMs: number
}

/** What a build signs in for. */
export interface BuildNeed {
  /** `read`: only a private registry needs to know who reads. */
  readonly need: 'read' | 'write'
  /** The package that will be published. */
  readonly about?: PackageRef | undefined
}

/**
 * Signs a build in with the token that its service gives it. Returns undefined if the registry has no issuer for builds, and
 * `untrusted` if no account trusts this one.
 * @throws CALLER_UNKNOWN if the token does not count; UNREACHABLE
 */
export async function signInBuild(
  { access }: Pick<MarketplaceClient, 'access'>,
  env: BuildEnvironment,
  output: Output,
  { need, about }: BuildNeed,
): Promise<BuildKey | 'untrusted' | undefined> {
  const { mode, claimed, clusterId } = await access.whoAmI()
  if (!claimed || (need === 'read' && mode !== 'private')) return undefined
  const audience = (await access.issuers()).find((issuer) => issuer.audience !== undefined)?.audience
  if (audience === undefined) return undefined
  const token = await findToken(env, audience)
  const identities = await access.identitiesOf(token).catch((error: unknown) => {
    // GitHub offers a token to every job that may have one, also if the registry lists only other services.
    const isOffered = (env.GGEN_MARKET_ID_TOKEN ?? '').trim() === ''
    if (!isOffered || !hasReason(error, 'CALLER_UNKNOWN')) throw error
    output.note(`${error.message}; ${error.help}`)
    return []
  })
  const identity = buildIdentity(identities, about)
  if (identity === undefined) {
    const where = env.GITHUB_REPOSITORY ? ` --github ${env.GITHUB_REPOSITORY}` : ''
    output.note(
      `no account trusts this CI job. To let it publish, an account runs: ggen-market access trust NAME${where}`,
    )
    return 'untrusted'
  }
  const seed = new Uint8Array(randomBytes(32))
  const signer = Ed25519Signer.fromSeed(seed)
  await access.signIn(signer, identity, token)
  const what = about === undefined ? identity.scope : packageKey(about)
  output.note(
    `signed in as a CI job of ${identity.account} for ${LIMITS.buildKeyMs / 60_000} minutes (${what})`,
  )
  return { signer, clusterId, token: formatToken(seed), untilMs: Date.now() + LIMITS.buildKeyMs }
}
