import type { AccessContext, AccessSettings } from '../access/access-store.js'
import type { Configuration } from '../raft/configuration.js'
import { StateAccessReader } from './access/state-access-store.js'
import type { AppliedChanges } from './change-feed.js'
import type { Counters, StateSettings } from './meta.js'
import type { StateWriter } from './stored-value.js'
import type { TreeAppender } from './transparency/tree-store.js'

/** Everything that applying one entry may use. Time is log time, and nothing here is local to this node. */
export interface ApplyContext {
  readonly writer: StateWriter
  readonly counters: Counters
  readonly settings: StateSettings
  /** From the last configuration entry at or below this index. */
  readonly configuration: Configuration | undefined
  readonly index: number
  /** The cluster version at this index. */
  readonly clusterVersion: number
  /** Undefined if nobody has claimed the registry. */
  readonly access: AccessSettings | undefined
  /** Gets a leaf for every accepted change, from the cluster version that has it. */
  readonly tree: TreeAppender
  /** Gets what is appended to the change feed. Only this node's own followers of the state read it. */
  readonly changes: AppliedChanges[]
}

/** What decisions about access depend on, at this index. */
export function accessFacts({ writer, access, counters, clusterVersion }: ApplyContext): AccessContext {
  return {
    book: new StateAccessReader(writer, access),
    nowMs: counters.logTimeMs,
    storedAtVersion: clusterVersion,
  }
}
