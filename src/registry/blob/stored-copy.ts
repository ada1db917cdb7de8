import type { BlobInfo, BlobStore } from '../../blob/blob-store.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import type { BlobReference } from '../../state/blob/blob-references.js'
import type { RegistryContext } from '../context.js'

/** Stale is enough to look for damage: a blob that was referenced a moment ago has just been hashed. */
export async function referenceTo(
  { state }: Pick<RegistryContext, 'state'>,
  digest: Digest,
): Promise<BlobReference | undefined> {
  await using view = await state.view({ consistency: 'stale' })
  return view.blobs.reference(digest)
}

/** Whether the registry refers to a blob and has no copy of it. Then whoever has the bytes must be let to bring them. */
export async function isLost(
  context: Pick<RegistryContext, 'state' | 'blobs'>,
  digest: Digest,
): Promise<boolean> {
  return (await referenceTo(context, digest)) !== undefined && (await context.blobs.isLost(digest))
}

/** Reads a whole blob, so that its store sets a damaged copy aside. @returns whether the read gave the right bytes */
export async function checkCopy(blobs: Pick<BlobStore, 'read'>, digest: Digest): Promise<boolean> {
  try {
    const { body } = await blobs.read(digest)
    for await (const _ of body);
    return true
  } catch (error) {
    if (hasReason(error, 'BLOB_CORRUPT', 'BLOB_NOT_FOUND', 'UNREACHABLE')) return false
    throw error
  }
}

/**
 * Finds a copy of a blob that was neither cut nor extended. A download announces its size before any hash is checked.
 * @param sizeBytes what the state says; 0 if it does not know
 * @throws BLOB_CORRUPT if the next copy has a wrong size too
 */
export async function findCopy(
  blobs: Pick<BlobStore, 'info' | 'read'>,
  digest: Digest,
  sizeBytes: number,
): Promise<BlobInfo | undefined> {
  const first = await blobs.info(digest)
  if (first === undefined || sizeBytes === 0 || first.sizeBytes === sizeBytes) return first
  await checkCopy(blobs, digest)
  const next = await blobs.info(digest)
  if (next === undefined || next.sizeBytes === sizeBytes) return next
  throw new MarketplaceError({
    reason: 'BLOB_CORRUPT',
    message: `the stored copy of ${digest} is damaged: it has ${next.sizeBytes} bytes instead of ${sizeBytes}`,
    help: 'read it again; if it stays so, publish or push the same file again',
  })
}
