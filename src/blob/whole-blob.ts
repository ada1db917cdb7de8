import { hash } from 'node:crypto'
import { concatBytes } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import { checkArrived, checkGrowth, type Expectation } from './blob-error.js'
import type { BlobInfo } from './blob-store.js'

/**
 * Collects a blob in memory of its own.
 * @throws SIZE_MISMATCH or LIMIT_EXCEEDED as soon as too much arrives; HASH_MISMATCH
 */
export async function wholeBlob(
  source: AsyncIterable<Uint8Array>,
  expect: Expectation,
): Promise<{ readonly info: BlobInfo; readonly bytes: Uint8Array }> {
  const chunks: Uint8Array[] = []
  let sizeBytes = 0
  for await (const chunk of source) {
    sizeBytes += chunk.length
    checkGrowth(sizeBytes, expect)
    chunks.push(chunk)
  }
  const bytes = concatBytes(chunks)
  const info: BlobInfo = { digest: hash('sha256', bytes, 'hex') as Digest, sizeBytes }
  checkArrived(info, expect)
  return { info, bytes }
}
