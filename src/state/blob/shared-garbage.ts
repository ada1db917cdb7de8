import { bytesToHex, type Decoder } from '../../model/codec.js'
import type { CollectCommand, RequestId } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import { LIMITS } from '../../model/limit.js'
import type { ApplyContext } from '../apply-context.js'
import { type CommandResult, type RefusedResult, refused } from '../command-result.js'
import { keys, TABLE, ranges as tables } from '../key-layout.js'
import type { RangeReader } from '../range-reader.js'
import { bodyEncoder, decodeBody, readBody, type StateReader } from '../stored-value.js'
import { readBlobTakedown } from '../takedown/takedowns.js'
import { readBlobReference } from './blob-references.js'

const STAGES = ['unused', 'leaving', 'gone'] as const

/** If a node fails while it deletes a blob that was taken down, another one may go on after this long, not after a day. */
export const TAKEDOWN_LEAVING_MS = 5 * 60_000

/**
 * How far a blob without references has come, in a store that all nodes share. `unused`: it stays for the length of a lease. `leaving`: it is
 * being deleted, and no version may refer to it. `gone`: it was deleted. What was uploaded before that does not count.
 */
export interface Unused {
  readonly stage: (typeof STAGES)[number]
  /** Log time at which it came to this stage. */
  readonly sinceMs: number
  /** For one that is leaving: the command that made it so. Only its node deletes the blob, or after a day the node of a later command. */
  readonly by?: RequestId | undefined
}

/** Lets each of the blobs take its next step if it may. One that was taken down begins to leave at once. A repeated command changes nothing. */
export function applyCollect(context: ApplyContext, command: CollectCommand): CommandResult {
  for (const digest of command.digests) advance(context, digest, command)
  return { type: 'ticked' }
}

export function readUnused(reader: StateReader, digest: Digest): Unused | undefined {
  return readBody(reader, keys.unusedBlob(digest), decodeUnused)
}

function decodeUnused(input: Decoder): Unused {
  const stage = STAGES[input.byte()] ?? 'gone'
  const sinceMs = input.uint()
  return stage === 'leaving' ? { stage, sinceMs, by: input.hex(16) as RequestId } : { stage, sinceMs }
}

/** Lists what came to its last stages long ago: it can be forgotten, or the node that was deleting it has failed. */
export async function listLeft(ranges: RangeReader, untilMs: number): Promise<readonly Digest[]> {
  const all = await ranges.list(tables.table(TABLE.unusedBlob), (key, body) => ({
    digest: bytesToHex(key.subarray(1)) as Digest,
    ...decodeBody(key, body, decodeUnused),
  }))
  return all.flatMap(({ digest, stage, sinceMs }) => (stage !== 'unused' && sinceMs <= untilMs ? digest : []))
}

/** Refuses a version whose blobs are being deleted, or were deleted after their upload had begun. */
export function checkNotCollected(
  { writer }: Pick<ApplyContext, 'writer'>,
  digests: readonly Digest[],
  leaseEndMs: number,
): RefusedResult | undefined {
  const uploadedMs = leaseEndMs - LIMITS.blobLeaseMs
  const lost = digests.find((digest) => {
    const unused = readUnused(writer, digest)
    return unused?.stage === 'leaving' || (unused?.stage === 'gone' && uploadedMs <= unused.sinceMs)
  })
  if (lost === undefined) return undefined
  return refused({
    reason: 'BLOB_MISSING',
    field: 'holders',
    message: `${lost} was unused for a long time, and is being removed`,
    help: 'upload the package again later',
  })
}

function advance(
  { writer, counters }: ApplyContext,
  digest: Digest,
  { deleted, requestId }: CollectCommand,
): void {
  const key = keys.unusedBlob(digest)
  const before = readUnused(writer, digest)
  const isUsed = readBlobReference(writer, digest) !== undefined
  const isOld = before !== undefined && before.sinceMs + LIMITS.blobLeaseMs <= counters.logTimeMs
  const enter = (stage: Unused['stage']) => {
    const out = bodyEncoder().byte(STAGES.indexOf(stage)).uint(counters.logTimeMs)
    writer.put(key, (stage === 'leaving' ? out.hex(requestId, 16) : out).view())
  }
  if (deleted) {
    if (before?.stage === 'leaving' && before.by === requestId) enter('gone')
  } else if (before?.stage === 'gone' && isOld) writer.delete(key)
  else if (!isUsed && readBlobTakedown(writer, digest) !== undefined) {
    if (before?.stage !== 'leaving' || before.sinceMs + TAKEDOWN_LEAVING_MS <= counters.logTimeMs)
      enter('leaving')
  } else if (before === undefined) {
    if (!isUsed) enter('unused')
  } else if (before.stage === 'unused') {
    if (isUsed) writer.delete(key)
    else if (isOld) enter('leaving')
  } else if (isOld) enter('leaving')
}
