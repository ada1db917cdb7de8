import { createHash } from 'node:crypto'
import type { AccessReader, AccountIdentity } from '../../access/access-store.js'
import type { AccountName } from '../../access/account-name.js'
import { openLink } from '../../access/authority.js'
import type { Issuer } from '../../access/issuer.js'
import { coversMadeAt, linksOf } from '../../access/people/namespace-links.js'
import { ssoRuleOf } from '../../access/people/sso-rule.js'
import { readSignedChange } from '../../access/signed-change.js'
import { hasClaims, type TrustedIdentity, untrustedEvent } from '../../access/trusted-identity.js'
import type { RequestId, SignedStatement } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'
import { type AccessChanged, changeAccess, checkStatementSize } from './access.js'
import { IdentityTokens, type VerifiedToken } from './identity-tokens.js'
import { IssuerKeys } from './issuer-keys.js'
import { allowedSignIn, type SsoContext, type SsoSignIn } from './sso.js'
import { withUserInfo } from './user-info.js'

export interface FoundIdentity extends AccountIdentity {
  /** The prefixes in which a CI job can publish through the links of its scope. */
  readonly linkedPrefixes?: readonly string[]
  readonly account: AccountName
  /** Set if the SSO rule lets the person in. Then they sign this, and not `signIn`. */
  readonly sso?: SsoSignIn | undefined
}

/** What an issuer has answered. */
export interface IssuedTokens {
  readonly identityToken: string
  /** For UserInfo. May be empty. */
  readonly accessToken: string
}

/** An issuer, with the OAuth scopes that its SSO rule needs. */
export interface ListedIssuer extends Issuer {
  readonly oauthScopes: readonly string[]
  readonly hasClientSecret: boolean
}

/** Signs in CI jobs and people (SSO) by OIDC. */
export class SignIns {
  readonly #keys: IssuerKeys
  readonly #tokens: IdentityTokens

  constructor(private readonly context: SsoContext & Pick<RegistryContext, 'outbound'>) {
    const { state, clock } = context
    const issuers = () => state.applied.access?.issuers ?? []
    this.#keys = new IssuerKeys(context)
    this.#tokens = new IdentityTokens({ keys: this.#keys, clock, issuers })
  }

  /** Returns the listed issuers. */
  async issuers(
    options: CallOptions = {},
  ): Promise<{ readonly index: number; readonly issuers: readonly ListedIssuer[] }> {
    await using view = await openView(this.context, {}, options)
    const { settings } = view.accessFacts().book
    const issuers = (settings?.issuers ?? []).map((each) => {
      const rule = ssoRuleOf(settings, each.issuer)
      return {
        ...each,
        hasClientSecret: view.access.clientSecret(each.issuer) !== undefined,
        oauthScopes: [...new Set(['openid', ...(rule ? ['profile', 'email', ...rule.oauthScopes] : [])])],
      }
    })
    return { index: view.appliedIndex, issuers }
  }

  /**
   * Returns the identities that a token proves, with their accounts.
   * @param newName for the account that SSO makes. Default: that in the token
   * @throws CALLER_UNKNOWN, UNREACHABLE, and the errors of {@link allowedSignIn}
   */
  async find(
    tokens: IssuedTokens,
    options: CallOptions = {},
    newName?: string,
  ): Promise<{ readonly index: number; readonly found: readonly FoundIdentity[] }> {
    // Programs sign in right after the identity was added, and this node may not have applied that yet.
    const { index: minIndex } = await this.issuers(options)
    // This may ask the issuer for its keys, so no view is open yet.
    const verified = await this.verify(tokens)
    await using view = await openView(this.context, { consistency: 'stale', minIndex }, options)
    const { issuer, use, claims } = verified
    const names = new Set<AccountName>()
    for (const claim of claims)
      for (const name of await view.access.identityAccounts(
        issuer,
        claim.join('='),
        LIMITS.identityAccountsMax,
      ))
        names.add(name)
    const { book } = view.accessFacts()
    const matching = [...names].flatMap((name) => {
      const account = book.account(name)
      if (account === undefined || account.endedIndex !== undefined) return []
      const identities = account.identities ?? []
      return identities
        .filter((each) => each.issuer === issuer && each.use === use && hasClaims(each, claims))
        .map((each) => ({ ...each, account: name, linkedPrefixes: linkedPrefixesOf(book, each) }))
    })
    const found = matching.filter((each) => untrustedEvent(each, claims) === undefined)
    if (found.length === 0) for (const each of matching) checkEvent(each, verified)
    const rule = use === 'person' ? ssoRuleOf(book.settings, issuer) : undefined
    const sub = claims.get('sub') ?? ''
    // Whoever signed in through a trusted identity before the rule gets no second account.
    // An account can trust anybody, so one that is bound to a person does not count for another.
    const own = found.filter(
      ({ account }) => rule === undefined || book.account(account)?.sso?.issuer !== issuer,
    )
    if (rule === undefined || (own.length > 0 && view.access.ssoAccount(issuer, sub) === undefined))
      return { index: view.appliedIndex, found: own }
    const sso = await allowedSignIn(this.context, view, rule, verified, newName, options)
    const identity = { use, issuer, claims: { sub }, scope: {}, index: rule.index }
    return { index: view.appliedIndex, found: [{ ...identity, account: sso.name, sso }] }
  }

  /**
   * Gives the key that signed the statement to an account, if the token proves the identity that the statement names.
   * @throws CALLER_UNKNOWN, UNREACHABLE, INVALID_ARGUMENT, and the errors of {@link changeAccess}
   */
  async signIn(
    tokens: IssuedTokens,
    statement: SignedStatement,
    requestId: RequestId | undefined,
    options: CallOptions = {},
  ): Promise<AccessChanged> {
    checkStatementSize(statement)
    const { change } = readSignedChange(statement.text, this.context.state.clusterId)
    if (change.action !== 'signIn' && change.action !== 'signInWithSso')
      throw new MarketplaceError({
        reason: 'INVALID_ARGUMENT',
        field: 'identity_token',
        message: `an identity token is for the action signIn, not for ${change.action}`,
        help: 'leave it out',
      })
    // The issuer may have been listed a moment ago, and this node may not have applied that yet.
    await this.issuers(options)
    const verified = await this.verify(tokens)
    if (change.issuer !== verified.issuer) throw otherIdentity()
    if (change.action === 'signInWithSso') await this.#checkRule(change, verified, options)
    else if (change.use === verified.use && hasClaims(change, verified.claims)) checkEvent(change, verified)
    else throw otherIdentity()
    if (verified.use === 'person') checkNonce(verified, statement.publicKey)
    return changeAccess(this.context, statement, requestId, { ...options, usedToken: verified.used })
  }

  /** Verifies the ID token, and adds what the SSO rule of its issuer needs from UserInfo. */
  async verify(
    { identityToken, accessToken }: IssuedTokens,
    { wantsAll = false } = {},
  ): Promise<VerifiedToken> {
    const token = await this.#tokens.verify(identityToken)
    if (token.use !== 'person') return token
    const settings = this.context.state.applied.access
    const issuer = settings?.issuers?.find((each) => each.issuer === token.issuer)
    const rule = ssoRuleOf(settings, token.issuer)
    return issuer && rule ? withUserInfo(this.#keys, { issuer, rule, token, accessToken, wantsAll }) : token
  }

  /** Checks that the rule allows exactly what was signed. */
  async #checkRule(signed: SsoSignIn, token: VerifiedToken, options: CallOptions): Promise<void> {
    await using view = await openView(this.context, { consistency: 'linearizable' }, options)
    const rule = ssoRuleOf(view.accessFacts().book.settings, token.issuer)
    if (rule === undefined || token.use !== 'person') throw otherIdentity()
    const allowed = await allowedSignIn(this.context, view, rule, token, signed.name, options)
    const textOf = ({ name, subject, groups }: SsoSignIn) => JSON.stringify([name, subject, groups])
    if (textOf(allowed) !== textOf(signed) || (allowed.first && !signed.first)) throw otherIdentity()
  }
}

function checkEvent(identity: TrustedIdentity, { claims }: VerifiedToken): void {
  const event = untrustedEvent(identity, claims)
  if (event === undefined) return
  throw new MarketplaceError({
    reason: 'CALLER_UNKNOWN',
    field: 'identity_token',
    message: `the identity token is from a job of the event ${event}, which a pull request of anybody can start`,
    help: `publish from another event, such as push or release; or allow this one: ggen-market access trust … --claim event_name=${event}`,
  })
}

/** The token of a person names the key that it is for. So nobody between the person and this node can put another one in its place. */
function checkNonce({ claims }: VerifiedToken, publicKey: Uint8Array): void {
  if (claims.get('nonce') === createHash('sha256').update(publicKey).digest('base64url')) return
  throw new MarketplaceError({
    reason: 'CALLER_UNKNOWN',
    field: 'identity_token',
    message: 'the identity token was made for another key',
    help: 'ask the issuer for a token whose nonce is the base64url SHA-256 of the public key',
  })
}

function otherIdentity(): MarketplaceError {
  return new MarketplaceError({
    reason: 'CALLER_UNKNOWN',
    field: 'identity_token',
    message: 'the identity token does not prove the identity that was signed',
    help: 'sign one of those that FindIdentities returns for it',
  })
}

function linkedPrefixesOf(book: AccessReader, { scope, index }: AccountIdentity): string[] {
  return linksOf(book.settings, scope.namespace)
    .filter((link) => coversMadeAt(link, index) && openLink(book, scope, { namespace: link.prefix }))
    .map(({ prefix }) => prefix)
}
