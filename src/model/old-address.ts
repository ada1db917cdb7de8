// Apply uses this file, so its results and texts never change.
import type { PackageManager } from './format.js'
import type { KeyId } from './metadata.js'
import type { Namespace } from './package-id.js'

/** The first cluster version with old addresses. */
export const OLD_ADDRESSES_CLUSTER_VERSION = 5
/** The first cluster version in which an old address has policies. */
export const OLD_POLICIES_CLUSTER_VERSION = 6

/** Where Nexus 3 and 2, Artifactory and Gitea have their repositories. No route of a gateway begins with one of these. */
export const OLD_ROOTS = ['/repository/', '/nexus/', '/content/', '/artifactory/', '/api/packages/'] as const

export const OLD_PATH_LENGTH_MAX = 256
/** A gateway may still answer this long after an address was changed or removed. */
export const OLD_ADDRESS_CACHED_MS = 3_000

/** The path of a repository in the registry that a team has left. Gateways answer there as they do at the path of its format. */
export interface OldAddress {
  /** Such as `/repository/maven-public`. It has no slash at the end. */
  readonly path: string
  readonly format: PackageManager
  /** For plain files: the folder that has them here, without a slash at the end. Empty for other formats. */
  readonly folder: string
  /** Whether a request without credentials gets 401. Some tools send a password only after that. */
  readonly needsLogin: boolean
}

/** What an old address keeps of the rules of its repository. */
export interface OldAddressPolicies {
  /** Whether every reader of the registry could read the repository. Absent if the address was set without saying so. */
  readonly readers?: 'all' | 'limited' | undefined
  /** For limited readers: the restricted scopes into which the address takes publishes. */
  readonly scopes?: readonly Namespace[] | undefined
}

/** A key has sent a request to an old address. */
export interface OldAddressUse {
  readonly path: string
  readonly keyId: KeyId
}

export function hasOldRoot(path: string): boolean {
  return OLD_ROOTS.some((root) => path.startsWith(root))
}

export function isOldPath(text: string): boolean {
  return text.length <= OLD_PATH_LENGTH_MAX && hasOldRoot(text) && /^(\/[\w-][\w.-]*)+$/.test(text)
}

/** Whether a path is that of an address, or below it. */
export function isAtOrBelow(path: string, address: string): boolean {
  return path === address || path.startsWith(`${address}/`)
}
