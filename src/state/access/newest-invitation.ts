import type { AccountKey } from '../../access/access-store.js'
import type { AccountName } from '../../access/account-name.js'
import type { ApplyContext } from '../apply-context.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader } from '../stored-value.js'

/** The first cluster version in which an invitation replaces the earlier ones for its name. */
const REPLACING_CLUSTER_VERSION = 5

/**
 * Revokes all invitations for a name from before this log entry. Apply cannot list them, so it stores when the newest one was made, and
 * {@link revokedIfReplaced} compares each with that.
 */
export function replaceInvitations(context: ApplyContext, name: AccountName): void {
  const { writer, index, counters, clusterVersion } = context
  if (clusterVersion < REPLACING_CLUSTER_VERSION) return
  writer.put(keys.newestInvitation(name), bodyEncoder().uint(index).uint(counters.logTimeMs).view())
}

/** Returns the key of a replaced invitation as revoked, and any other key as it is. */
export function revokedIfReplaced(reader: StateReader, key: AccountKey): AccountKey {
  if (key.invitation === undefined || key.revoked !== undefined) return key
  const newest = readBody(reader, keys.newestInvitation(key.invitation.name), (input) => ({
    index: input.uint(),
    atMs: input.uint(),
  }))
  return newest !== undefined && newest.index > key.addedIndex ? { ...key, revoked: newest } : key
}
