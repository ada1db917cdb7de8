import { isoTime } from '../model/duration.js'
import { MarketplaceError } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import type { PackageRef } from '../model/package-id.js'
import { type AccessScope, coversScope, isWholeRegistry } from './access-scope.js'
import type { AccessContext, AccessReader, Account, AccountKey, GrantedRole } from './access-store.js'
import type { AccountName } from './account-name.js'
import { includesRole, lesserRole, type Role } from './role.js'

/** Whoever uses a key: an account, or only the key itself. */
export interface KeyHolder {
  readonly keyId: KeyId
  readonly key: AccountKey | undefined
  readonly account: Account | undefined
}

/** Returns the holder of a key. @throws KEY_REVOKED if the key must not be used any more */
export function holderOf({ book, nowMs, uploadMs = 0 }: AccessContext, keyId: KeyId): KeyHolder {
  const key = book.key(keyId)
  if (key === undefined) return { keyId, key, account: undefined }
  const account = key.account === undefined ? undefined : book.account(key.account)
  if (key.revoked !== undefined) throw keyEnded(key, `was revoked at ${isoTime(key.revoked.atMs)}`)
  if (account?.endedIndex !== undefined)
    throw keyEnded(
      key,
      'belongs to an account that has ended',
      'ask an admin for a new account, with another name',
    )
  if (key.token !== undefined && key.addedIndex <= (book.settings?.restoredIndex ?? 0))
    throw keyEnded(
      key,
      'is suspended: the registry was restored from a backup, and no admin has confirmed the tokens',
    )
  if (!isInForce(key, key.signedIn === 'build' ? nowMs - uploadMs : nowMs))
    throw keyEnded(
      key,
      `expired at ${isoTime(key.untilMs ?? 0)}`,
      key.signedIn === undefined ? undefined : 'sign in again',
    )
  return { keyId, key, account }
}

/** The highest role that a holder has in a scope, by its roles there and above. Ownership by key is not part of it. */
export function grantedRole(
  { nowMs }: AccessContext,
  holder: KeyHolder,
  scope: AccessScope,
): Role | undefined {
  const roles = (holder.account?.roles ?? []).filter(
    (each) => coversScope(each.scope, scope) && isInForce(each, nowMs),
  )
  return cappedByToken(highest(roles), holder, scope)
}

/** Whether a holder can read: any role anywhere is enough. */
export function canRead({ nowMs }: AccessContext, { account }: KeyHolder): boolean {
  return account?.roles.some((role) => isInForce(role, nowMs)) ?? false
}

export function isAdmin(context: AccessContext, holder: KeyHolder): boolean {
  return grantedRole(context, holder, {}) === 'admin'
}

/** Whether a holder owns a scope, directly or from above. Owners change roles and owners there. */
export function governs(context: AccessContext, holder: KeyHolder, scope: AccessScope): boolean {
  if (holder.key?.token !== undefined) return false
  if (includesRole(grantedRole(context, holder, scope), 'owner')) return true
  const { book } = context
  const { namespace, name } = scope
  const own =
    name === undefined ? undefined : book.owners(namespace === undefined ? { name } : { namespace, name })
  const above = namespace === undefined ? undefined : book.owners({ namespace })
  return isOwner(book, own, holder) || isOwner(book, above, holder)
}

/**
 * Whether a holder may publish and change a package. A package with owners of its own takes no publisher from its namespace.
 * @param owners the keys that own the package, and whether they own it alone; undefined if it has no owner
 */
export function publishes(
  context: AccessContext,
  holder: KeyHolder,
  ref: PackageRef,
  owners: { readonly keyIds: readonly KeyId[]; readonly areSeparate: boolean } | undefined,
): boolean {
  const { book, nowMs } = context
  if (!tokenCovers(holder, ref, 'publisher')) return false
  if (owners === undefined && (book.settings === undefined || book.settings.mode === 'open')) return true
  if (isOwner(book, owners?.keyIds, holder)) return true
  return (holder.account?.roles ?? []).some(
    (each) =>
      isInForce(each, nowMs) &&
      includesRole(each.role, 'publisher') &&
      coversScope(each.scope, ref) &&
      !(owners?.areSeparate === true && each.scope.name === undefined && !isWholeRegistry(each.scope)),
  )
}

/** Whether one of these keys belongs to the holder. All keys of an account count as one. */
function isOwner(
  book: AccessReader,
  keyIds: readonly KeyId[] | undefined,
  { keyId, account }: KeyHolder,
): boolean {
  if (keyIds === undefined) return false
  if (keyIds.includes(keyId)) return true
  return account !== undefined && keyIds.some((each) => book.key(each)?.account === account.name)
}

function tokenCovers({ key }: KeyHolder, scope: AccessScope, needed: Role): boolean {
  const token = key?.token
  if (token === undefined) return true
  return token.purpose === undefined && includesRole(token.role, needed) && coversScope(token.scope, scope)
}

function cappedByToken(role: Role | undefined, { key }: KeyHolder, scope: AccessScope): Role | undefined {
  const token = key?.token
  if (role === undefined || token === undefined) return role
  return coversScope(token.scope, scope) ? lesserRole(role, token.role) : undefined
}

function highest(roles: readonly GrantedRole[]): Role | undefined {
  return roles.reduce<Role | undefined>(
    (most, { role }) => (includesRole(most, role) ? most : role),
    undefined,
  )
}

function isInForce({ untilMs }: { readonly untilMs?: number | undefined }, nowMs: number): boolean {
  return untilMs === undefined || untilMs > nowMs
}

/**
 * The keys that own a name which these signers claim. A token never owns: the keys of its account do. Nor does the key of a sign-in, if the
 * account has others.
 */
export function claimantsOf(book: AccessReader, signers: readonly KeyId[]): KeyId[] {
  return signers.flatMap((keyId) => {
    const key = book.key(keyId)
    if (key?.signedIn === 'person') {
      const others = (key.account && book.account(key.account)?.keyIds) ?? []
      return others.length === 0 ? [keyId] : others
    }
    const account = key?.token === undefined || key.account === undefined ? undefined : key.account
    return account === undefined ? [keyId] : (book.account(account)?.keyIds ?? [])
  })
}

/** Whether somebody could still administer the registry: an account whose role and key have no end. */
export function hasLastingAdmin(
  book: AccessReader,
  without: { readonly account?: AccountName; readonly keyId?: KeyId },
): boolean {
  const admins = (book.settings?.admins ?? []).filter((name) => name !== without.account)
  return admins.some((name) => {
    const account = book.account(name)
    const isLasting = account?.roles.some(
      ({ role, scope, untilMs }) => role === 'admin' && isWholeRegistry(scope) && untilMs === undefined,
    )
    const hasKey = account?.keyIds.some(
      (keyId) => keyId !== without.keyId && book.key(keyId)?.untilMs === undefined,
    )
    return isLasting === true && hasKey === true && account?.endedIndex === undefined
  })
}

function keyEnded({ keyId, account, token }: AccountKey, why: string, help?: string): MarketplaceError {
  const whose = account === undefined ? '' : ` of ${account}`
  const what = token === undefined ? 'key' : 'token'
  return new MarketplaceError({
    reason: 'KEY_REVOKED',
    message: `${what} ${keyId}${whose} ${why}`,
    help:
      help ??
      (token === undefined
        ? 'use another key; an admin can add one to the account'
        : 'make a new one: ggen-market token create'),
    details: { keyId, ...(account === undefined ? {} : { account }) },
  })
}
