import type { MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import type { Raft } from '../raft/raft.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import type { Runtime } from '../runtime/runtime.js'
import type { LogStore } from '../storage/log-store.js'
import type { StateFolders } from '../storage/state-folders.js'
import type { DiskWait } from './disk-wait.js'
import type { MemberList } from './identity/member-list.js'
import type { NodeOptions } from './node-options.js'
import type { StateHolder } from './state-holder.js'
import type { WriteTraces } from './write/write-traces.js'

/** Everything that a node consists of. `openNode` puts it together. */
export interface NodeParts extends Omit<Runtime, 'random'> {
  readonly id: NodeId
  readonly raft: Raft
  readonly log: LogStore
  readonly holder: StateHolder
  readonly folders: StateFolders
  /** The log and the holder wait in it while the disk is full. */
  readonly disk: DiskWait
  readonly transport: PeerTransport
  /** Absent if the node records no traces. */
  readonly traces?: WriteTraces | undefined
  readonly options: NodeOptions
  /** The node updates it whenever the configuration in force changes. */
  readonly members: MemberList
  /** Called after each change of that list. */
  readonly onMembers?: () => void
  /** Ids of the cluster that this node joins. Its own log is empty at first, and may begin in an earlier history. */
  readonly origin?: { readonly clusterId: ClusterId; readonly historyId: HistoryId }
  /** Called once, with the fault that ends this node's part in the cluster. */
  readonly onFault?: (fault: MarketplaceError) => void
}
