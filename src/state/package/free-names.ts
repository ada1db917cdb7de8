import type { AccessContext } from '../../access/access-store.js'
import { hasScopeRules, isFree } from '../../access/authority.js'
import { CLUSTER_VERSION } from '../../model/command.js'
import { isRepository } from '../../model/image-name.js'
import type { PackageRef } from '../../model/package-id.js'
import { RepositoryRows } from '../image/image-rows.js'
import { readUse } from '../policy/quota.js'
import type { StateReader } from '../stored-value.js'
import { isOwnedByName } from './ownership.js'
import { readPackage } from './packages.js'

/**
 * Whether the next publish claims a name that no key owns. What was published by a role has no such owner, but it is in use. So it does
 * not become free when the registry is opened, or when its restriction or its link ends.
 */
export function isUnclaimed(reader: StateReader, facts: AccessContext, ref: PackageRef): boolean {
  if (!isFree(facts, ref)) return false
  const hasRoles = facts.book.settings !== undefined
  return !(hasRoles && hasScopeRules(facts) && isInUse(reader, ref))
}

/** Whether anything was published in what a claim would take: the name, or its whole namespace. */
function isInUse(reader: StateReader, ref: PackageRef): boolean {
  const { namespace } = ref
  if (namespace !== undefined && !isOwnedByName({ namespace }, CLUSTER_VERSION))
    return readUse(reader, namespace).versions > 0
  if (isRepository(ref)) return (new RepositoryRows(reader, ref).repository()?.manifests ?? 0) > 0
  return readPackage(reader, ref) !== undefined
}
