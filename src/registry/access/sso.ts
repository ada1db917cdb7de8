import { accessArguments } from '../../access/access-change.js'
import { type AccountName, toAccountName } from '../../access/account-name.js'
import type { PeopleChangeOf } from '../../access/people/people-change.js'
import { accountNameOf, admittedGroups, type IdToken, isNameOf } from '../../access/people/sso-claims.js'
import type { SsoRule } from '../../access/people/sso-rule.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { quoted } from '../../model/quoted.js'
import { newRequestId } from '../../model/request-id.js'
import type { StateView } from '../../state/state-view.js'
import { portableSigner } from '../../trust/portable-signer.js'
import { signStatement } from '../../trust/statement.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { changeAccess } from './access.js'
import type { VerifiedToken } from './identity-tokens.js'

export type SsoContext = Pick<RegistryContext, 'state' | 'verifier' | 'clock' | 'random'>
export type SsoSignIn = PeopleChangeOf<'signInWithSso'>

/**
 * Returns the sign-in that the rule of an issuer allows for a token. If it allows none any more, the person's account expires now.
 * @param wanted the name for a new account. Default: that in the token
 * @throws NOT_ALLOWED, ACCOUNT_EXISTS with a free name in `details.free`, CALLER_UNKNOWN
 */
export async function allowedSignIn(
  context: SsoContext,
  view: StateView,
  rule: SsoRule,
  token: VerifiedToken,
  wanted: string | undefined,
  options: CallOptions,
): Promise<SsoSignIn> {
  const { issuer, payload } = token
  const subject = token.claims.get('sub') ?? ''
  const bound = view.access.ssoAccount(issuer, subject)
  const account = bound && view.accessFacts().book.account(bound)
  const isActive = account?.endedIndex === undefined && (account?.sso?.untilMs ?? 0) > view.logTimeMs
  if (
    subject !== '' &&
    bound !== undefined &&
    isActive &&
    admittedGroups(rule, payload) instanceof MarketplaceError
  )
    await expire(context, { action: 'expireSsoAccount', name: bound, issuer, subject }, token, options)
  return signInByRule(view, rule, { subject, payload }, wanted)
}

/** Does the same, and changes nothing. @throws as {@link allowedSignIn} */
export async function signInByRule(
  view: StateView,
  rule: SsoRule,
  { subject, payload }: { readonly subject: string; readonly payload: IdToken },
  wanted?: string,
): Promise<SsoSignIn> {
  const { issuer } = rule
  if (subject === '')
    throw refused('CALLER_UNKNOWN', 'the identity token has no claim sub', 'let the issuer send it')
  const { book } = view.accessFacts()
  const bound = view.access.ssoAccount(issuer, subject)
  const account = bound && book.account(bound)
  const link = `ggen-market sso link NAME ${quoted(subject)}`
  const deleted = (account ? [account] : await trusting(view, issuer, subject)).find(
    (each) => each?.endedIndex !== undefined,
  )
  if (deleted !== undefined)
    throw refused(
      'NOT_ALLOWED',
      `your account ${deleted.name} was deleted`,
      `an admin can invite you, and then run: ${link}`,
    )
  const groups = admittedGroups(rule, payload)
  if (groups instanceof MarketplaceError) throw groups
  const signIn = { action: 'signInWithSso', issuer, subject, groups } as const
  if (bound !== undefined) return { ...signIn, name: bound }
  const own = accountNameOf(payload)
  const name = wanted === undefined ? own : toAccountName(wanted, 'account')
  if (!isNameOf(payload, name))
    throw refused(
      'NOT_ALLOWED',
      `you cannot take the name ${name}`,
      `use ${own}, or that with a number such as ${own}-2`,
    )
  if (book.account(name) === undefined) return { ...signIn, name, first: true }
  let number = 2
  while (book.account(`${own}-${number}` as AccountName) !== undefined) number++
  const free = `${own}-${number}`
  throw new MarketplaceError({
    reason: 'ACCOUNT_EXISTS',
    field: 'account',
    message: `the name ${name} belongs to another account`,
    help: `sign in as ${free}. If ${name} is yours, an admin runs: ${link.replace('NAME', name)}`,
    details: { free },
  })
}

/** The accounts that a person could use without a rule. */
async function trusting(view: StateView, issuer: string, subject: string) {
  const names = await view.access.identityAccounts(issuer, `sub=${subject}`, LIMITS.identityAccountsMax)
  return names
    .map((name) => view.accessFacts().book.account(name))
    .filter((each) => each?.sso?.issuer !== issuer)
}

/** The verified token is the proof, so a key that is made for this signs the change. */
async function expire(
  context: SsoContext,
  change: PeopleChangeOf<'expireSsoAccount'>,
  { used: usedToken }: VerifiedToken,
  options: CallOptions,
): Promise<void> {
  const { state, clock, random } = context
  const requestId = newRequestId(random)
  const statement = signStatement(portableSigner(random.bytes(32)), 'change', {
    action: change.action,
    arguments: accessArguments(change),
    requestId,
    clusterId: state.clusterId,
    signedAtMs: Math.floor(clock.wallMs()),
  })
  await changeAccess(context, statement, requestId, { ...options, usedToken }).catch((error: unknown) => {
    // A token that was used before says nothing new.
    if (!hasReason(error, 'NOT_ALLOWED')) throw error
  })
}

function refused(reason: 'NOT_ALLOWED' | 'CALLER_UNKNOWN', message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason, field: 'identity_token', message, help })
}
