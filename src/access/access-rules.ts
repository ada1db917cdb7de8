import { MarketplaceError } from '../model/error.js'
import type { AccessChange } from './access-change.js'
import { type AccessScope, formatAccessScope, isWholeRegistry } from './access-scope.js'
import { type AccessContext, type AccessSettings, isClaimable } from './access-store.js'
import type { AccountName } from './account-name.js'
import { canRead, governs, isAdmin, type KeyHolder } from './authority.js'
import { notAllowed } from './change-refusal.js'
import { checkOneTime, isOneTime } from './one-time-token.js'
import { backupRightOf } from './people/backup-right.js'
import { ssoRuleOf } from './people/sso-rule.js'
import { needsAdmin, policyScope } from './policy-change.js'
import { isRetentionChange } from './policy-retention.js'
import type { Role } from './role.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** An account can make these for itself. So whoever owns a scope lets a build publish there, without an admin. */
const OF_ACCOUNT: ReadonlySet<AccessChange['action']> = new Set([
  ...(['addKey', 'setPassword', 'trustIdentity', 'distrustIdentity'] as const),
])

/** Checks that a holder may make a change. @throws NOT_ALLOWED, REGISTRY_CLAIMED */
export function checkMay(context: AccessContext, holder: KeyHolder, change: AccessChange): void {
  const { settings } = context.book
  if (change.action === 'claimRegistry') {
    if (settings !== undefined && !isClaimable(settings)) throw alreadyClaimed(settings.admins)
    return
  }
  if (change.action === 'revokeKey' && isOwnKey(context, holder, change)) return
  if (settings === undefined) {
    // Nobody has accounts yet, but a namespace has owners.
    if (change.action === 'setPolicy' && governs(context, holder, policyScope(change))) return
    if (isRetentionChange(change) && !needsAdmin(change) && governs(context, holder, policyScope(change)))
      return
    throw notClaimed()
  }
  if (isOneTime(holder)) {
    checkOneTime(context, holder, change)
    return
  }
  // The token of the issuer allows it.
  if (needsIssuerToken(change)) return
  if (change.action === 'acceptInvitation')
    throw notAllowed('this is not signed by an invitation of this registry', 'ask an admin for a new one')
  if (change.action === 'createToken') {
    const logsIn = isLoginToken(holder, change.name) && change.purpose === undefined
    if (!isAccountItself(holder, change.name) && !logsIn) throw notItsToken(change.name)
    if (change.backup === true && backupRightOf(context, holder) === undefined)
      throw notAllowed(
        `only a key that can take backups makes a token that can, and this one of ${change.name} cannot`,
        `an admin can allow it: ggen-market access backups allow ${change.name}`,
      )
    return
  }
  const setsPassword = change.action === 'setPassword' && change.recordSha256 !== undefined
  if (setsPassword && !isAccountItself(holder, change.name)) throw notItsPassword(change.name)
  if (isAdmin(context, holder)) return
  if (change.action === 'importAdvisories' && holder.key?.token?.advisories && canRead(context, holder))
    return
  // Otherwise an account could name a colleague, and catch their first sign-in.
  if (change.action === 'trustIdentity' && change.use === 'person' && ssoRuleOf(settings, change.issuer))
    throw needs(settings, 'admin', {})
  if (OF_ACCOUNT.has(change.action) && 'name' in change && isAccountItself(holder, change.name)) return
  if (change.action === 'setPolicy' || isRetentionChange(change)) {
    const scope = policyScope(change)
    if (needsAdmin(change) || isWholeRegistry(scope)) throw needs(settings, 'admin', {})
    if (!governs(context, holder, scope)) throw needs(settings, 'owner', scope)
    return
  }
  const isOfWebhook = change.action === 'setWebhook' || change.action === 'removeWebhook'
  if (change.action !== 'grantRole' && change.action !== 'withdrawRole' && !isOfWebhook)
    throw needs(settings, 'admin', {})
  if (change.action === 'setWebhook' && change.mayBePrivate) throw needs(settings, 'admin', {})
  const { scope } = change
  if (isWholeRegistry(scope)) throw needs(settings, 'admin', scope)
  if (!governs(context, holder, scope)) throw needs(settings, 'owner', scope)
}

/** Whether a change counts only if a node has verified a token of an issuer for it. */
export function needsIssuerToken({ action }: AccessChange): boolean {
  return action === 'signIn' || action === 'signInWithSso' || action === 'expireSsoAccount'
}

/** Everybody can end their own keys and tokens. After that, only an admin can say since when one was stolen. */
function isOwnKey(
  { book }: AccessContext,
  holder: KeyHolder,
  { keyId, compromisedSinceMs }: Extract<AccessChange, { action: 'revokeKey' }>,
): boolean {
  const key = book.key(keyId)
  if (key?.revoked !== undefined && compromisedSinceMs !== undefined) return false
  const whose = key?.account
  return holder.keyId === keyId || (whose !== undefined && isAccountItself(holder, whose))
}

/** Whether the holder is the account itself. A token of the account is not enough. */
function isAccountItself({ account, key }: KeyHolder, name: AccountName): boolean {
  return account?.name === name && key?.token === undefined
}

/** Whether the holder is the token that the password of an account unseals. */
function isLoginToken({ account, key }: KeyHolder, name: AccountName): boolean {
  return account?.name === name && key?.token?.purpose === 'login'
}

function needs({ admins }: AccessSettings, role: Role, scope: AccessScope): MarketplaceError {
  const where = isWholeRegistry(scope) ? '' : ` in ${formatAccessScope(scope)}`
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'signature',
    message: `this change needs the role ${role}${where}`,
    help: `ask an admin: ${admins.join(', ')}`,
    details: { role, scope: formatAccessScope(scope), admins: admins.join(',') },
  })
}

function notItsToken(name: AccountName): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'signature',
    message: `only a key of ${name} can make tokens for ${name}`,
    help: 'sign with a key of this account that is not itself a token',
  })
}

function notItsPassword(name: AccountName): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'signature',
    message: `only a key of ${name} can set the password of ${name}`,
    help: 'sign with a key of this account that is not a token',
  })
}

function notClaimed(): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    message: 'this registry has no admin yet, so everybody can do everything',
    help: 'make yourself the first admin: run `ggen-market access claim` on the machine of a node',
  })
}

function alreadyClaimed(admins: readonly AccountName[]): MarketplaceError {
  return new MarketplaceError({
    reason: 'REGISTRY_CLAIMED',
    message: `this registry has an admin already: ${admins.join(', ')}`,
    help: 'an admin can make others admins: ggen-market access grant NAME admin',
    details: { admins: admins.join(',') },
  })
}
