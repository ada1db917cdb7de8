import type { BlobRange, BlobStore, OpenedBlob } from '../../blob/blob-store.js'
import { pieces } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import { LIMITS } from '../../model/limit.js'
import { isPending, type Pending, type Received } from './upstream-fetches.js'

type Blobs = Pick<BlobStore, 'read'>

/** Bytes of a file, or what the file is once it is verified. A chunk may be empty. */
export type FilePart = { readonly chunk: Uint8Array } | Pick<Received, 'sha256' | 'sizeBytes'>

/** Yields the unverified bytes of a file while they arrive, then its hash, and then the rest. @throws what ends its fetch */
export async function* partsOfFile(
  blobs: Blobs,
  found: Received | Pending<Received>,
  offset: number,
): AsyncIterable<FilePart> {
  let at = offset
  if (isPending(found))
    for await (const chunk of found.read(offset)) {
      at += chunk.length
      yield { chunk }
    }
  const file = isPending<Received>(found) ? await found.finished() : found
  yield { sha256: file.sha256, sizeBytes: file.sizeBytes }
  for await (const chunk of bytesOf(blobs, file, at === 0 ? undefined : { offset: at })) yield { chunk }
}

/** Lets a download by digest read a file that is not stored yet. A range waits until the file is verified. */
export function asBlobStore(
  blobs: Blobs,
  digest: Digest,
  found: Received | Pending<Received>,
): Pick<BlobStore, 'info' | 'read'> {
  const verified = async () => (isPending<Received>(found) ? found.finished() : found)
  const info = async () => ({ digest, sizeBytes: found.sizeBytes ?? (await verified()).sizeBytes })
  async function* body(range: BlobRange | undefined): OpenedBlob['body'] {
    if (range !== undefined) return yield* bytesOf(blobs, await verified(), range)
    for await (const part of partsOfFile(blobs, found, 0))
      if ('chunk' in part && part.chunk.length > 0) yield part.chunk
  }
  return { info, read: async (_, range) => ({ info: await info(), body: body(range) }) }
}

async function* bytesOf(
  blobs: Blobs,
  { sha256, sizeBytes, archive }: Received,
  range: BlobRange | undefined,
): AsyncIterable<Uint8Array> {
  const { offset = 0, lengthBytes = sizeBytes - offset } = range ?? {}
  if (offset >= sizeBytes) return
  if (archive === undefined) yield* (await blobs.read(sha256, range)).body
  else yield* pieces(archive.subarray(offset, offset + lengthBytes), LIMITS.chunkBytesMin)
}
