import type { BlobInfo } from '../../blob/blob-store.js'
import type { Digest } from '../../model/content-hash.js'
import { checkDeclared, type Declared } from '../../model/declared-blob.js'
import { MarketplaceError } from '../../model/error.js'
import { checkBlobSize } from '../../model/metadata-rules.js'
import type { CallOptions, RegistryContext, ReplicatedBlob } from '../context.js'
import { exactly } from './publish.js'

export interface Uploaded extends ReplicatedBlob {
  /** Log index that this node had applied after the upload. */
  readonly index: number
}

/**
 * Stores a blob on a majority, so that a later `register` can refer to it. If none does, it is deleted after its lease ends.
 * @param source returns the trailer. Header or trailer must have the digest, or a stream that was cut could pass for a whole one.
 * @throws LIMIT_EXCEEDED, QUOTA_EXCEEDED, INVALID_ARGUMENT, HASH_MISMATCH, SIZE_MISMATCH, UPLOAD_INCOMPLETE, NO_QUORUM
 */
export async function upload(
  context: RegistryContext,
  header: Declared,
  source: AsyncIterable<Uint8Array, Declared | undefined>,
  { caller }: CallOptions = {},
): Promise<Uploaded> {
  const { digest, sizeBytes } = header
  if (sizeBytes !== undefined) checkBlobSize(sizeBytes)
  await context.uploads.check(caller, sizeBytes ?? 0)
  let trailer: Declared = {}
  async function* chunks() {
    trailer = (yield* source) ?? {}
    await refuseTakenDown(context, digest ?? trailer.digest)
  }
  const check = (info: BlobInfo) => {
    if ((digest ?? trailer.digest) === undefined) throw noHash(info.sizeBytes)
    checkBlobSize(info.sizeBytes)
    checkDeclared(info, trailer)
  }
  const body = sizeBytes === undefined ? chunks() : exactly(chunks(), sizeBytes, digest ?? 'the blob')
  const held = await context.blobs.write(body, { ...header, check })
  context.uploads.add(caller, [held])
  return { ...held, index: context.state.status().appliedIndex }
}

/** Call it before the stream ends: then no node gives the file its name. @throws PURGED */
async function refuseTakenDown({ state }: RegistryContext, digest: Digest | undefined): Promise<void> {
  await using view = await state.view({ consistency: 'stale' })
  const refusal = digest && view.takedowns.archiveRefusal(digest)
  if (refusal) throw refusal
}

function noHash(received: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'UPLOAD_INCOMPLETE',
    field: 'content_hash',
    message: `the upload ended after ${received} bytes without naming its hash`,
    help: 'send it again, with content_hash in the header or in a trailer',
  })
}
