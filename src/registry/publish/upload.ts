import type { BlobInfo } from '../../blob/blob-store.js'
import type { Digest } from '../../model/content-hash.js'
import { checkDeclared, type Declared } from '../../model/declared-blob.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { CallOptions, Principal, RegistryContext, ReplicatedBlob } from '../context.js'
import { exactly } from './publish.js'

/** Members of an older release refuse larger blobs than packages. */
const LARGE_BLOBS_CLUSTER_VERSION = 4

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
  if (sizeBytes !== undefined) checkUploadSize(context, caller, sizeBytes)
  await context.uploads.check(caller, sizeBytes ?? 0)
  using arriving = context.uploads.arrive(caller)
  let trailer: Declared = {}
  async function* chunks() {
    trailer = (yield* source) ?? {}
    await refuseTakenDown(context, digest ?? trailer.digest)
  }
  async function* counted(all: AsyncIterable<Uint8Array>) {
    for await (const chunk of all) {
      checkUploadSize(context, caller, arriving.bytes + chunk.length)
      await context.uploads.check(caller, chunk.length)
      arriving.bytes += chunk.length
      yield chunk
    }
  }
  const check = (info: BlobInfo) => {
    if ((digest ?? trailer.digest) === undefined) throw noHash(info.sizeBytes)
    if (info.sizeBytes === 0) throw empty()
    checkDeclared(info, trailer)
  }
  const body = sizeBytes === undefined ? chunks() : exactly(chunks(), sizeBytes, digest ?? 'the blob')
  // What is declared and no larger than a package counts only once it is stored, because most of it becomes a package at once.
  const isSmall = sizeBytes !== undefined && sizeBytes <= LIMITS.blobBytesMax
  const held = await context.blobs.write(isSmall ? body : counted(body), { ...header, check })
  context.uploads.add(caller, [held])
  return { ...held, index: context.state.status().appliedIndex }
}

/** Call it before the stream ends: then no node gives the file its name. @throws PURGED */
async function refuseTakenDown({ state }: RegistryContext, digest: Digest | undefined): Promise<void> {
  await using view = await state.view({ consistency: 'stale' })
  const refusal = digest && view.takedowns.archiveRefusal(digest)
  if (refusal) throw refusal
}

/** A call from within this process has no caller, and counts as a publisher's. @throws LIMIT_EXCEEDED */
export function checkUploadSize(
  { state }: RegistryContext,
  caller: Principal | undefined,
  sizeBytes: number,
): void {
  const refuse = (bytesMax: number, help: string) => {
    if (sizeBytes <= bytesMax) return
    throw new MarketplaceError({
      reason: 'LIMIT_EXCEEDED',
      field: 'size_bytes',
      message: `the blob has at least ${sizeBytes} bytes, the limit is ${bytesMax}`,
      help,
      details: { limit: String(bytesMax) },
    })
  }
  if (caller !== undefined && !caller.known?.publishes)
    refuse(
      LIMITS.blobBytesMax,
      'a larger one needs a key with the role publisher: log in with one, or split it',
    )
  if (state.applied.clusterVersion < LARGE_BLOBS_CLUSTER_VERSION)
    refuse(LIMITS.blobBytesMax, 'split it, or upgrade all members of the cluster')
  refuse(LIMITS.largeBlobBytesMax, 'split it into smaller blobs')
}

function empty(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'size_bytes',
    message: 'the upload is empty',
    help: 'send at least one byte; to publish a version without content, call Register without a content hash',
  })
}

function noHash(received: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'UPLOAD_INCOMPLETE',
    field: 'content_hash',
    message: `the upload ended after ${received} bytes without naming its hash`,
    help: 'send it again, with content_hash in the header or in a trailer',
  })
}
