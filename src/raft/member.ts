import { extended } from '../model/extended.js'
import type { NodeId } from '../model/node-id.js'
import type { Role } from './effect.js'
import type { HardState } from './entry.js'
import { RaftLog, type RecoveredState } from './log.js'
import type { Message } from './message.js'
import type { CompleteRaftOptions } from './options.js'
import { Outbox } from './outbox.js'

/** A message without the fields that {@link RaftMember} fills in. */
export type Unsigned = Message extends infer Each
  ? Each extends Message
    ? Omit<Each, 'from' | 'term'> & { readonly term?: number }
    : never
  : never

/** The data that a member has in every role: log, term, vote, and the effects to carry out. */
export class RaftMember {
  readonly log: RaftLog
  readonly outbox: Outbox
  term: number
  vote: NodeId | undefined
  /** Term at the start of this process. What the member promised in it before the start is known only from its disk. */
  readonly termAtStart: number
  role: Role = 'follower'
  leader: NodeId | undefined = undefined

  constructor(
    readonly options: CompleteRaftOptions,
    recovered: RecoveredState,
  ) {
    this.log = new RaftLog(recovered)
    this.outbox = new Outbox(recovered.hardState)
    // A state that was fetched at this start may end in a later term than the hard state. This member then enters that term,
    // without a vote, as if it had heard of the term in a message.
    const { term, vote } = recovered.hardState
    this.term = Math.max(term, this.log.lastTerm)
    this.termAtStart = this.term
    this.vote = this.term === term ? (vote as NodeId | undefined) : undefined
  }

  get id(): NodeId {
    return this.options.id
  }

  get hardState(): HardState {
    return { term: this.term, vote: this.vote, commit: this.log.commit }
  }

  /** Sends a message at once. It must promise nothing about this node's disk. */
  send(message: Unsigned): void {
    this.outbox.send(this.#signed(message))
  }

  /** Sends a message once everything that this node holds now is durable. */
  promise(message: Unsigned): void {
    this.outbox.promise(this.#signed(message))
  }

  #signed(message: Unsigned): Message {
    return extended(message, { from: this.id, term: message.term ?? this.term }) as Message
  }
}
