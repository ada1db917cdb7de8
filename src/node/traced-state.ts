import type { Command } from '../model/command.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import type { Tracer } from '../runtime/tracer.js'
import type { StateView } from '../state/state-view.js'
import type { NodeStatus } from './node-status.js'
import type { Applied, Flush, ReplicatedState, ViewOptions } from './replicated-state.js'

/** Records how long calls wait for the replicated state: to write to it, and until they may read it. */
export class TracedState implements ReplicatedState {
  constructor(
    private readonly state: ReplicatedState,
    private readonly tracer: Tracer,
  ) {}

  propose(command: Command, options?: { readonly deadlineMs?: number | undefined }): Promise<Applied> {
    const facts = { name: 'commit', attributes: { 'ggen.command': command.type } }
    return this.tracer.step(facts, () => this.state.propose(command, options))
  }

  view(options: ViewOptions = {}): Promise<StateView> {
    // This does not wait for anything.
    if (options.consistency === 'stale' && options.minIndex === undefined) return this.state.view(options)
    return this.tracer.step({ name: 'read' }, () => this.state.view(options))
  }

  get nodeId(): NodeId {
    return this.state.nodeId
  }

  get clusterId(): ClusterId {
    return this.state.clusterId
  }

  get historyId(): HistoryId {
    return this.state.historyId
  }

  get applied(): ReplicatedState['applied'] {
    return this.state.applied
  }

  voterSets(): readonly (readonly NodeId[])[] {
    return this.state.voterSets()
  }

  status(): NodeStatus {
    return this.state.status()
  }

  onLanded(listener: (flush: Flush) => void): () => void {
    return this.state.onLanded(listener)
  }
}
