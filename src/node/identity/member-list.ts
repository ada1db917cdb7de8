import { bytesEqual } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import type { HistoryId, NodeId } from '../../model/node-id.js'
import type { Configuration, Member } from '../../raft/configuration.js'
import { MEMBERS_MAX } from '../../raft/membership-change.js'
import { ClusterVersion } from './cluster-version.js'
import { type ProofLink, type ProofScope, verifyProof } from './membership-proof.js'
import type { NodeKeyStore } from './node-key-store.js'
import type { PeerRole } from './peer-access.js'

/** A member, and whether it votes. */
export interface KnownMember extends Member {
  readonly voter: boolean
}

/** From this cluster version, the configuration has the key of each member, and plain text between members has ended. */
export const MEMBER_KEYS_CLUSTER_VERSION = 5

/** What a node knows once its state is open. */
export interface OpenState {
  commitIndex(): number
  /** Returns the key with which a node joined by invitation. */
  invitedKey(id: NodeId): Uint8Array | undefined
}

/** A configuration that is later than the log's. */
interface Introduction {
  readonly from: NodeId
  readonly members: readonly KnownMember[]
  readonly index: number
}

/**
 * The members and their keys, as far as this node knows. Its log decides. Proofs and introductions add members of entries that the log
 * lacks. They expire once the log has these entries, or has removed the member that they come from.
 */
export class MemberList {
  /** The cluster versions that the members' builds support. */
  readonly version: ClusterVersion
  /** The members of the configuration in force. Until the log names this node: those that the cluster reports. */
  #members: readonly KnownMember[] = []
  #index = 0
  /** The members of the last committed configuration. Those that a later one removes may be needed to commit it. */
  #committedMembers: readonly KnownMember[] = []
  #committedIndex = 0
  /** Whether a committed configuration has named this node. A joining node first reads entries from before it was added. */
  #wasMember = false
  #historyId: HistoryId | undefined
  #scope: ProofScope | undefined
  #introduction: Introduction | undefined
  /** The verified proofs of later members. */
  readonly #proofs = new Map<NodeId, readonly ProofLink[]>()
  #state: OpenState | undefined

  /**
   * @param clusterVersionMax the newest cluster version that this build knows; default CLUSTER_VERSION
   * @param keys absent in a registry without a peer port
   */
  constructor(
    readonly self: NodeId,
    clusterVersionMax?: number,
    readonly keys?: NodeKeyStore,
  ) {
    this.version = new ClusterVersion(() => this.others, clusterVersionMax)
  }

  /** Log index of the configuration in force; 0 until the log names this node. Sent in the handshake. */
  get configurationIndex(): number {
    return this.#index
  }

  /** A log index at which the last committed configuration is in force. */
  get committedIndex(): number {
    return this.#committedIndex
  }

  /** Whether this node knows no members yet. */
  get isEmpty(): boolean {
    return this.#members.length === 0
  }

  /** All members except this node, each once. */
  get others(): readonly KnownMember[] {
    return this.#members.filter(({ id }) => id !== this.self)
  }

  /** The other members of a later configuration than the log's. */
  get heard(): readonly KnownMember[] {
    const introduction = this.#introduction
    if (introduction === undefined || introduction.index <= this.#knownIndex) return []
    if (!this.#mayIntroduce(introduction.from)) return []
    return introduction.members.filter(({ id }) => id !== this.self)
  }

  /** The nodes to keep connections to, each once with its newest address. */
  get peers(): readonly KnownMember[] {
    const all = [...this.#committedMembers, ...this.#members, ...this.heard]
    const newest = new Map(all.map((member) => [member.id, member]))
    newest.delete(this.self)
    return [...newest.values()]
  }

  /** Whether a committed configuration has removed this node, which is final. */
  get leftOut(): boolean {
    return this.#wasMember && find(this.#committedMembers, this.self) === undefined
  }

  /** Whether every peer must show a key. After a restart, the keys in the log say so before the state is open. */
  get requiresKeys(): boolean {
    if (this.version.inForce >= MEMBER_KEYS_CLUSTER_VERSION) return true
    return this.#members.some(({ publicKey }) => publicKey !== undefined)
  }

  /** Whether this node knows a key that the configuration should have. The only member's key is recorded when a second is added. */
  get hasUnrecordedKeys(): boolean {
    if (this.#members.length < 2 || !this.requiresKeys) return false
    return this.#members.some(({ id, publicKey }) => publicKey === undefined && this.keyOf(id) !== undefined)
  }

  /** The proof that this node shows to nodes whose log does not name it yet. */
  get ownProof(): Uint8Array | undefined {
    return this.#named(this.self)?.proof
  }

  /** Undefined if the node is no member, as far as this node knows. */
  roleOf(id: NodeId): PeerRole | undefined {
    if (this.#named(id) !== undefined) return 'member'
    const isLater = this.#provenKey(id) !== undefined || find(this.heard, id) !== undefined
    return isLater ? 'later-member' : undefined
  }

  /** Returns the key that a node must show. Undefined if none is known yet. */
  keyOf(id: NodeId): Uint8Array | undefined {
    if (id === this.self) return this.keys?.publicKey
    const member = this.#named(id)
    if (member !== undefined) return this.#keyOfMember(member) ?? this.#provenKey(id)
    return this.#provenKey(id) ?? find(this.heard, id)?.publicKey ?? this.keys?.pinned(id)
  }

  /** See {@link OpenState.invitedKey}. */
  invitedKey(id: NodeId): Uint8Array | undefined {
    return this.#state?.invitedKey(id)
  }

  /**
   * Ignores the configurations of other histories from now on. A node that joins a recovered cluster first receives the entries from
   * before the recovery. They name lost members, and one of those may have had this node's id.
   */
  followHistory(historyId: HistoryId): void {
    this.#historyId = historyId
  }

  followState(state: OpenState): void {
    this.#state = state
  }

  /** Takes the members that other nodes report, until this node's log names it. */
  introduce(members: readonly KnownMember[]): void {
    if (this.#index === 0) this.#members = members
  }

  /** Takes a configuration from this node's log. The committed one comes first, then any later one. */
  follow(configuration: Configuration, index: number, committed: boolean): void {
    if (index === 0) return
    if (this.#historyId !== undefined && configuration.historyId !== this.#historyId) return
    this.#scope = configuration
    const members = membersOf(configuration)
    const hasSelf = find(members, this.self) !== undefined
    if (!hasSelf && !this.#wasMember) {
      // The members from before this node was added may be long gone.
      this.#index = 0
      return
    }
    this.#members = members
    this.#index = index
    if (!committed) return
    this.#committedMembers = members
    this.#committedIndex = index
    this.#wasMember = true
  }

  /**
   * Takes a later configuration than the log's from one of its members. Returns false if it is not later, if it lacks the
   * sender or this node, or if this node knows the sender only from another introduction.
   */
  hear(from: NodeId, configuration: Configuration, index: number): boolean {
    const members = membersOf(configuration)
    const heardIndex = this.heard.length > 0 ? this.#introduction?.index : undefined
    if (index <= (heardIndex ?? this.#knownIndex) || !this.#mayIntroduce(from)) return false
    if (find(members, from) === undefined || find(members, this.self) === undefined) return false
    this.#introduction = { from, members, index }
    return true
  }

  /** Remembers a peer as a later member, if its proof is valid and this node's log lacks its key. */
  acceptProof(peer: Parameters<typeof verifyProof>[2]): void {
    // Without a configuration of its own, this node cannot tell a later member from a removed one.
    if (this.keys === undefined || this.#scope === undefined || this.#index === 0) return
    if (this.#named(peer.id)?.publicKey !== undefined || this.#provenKey(peer.id) !== undefined) return
    const links = verifyProof(this.keys, this.#scope, peer, (link) => this.#isTrusted(link))
    if (links === undefined) return
    for (const id of this.#proofs.keys()) if (this.#provenKey(id) === undefined) this.#proofs.delete(id)
    if (this.#proofs.size < PROOFS_MAX) this.#proofs.set(peer.id, links)
  }

  /** The log index up to which this list reflects every change of the members. */
  get #knownIndex(): number {
    if (!this.#wasMember) return Math.max(0, this.#index - 1)
    if (this.#index > this.#committedIndex) return this.#committedIndex
    return Math.max(this.#committedIndex, this.#state?.commitIndex() ?? 0)
  }

  /** Whether a member has signed the link, for an entry that this node lacks. A removed member has only links for earlier entries. */
  #isTrusted({ issuer, index }: ProofLink): boolean {
    if (index <= this.#knownIndex) return false
    return [...this.#members, ...this.#committedMembers].some((member) => {
      const key = this.#keyOfMember(member)
      return key !== undefined && bytesEqual(key, issuer)
    })
  }

  #provenKey(id: NodeId): Uint8Array | undefined {
    const links = this.#proofs.get(id)
    return links?.some((link) => this.#isTrusted(link)) ? links.at(-1)?.publicKey : undefined
  }

  #keyOfMember({ id, publicKey }: Member): Uint8Array | undefined {
    if (id === this.self) return this.keys?.publicKey
    return publicKey ?? this.invitedKey(id) ?? this.keys?.pinned(id)
  }

  #mayIntroduce(id: NodeId): boolean {
    return this.#named(id) !== undefined || this.#provenKey(id) !== undefined
  }

  #named(id: NodeId): KnownMember | undefined {
    return find(this.#members, id) ?? find(this.#committedMembers, id)
  }
}

/** Enough for the members of two configurations. */
const PROOFS_MAX = 2 * MEMBERS_MAX

function find(members: readonly KnownMember[], id: NodeId): KnownMember | undefined {
  return members.find((member) => member.id === id)
}

/** All members of a configuration, each once. A member that votes in either half is a voter. */
export function membersOf({ voters, outgoing, learners }: Configuration): KnownMember[] {
  const members = new Map<NodeId, KnownMember>()
  for (const voter of [...voters, ...outgoing]) {
    if (!members.has(voter.id)) members.set(voter.id, { ...voter, voter: true })
  }
  for (const learner of learners)
    if (!members.has(learner.id)) members.set(learner.id, { ...learner, voter: false })
  return [...members.values()]
}

/**
 * The error of a node that already listens but has not read its log, so it cannot say yet who may
 * connect. See {@link isStarting}.
 */
export function starting(node: NodeId): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNREACHABLE',
    message: `${node} is starting and does not know the members yet`,
    help: 'wait until it has read its log, or has asked the cluster that it joins; the call is repeated automatically',
    details: { peer: node, starting: node },
  })
}

/** Whether the node is still starting and will answer in a moment. */
export function isStarting(error: unknown): boolean {
  return error instanceof MarketplaceError && error.details.starting !== undefined
}

/** @param index log index of the configuration without the node */
export function removed(node: NodeId, by: NodeId, index: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'MEMBER_REMOVED',
    message: `${node} was removed from the cluster (entry ${index} of the log) and no longer takes part`,
    help: `switch ${node} off; its data folder is no longer needed. To replace it, add a new node with a new node id and an empty folder`,
    details: { node, by, index: String(index) },
  })
}
