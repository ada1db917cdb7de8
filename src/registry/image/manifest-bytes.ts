import type { BlobRange } from '../../blob/blob-store.js'
import type { Digest } from '../../model/content-hash.js'
import type { RegistryContext } from '../context.js'

/** Reads a blob, or a range of one, that is known to be small. @throws BLOB_NOT_FOUND, BLOB_CORRUPT, UNREACHABLE */
export async function readWhole(
  { blobs }: Pick<RegistryContext, 'blobs'>,
  digest: Digest,
  range?: BlobRange,
): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  for await (const chunk of (await blobs.read(digest, range)).body) chunks.push(chunk)
  return Buffer.concat(chunks)
}
