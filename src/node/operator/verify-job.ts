import type { Digest } from '../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { LOST_FILE_REMEDY } from '../../model/missing-blob.js'
import type { NodeId } from '../../model/node-id.js'
import { type Clock, pause } from '../../runtime/clock.js'
import { findBlobUsers, namesOfUsers } from '../../state/blob/blob-users.js'
import { digestOfState } from '../../state/snapshot/snapshot-digest.js'
import type { ReferencedBlob } from '../../state/state-view.js'
import type { LogStore } from '../../storage/log-store.js'
import type { CheckpointState } from '../checkpoint-keeper.js'
import type { Node } from '../node.js'
import { howToHeal } from '../node-fault.js'
import {
  EMPTY_REPORT,
  FINDINGS_MAX,
  type Finding,
  type NodeReport,
  type VerifyOrder,
} from './verification.js'

/** A verification stops if its progress is not asked for within this time. */
const UNASKED_MS = 30_000
/** How long to wait for the checkpoint, for the search index and for missing blobs. */
const COME_MS = 10_000
const LOOK_AGAIN_MS = 200
const PAGE_DIGESTS = 1_000
/** Packages that one finding names. A base layer may be in thousands of images. */
const NAMES_MAX = 5

/** The functions of this node's blob store that a verification uses. */
export interface VerifiedBlobs {
  list(): AsyncIterable<{ readonly digest: Digest; readonly sizeBytes: number }>
  holds(digest: Digest): Promise<boolean>
  /** Whether this node should hold a blob. With a limit for its disk, it leaves some to tiered storage. */
  needs(blob: ReferencedBlob): boolean
  /** Lets the node fetch a blob that it lacks. From then on, status and metrics count it. */
  repair(digest: Digest): void
  /** Whether a blob that is not held may still arrive: the node is fetching it, or has not tried to yet. */
  isComing(digest: Digest): boolean
  /** Returns false if the content is wrong. Its file is then set aside, and the blob is fetched from the other members. */
  verify(digest: Digest): Promise<boolean>
}

/** The functions of this node's search index that a verification uses. */
export interface VerifiedSearch {
  appliedIndex(): number
  /** @throws INDEX_NOT_REACHED */
  waitFor(index: number, waitMs: number): Promise<unknown>
  /** Says what is wrong with its files, and then begins a rebuild. */
  verify(): Promise<string | undefined>
}

export interface VerifyParts {
  readonly node: Pick<Node, 'nodeId' | 'status' | 'view' | 'checkpoints' | 'stateCheck'>
  readonly log: Pick<LogStore, 'check'>
  readonly blobs: VerifiedBlobs
  readonly search: VerifiedSearch
  readonly clock: Clock
}

/**
 * Reads and checks all data of this node, slowly enough for the node to keep serving. After each piece it pauses for as
 * long as the requested speed demands, and for at least one turn of the event loop.
 */
export class VerifyJob {
  #report: NodeReport = EMPTY_REPORT
  #askedMs: number
  /** Failures already reported. A fault of the node fails every check of its state, but is one finding. */
  readonly #told = new Set<string>()
  /** The blobs that findings are about, by their files. */
  readonly #damagedBlobs = new Map<string, Digest>()

  constructor(
    readonly order: VerifyOrder,
    private readonly parts: VerifyParts,
    private readonly stopped: () => boolean,
  ) {
    this.#askedMs = parts.clock.monotonicMs()
    void this.#run()
  }

  /** Returns the progress. The job stops if this is not called for a while. */
  report(): NodeReport {
    this.#askedMs = this.parts.clock.monotonicMs()
    return this.#report
  }

  get done(): boolean {
    return this.#report.done
  }

  /** Whether the job is no longer wanted: its progress was not asked for in time, or the node stops. */
  get forgotten(): boolean {
    return this.stopped() || this.parts.clock.monotonicMs() - this.#askedMs > UNASKED_MS
  }

  async #run(): Promise<void> {
    const { fault } = this.parts.node.status()
    if (fault !== undefined) this.#takesNoPart(fault)
    // The state comes first, because its checkpoint is not kept for long.
    const checks = [
      ['state', () => this.#checkState()],
      ['log', () => this.#checkLog()],
      ['blobs', () => this.#checkBlobs()],
      ['blobs', () => this.#namePackages()],
      ['search', () => this.#checkSearch()],
    ] as const
    for (const [area, check] of checks) {
      try {
        await check()
      } catch (error) {
        if (error instanceof Forgotten) return
        if (error instanceof Replaced)
          this.#behind('it received a state from another member while its own was being read')
        else this.#failed(area, error)
      }
    }
    this.#note({ done: true })
  }

  async #checkState(): Promise<void> {
    const { node } = this.parts
    if (node.status().fault?.reason !== 'STATE_CORRUPT') {
      const atCheckpoint = await this.#atCheckpoint()
      await using frozen = atCheckpoint ?? (await node.checkpoints.now())
      const { sha256, values } = await digestOfState(frozen.snapshot, async (bytes) => {
        if (frozen.givenUp) throw new Replaced()
        await this.#read(bytes)
      })
      // Hashes can only be compared if they were taken at the same index.
      this.#note({ stateSha256: atCheckpoint && sha256, stateValues: values })
    }
    await node.stateCheck.now()
  }

  /** Returns the state at the checkpoint; undefined if there is no checkpoint, or this node has no state frozen there. */
  async #atCheckpoint(): Promise<CheckpointState | undefined> {
    const { index } = this.order
    const { node } = this.parts
    if (index === 0) return undefined
    try {
      return await node.checkpoints.take(index, COME_MS)
    } catch (error) {
      if (!isLag(error)) throw error
      const { appliedIndex } = node.status()
      const stands = `its state is at index ${appliedIndex} and`
      this.#behind(
        appliedIndex < index
          ? `${stands} did not reach ${index}, where all states are compared, within ${COME_MS / 1_000} s`
          : `${stands} was not kept at ${index}, where all states are compared: the node restarted since, received a state from another member, or was asked too late`,
      )
      return undefined
    }
  }

  async #checkLog(): Promise<void> {
    const { segments, entries, markIndex, damages } = await this.parts.log.check((bytes) => this.#read(bytes))
    this.#note({ logSegments: segments, logEntries: entries, markIndex })
    for (const { file, offset, what } of damages)
      this.#found({ area: 'log', file, offset, what, remedy: LOG_REMEDY })
    const { appliedIndex } = this.parts.node.status()
    if (markIndex > appliedIndex) {
      const what = `the log begins at index ${markIndex}, but the state has only reached ${appliedIndex}`
      this.#found({ area: 'log', what, remedy: howToHeal(this.parts.node.nodeId) })
    }
  }

  async #checkBlobs(): Promise<void> {
    const { blobs } = this.parts
    for await (const { digest, sizeBytes } of blobs.list()) {
      await this.#read(sizeBytes)
      if (await blobs.verify(digest)) {
        this.#note({ blobs: this.#report.blobs + 1, blobBytes: this.#report.blobBytes + sizeBytes })
        continue
      }
      const what =
        'its content does not match its digest (the file was set aside as ….damaged) or cannot be read (….unread)'
      this.#foundInBlob(digest, what)
    }
    let coming = 0
    for (let after: Digest | undefined; ; ) {
      const page = await this.#referenced(after)
      for (const { digest } of page.filter((blob) => blobs.needs(blob))) {
        await this.#read(0)
        if (await this.#comes(digest, coming > 0)) continue
        if (blobs.isComing(digest)) {
          coming++
          continue
        }
        blobs.repair(digest)
        const what = 'a package refers to it, but this node does not hold it and could not fetch it yet'
        this.#foundInBlob(digest, what)
      }
      after = page.at(-1)?.digest
      if (page.length < PAGE_DIGESTS) break
    }
    if (coming > 0)
      this.#behind(
        `it is still fetching ${coming === 1 ? 'a blob' : `${coming} blobs`} that packages refer to`,
      )
  }

  #foundInBlob(digest: Digest, what: string): void {
    const file = blobFile(digest)
    if (this.#damagedBlobs.size < FINDINGS_MAX) this.#damagedBlobs.set(file, digest)
    this.#found({ area: 'blobs', file, what, remedy: BLOB_REMEDY })
  }

  /** Adds to each finding about a blob which packages need it. One pass over the state serves all findings. */
  async #namePackages(): Promise<void> {
    if (this.#damagedBlobs.size === 0) return
    await using view = await this.parts.node.view({ consistency: 'stale' })
    const users = await findBlobUsers(view, this.#damagedBlobs.values())
    const findings = this.#report.findings.map((finding) => {
      const digest = this.#damagedBlobs.get(finding.file)
      const found = digest && users.get(digest)
      if (!found) return finding
      const names = namesOfUsers([found])
      const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''
      return {
        ...finding,
        what: `${finding.what}. It belongs to ${names.slice(0, NAMES_MAX).join(', ')}${more}`,
      }
    })
    this.#note({ findings })
  }

  async #referenced(after: Digest | undefined): Promise<ReferencedBlob[]> {
    // Stale: the job checks this node against its own state, also without a majority.
    await using view = await this.parts.node.view({ consistency: 'stale' })
    return await view.blobs.list(after, PAGE_DIGESTS)
  }

  /**
   * Waits for a blob that is not held. It may still be on its way if it was just published, or just set aside.
   * @param waited whether the job has already waited for another blob: then it waits only briefly
   */
  async #comes(digest: Digest, waited: boolean): Promise<boolean> {
    const { blobs, clock } = this.parts
    const patienceMs = waited || this.#report.findingsInAll > 0 ? LOOK_AGAIN_MS : COME_MS
    const deadline = clock.monotonicMs() + patienceMs
    while (!(await blobs.holds(digest))) {
      if (clock.monotonicMs() >= deadline) return false
      await pause(clock, LOOK_AGAIN_MS)
      await this.#read(0)
    }
    return true
  }

  async #checkSearch(): Promise<void> {
    const { search, node } = this.parts
    // The search index follows the state, and a node with a fault serves no state.
    const status = node.status()
    const wanted = status.fault === undefined ? Math.min(this.order.index, status.appliedIndex) : 0
    await search.waitFor(wanted, COME_MS).catch((error: unknown) => {
      if (!(error instanceof MarketplaceError)) throw error
      const at = search.appliedIndex()
      if (isLag(error)) {
        const within = `within ${COME_MS / 1_000} s; if it stays there, restart this node`
        return this.#behind(`its search index is at ${at} and did not reach ${wanted} ${within}`)
      }
      this.#found({
        area: 'search',
        file: 'search',
        what: `the search index is at ${at} and cannot reach ${wanted}: ${error.message}`,
        remedy:
          'restart this node; if that does not help, remove the folder search while it is down, and the index is rebuilt',
      })
    })
    const damage = await search.verify()
    if (damage !== undefined) {
      const remedy = 'the node is rebuilding it from its state; verify again, and check its disk'
      this.#found({ area: 'search', file: 'search', what: `the search index is damaged: ${damage}`, remedy })
    }
    const searchIndex = search.appliedIndex()
    const { appliedIndex } = node.status()
    if (searchIndex > appliedIndex) {
      const what = `the search index is at ${searchIndex}, ahead of the state at ${appliedIndex}`
      const remedy = 'stop this node, remove the folder search and start it again: the index is rebuilt'
      this.#found({ area: 'search', file: 'search', what, remedy })
    }
    this.#note({ searchIndex })
  }

  /** Counts the bytes read, and pauses as the requested speed demands. @throws Forgotten */
  async #read(bytes: number): Promise<void> {
    this.#note({ bytesRead: this.#report.bytesRead + bytes })
    await pause(this.parts.clock, bytes / this.order.bytesPerMs)
    if (this.forgotten) throw new Forgotten()
  }

  #note(part: Partial<NodeReport>): void {
    this.#report = { ...this.#report, ...part }
  }

  /** Notes why the node could not be compared completely: it still has to catch up. */
  #behind(why: string): void {
    // A node with a fault will never catch up, so that is the finding.
    const { fault } = this.parts.node.status()
    if (fault !== undefined) return this.#takesNoPart(fault)
    const { behind } = this.#report
    this.#note({ behind: behind === undefined ? why : `${behind}; ${why}` })
  }

  #takesNoPart(fault: MarketplaceError): void {
    this.#failed('state', fault, 'this node no longer takes part in the cluster: ')
  }

  #failed(area: Finding['area'], error: unknown, before = ''): void {
    const { what, remedy } = inWords(error, this.parts.node.nodeId)
    if (this.#told.has(what)) return
    this.#told.add(what)
    this.#found({ area, what: `${before}${what}`, remedy })
  }

  #found(finding: Pick<Finding, 'area' | 'what' | 'remedy'> & Partial<Finding>): void {
    const { findings, findingsInAll } = this.#report
    const more = findings.length < FINDINGS_MAX ? [{ file: '', offset: undefined, ...finding }] : []
    this.#note({ findings: [...findings, ...more], findingsInAll: findingsInAll + 1 })
  }
}

const LOG_REMEDY =
  'this node may have lost entries that it acknowledged. Stop it, put its data folder aside, and let it join again with an empty one ' +
  '(`ggen-market cluster add`, under a new node id). Then remove the old member'
const BLOB_REMEDY =
  'the node fetches it from the other members by itself. Verify again; if it is still missing, check that a member that holds it is up. ' +
  `If none has it, ${LOST_FILE_REMEDY}`

/** Whether a check failed only because this node is behind. This is not damage. */
function isLag(error: unknown): boolean {
  return hasReason(error, 'INDEX_NOT_REACHED')
}

/** The job is no longer wanted: see {@link VerifyJob.forgotten}. */
class Forgotten extends Error {}

/** The state was replaced while it was being read. */
class Replaced extends Error {}

function blobFile(digest: Digest): string {
  return `blobs/${digest.slice(0, 2)}/${digest.slice(2)}`
}

function inWords(error: unknown, node: NodeId): Pick<Finding, 'what' | 'remedy'> {
  if (error instanceof MarketplaceError) {
    // An error for damage found by a read does not name the node, so its help does not say how to heal it.
    const unnamed = error.reason === 'STATE_CORRUPT' && error.details.node === undefined
    return { what: error.message, remedy: unnamed ? `check its disk; then ${howToHeal(node)}` : error.help }
  }
  return {
    what: `it could not be read: ${String(error)}`,
    remedy: 'check the disk and the log messages of this node',
  }
}
