import { concatBytes } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { Content, PackageStore, StoredContent } from './package-store.js'

/** Reads a whole stream into one array. @throws LIMIT_EXCEEDED above LIMITS.blobBytesMax */
export async function collect(source: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  let sizeBytes = 0
  for await (const chunk of source) {
    sizeBytes += chunk.length
    if (sizeBytes > LIMITS.blobBytesMax)
      throw new MarketplaceError({
        reason: 'LIMIT_EXCEEDED',
        message: `the content has more than ${LIMITS.blobBytesMax} bytes, too many to return at once`,
        help: 'read it as a stream',
      })
    chunks.push(chunk)
  }
  return concatBytes(chunks)
}

/** Wraps bytes in memory as {@link Content}. The caller has already hashed them. */
export function contentOf(bytes: Uint8Array, sha256: Digest): Content {
  return {
    sha256,
    sizeBytes: bytes.length,
    async *read() {
      yield bytes
    },
  }
}

/**
 * Reads content and checks that it has at least the declared size. The receiver must refuse surplus bytes.
 * @throws SIZE_MISMATCH if the content ends early. Sending it again would not help.
 */
export async function* bytesOf(content: Content): AsyncGenerator<Uint8Array, undefined, undefined> {
  const { sha256, sizeBytes } = content
  let given = 0
  for await (const chunk of content.read()) {
    given += chunk.length
    yield chunk
  }
  if (given >= sizeBytes) return
  throw new MarketplaceError({
    reason: 'SIZE_MISMATCH',
    field: 'size_bytes',
    message: `the content ${sha256} ended after ${given} of ${sizeBytes} declared bytes`,
    help: 'declare the actual size of the content; if it is a file, check whether it changed during the upload',
    details: { declared: String(sizeBytes), received: String(given) },
  })
}

/** Implements `copyTo` for every store: pipes the download into the upload, and both verify the bytes. */
export async function copyContent(
  from: PackageStore,
  sha256: Digest,
  target: PackageStore,
): Promise<StoredContent> {
  const { sizeBytes } = await from.metadata(sha256)
  return target.uploadStream({ sha256, sizeBytes, read: () => from.stream({ sha256 }) })
}
