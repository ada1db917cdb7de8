import { MarketplaceError } from '../../model/error.js'
import type { OldAddress, OldAddressPolicies } from '../../model/old-address.js'
import { type PackageRef, packageKey } from '../../model/package-id.js'
import type { AccessReader } from '../access-store.js'
import { restrictionOf } from '../authority.js'
import { scopesOf } from '../name-scopes.js'

type Settings = Pick<AccessReader, 'settings'>

/** Refuses a publish at an old address if the package would have readers that the repository did not have. @throws NOT_ALLOWED */
export function checkReadersKept(
  access: Settings,
  address: OldAddress & OldAddressPolicies,
  ref: PackageRef,
): void {
  const { path, readers, needsLogin } = address
  const howToAllow = `an admin can restrict a scope for it: ggen-market import addresses ${path} --restrict SCOPE`
  if (readers === 'limited' && !isInScopesOf(access, address, ref))
    throw new MarketplaceError({
      reason: 'NOT_ALLOWED',
      message: `${path} has limited readers, and ${packageKey(ref)} is in none of its restricted scopes`,
      help: `${howToAllow}. If others may read the package, publish it at another address`,
    })
  // All that is known of such a repository is that anonymous callers could not read it.
  if (readers === undefined && needsLogin && isReadByAnonymous(access, ref))
    throw new MarketplaceError({
      reason: 'NOT_ALLOWED',
      message: `${path} needs a login, but everybody could read ${packageKey(ref)} without one`,
      help: `${howToAllow}. If everybody may read all that is published there: ggen-market import addresses ${path} --unrestrict`,
    })
}

/** Only the restriction that decides counts, because a longer prefix inside a scope can have other readers. */
function isInScopesOf(access: Settings, { scopes = [] }: OldAddressPolicies, ref: PackageRef): boolean {
  const restriction = restrictionOf(access, ref)
  if (restriction === undefined) return false
  if (scopes.includes(restriction)) return true
  // A linked prefix is restricted with its namespace.
  const namespace = scopesOf(access.settings, { namespace: restriction }).at(-1)
  const isRestrictedByItself = access.settings?.restricted?.includes(restriction)
  return !isRestrictedByItself && namespace !== undefined && scopes.includes(namespace)
}

function isReadByAnonymous(access: Settings, ref: PackageRef): boolean {
  return access.settings?.mode !== 'private' && restrictionOf(access, ref) === undefined
}
