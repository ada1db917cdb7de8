import type { BlobInfo } from '../../blob/blob-store.js'
import type { GarbageReport } from '../../blob/garbage-collector.js'
import type { GarbageRelay, MemberGarbage } from '../../blob/garbage-relay.js'
import type { ContentHash } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type { NodeId } from '../../model/node-id.js'
import { quoted } from '../../model/quoted.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { requireBlob } from '../publish/content.js'
import { openView } from '../read-view.js'
import { endIdleLeases } from './end-leases.js'

/**
 * Removes a blob that no version refers to and whose lease has ended, from this node and all
 * reachable voters. The other voters remove it later by themselves. Succeeds if the blob does not
 * exist.
 * @throws BLOB_REFERENCED if a version refers to it or its lease has not ended
 * @returns the log index at which no version referred to it
 */
export async function deleteBlob(
  context: RegistryContext,
  { digest }: ContentHash,
  options: CallOptions = {},
): Promise<number> {
  const index = await (async () => {
    await using view = await openView(context, {}, options)
    if (view.blobs.isReferenced(digest)) throw referenced(digest, 'a version refers to it')
    return view.appliedIndex
  })()
  const kept = await context.garbage.collectEverywhere(digest)
  const use = kept.find(({ collected }) => collected.state === 'referenced')
  if (use !== undefined) throw referenced(digest, `${use.node} reports that a version refers to it`)
  const ends = kept.flatMap(({ collected }) => (collected.state === 'leased' ? [collected.untilMs] : []))
  if (ends.length > 0) {
    const until = new Date(Math.max(...ends)).toISOString()
    throw referenced(digest, `its upload has a lease until ${until}`, { leaseEnd: until })
  }
  return index
}

/**
 * Copies a blob to a member, unless it has the blob already.
 * @throws MEMBER_UNKNOWN, BLOB_NOT_FOUND, UNREACHABLE, STORAGE_FAILED
 */
export async function copyBlob(
  context: RegistryContext,
  { digest }: ContentHash,
  member: string,
): Promise<{ readonly index: number; readonly info: BlobInfo }> {
  const { configuration } = context.state.status().raft
  const members = [...configuration.voters, ...configuration.outgoing, ...configuration.learners]
  const known = members.find(({ id }) => id === member)
  if (known === undefined) throw unknownMember(member, [...new Set(members.map(({ id }) => id))])
  const info = await context.blobs.copyTo(digest, known.id)
  return { index: context.state.status().appliedIndex, info }
}

/**
 * Copies a blob to a store that is named in this node's settings, unless it has the blob already.
 * @throws STORE_UNKNOWN, BLOB_NOT_FOUND, STORAGE_FAILED
 */
export async function copyBlobToStore(
  { blobs, stores, state }: RegistryContext,
  contentHash: ContentHash,
  store: string,
): Promise<{ readonly index: number; readonly info: BlobInfo }> {
  const info = requireBlob(await blobs.info(contentHash.digest), contentHash)
  await stores.copy(store, info, async () => (await blobs.read(info.digest)).body)
  return { index: state.status().appliedIndex, info }
}

/** Asks the other members to collect garbage. */
export type OtherCollectors = Pick<GarbageRelay, 'collectAtOthers'>

/** Collects garbage for the member that has ended leases. @throws INDEX_NOT_REACHED */
export async function compactAfter(
  { state, garbage }: RegistryContext,
  endedIndex: number,
): Promise<GarbageReport> {
  const caughtUp = await state.view({ consistency: 'stale', minIndex: endedIndex })
  await caughtUp[Symbol.asyncDispose]()
  return garbage.run(endedIndex)
}

/**
 * Removes all blobs from this node that no version refers to and whose lease has ended.
 * @param endLeases see {@link endIdleLeases}. Then the other members collect too
 */
export async function compactBlobs(
  context: RegistryContext,
  endLeases = false,
  options: CallOptions = {},
  relay?: OtherCollectors,
): Promise<GarbageReport & { readonly index: number; readonly others: MemberGarbage[] }> {
  const endedIndex = endLeases ? await endIdleLeases(context, options) : undefined
  const [report, others = []] = await Promise.all([
    context.garbage.run(endedIndex),
    endedIndex === undefined ? undefined : relay?.collectAtOthers(endedIndex),
  ])
  return { ...report, others, index: context.state.status().appliedIndex }
}

function referenced(
  digest: ContentHash['digest'],
  why: string,
  details: Readonly<Record<string, string>> = {},
): MarketplaceError {
  return new MarketplaceError({
    reason: 'BLOB_REFERENCED',
    field: 'content_hash',
    message: `blob ${digest} cannot be removed: ${why}`,
    help: 'the nodes remove a blob by themselves when no version refers to it and its lease has expired',
    details,
  })
}

function unknownMember(member: string, known: readonly NodeId[]): MarketplaceError {
  return new MarketplaceError({
    reason: 'MEMBER_UNKNOWN',
    field: 'node_id',
    message: `${quoted(member)} is not a member of this cluster`,
    help: `name one of ${known.join(', ')}. Addresses and URLs are not accepted`,
  })
}
