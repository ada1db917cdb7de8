import { bytesToHex } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import { decodeBlobReference } from '../blob/blob-references.js'
import { ranges, TABLE } from '../key-layout.js'
import type { ReferencedBlob } from '../state-view.js'
import { decodeBody, unseal } from '../stored-value.js'
import { checkedPairs } from './snapshot.js'
import type { SnapshotHeader } from './snapshot-header.js'

/**
 * Yields the blobs that a streamed state refers to, by ascending digest, and returns the header once the whole stream
 * is checked. Until then, the caller must not rely on what was yielded.
 * @param onTakenDown gets the files of takedowns. Other versions may refer to some of them
 * @throws STATE_CORRUPT, VERSION_UNSUPPORTED
 */
export async function* blobsInSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  onTakenDown?: (digest: Digest) => void,
): AsyncGenerator<ReferencedBlob, SnapshotHeader> {
  const takedowns = ranges.blobTakedowns().from
  const pairs = checkedPairs(chunks)
  for (;;) {
    const next = await pairs.next()
    if (next.done === true) return next.value.header
    for (const operation of next.value) {
      if (takedowns.every((byte, at) => operation.key[at] === byte))
        onTakenDown?.(bytesToHex(operation.key.subarray(takedowns.length)) as Digest)
      if (operation.type !== 'put' || operation.key[0] !== TABLE.blob) continue
      const body = unseal(operation.key, operation.value)
      const { sizeBytes, isCopied } = decodeBody(operation.key, body, decodeBlobReference)
      yield {
        digest: bytesToHex(operation.key.subarray(1)) as Digest,
        sizeBytes: sizeBytes || undefined,
        isCopied,
      }
    }
  }
}
