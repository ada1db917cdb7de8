import type { ApprovedMember } from '../../access/approved-members.js'
import { MarketplaceError } from '../../model/error.js'
import type { RaftStatus } from '../../raft/raft.js'
import type { Timer } from '../../runtime/clock.js'
import type { Node } from '../node.js'
import type { NodeParts } from '../node-parts.js'
import type { MembershipChanger } from './membership-changer.js'
import { describeRequest, type MembershipRequest } from './membership-request.js'

/** Each write waits for a majority. Further invited nodes stay learners, as spares. */
export const AUTOPILOT_VOTERS_MAX = 7
const LOOK_MS = 250
/** After this time, the leader looks again at which nodes are there. */
const CHANGE_MS = 3_000

/**
 * Returns the next change for nodes that joined by invitation. Each becomes a learner at once. They become voters so that the number of
 * voters stays or becomes odd: two at a time, or one for a voter that was removed.
 */
export function autopilotStep(
  approved: readonly ApprovedMember[],
  { configuration, peers }: Pick<RaftStatus, 'configuration' | 'peers'>,
): MembershipRequest | undefined {
  const { voters, learners, outgoing } = configuration
  if (outgoing.length > 0) return undefined
  const invited = approved.filter(({ publicKey }) => publicKey !== undefined)
  const missing = invited.find(({ id }) => ![...voters, ...learners].some((member) => member.id === id))
  if (missing !== undefined)
    return { type: 'add', member: { id: missing.id, address: missing.address }, move: false, unseen: false }
  const [first, second] = invited.filter(
    ({ id }) =>
      learners.some((learner) => learner.id === id) &&
      peers.some((peer) => peer.id === id && peer.recentActive),
  )
  if (first === undefined || voters.length >= AUTOPILOT_VOTERS_MAX) return undefined
  const promote = { type: 'promote', id: first.id, replacing: undefined } as const
  if (voters.length % 2 === 0) return promote
  return second && { ...promote, together: second.id }
}

export interface AutopilotParts extends Pick<NodeParts, 'clock' | 'logger'> {
  readonly node: Pick<Node, 'status' | 'applied' | 'onLanded'>
  readonly membership: Pick<MembershipChanger, 'changeHere'>
}

/**
 * Makes the changes of {@link autopilotStep} while this node leads. A promotion waits until its nodes have caught up.
 * It looks after new entries, and repeatedly only while an invited node is no voter, so that it does not wake an idle node.
 */
export class Autopilot implements AsyncDisposable {
  #timer: Timer | undefined
  #stopListening: (() => void) | undefined
  #isStopped = false
  #trouble = ''

  constructor(private readonly parts: AutopilotParts) {}

  start(): void {
    this.#stopListening = this.parts.node.onLanded(() => this.#lookSoon())
    this.#lookSoon()
  }

  /** A change in progress ends when the node stops. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true
    this.#stopListening?.()
    this.#timer?.cancel()
  }

  #lookSoon(): void {
    if (this.#isStopped) return
    this.#timer ??= this.parts.clock.after(LOOK_MS, async () => {
      try {
        await this.#look()
      } finally {
        this.#timer = undefined
        if (this.#isAnyWaiting()) this.#lookSoon()
      }
    })
  }

  #isAnyWaiting(): boolean {
    const { node } = this.parts
    if (this.#isStopped) return false
    const { voters } = node.status().raft.configuration
    const isVoter = (id: string) => voters.some((voter) => voter.id === id)
    return (node.applied.access?.members ?? []).some(
      ({ id, publicKey }) => publicKey !== undefined && !isVoter(id),
    )
  }

  async #look(): Promise<void> {
    const { node, membership, logger } = this.parts
    const { role, raft } = node.status()
    const request = role === 'leader' ? autopilotStep(node.applied.access?.members ?? [], raft) : undefined
    if (request === undefined) return
    const change = describeRequest(request)
    try {
      await membership.changeHere(request, CHANGE_MS)
      logger.info({ change }, 'changed the members for invited nodes')
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      const trouble = `${change} ${error.reason}`
      const level = error.reason === 'NOT_CAUGHT_UP' ? 'info' : 'warn'
      if (trouble !== this.#trouble)
        logger[level]({ change, why: error.message }, 'an invited node has to wait')
      this.#trouble = trouble
    }
  }
}
