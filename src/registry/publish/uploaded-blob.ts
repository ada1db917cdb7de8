import type { Digest } from '../../model/content-hash.js'
import { LIMITS } from '../../model/limit.js'
import { checkBlobSize } from '../../model/metadata-rules.js'
import { blobMissing } from '../../model/missing-blob.js'
import type { StateView } from '../../state/state-view.js'
import { checkCopy, referenceTo } from '../blob/stored-copy.js'
import type { CallOptions, RegistryContext, ReplicatedBlob } from '../context.js'
import { openView } from '../read-view.js'

export type BlobContext = Pick<RegistryContext, 'state' | 'blobs' | 'uploads' | 'restrictedContent'>

/** Whether a blob looks absent to a caller: only hidden versions have it, and the caller did not upload it to this node. */
export async function isHiddenBlob(
  { uploads, restrictedContent }: BlobContext,
  view: StateView,
  digest: Digest,
  { caller }: CallOptions,
): Promise<boolean> {
  if (view.visibility.seesAll || uploads.isFrom(caller, digest)) return false
  return (await restrictedContent.in(view))(digest).isHidden
}

/** Makes sure that a majority holds a blob which a new version names by its hash. @throws BLOB_MISSING, NO_QUORUM, LIMIT_EXCEEDED */
export async function ensureBlob(
  context: BlobContext,
  digest: Digest,
  options: CallOptions,
  kind: 'archive' | 'file' = 'archive',
): Promise<ReplicatedBlob> {
  if (options.caller?.visibility?.seesAll === false) {
    await using view = await openView(context, {}, options)
    if (await isHiddenBlob(context, view, digest, options)) throw blobMissing(digest)
  }
  // An old copy may have rotted. If it was the last one, the caller is asked for the bytes. A huge one takes too long for one call.
  const storedBytes = (await referenceTo(context, digest))?.sizeBytes ?? 0
  if (storedBytes > 0 && storedBytes <= LIMITS.blobBytesMax) await checkCopy(context.blobs, digest)
  const blob = await context.blobs.ensure(digest)
  // A file may be as large as its upload was allowed to be.
  if (kind === 'archive' && blob.sizeBytes > 0) checkBlobSize(blob.sizeBytes)
  return blob
}
