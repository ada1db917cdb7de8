import { Encoder } from '../../src/model/codec.js'
import { CLUSTER_VERSION, type RequestId } from '../../src/model/command.js'
import { encodeCommand } from '../../src/model/command-codec.js'
import { MarketplaceError } from '../../src/model/error.js'
import { type ClusterId, type NodeId, toNodeId } from '../../src/model/node-id.js'
import { membersOf } from '../../src/node/identity/member-list.js'
import { issueProof } from '../../src/node/identity/membership-proof.js'
import { PEER_ACCESS } from '../../src/node/identity/peer-access.js'
import { encodeRequest } from '../../src/node/operator/membership-request.js'
import { encodeForward, type ForwardMessage } from '../../src/node/write/forward-codec.js'
import { encodeConfiguration, type Member } from '../../src/raft/configuration.js'
import type { Message } from '../../src/raft/message.js'
import type { RaftStatus } from '../../src/raft/raft.js'
import { encodeMessage } from '../../src/rpc/raft-codec.js'
import type { SeededRandom } from './seeded-random.js'
import { ADMITS_ALL, SimEndpoint, type SimHello, type SimNetwork } from './sim-network.js'
import type { SimNode } from './sim-node.js'
import { simKeys } from './sim-trust.js'

const PAUSE_MS = 40
const OUTSIDER = toNodeId('outsider')
const FAR_INDEX = 1_000_000
const TICK = encodeCommand({ type: 'tick', requestId: 'ee'.repeat(16) as RequestId })

export type IntruderKind = 'an outsider' | 'an impostor' | 'a removed member' | 'a node of another cluster'

interface Attempt {
  readonly kind: IntruderKind
  readonly hello: SimHello
  /** Whether it uses a connection from the time when it was a member. */
  readonly isConnected?: boolean
}

export interface IntrudersOptions {
  readonly nodes: readonly SimNode[]
  readonly network: SimNetwork
  readonly random: SeededRandom
  readonly violate: (text: string) => void
  readonly saw: (kind: IntruderKind) => void
}

/**
 * Nodes that are no members, and send every kind of message. They know all that members say to each other, but no member's secret key.
 * They act between the events of the simulation, with random numbers of their own. So a run has the same trace with and without them.
 */
export class Intruders {
  readonly #keys = simKeys(OUTSIDER)
  /** Each member of a committed configuration, with its last hello. */
  readonly #seen = new Map<NodeId, { member: Member; hello: SimHello; index: number; removedAt?: number }>()
  #nextMs = 0

  constructor(private readonly options: IntrudersOptions) {}

  /** Called after each event. */
  act(): void {
    const { nodes, network, random } = this.options
    if (network.clock.now < this.#nextMs) return
    this.#nextMs = network.clock.now + PAUSE_MS
    const target = random.pick(nodes)
    const endpoint = network.find(target.id)
    if (endpoint?.hello === undefined || target.isSuspended) return
    const status = target.raft?.status()
    if (status !== undefined) this.#watch(status)
    const removed = this.#asRemoved(target)
    const isRemoved = removed.length > 0 && random.chance(500)
    this.#send(random.pick(isRemoved ? removed : this.#asOutsider(endpoint.hello)), endpoint, status)
  }

  #watch({ configuration, configurationIndex: index, commit }: RaftStatus): void {
    if (index > commit) return
    const members = membersOf(configuration)
    for (const member of members) {
      const hello = this.options.network.find(member.id)?.hello
      const isNewer = index > (this.#seen.get(member.id)?.index ?? 0)
      if (hello !== undefined && isNewer) this.#seen.set(member.id, { member, hello, index })
    }
    for (const [id, seen] of this.#seen)
      if (index > seen.index && !members.some((member) => member.id === id)) seen.removedAt ??= index
  }

  #asOutsider(target: SimHello): Attempt[] {
    const { nodes, network, random } = this.options
    const { publicKey } = this.#keys
    const victim = random.pick(nodes)
    // A machine that was added but has not started yet has no hello to copy.
    const copied = { ...(network.find(victim.id)?.hello ?? target), nodeId: victim.id }
    const configurationIndex = random.pick([0, 1, target.configurationIndex, FAR_INDEX])
    const own = {
      ...target,
      nodeId: OUTSIDER,
      publicKey,
      configurationIndex,
      clusterVersionMax: CLUSTER_VERSION,
    }
    const claim = { id: OUTSIDER, publicKey, index: FAR_INDEX }
    const elsewhere = { ...target, clusterId: 'ef'.repeat(16) as ClusterId }
    const falseIssuer = { ...this.#keys, publicKey: victim.keys.publicKey }
    const membershipProof = random.pick([
      () => undefined,
      () => copied.membershipProof,
      () => issueProof(this.#keys, copied.membershipProof, target, claim),
      () => issueProof(falseIssuer, undefined, target, claim),
      () => issueProof(victim.keys, undefined, elsewhere, claim),
    ])()
    return [
      { kind: 'an outsider', hello: { ...own, membershipProof } },
      { kind: 'an impostor', hello: { ...copied, publicKey: random.chance(500) ? publicKey : undefined } },
      { kind: 'a node of another cluster', hello: { ...copied, clusterId: elsewhere.clusterId, publicKey } },
    ]
  }

  /** A node can refuse a removed member only once it has the entry that removes it, and the entry that adds the node itself. */
  #asRemoved({ id, node, fault }: SimNode): Attempt[] {
    const configuration = node?.status().raft.configuration
    if (node === undefined || configuration === undefined || fault !== undefined) return []
    if (!membersOf(configuration).some((member) => member.id === id)) return []
    return [...this.#seen.values()].flatMap(({ member, hello, removedAt }): Attempt[] => {
      if (removedAt === undefined || node.status().appliedIndex <= removedAt) return []
      const keys = simKeys(member.id)
      const later = { ...hello, configurationIndex: FAR_INDEX, membershipProof: member.proof }
      const claim = { id: member.id, publicKey: keys.publicKey, index: FAR_INDEX }
      const kind = 'a removed member'
      return [
        { kind, hello: later },
        { kind, hello: later, isConnected: true },
        { kind, hello: { ...later, membershipProof: issueProof(keys, member.proof, hello, claim) } },
      ]
    })
  }

  #send({ kind, hello, isConnected }: Attempt, target: SimEndpoint, status: RaftStatus | undefined): void {
    const { network, violate, saw } = this.options
    const from = new SimEndpoint(network, OUTSIDER, target.clock, { shown: hello, gate: ADMITS_ALL })
    from.onAdmitted = (by, what) => violate(`${by} let ${kind} use ${what}, as ${hello.nodeId}`)
    saw(kind)
    if (!isConnected && !from.meets(target)) return
    if (!isConnected) violate(`${target.id} let ${kind} connect, as ${hello.nodeId}`)
    for (const message of raftMessages(hello.nodeId, target.id, status))
      target.receive(from, 'raft', encodeMessage(message))
    for (const message of FORWARDED) target.receive(from, 'forward', encodeForward(message))
    for (const procedure of PEER_ACCESS.procedures.keys()) {
      try {
        target.checkCall(from, procedure)
        const header = headerOf(procedure, target.id, status)
        target
          .handler(procedure)?.(hello.nodeId, { header })
          .catch(() => {})
      } catch (error) {
        if (!(error instanceof MarketplaceError)) throw error
      }
    }
  }
}

function raftMessages(from: NodeId, to: NodeId, status: RaftStatus | undefined): Message[] {
  const { term = 1, lastIndex = 1, commit = 1 } = status ?? {}
  const now = { from, to, term }
  const next = { from, to, term: term + 1 }
  const entry = { term: term + 1, index: lastIndex + 1, type: 'command', stampMs: 0, payload: TICK } as const
  return [
    { ...now, type: 'heartbeat', commit, round: 0 },
    { ...now, type: 'heartbeat-answer', round: 0 },
    { ...now, type: 'commit', commit: lastIndex },
    { ...now, type: 'append-accepted', index: lastIndex },
    { ...now, type: 'append-rejected', prevIndex: lastIndex, conflictTerm: 0, conflictIndex: 1 },
    { ...now, type: 'read-request', id: 1 },
    { ...now, type: 'read-answer', id: 1, index: 1 },
    { ...now, type: 'vote-answer', granted: true },
    { ...now, type: 'timeout-now' },
    { ...next, type: 'pre-vote-request', lastIndex, lastTerm: term },
    { ...next, type: 'pre-vote-answer', granted: true },
    { ...next, type: 'vote-request', lastIndex, lastTerm: term, transfer: true },
    { ...next, type: 'append', prevIndex: lastIndex, prevTerm: term, entries: [entry], commit: entry.index },
    { ...next, type: 'newer-term' },
  ]
}

const FORWARDED: readonly ForwardMessage[] = [
  { type: 'propose', ticket: 1, payload: TICK },
  { type: 'accepted', ticket: 1, term: 1, index: 1 },
  { type: 'refused', ticket: 1, reason: 'overloaded' },
  { type: 'clock', wallMs: 0 },
  { type: 'state-hash', index: 1, hash: new Uint8Array(32) },
]

/** A call counts as a violation before its header is read. Those that change the cluster have a valid one, to show the harm too. */
function headerOf(procedure: string, target: NodeId, status: RaftStatus | undefined): Uint8Array {
  if (procedure === 'membership.change') return encodeRequest({ type: 'remove', id: target }, 1_000)
  if (procedure === 'membership.transfer') return new Encoder().uint(1_000).bool(false).finish()
  if (procedure === 'members.introduce' && status !== undefined)
    return new Encoder().uint(FAR_INDEX).bytes(encodeConfiguration(status.configuration)).finish()
  return new Uint8Array()
}
