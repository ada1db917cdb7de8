import { LIMITS } from '../model/limit.js'
import type { PeerLimits } from './blob-peers.js'
import type { TeeLimits } from './blob-tee.js'
import type { ReplicationLimits } from './replication.js'

export interface RecipientLimits {
  /**
   * A blob of at least this size is streamed only to as many peers as a majority needs, because more copies at the same
   * time would compete for the network and the processors. The other voters fetch it once the state refers to it.
   */
  readonly fewestFromBytes: number
  /** From this size on, it is streamed to all peers again, because it would take too long to start over with another. */
  readonly allFromBytes: number
  /** If there is no majority this long after the own disk has such a blob, it is sent to the other voters too. */
  readonly stepInMs: number
}

export interface BringLimits {
  /** If no node has named a place for a blob after so long, it is looked for elsewhere too. */
  readonly elsewhereMs: number
}

export type QuorumLimits = PeerLimits & TeeLimits & ReplicationLimits & RecipientLimits & BringLimits

export const QUORUM_LIMITS: QuorumLimits = {
  silenceMs: 5_000,
  storeSilenceMs: 15_000,
  stallMs: 5_000,
  windowBytes: 2 * 1024 * 1024,
  stragglerBytesMax: 16 * 1024 * 1024,
  majorityMs: 10_000,
  brokenCopiesMax: 3,
  retryMinMs: 50,
  retryMaxMs: 1_000,
  fewestFromBytes: 8 * 1024 * 1024,
  allFromBytes: LIMITS.blobBytesMax + 1,
  stepInMs: 1_000,
  elsewhereMs: 500,
}
