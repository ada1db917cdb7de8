import type { Command } from '../model/command.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import type { AppliedChanges } from '../state/change-feed.js'
import type { CommandResult } from '../state/command-result.js'
import type { StateMachine } from '../state/state-machine.js'
import type { StateView } from '../state/state-view.js'
import type { NodeStatus } from './node-status.js'

/** The outcome of a command: its result, which is the same on every replica, and the index of its log entry. */
export interface Applied {
  readonly result: CommandResult
  readonly index: number
}

export interface ViewOptions {
  /** Default `linearizable`. */
  readonly consistency?: 'linearizable' | 'stale' | undefined
  /** The view reflects at least this log index. */
  readonly minIndex?: number | undefined
  /** Longest wait, from now. Default LIMITS.indexWaitMs. */
  readonly deadlineMs?: number | undefined
}

/** Entries that views show from now on. */
export interface Flush {
  /** The index up to which everything was flushed before. */
  readonly after: number
  /** The index up to which everything is flushed now. */
  readonly through: number
  /** All changes between the two. Undefined if a received state was installed: a view has them. */
  readonly changes: readonly AppliedChanges[] | undefined
}

/** The replicated state, as use cases see it. Commands change it, and frozen views read it. */
export interface ReplicatedState {
  readonly nodeId: NodeId
  readonly clusterId: ClusterId
  readonly historyId: HistoryId
  /**
   * Proposes a command here or through the leader. Resolves once this node has applied it; a refusal of the state machine
   * is a result, not an error.
   * @throws NOT_PROPOSED if the command will certainly not be applied, so that a retry is safe; OUTCOME_UNKNOWN if it may
   *   be applied: retry with the same request id; OVERLOADED if too many commands are in flight on this node
   */
  propose(command: Command, options?: { readonly deadlineMs?: number | undefined }): Promise<Applied>
  /**
   * Returns a frozen view of the state. The caller must close it (`await using`).
   * @throws INDEX_NOT_REACHED, NO_LEADER, STATE_CORRUPT
   */
  view(options?: ViewOptions): Promise<StateView>
  /** Voters in force: one list, or two when the configuration is joint. */
  voterSets(): readonly (readonly NodeId[])[]
  /** What the last entry applied here left behind. Views can be a moment older. */
  readonly applied: Pick<StateMachine, 'logTimeMs' | 'access' | 'clusterVersion' | 'rulesIndex'>
  status(): NodeStatus
  /** Calls the listener after each group is flushed. Returns a function that removes it. */
  onLanded(listener: (flush: Flush) => void): () => void
}
