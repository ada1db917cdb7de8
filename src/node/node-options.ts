import { APPLIER_DEFAULTS, type ApplierOptions } from './applier.js'
import { FOLDER_ADMISSION_DEFAULTS, type FolderAdmissionOptions } from './identity/folder-admission.js'
import { READ_BARRIER_DEFAULTS, type ReadBarrierOptions } from './read-barrier.js'
import { SNAPSHOT_TRANSFER_DEFAULTS, type SnapshotTransferOptions } from './snapshot/snapshot-options.js'
import { STATE_CONFIRMATION_DEFAULTS, type StateConfirmationOptions } from './snapshot/state-confirmation.js'
import { PROPOSAL_QUEUE_DEFAULTS, type ProposalQueueOptions } from './write/proposal-queue.js'

/** Settings of one node. They may differ between nodes, except for the timing, which should be the same on all. */
export interface NodeOptions {
  /** Length of one tick of the core. */
  readonly tickMs: number
  /** An election timeout is drawn at random: more than this many ticks, and less than twice as many. */
  readonly electionTicks: number
  readonly heartbeatTicks: number
  /** Whether a leader reads under a lease (see {@link ./lease-clock.js!LeaseClock}). Must be the same on all members. */
  readonly readLease: boolean
  /** Preference for this node as leader, 1 to 10. Each step below 10 adds half an election timeout to its election timer. */
  readonly priority: number
  /** The log is compacted when it is longer than its tail by more than `compactEntries` or `compactBytes`. */
  readonly compactEntries: number
  readonly compactBytes: number
  /** The tail that a compaction keeps for slow followers: at most this many entries and bytes. */
  readonly tailEntries: number
  readonly tailBytes: number
  /** How far a leader's clock may be from the majority's before the leader refuses to stamp entries. */
  readonly clockSkewMaxMs: number
  /** How often members send each other their clocks and state hashes. */
  readonly clockGossipMs: number
  /** How long the members' state hashes may differ without a majority for one of them. Then the differing members stop. */
  readonly hashGraceMs: number
  /** How long a stopping leader waits for its successor. */
  readonly handoverMs: number
  /** How often the files of the state are checked for damage. */
  readonly stateCheckMs: number
  readonly admission: FolderAdmissionOptions
  readonly proposals: ProposalQueueOptions
  readonly reads: ReadBarrierOptions
  readonly apply: ApplierOptions
  readonly snapshots: SnapshotTransferOptions
  readonly confirmation: StateConfirmationOptions
}

export const NODE_DEFAULTS: NodeOptions = {
  tickMs: 50,
  electionTicks: 8,
  heartbeatTicks: 2,
  readLease: false,
  priority: 10,
  compactEntries: 10_000,
  compactBytes: 32 * 1024 * 1024,
  tailEntries: 10_000,
  tailBytes: 16 * 1024 * 1024,
  clockSkewMaxMs: 60_000,
  clockGossipMs: 5_000,
  hashGraceMs: 30_000,
  handoverMs: 1_000,
  stateCheckMs: 60 * 60_000,
  admission: FOLDER_ADMISSION_DEFAULTS,
  proposals: PROPOSAL_QUEUE_DEFAULTS,
  reads: READ_BARRIER_DEFAULTS,
  apply: APPLIER_DEFAULTS,
  snapshots: SNAPSHOT_TRANSFER_DEFAULTS,
  confirmation: STATE_CONFIRMATION_DEFAULTS,
}
