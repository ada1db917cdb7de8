// Apply stores its refusals, so their texts never change. What a caller needs beyond them is added here.

import type { AccessScope } from '../../access/access-scope.js'
import type { AccessContext } from '../../access/access-store.js'
import { holderOf, isHiddenFrom, type KeyHolder, openLink, roleOfToken } from '../../access/authority.js'
import { displayScope } from '../../access/display-name.js'
import { linkBetween, linkOf, type NamespaceLink } from '../../access/people/namespace-links.js'
import { scopedRolesOf } from '../../access/people/token-scopes.js'
import { unlessRefused } from '../../model/error.js'
import { FORMATS, managerOf } from '../../model/format.js'
import type { KeyId } from '../../model/metadata.js'
import { type PackageRef, packageKey } from '../../model/package-id.js'
import type { RefusedResult } from '../../state/command-result.js'
import type { StateView } from '../../state/state-view.js'
import { Names } from './names.js'

/** Returns a refusal to publish or change a package with its real cause: the token, or the role of the account. */
export function withCause(
  view: StateView,
  stored: RefusedResult,
  ref: PackageRef,
  signer: KeyId | undefined,
): RefusedResult {
  const refusal = new Names(view).inRefusal(stored)
  if (refusal.reason === 'NAME_NOT_RESERVED')
    return { ...refusal, help: `${refusal.help}. That hides any package of this name in the upstream` }
  const facts = view.accessFacts()
  const holder = signer && unlessRefused(() => holderOf(facts, signer))
  const account = holder?.account?.name
  if (holder === undefined || account === undefined || !isAboutRights(refusal)) return refusal

  const ofToken = tokenFault(facts, holder, ref)
  if (ofToken !== undefined) {
    // The advice must not tell a token what is beyond its scope, such as the other roles of its account.
    const scope = scopeToAskFor(facts, holder, ref)
    const options = `--role publisher --scope ${scope}`
    const link = laterLink(facts.book, holder, ref)
    const extend =
      link && `an admin can extend it: ggen-market namespace link ${link.namespace} '${link.prefix}' --extend`
    const create =
      holder.account?.kind === 'service'
        ? `an admin can make another token: ggen-market token create ${account} --service ${options}`
        : `if ${account} has a role there, make another token: ggen-market token create NAME ${options}`
    return {
      ...refusal,
      message: `this token of ${account} may not publish ${packageKey(ref)}: ${ofToken}`,
      help: extend ?? create,
    }
  }
  if (refusal.reason === 'NOT_OWNER')
    return {
      ...refusal,
      help: `an owner or an admin can let you in: ggen-market access grant ${account} publisher ${packageKey(ref)}`,
    }
  return {
    ...refusal,
    message: `account ${account} may not publish ${packageKey(ref)}: this needs the role publisher there`,
    help: `an admin (${facts.book.settings?.admins.join(', ')}) can grant it: ggen-market access grant ${account} publisher ${packageKey(ref)}`,
  }
}

export function isAboutRights({ reason, details }: RefusedResult): boolean {
  return reason === 'NOT_OWNER' || (reason === 'NOT_ALLOWED' && details.role === 'publisher')
}

/** Says why the token of a holder cannot publish a package; undefined if it could, or if there is none. */
function tokenFault({ book }: AccessContext, holder: KeyHolder, ref: PackageRef): string | undefined {
  const token = holder.key?.token
  if (token === undefined || token.purpose !== undefined) return undefined
  if (roleOfToken(book, holder, ref) === 'publisher') return undefined
  const scopes = publishingScopes(holder)
  if (scopes.length === 0) return 'it can only read'
  const link = laterLink(book, holder, ref)
  if (link !== undefined) return `it is from before ${link.prefix} became part of @${link.namespace}`
  const names = scopes.map(displayScope).join(', ')
  return token.further === undefined ? `it is only for ${names}` : `it publishes only in ${names}`
}

function publishingScopes({ key }: KeyHolder): AccessScope[] {
  return scopedRolesOf(key?.token).flatMap(({ role, scope }) => (role === 'publisher' ? scope : []))
}

/** Returns the link that puts a package into a scope of a token which cannot publish it. */
function laterLink(
  { settings }: AccessContext['book'],
  holder: KeyHolder,
  ref: PackageRef,
): NamespaceLink | undefined {
  return publishingScopes(holder).flatMap((scope) => linkBetween(settings, scope, ref) ?? [])[0]
}

/** Returns the namespace of a package, as commands take it, or else the package itself. */
function scopeToAskFor(facts: AccessContext, holder: KeyHolder, ref: PackageRef): string {
  const { book } = facts
  const link = isHiddenFrom(facts, holder, ref) ? undefined : linkOf(book.settings, ref)
  const linked = openLink(book, { namespace: link?.namespace }, ref)?.namespace
  const namespace = linked ?? (FORMATS[managerOf(ref)].hasScopes ? ref.namespace : undefined)
  return namespace === undefined ? packageKey(ref) : `@${namespace}`
}
