import type { TickCommand } from '../../model/command.js'
import { LIMITS } from '../../model/limit.js'
import type { CommandResult } from '../command-result.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

/** The first cluster version in which garbage can be collected before its time. */
export const END_LEASES_CLUSTER_VERSION = 5

/**
 * Returns the log time up to which leases were ended early, or -1. Nodes remove unreferenced blobs in spite of such leases, and apply
 * accepts nothing that relies on one.
 */
export function readLeasesEndedUntilMs(reader: StateReader): number {
  return readBody(reader, keys.endedLeases(), (input) => input.uint()) ?? -1
}

/** Returns the latest end of a lease that no recent push has taken out. */
export function idleLeaseEndMs(nowMs: number): number {
  return nowMs - LIMITS.recentPushMs + LIMITS.blobLeaseMs
}

/** Ends the leases that a tick names, but never those of recent pushes. An ended lease stays ended, because its blob may be gone. */
export function applyTick(
  writer: StateWriter,
  { endLeasesUntilMs }: TickCommand,
  logTimeMs: number,
): CommandResult {
  if (endLeasesUntilMs === undefined) return { type: 'ticked' }
  const untilMs = Math.min(endLeasesUntilMs, idleLeaseEndMs(logTimeMs))
  if (untilMs > readLeasesEndedUntilMs(writer))
    writer.put(keys.endedLeases(), bodyEncoder().uint(untilMs).view())
  return { type: 'ticked' }
}
