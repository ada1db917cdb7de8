import type { NodeId } from '../model/node-id.js'
import { decodeConfiguration, type Member } from '../raft/configuration.js'
import type { RaftStatus } from '../raft/raft.js'
import type { Timer } from '../runtime/clock.js'
import { Introductions } from './identity/introduction.js'
import type { NodeParts } from './node-parts.js'

export type MemberConnectionsParts = Pick<NodeParts, 'raft' | 'members' | 'transport' | 'clock' | 'onMembers'>

/** Updates the member list and the connections to the members whenever the configuration in force changes. */
export class MemberConnections {
  /**
   * Nodes that the configuration in force has removed, but that still need a connection. They keep it until that
   * configuration is committed: a leader that removes itself gets the acknowledgements over it. After that, they keep it
   * as long as this node replicates to them.
   */
  #leaving: readonly Member[] = []
  #farewell: Timer | undefined
  readonly #introductions: Introductions

  constructor(private readonly parts: MemberConnectionsParts) {
    this.#introductions = new Introductions(parts)
  }

  follow(): void {
    const { raft, members, transport, onMembers } = this.parts
    const before = members.others
    const { configuration, configurationIndex, commit, peers } = raft.status()
    if (configurationIndex > commit) {
      const { configuration: bytes } = raft.markAt(commit)
      if (bytes.length > 0) members.follow(decodeConfiguration(bytes), commit, true)
    }
    members.follow(configuration, configurationIndex, configurationIndex <= commit)
    const gone = before.filter(({ id }) => !members.others.some((member) => member.id === id))
    const leaving = [...this.#leaving.filter(({ id }) => !gone.some((member) => member.id === id)), ...gone]
    const committed = configurationIndex <= commit
    this.#leaving = leaving.filter(
      ({ id }) => (!committed || isPeer(id, peers)) && !members.others.some((member) => member.id === id),
    )
    transport.setPeers([...this.#leaving, ...members.peers])
    onMembers?.()
    this.#introductions.follow()
  }

  onConnection(peer: NodeId, connected: boolean): void {
    this.#introductions.onConnection(peer, connected)
  }

  /** Closes all connections of a removed node, after a delay in which its last messages can still be sent. */
  partWithAll(afterMs: number): void {
    const { clock, transport } = this.parts
    this.#farewell = clock.after(afterMs, () => transport.setPeers([]))
  }

  stop(): void {
    this.#farewell?.cancel()
    this.#introductions.stop()
  }
}

function isPeer(id: NodeId, peers: RaftStatus['peers']): boolean {
  return peers.some((peer) => peer.id === id)
}
