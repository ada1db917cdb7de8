import { defined } from '../model/assert.js'
import { CLUSTER_VERSION, type Command } from '../model/command.js'
import { encodeCommand } from '../model/command-codec.js'
import { MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { type Configuration, encodeConfiguration } from '../raft/configuration.js'
import type { Entry, EntryType } from '../raft/entry.js'
import type { Clock } from '../runtime/clock.js'
import type { KeyValueStore } from '../state/key-value-store.js'
import { StateMachine, type StateMachineOptions } from '../state/state-machine.js'
import { StateView } from '../state/state-view.js'
import { raiseTo } from './identity/cluster-version.js'
import type { NodeStatus } from './node-status.js'
import type { Applied, Flush, ReplicatedState, ViewOptions } from './replicated-state.js'
import { soleStatus } from './sole-status.js'

export interface SoleStateOptions {
  /** Ids of a new registry. An existing one keeps its own. */
  readonly clusterId: ClusterId
  readonly historyId: HistoryId
  readonly nodeId: NodeId
  readonly store: KeyValueStore
  readonly clock: Clock
  readonly machine?: StateMachineOptions
}

/**
 * Runs the real state machine without a log or consensus. Each command is applied at once, and is as durable as the store.
 * Used for registries in memory, and in the store of a plugin.
 */
export class MemoryState implements ReplicatedState {
  readonly #listeners = new Set<(flush: Flush) => void>()

  protected constructor(
    private readonly options: SoleStateOptions,
    private readonly machine: StateMachine,
  ) {}

  static async open(options: SoleStateOptions): Promise<MemoryState> {
    return new MemoryState(options, await MemoryState.begin(options))
  }

  /** Opens the state machine. To an empty one, it applies the configuration, which names the cluster and its one member, and the newest cluster version. */
  protected static async begin(options: SoleStateOptions): Promise<StateMachine> {
    const machine = await StateMachine.open(options.store, options.machine)
    if (machine.appliedIndex > 0) return machine
    const moment = { term: 1, stampMs: options.clock.wallMs() }
    const entries: readonly Entry[] = [
      { ...moment, index: 1, type: 'configuration', payload: encodeConfiguration(configurationOf(options)) },
      { ...moment, index: 2, type: 'command', payload: raiseTo(CLUSTER_VERSION) },
    ]
    await machine.land(machine.apply(entries))
    return machine
  }

  get nodeId(): NodeId {
    return this.options.nodeId
  }

  get clusterId(): ClusterId {
    return this.#configuration.clusterId
  }

  get historyId(): HistoryId {
    return this.#configuration.historyId
  }

  get #configuration(): Configuration {
    return defined(this.machine.configuration, 'the first entry')
  }

  async propose(command: Command): Promise<Applied> {
    const { result, index } = await this.#apply('command', encodeCommand(command))
    return { result: defined(result, 'result of a command'), index }
  }

  async view(options: ViewOptions = {}): Promise<StateView> {
    const minIndex = options.minIndex ?? 0
    if (minIndex > this.machine.landedIndex) {
      throw new MarketplaceError({
        reason: 'INDEX_NOT_REACHED',
        field: 'min_index',
        message: `this registry has applied index ${this.machine.landedIndex}, but min_index is ${minIndex}`,
        help: 'try again later, or ask for a lower index',
      })
    }
    return StateView.open(this.options.store)
  }

  voterSets(): readonly (readonly NodeId[])[] {
    return [[this.nodeId]]
  }

  get applied(): StateMachine {
    return this.machine
  }

  status(): NodeStatus {
    return soleStatus(this.nodeId, this.machine.landedIndex, this.#configuration)
  }

  onLanded(listener: (flush: Flush) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  async #apply(type: EntryType, payload: Uint8Array) {
    const { machine } = this
    const index = machine.appliedIndex + 1
    // A state that was moved here has the terms of its former log.
    const term = Math.max(machine.appliedTerm, 1)
    const entry: Entry = { term, index, type, stampMs: this.options.clock.wallMs(), payload }
    const group = machine.apply([entry])
    await machine.land(group)
    const flush = { after: index - 1, through: index, changes: group.changes }
    for (const listener of this.#listeners) listener(flush)
    return defined(group.results[0], 'result of an entry')
  }
}

function configurationOf({ clusterId, historyId, nodeId }: SoleStateOptions): Configuration {
  return {
    clusterId,
    historyId,
    voters: [{ id: nodeId, address: 'local:0' }],
    outgoing: [],
    learners: [],
  }
}
