import { Encoder } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import { decodeMemberMessage } from '../model/member-message.js'
import type { NodeId } from '../model/node-id.js'
import { USAGE_MS_MAX } from '../model/registry-usage.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import type { GarbageReport } from './garbage-collector.js'

const PROCEDURE = 'blob.compact'
/** Half of the time of the admin's call, so that a silent member does not cost the results of the others. */
const ANSWER_MS_MAX = USAGE_MS_MAX / 2

type GarbageCounts = Omit<GarbageReport, 'nextMs'>

/** The result of a garbage collection on another member. */
export interface MemberGarbage extends GarbageCounts {
  readonly nodeId: NodeId
  /** Why the member did not collect. Empty if it did. */
  readonly failure: string
}

export interface GarbageRelayParts {
  readonly transport: Pick<PeerTransport, 'call' | 'serve'>
  /** Returns the other members, with learners and mirrors. */
  readonly others: () => readonly NodeId[]
  /** Collects on this node, once it has applied that log index. */
  readonly collect: (endedIndex: number) => Promise<GarbageCounts>
}

/** Has the other members collect garbage. An admin behind a load balancer cannot reach them one by one. */
export class GarbageRelay {
  constructor(private readonly parts: GarbageRelayParts) {
    parts.transport.serve(PROCEDURE, async (_from, { header }) => {
      const endedIndex = decodeMemberMessage(PROCEDURE, header, (input) => input.uint())
      const { examined, leased, removed, removedBytes } = await parts.collect(endedIndex)
      return { header: new Encoder().uint(examined).uint(leased).uint(removed).uint(removedBytes).finish() }
    })
  }

  /** @param endedIndex the log entry that has ended leases */
  collectAtOthers(endedIndex: number): Promise<MemberGarbage[]> {
    return Promise.all(this.parts.others().map((nodeId) => this.#collectAt(nodeId, endedIndex)))
  }

  async #collectAt(nodeId: NodeId, endedIndex: number): Promise<MemberGarbage> {
    const header = new Encoder().uint(endedIndex).finish()
    try {
      const reply = await this.parts.transport.call(
        nodeId,
        PROCEDURE,
        { header },
        { deadlineMs: ANSWER_MS_MAX },
      )
      return decodeMemberMessage(PROCEDURE, reply.header, (input) => ({
        nodeId,
        examined: input.uint(),
        leased: input.uint(),
        removed: input.uint(),
        removedBytes: input.uint(),
        failure: '',
      }))
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      return { nodeId, examined: 0, leased: 0, removed: 0, removedBytes: 0, failure: error.message }
    }
  }
}
