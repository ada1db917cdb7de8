import { bytesToHex, DecodeError, Decoder, Encoder } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import type { DiskUse } from '../../model/disk-use.js'
import { MarketplaceError } from '../../model/error.js'
import { decodeMemberMessage } from '../../model/member-message.js'
import type { LostBlobs } from '../../model/missing-blob.js'
import type { NodeId } from '../../model/node-id.js'
import type { Role } from '../../raft/effect.js'
import type { PeerTransport } from '../../rpc/peer-transport.js'
import type { OpenConnections } from '../../rpc/secure-port.js'
import type { Clock } from '../../runtime/clock.js'
import { membersOf } from '../identity/member-list.js'
import type { WaitingNode } from '../identity/waiting-nodes.js'
import type { Node } from '../node.js'
import { checkNotRemoved } from '../node-fault.js'

const PROCEDURE = 'cluster.status'
const REPORT_VERSION = 3
const CALL_MS = 1_500
const ROLES: readonly Role[] = ['follower', 'pre-candidate', 'candidate', 'leader']

/** The status of one member, as of a moment ago. Only a reachable member has a report. */
export interface MemberStatus {
  readonly id: NodeId
  /** Address for clients; undefined if the answering node does not know it. */
  readonly address: string | undefined
  readonly reachable: boolean
  /** For an unreachable member: the error that came back from its address; undefined if nothing answered. */
  readonly trouble?: string | undefined
  readonly peerAddress: string
  readonly voter: boolean
  /** Whether it votes only in the outgoing configuration. */
  readonly leaving: boolean
  readonly report?: MemberReport
  /** State hash at `ClusterStatus.hashIndex`, in hex; undefined if the member does not remember it. */
  readonly stateHash?: string | undefined
  /** How far its wall clock is ahead of this node's; undefined if its release does not report it. */
  readonly clockAheadMs?: number | undefined
}

export interface MemberReport {
  readonly role: Role
  readonly term: number
  readonly leader: NodeId | undefined
  readonly commitIndex: number
  readonly appliedIndex: number
  /** How many referenced blobs this member does not hold yet. */
  readonly blobsMissing: number
  /** Whether `blobsMissing` is complete. It is not while a restarted member still checks which blobs it lacks. */
  readonly blobsCounted: boolean
  /** How many of the blobs referenced at the requested index it does not hold; undefined while it cannot say. */
  readonly blobsMissingAt: number | undefined
  /** Those of the missing blobs that it found nowhere; undefined if its release does not report them. */
  readonly blobsLost?: LostBlobs | undefined
  /** Members whose data folder it would recognise: see FolderAdmission. */
  readonly remembers: readonly NodeId[]
  readonly clientAddress: string
  /** Why it stopped taking part in the cluster; undefined if it takes part. */
  readonly fault: string | undefined
  /** The build that it runs; undefined if its release does not report one. */
  readonly build: BuildOfMember | undefined
  /** Its connections with clients; undefined if they cannot be encrypted. */
  readonly clients: OpenConnections | undefined
  /** Its wall clock when it answered; undefined if its release does not report it. */
  readonly clockMs: number | undefined
  /** The disk with its data; undefined if its release does not report it, or before it is read. */
  readonly disk: DiskUse | undefined
  /** Whether it is a mirror, which never votes. */
  readonly isMirror: boolean
  /** When it started, by its wall clock; undefined if its release does not report it. */
  readonly startedMs?: number | undefined
  /** When it was last told that a backup is whole; undefined if never. */
  readonly backupMs?: number | undefined
  /** When its certificate for clients expires. */
  readonly certificateUntilMs?: number | undefined
}

/** The build that a member runs. */
export interface BuildOfMember {
  /** The newest cluster version that it supports. */
  readonly versionMax: number
  /** The name that the program which started the node gave to its build. */
  readonly name: string | undefined
}

/** A member's answer to a request for its status. Without a report, the member cannot be reached. */
export interface MemberAnswer {
  readonly report?: MemberReport | undefined
  /** See {@link MemberStatus.trouble}. */
  readonly trouble?: string | undefined
}

export interface ClusterStatus {
  readonly leader: NodeId | undefined
  readonly nodes: readonly MemberStatus[]
  /** Nodes that run and could be added, as far as the answering node has heard of them. */
  readonly waiting: readonly WaitingNode[]
  /** Index at which all state hashes were taken: the lowest applied index of the reachable members. */
  readonly hashIndex: number
  readonly configuration: ConfigurationState
  /** The cluster version in force, according to the answering node. It decides which commands the log may hold. */
  readonly version: number
  /** Wall clock of the answering node. */
  readonly clockMs: number
}

/** The progress of a membership change, as far as the answering node knows it. */
export interface ConfigurationState {
  /** Index of the log entry that holds the configuration in force. */
  readonly index: number
  /** Whether decisions need a majority of the old voters and one of the new voters. */
  readonly joint: boolean
  readonly committed: boolean
}

/** The parts of a member's report that come from outside of `Node`. */
export interface ClusterStatusOwn {
  blobsMissing(): number
  /** See {@link MemberReport.blobsLost}. */
  blobsLost?(): LostBlobs
  /** See {@link MemberReport.blobsMissingAt}. */
  blobsMissingAt(index: number): number | undefined
  /** See {@link MemberReport.remembers}. */
  remembers(): readonly NodeId[]
  /** Address of a member for clients, if this node knows it. */
  clientAddressOf(id: NodeId): string | undefined
  readonly build: BuildOfMember
  /** See {@link ClusterStatus.version}. */
  versionInForce(): number
  /** See {@link MemberReport.clients}. */
  clients(): OpenConnections | undefined
  /** See {@link MemberReport.disk}. */
  disk(): DiskUse | undefined
  /** See {@link MemberReport.certificateUntilMs}. */
  certificateUntilMs?(): number | undefined
  /** Keeps {@link MemberReport.backupMs} across restarts. */
  readonly lastBackup?: { readonly atMs: number | undefined; save(atMs: number): void }
  readonly isMirror: boolean
  /** See {@link ClusterStatus.waiting}. */
  waiting(): readonly WaitingNode[]
}

/** Asks every member for its status, and for its state hash at an index that all reachable members have applied. */
export class ClusterStatusReader {
  readonly #startedMs: number
  #backupMs: number | undefined

  constructor(
    private readonly node: Node,
    private readonly transport: PeerTransport,
    private readonly own: ClusterStatusOwn,
    private readonly clock: Pick<Clock, 'wallMs'>,
  ) {
    this.#startedMs = Math.floor(clock.wallMs())
    this.#backupMs = own.lastBackup?.atMs
  }

  get backupMs(): number | undefined {
    return this.#backupMs
  }

  /** Notes that a caller has stored a whole backup. */
  noteBackup(): void {
    this.#backupMs = Math.floor(this.clock.wallMs())
    this.own.lastBackup?.save(this.#backupMs)
  }

  serve(): void {
    this.transport.serve(PROCEDURE, async (_from, call) => {
      const index = decodeMemberMessage(PROCEDURE, call.header, (input) => input.uint())
      return { header: encodeReport(this.#report(index), this.node.hashAt(index)) }
    })
  }

  /** @throws MEMBER_REMOVED if this node is no longer a member */
  async read(): Promise<ClusterStatus> {
    const status = this.node.status()
    checkNotRemoved(status)
    const { configuration, configurationIndex: index, commit } = status.raft
    const { voters, learners, outgoing } = configuration
    const stays = new Set([...voters, ...learners].map((member) => member.id))
    const members = membersOf(configuration)
    const first = await Promise.all(
      members.map(async (member) => ({ member, answer: await this.#ask(member.id, 0) })),
    )
    const reachable = first.flatMap(({ answer }) => answer.report ?? [])
    const hashIndex = Math.min(...reachable.map((report) => report.appliedIndex))
    const nodes = await Promise.all(
      first.map(async ({ member, answer }): Promise<MemberStatus> => {
        const { id, voter, address: peerAddress } = member
        const { report, trouble } = answer
        const address = report?.clientAddress || this.own.clientAddressOf(id)
        const known = { id, voter, leaving: !stays.has(id), peerAddress, address }
        if (report === undefined) return { ...known, reachable: false, trouble }
        // The first answer may have waited for a connection, and says less about the clock.
        const { hash: stateHash, clockAheadMs } = await this.#ask(id, hashIndex)
        return { ...known, reachable: true, report, stateHash, clockAheadMs }
      }),
    )
    const leading = reachable.findIndex((report) => report.role === 'leader')
    const newest = reachable.reduce((a, b) => (b.term > a.term ? b : a), this.#report(0))
    const leader = leading < 0 ? newest.leader : highestLeader(nodes)
    const state = { index, joint: outgoing.length > 0, committed: index <= commit }
    const version = this.own.versionInForce()
    const waiting = this.own.waiting()
    const clockMs = this.clock.wallMs()
    return { leader, nodes, waiting, hashIndex, configuration: state, version, clockMs }
  }

  /** Returns the status of one member. `blobsMissingAt` in the report refers to the given index. */
  report(id: NodeId, index: number): Promise<MemberAnswer> {
    return this.#ask(id, index)
  }

  async #ask(
    id: NodeId,
    index: number,
  ): Promise<MemberAnswer & Pick<MemberStatus, 'clockAheadMs'> & { hash?: string | undefined }> {
    if (id === this.node.nodeId)
      return { report: this.#report(index), hash: hexOf(this.node.hashAt(index)), clockAheadMs: 0 }
    const sentMs = this.clock.wallMs()
    try {
      const header = new Encoder(8).uint(index).finish()
      const reply = await this.transport.call(id, PROCEDURE, { header }, { deadlineMs: CALL_MS })
      const answer = decodeReport(reply.header)
      const { clockMs } = answer.report
      const halfwayMs = (sentMs + this.clock.wallMs()) / 2
      return { ...answer, clockAheadMs: clockMs && Math.round(clockMs - halfwayMs) }
    } catch (error) {
      return { trouble: troubleOf(error) }
    }
  }

  #report(index: number): MemberReport {
    const status = this.node.status()
    return {
      role: status.role,
      term: status.term,
      leader: status.leader,
      commitIndex: status.commitIndex,
      appliedIndex: status.appliedIndex,
      blobsMissing: this.own.blobsMissing(),
      blobsCounted: this.own.blobsMissingAt(0) !== undefined,
      blobsMissingAt: this.own.blobsMissingAt(index),
      blobsLost: this.own.blobsLost?.(),
      remembers: this.own.remembers(),
      clientAddress: this.own.clientAddressOf(this.node.nodeId) ?? '',
      fault: status.fault?.message,
      build: this.own.build,
      clients: this.own.clients(),
      clockMs: this.clock.wallMs(),
      disk: this.own.disk(),
      isMirror: this.own.isMirror,
      startedMs: this.#startedMs,
      backupMs: this.#backupMs,
      certificateUntilMs: this.own.certificateUntilMs?.(),
    }
  }
}

/** The message of an error that a node answered with; undefined if none answered. */
function troubleOf(error: unknown): string | undefined {
  if (!(error instanceof MarketplaceError)) return undefined
  return error.reason === 'UNREACHABLE' || error.reason === 'DEADLINE' ? undefined : error.message
}

/** For a moment, two members may both claim to be the leader: the one with the higher term is right. */
function highestLeader(nodes: readonly MemberStatus[]): NodeId | undefined {
  let best: MemberStatus | undefined
  for (const node of nodes) {
    if (node.report?.role !== 'leader') continue
    if (best?.report === undefined || node.report.term > best.report.term) best = node
  }
  return best?.id
}

function hexOf(hash: Uint8Array | undefined): string | undefined {
  return hash === undefined ? undefined : bytesToHex(hash)
}

function encodeReport(report: MemberReport, hash: Uint8Array | undefined): Uint8Array {
  const out = new Encoder().byte(REPORT_VERSION).byte(ROLES.indexOf(report.role)).uint(report.term)
  out.optional(report.leader, (leader) => out.text(leader))
  out.uint(report.commitIndex).uint(report.appliedIndex).uint(report.blobsMissing).bool(report.blobsCounted)
  out.optional(report.blobsMissingAt, (count) => out.uint(count))
  out.list(report.remembers, (id) => out.text(id)).text(report.clientAddress)
  out.optional(report.fault, (fault) => out.text(fault))
  out.optional(hash, (bytes) => out.bytes(bytes))
  // Added later. Releases that do not know a field stop reading before it.
  out.optional(report.build, ({ versionMax, name }) => {
    out.uint(versionMax).optional(name, (text) => out.text(text))
  })
  out.optional(report.clients, ({ encrypted, plainText, plainTextFrom }) => {
    out.uint(encrypted).uint(plainText)
    out.list(plainTextFrom, (address) => out.text(address))
  })
  out.optional(report.clockMs, (clockMs) => out.uint(Math.round(clockMs)))
  out.optional(report.disk, ({ freeBytes, sizeBytes }) => out.uint(freeBytes).uint(sizeBytes))
  out.bool(report.isMirror)
  out.optional(report.disk?.reserveBytes, (bytes) => out.uint(bytes))
  out.optional(report.disk?.growthBytesPerDay, (bytes) => out.uint(bytes))
  for (const ms of [report.startedMs, report.backupMs, report.certificateUntilMs])
    out.optional(ms, (known) => out.uint(Math.max(0, known)))
  out.optional(report.blobsLost, ({ count, first }) => {
    out.uint(count).list(first, (digest) => out.hex(digest, 32))
  })
  return out.finish()
}

function decodeReport(bytes: Uint8Array): { report: MemberReport; hash: string | undefined } {
  const input = new Decoder(bytes)
  const version = input.byte()
  if (version !== REPORT_VERSION) throw new DecodeError(`report version ${version}`)
  const report = {
    role: ROLES[input.byte()] ?? 'follower',
    term: input.uint(),
    leader: input.optional(() => input.text() as NodeId),
    commitIndex: input.uint(),
    appliedIndex: input.uint(),
    blobsMissing: input.uint(),
    blobsCounted: input.bool(),
    blobsMissingAt: input.optional(() => input.uint()),
    remembers: input.list(() => input.text() as NodeId),
    clientAddress: input.text(),
    fault: input.optional(() => input.text()),
  }
  const hash = hexOf(input.optional(() => input.bytes()))
  const build = input.remaining === 0 ? undefined : input.optional(() => buildOf(input))
  const clients = input.remaining === 0 ? undefined : input.optional(() => connectionsOf(input))
  const clockMs = input.remaining === 0 ? undefined : input.optional(() => input.uint())
  const space = input.remaining === 0 ? undefined : input.optional(() => diskOf(input))
  const isMirror = input.remaining > 0 && input.bool()
  const later = () => (input.remaining === 0 ? undefined : input.optional(() => input.uint()))
  const [reserveBytes, growthBytesPerDay] = [later(), later()]
  const times = { startedMs: later(), backupMs: later(), certificateUntilMs: later() }
  const blobsLost = input.remaining === 0 ? undefined : input.optional(() => lostBlobsOf(input))
  const disk = space && { ...space, reserveBytes, growthBytesPerDay }
  return { report: { ...report, build, clients, clockMs, disk, isMirror, blobsLost, ...times }, hash }
}

function lostBlobsOf(input: Decoder): LostBlobs {
  return { count: input.uint(), first: input.list(() => input.hex(32) as Digest) }
}

function diskOf(input: Decoder): DiskUse {
  return { freeBytes: input.uint(), sizeBytes: input.uint() }
}

function connectionsOf(input: Decoder): OpenConnections {
  return { encrypted: input.uint(), plainText: input.uint(), plainTextFrom: input.list(() => input.text()) }
}

function buildOf(input: Decoder): BuildOfMember {
  return { versionMax: input.uint(), name: input.optional(() => input.text()) }
}
