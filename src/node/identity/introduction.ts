import { Encoder } from '../../model/codec.js'
import { decodeMemberMessage } from '../../model/member-message.js'
import type { NodeId } from '../../model/node-id.js'
import { decodeConfiguration, encodeConfiguration } from '../../raft/configuration.js'
import type { Raft } from '../../raft/raft.js'
import type { PeerTransport } from '../../rpc/peer-transport.js'
import { type Clock, pause } from '../../runtime/clock.js'
import type { FolderAdmission } from './folder-admission.js'
import { isStarting, type MemberList, membersOf } from './member-list.js'

const PROCEDURE = 'members.introduce'
const CALL_MS = 1_500
const AGAIN_MS = 1_000

/**
 * Tells each connected member who the members are now. While that member was off, all members that it knows may have
 * been replaced. It then waits until its start is confirmed, and knows no node to ask.
 */
export class Introductions {
  readonly #connected = new Set<NodeId>()
  /** Log index of the newest configuration that each member was told since it connected. */
  readonly #told = new Map<NodeId, number>()
  readonly #telling = new Set<NodeId>()
  #stopped = false

  constructor(
    private readonly parts: { readonly raft: Raft; readonly transport: PeerTransport; readonly clock: Clock },
  ) {}

  onConnection(peer: NodeId, connected: boolean): void {
    this.#told.delete(peer)
    if (connected) this.#connected.add(peer)
    else this.#connected.delete(peer)
    if (connected) void this.#tell(peer)
  }

  /** Called when the members may have changed, and when this node starts: some members may be connected already. */
  follow(): void {
    for (const { id } of membersOf(this.parts.raft.status().configuration)) {
      if (id !== this.parts.raft.status().id) void this.#tell(id)
    }
  }

  stop(): void {
    this.#stopped = true
  }

  async #tell(peer: NodeId): Promise<void> {
    if (this.#telling.has(peer)) return
    this.#telling.add(peer)
    for (let again = true; again && !this.#stopped; ) again = await this.#tellOnce(peer)
    this.#telling.delete(peer)
  }

  /** Returns whether to look again for something to tell. */
  async #tellOnce(peer: NodeId): Promise<boolean> {
    const { raft, transport, clock } = this.parts
    const { configuration, configurationIndex: index, commit } = raft.status()
    // Another call follows once the configuration is settled.
    if (index === 0 || index > commit || configuration.outgoing.length > 0) return false
    if (this.#told.get(peer) === index || !membersOf(configuration).some(({ id }) => id === peer))
      return false
    const header = new Encoder().uint(index).bytes(encodeConfiguration(configuration)).finish()
    try {
      await transport.call(peer, PROCEDURE, { header }, { deadlineMs: CALL_MS })
      this.#told.set(peer, index)
    } catch (error) {
      // A member that is not connected is told when it connects.
      if (!this.#connected.has(peer) && !isStarting(error)) return false
      await pause(clock, AGAIN_MS)
    }
    return true
  }
}

export interface IntroducedParts {
  readonly transport: PeerTransport
  readonly members: MemberList
  readonly admission: FolderAdmission
}

/**
 * Accepts a later configuration than this node's log has, from a member that it knows or that has a proof. Its members may then
 * connect. If a folder that was in use before waits for confirmation, they are shown it too.
 */
export function awaitIntroduction({ transport, members, admission }: IntroducedParts): void {
  transport.serve(PROCEDURE, async (from, call) => {
    const { configuration, index } = decodeMemberMessage(PROCEDURE, call.header, (input) => ({
      index: input.uint(),
      configuration: decodeConfiguration(input.bytes()),
    }))
    if (!admission.over && !members.leftOut && members.hear(from, configuration, index)) {
      transport.setPeers(members.peers)
      if (admission.waits) admission.introduce(members.heard)
    }
    return { header: new Uint8Array() }
  })
}
