import { restoredRefusal } from '../../access/apply-identity-change.js'
import { LOGIN_LIMITS } from '../../access/login-limits.js'
import { type IdToken, personalClaims } from '../../access/people/sso-claims.js'
import { ssoRuleOf } from '../../access/people/sso-rule.js'
import { type GroupMatches, isTestNonce, matchGroups } from '../../access/people/sso-test.js'
import { MarketplaceError } from '../../model/error.js'
import type { Relay } from '../../node/login-relay.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'
import type { IssuedTokens, SignIns } from './sign-in.js'
import { signInByRule } from './sso.js'

/** What a sign-in with some claims would do. */
export interface SsoTestResult extends GroupMatches {
  readonly claims: IdToken
  /** Empty if the sign-in would be refused. */
  readonly account: string
  /** Empty if the sign-in would succeed. */
  readonly refusal: string
}

/** Test sign-ins: a person signs in at the issuer, and an admin sees what would follow. Nothing is written. */
export class SsoTests {
  constructor(
    private readonly context: Pick<RegistryContext, 'state'>,
    private readonly signIns: Pick<SignIns, 'issuers' | 'verify'>,
    private readonly relay: Pick<Relay, 'finish' | 'find'>,
  ) {}

  /** @throws CALLER_UNKNOWN, LIMIT_EXCEEDED, UPSTREAM_FAILED */
  async finish(tokens: IssuedTokens, options: CallOptions): Promise<void> {
    // The issuer may have been listed a moment ago, and this node may not have applied that yet.
    await this.signIns.issuers(options)
    const { issuer, use, payload } = await this.signIns.verify(tokens, { wantsAll: true })
    if (use !== 'person' || !isTestNonce(payload.nonce))
      throw refused('CALLER_UNKNOWN', 'the identity token is not of a test sign-in')
    const result = new TextEncoder().encode(JSON.stringify({ issuer, claims: personalClaims(payload) }))
    if (result.length > LOGIN_LIMITS.ssoTestBytesMax)
      throw refused(
        'LIMIT_EXCEEDED',
        `the claims have ${result.length} bytes, and a test shows at most ${LOGIN_LIMITS.ssoTestBytesMax}`,
      )
    if (!(await this.relay.finish(payload.nonce, result)))
      throw refused('CALLER_UNKNOWN', 'somebody else has finished this test')
  }

  /** Returns undefined while nobody has finished the test. @throws NOT_ALLOWED if its issuer has no rule */
  async find(nonce: string, options: CallOptions): Promise<SsoTestResult | undefined> {
    const result = this.relay.find(nonce)?.sealedToken
    if (result === undefined) return undefined
    const { issuer, claims }: { issuer: string; claims: IdToken } = JSON.parse(
      new TextDecoder().decode(result),
    )
    await using view = await openView(this.context, {}, options)
    const { settings } = view.accessFacts().book
    const rule = ssoRuleOf(settings, issuer)
    if (rule === undefined) throw refused('NOT_ALLOWED', `${issuer} has no SSO rule`)
    const found = { claims, ...matchGroups(rule, claims) }
    try {
      if (rule.index <= (settings?.restoredIndex ?? 0)) throw restoredRefusal()
      const { name } = await signInByRule(view, rule, { subject: String(claims.sub ?? ''), payload: claims })
      return { ...found, account: name, refusal: '' }
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      return { ...found, account: '', refusal: `${error.details.why ?? error.message}: ${error.help}` }
    }
  }
}

function refused(
  reason: 'CALLER_UNKNOWN' | 'LIMIT_EXCEEDED' | 'NOT_ALLOWED',
  message: string,
): MarketplaceError {
  return new MarketplaceError({ reason, message, help: 'an admin begins a test with `ggen-market sso test`' })
}
