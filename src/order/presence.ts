import type { NodeId } from '../model/node-id.js'
import { quietly } from '../model/quietly.js'
import type { Clock, Timer } from '../runtime/clock.js'
import type { Logger } from '../runtime/logger.js'
import type { CommandOrder } from './command-order.js'

const CHECK_IN_MS = 5_000
/** A node that was not seen for this long does no duties. */
const HERE_MS = 20_000
/** A node that is away for longer does not hold back new kinds of commands. */
const REMEMBERED_MS = 24 * 3_600_000

/** What a node tells the others about itself. */
export interface NodeFacts {
  /** The newest cluster version that its build supports. */
  readonly version: number
  readonly build?: string | undefined
  /** How far its copy of the state is. */
  readonly index?: number | undefined
  /** Where clients reach it. */
  readonly address?: string | undefined
}

export interface PresentNode extends Partial<NodeFacts> {
  readonly id: NodeId
  readonly isHere: boolean
}

/** Follows which nodes share an order. The first of those that are here does the duties that one node is enough for. */
export class Presence {
  #nodes: readonly PresentNode[] = []
  #timer: Timer | undefined
  #stopped = false

  constructor(
    private readonly id: NodeId,
    private readonly facts: () => NodeFacts,
    private readonly order: Pick<CommandOrder, 'checkIn'>,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  /** All nodes that were seen within a day, ordered by id. */
  get nodes(): readonly PresentNode[] {
    return this.#nodes
  }

  /** The node that does the duties. Undefined before the first check-in. */
  get first(): NodeId | undefined {
    return this.#nodes.find(({ isHere }) => isHere)?.id
  }

  /** The newest cluster version that all of them support. */
  get agreedVersion(): number {
    return Math.min(this.facts().version, ...this.#nodes.map(({ version }) => version ?? 0))
  }

  async checkIn(): Promise<void> {
    const users = await this.order.checkIn(this.id, JSON.stringify(this.facts()), REMEMBERED_MS)
    this.#nodes = users.map((user) => ({
      ...quietly((): Partial<NodeFacts> => JSON.parse(user.facts)),
      id: user.id as NodeId,
      isHere: user.seenAgoMs <= HERE_MS,
    }))
  }

  /** Checks in again and again. */
  start(): void {
    this.#timer = this.clock.after(CHECK_IN_MS, () => {
      this.checkIn()
        .catch((error: unknown) => {
          this.#nodes = []
          this.logger.debug({ error: String(error) }, 'could not check in')
        })
        .finally(() => {
          if (!this.#stopped) this.start()
        })
    })
  }

  stop(): void {
    this.#stopped = true
    this.#timer?.cancel()
  }
}
