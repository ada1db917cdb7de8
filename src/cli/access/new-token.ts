import { randomBytes } from 'node:crypto'
import type { TokenPurpose, TokenRole } from '../../access/access-change.js'
import { formatAccessScope } from '../../access/access-scope.js'
import { type AccountName, toAccountName } from '../../access/account-name.js'
import { scopedRolesOf, type TokenScopes } from '../../access/people/token-scopes.js'
import type { TokenAbilities } from '../../access/token-abilities.js'
import { effectiveRole } from '../../client/calls/token-rights.js'
import { MarketplaceError } from '../../model/error.js'
import type { KeyId } from '../../model/metadata.js'
import { Ed25519Signer } from '../../trust/signer.js'
import { formatToken } from '../../trust/token-text.js'
import type { CommandContext } from '../command-context.js'

export interface TokenWish extends TokenAbilities, TokenScopes {
  /** What it is for. */
  readonly label: string
  readonly untilMs: number
  readonly purpose?: TokenPurpose
  readonly backup?: true | undefined
}

export interface NewToken {
  readonly text: string
  readonly seed: Uint8Array
  readonly keyId: KeyId
  readonly account: AccountName
  /** Less than the wish, if the account lacks that role. */
  readonly effectiveRole: TokenRole
  /** The scopes in which it should publish, but its account cannot. */
  readonly withoutRole: readonly string[]
}

/**
 * Makes a token for the account that the user is logged in with. Its text is known only here.
 * @throws CALLER_UNKNOWN, KEY_NOT_FOUND
 */
export async function createToken(context: CommandContext, wish: TokenWish): Promise<NewToken> {
  const seed = randomBytes(32)
  const { keyId, publicKey } = Ed25519Signer.fromSeed(seed)
  const { signer } = await context.signingKey(undefined, { make: false })
  const made = await context.withCluster(async ({ access, people }) => {
    const { account, roles, mode } = await access.whoAmI()
    if (account === undefined) throw noAccount()
    const name = toAccountName(account)
    const { links } = await people.links()
    await access.change(signer, { action: 'createToken', name, publicKey, ...wish })
    const now = { nowMs: Date.now(), mode, links }
    const limits = formatScopes(wish)
    const lacking = scopedRolesOf(limits).filter((each) => effectiveRole(roles, each, now) !== each.role)
    return {
      account: name,
      effectiveRole: effectiveRole(roles, limits, now),
      withoutRole: lacking.map(({ scope }) => scope),
    }
  })
  return { text: formatToken(seed), seed, keyId, ...made }
}

/** Makes a token of a service account, and the account if there is none. Only admins can. @throws NOT_ALLOWED, ACCOUNT_EXISTS */
export async function createServiceToken(
  context: CommandContext,
  name: AccountName,
  wish: Omit<TokenWish, 'purpose'>,
): Promise<NewToken> {
  const seed = randomBytes(32)
  const { keyId, publicKey } = Ed25519Signer.fromSeed(seed)
  await context.changeAccess({ action: 'createServiceToken', name, publicKey, ...wish })
  return { text: formatToken(seed), seed, keyId, account: name, effectiveRole: wish.role, withoutRole: [] }
}

/** Returns the roles of a token as a node shows them. */
export function formatScopes({ role, scope, further }: TokenScopes): TokenScopes<string> {
  return {
    role,
    scope: formatAccessScope(scope),
    further: further?.map((each) => ({ ...each, scope: formatAccessScope(each.scope) })),
  }
}

export function noAccount(): MarketplaceError {
  return new MarketplaceError({
    reason: 'CALLER_UNKNOWN',
    message: 'only an account can have tokens, and you are not logged in with one',
    help: 'run `ggen-market login URL`, or ask an admin for an invitation',
  })
}
