import type { Digest } from '../../model/content-hash.js'
import type { CacheKey, ChecksumMismatch } from '../../model/upstream-package.js'
import type { ApplyContext } from '../apply-context.js'
import { keys } from '../key-layout.js'
import type { StateReader } from '../stored-value.js'
import { bodyEncoder, readBody } from '../stored-value.js'

/** The hash of a file that was refused for its checksum, and the log index at which it first had that hash. */
export interface StoredMismatch {
  readonly sha256: Digest
  readonly index: number
}

export function readMismatch(reader: StateReader, id: CacheKey): StoredMismatch | undefined {
  return readBody(reader, keys.upstreamMismatch(id), (input) => ({
    sha256: input.hex(32) as Digest,
    index: input.uint(),
  }))
}

/** Other bytes get a new index, so that no earlier rule accepts them. */
export function writeMismatch({ writer, index }: ApplyContext, mismatch: ChecksumMismatch): void {
  if (readMismatch(writer, mismatch)?.sha256 === mismatch.sha256) return
  writer.put(keys.upstreamMismatch(mismatch), bodyEncoder().hex(mismatch.sha256, 32).uint(index).view())
}
