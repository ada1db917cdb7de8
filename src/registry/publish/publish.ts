import type { ContentHash } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { checkBlobSize } from '../../model/metadata-rules.js'
import { formatPackageId } from '../../model/package-id.js'
import { once } from '../../runtime/streams.js'
import type { CallOptions, RegistryContext, ReplicatedBlob } from '../context.js'
import { admitVersion } from './admit-version.js'
import { storeReadme } from './readme.js'
import { blobsOf, proposeVersion, type Registered, type SignedVersion } from './register.js'
import { heldArchive, inspectInPool, storedArchive } from './stored-archive.js'
import { branch } from './tee.js'

/** An archive up to this size is inspected from memory while it is stored. A larger one is read back from the blob store. */
const HELD_BYTES_MAX = 2 * 1024 * 1024

/** A version that is sent together with its content. */
export interface VersionWithContent extends SignedVersion {
  readonly contentHash: ContentHash
  /** Declared size. The content must have exactly this size. */
  readonly sizeBytes: number
}

/**
 * Publishes a version with its content, in three steps: check, store, propose. The header is
 * checked before the first byte of content is read. Then the content is sent to a majority
 * and inspected. A failure leaves at most an unreferenced blob, which is deleted after its lease
 * ends.
 * @throws the errors of `register`; QUOTA_EXCEEDED, HASH_MISMATCH, SIZE_MISMATCH, UPLOAD_INCOMPLETE,
 *   ARCHIVE_INVALID, MANIFEST_MISMATCH, NO_QUORUM
 */
export async function publish(
  context: RegistryContext,
  version: VersionWithContent,
  source: AsyncIterable<Uint8Array>,
  options: CallOptions = {},
): Promise<Registered> {
  checkBlobSize(version.sizeBytes)
  const verdict = await admitVersion(context, version, { ...options, sizeBytes: version.sizeBytes })
  await context.uploads.check(options.caller, version.sizeBytes)
  const storing = storeReadme(context, version.metadata, version.readme, options)
  // A readme that was not sent may be missing. Then no content is read.
  if (version.readme.length === 0) await storing
  const { content, inspected, readme } = await storeContent(context, version, source, storing, options)
  return proposeVersion(context, version, verdict, inspected, blobsOf(content, readme), options)
}

/** Does the same with content that came in one message with the version. @throws LIMIT_EXCEEDED; the errors of {@link publish} */
export async function publishWhole(
  context: RegistryContext,
  version: Omit<VersionWithContent, 'sizeBytes'>,
  content: Uint8Array,
  options: CallOptions,
): Promise<Registered> {
  const sizeBytes = content.length
  if (sizeBytes <= LIMITS.inlineFileBytesMax)
    return publish(context, { ...version, sizeBytes }, once(content), options)
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'content',
    message: `the content has ${sizeBytes} bytes, the limit is ${LIMITS.inlineFileBytesMax}`,
    help: 'send it with Publish',
  })
}

/** Sends the content to a majority and inspects it. The readme is stored meanwhile. */
async function storeContent(
  context: RegistryContext,
  version: VersionWithContent,
  source: AsyncIterable<Uint8Array>,
  storingReadme: Promise<ReplicatedBlob | undefined>,
  options: CallOptions,
) {
  const { metadata, contentHash, sizeBytes } = version
  const { first, second, fail } = branch(exactly(source, sizeBytes, formatPackageId(metadata.id)))
  const { digest } = contentHash
  const stored = context.blobs.write(first, { digest, sizeBytes }).then((blob) => {
    context.uploads.add(options.caller, [blob])
    return blob
  })
  const receive = async () => {
    if (sizeBytes <= HELD_BYTES_MAX) return heldArchive(second)
    for await (const _chunk of second);
    await stored
    return storedArchive(context.blobs, { sha256: digest, sizeBytes })
  }
  const inspecting = receive().then((archive) => inspectInPool(context, archive, version, options))
  const [content, inspected, readme] = await Promise.all([
    failing(stored, fail),
    failing(inspecting, fail),
    failing(storingReadme, fail),
  ])
  return { content, inspected, readme }
}

/**
 * Passes the source on, and checks that it has exactly the declared size.
 * @throws SIZE_MISMATCH as soon as it is longer; UPLOAD_INCOMPLETE if it ends early
 */
export async function* exactly(
  source: AsyncIterable<Uint8Array>,
  sizeBytes: number,
  what: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  let received = 0
  for await (const chunk of source) {
    received += chunk.length
    if (received > sizeBytes) {
      throw new MarketplaceError({
        reason: 'SIZE_MISMATCH',
        field: 'size_bytes',
        message: `${what}: the upload has more than the declared ${sizeBytes} bytes`,
        help: 'set size_bytes to the exact size of the content',
        details: { declared: String(sizeBytes) },
      })
    }
    if (chunk.length > 0) yield chunk
  }
  if (received < sizeBytes) throw uploadIncomplete(what, received, sizeBytes)
}

/** Returns the error for a stream that ended or broke before all declared bytes arrived. */
export function uploadIncomplete(what: string, received: number, sizeBytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'UPLOAD_INCOMPLETE',
    field: 'chunk',
    message: `${what}: the upload ended after ${received} of ${sizeBytes} declared bytes`,
    help: 'nothing was published. Send it again from the start, with the same request id',
    details: { received: String(received), declared: String(sizeBytes) },
  })
}

/**
 * Waits for one reader of the stream. If it fails, the other reader fails too, so that both end.
 */
async function failing<T>(work: Promise<T>, fail: (error: unknown) => void): Promise<T> {
  try {
    return await work
  } catch (error) {
    fail(error)
    throw error
  }
}
