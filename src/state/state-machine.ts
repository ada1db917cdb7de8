import type { AccessSettings } from '../access/access-store.js'
import { approvalOf } from '../access/approved-members.js'
import { assert, assertNever } from '../model/assert.js'
import { DecodeError } from '../model/codec.js'
import {
  CLUSTER_VERSION,
  type Command,
  FIRST_CLUSTER_VERSION,
  type RaiseVersionCommand,
  type RequestId,
} from '../model/command.js'
import { decodeCommand } from '../model/command-codec.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { type Configuration, decodeConfiguration } from '../raft/configuration.js'
import type { Entry } from '../raft/entry.js'
import { readAccessSettings, writeAccessSettings } from './access/state-access-store.js'
import { recordWrite } from './access/write-record.js'
import type { ApplyContext } from './apply-context.js'
import { applyDeduplicated } from './apply-deduplicated.js'
import { applyIdempotent } from './apply-idempotent.js'
import { applyTick } from './blob/ended-leases.js'
import { firstChainHash, keepChainHash, nextChainHash, readChainHash } from './chain-hash.js'
import type { AppliedChanges } from './change-feed.js'
import type { CommandResult } from './command-result.js'
import { checkPieces, GroupMarkers, markersFrom } from './group-marker.js'
import { keys, STATE_FORMAT_VERSION } from './key-layout.js'
import type { KeyValueStore, WriteOperation } from './key-value-store.js'
import {
  type AppliedMark,
  type Counters,
  encodeApplied,
  encodeNumber,
  encodeSettings,
  readApplied,
  readConfiguration,
  readCounters,
  readNumber,
  readSettings,
  type StateSettings,
  writeConfiguration,
  writeCounters,
  ZERO_COUNTERS,
} from './meta.js'
import { readRulesIndex } from './policy/rules-index.js'
import { migrateState } from './raise-version.js'
import {
  checkRoom,
  expireRequests,
  FIRST_REQUEST_TABLE_MAX,
  isDeduplicated,
  isForGood,
  recallResult,
  rememberResult,
  requestFingerprint,
} from './request-table.js'
import { seal, stateCorrupt } from './stored-value.js'
import { applyBackfill, beginBackfill, readBackfill } from './transparency/backfill.js'
import { TREE_CLUSTER_VERSION } from './transparency/record-event.js'
import { TreeAppender } from './transparency/tree-store.js'
import { WorkingSet } from './working-set.js'

/** Options for an empty store, the same on all members. A store that was opened before keeps its first options. */
export interface StateMachineOptions {
  /** Default LIMITS.changeFeedEntriesMax. */
  readonly changeFeedEntriesMax?: number
  /** Default FIRST_REQUEST_TABLE_MAX, which becomes LIMITS.requestTableMax with cluster version 3. */
  readonly requestTableMax?: number
  /** Default LIMITS.requestMemoryMs. */
  readonly requestMemoryMs?: number
  /** Default LIMITS.versionsPerPackageMax. */
  readonly versionsPerPackageMax?: number
  /** Default LIMITS.signedAtSkewMs. */
  readonly signedAtSkewMs?: number
  /** Local to this node, not replicated. Default MARKED_BYTES_MIN. */
  readonly markedBytesMin?: number
}

/** The result of one entry. */
export interface AppliedEntry {
  readonly index: number
  readonly term: number
  /** This and the following fields are set for commands only. */
  readonly command?: Command
  readonly requestId?: RequestId
  readonly result?: CommandResult
}

/** The writes of applied entries that have to flush together. */
export interface UnflushedGroup {
  readonly firstIndex: number
  readonly lastIndex: number
  readonly lastTerm: number
  /** What these entries changed, in order. */
  readonly changes: readonly AppliedChanges[]
  /** One atomic batch. Only {@link StateMachine.land} writes it. */
  readonly operations: readonly WriteOperation[]
  /** Number of the group within this machine, from 0. */
  readonly sequence: number
}

/** Entries applied together, as a group of their own. */
export interface AppliedGroup extends UnflushedGroup {
  readonly results: readonly AppliedEntry[]
}

/**
 * The replicated state, as a function of the log. `compute` applies entries without waiting, and their results are final.
 * `cut` gathers the writes of all entries since the last cut into a group. `land` flushes the group in one synced
 * batch that also holds the applied index, so state and index always agree. Until a group is flushed, later entries see
 * its writes in memory. Nothing here uses a clock or randomness.
 */
export class StateMachine {
  readonly settings: StateSettings
  /**
   * Applied index at opening. The chain hash at this index was read from the store, and this machine computes all later
   * ones.
   */
  readonly openedIndex: number
  readonly #working: WorkingSet
  readonly #markers: GroupMarkers
  readonly #tree: TreeAppender
  #counters: Counters
  #configuration: Configuration | undefined
  #clusterVersion: number
  #access: AccessSettings | undefined
  #backfillFrom: number | undefined
  #applied: AppliedMark
  /** No remembered request expires up to this log time. Not replicated: it only saves reading the oldest one. */
  #requestsKeptUntilMs = 0
  /** Changes since the last cut. */
  #changes: AppliedChanges[] = []
  /** Last index of the newest group. The entries after it are in no group yet. */
  #cutIndex: number
  #landedIndex: number
  #landedTerm: number
  #nextToFlush = 0
  #flushing: Promise<void> = Promise.resolve()
  #failure: unknown
  /** A ring of recent hashes, by index modulo its length. */
  readonly #recentHashes: (AppliedMark | undefined)[] = new Array(LIMITS.stateHashesKept)

  private constructor(
    private readonly store: KeyValueStore,
    working: WorkingSet,
    settings: StateSettings,
    applied: AppliedMark,
    markers: GroupMarkers,
    counters: Counters,
    configuration: Configuration | undefined,
    clusterVersion: number,
  ) {
    this.settings = settings
    this.#working = working
    this.#applied = applied
    this.openedIndex = applied.index
    this.#cutIndex = applied.index
    this.#landedIndex = applied.index
    this.#landedTerm = applied.term
    this.#markers = markers
    this.#counters = counters
    this.#configuration = configuration
    this.#clusterVersion = clusterVersion
    this.#access = readAccessSettings(working)
    this.#tree = new TreeAppender(working)
    this.#backfillFrom = readBackfill(working)?.fromIndex
    this.#keepHash(applied)
  }

  /**
   * Opens a state, and initialises an empty store. The caller closes the store.
   * @throws STATE_CORRUPT if the state is damaged: discard it, then replay the log or fetch a snapshot
   * @throws VERSION_UNSUPPORTED if this build does not support its format or its cluster version
   */
  static async open(store: KeyValueStore, options: StateMachineOptions = {}): Promise<StateMachine> {
    if (store.getSync(keys.format()) === undefined) await begin(store, options)
    const working = new WorkingSet(store)
    const format = readNumber(working, keys.format())
    if (format !== STATE_FORMAT_VERSION) throw unsupported(`state format ${format}`)
    const settings = readSettings(working)
    const applied = readApplied(working)
    const counters = readCounters(working)
    const clusterVersion = readNumber(working, keys.clusterVersion())
    if (!settings || !applied || !counters || clusterVersion === undefined) {
      throw stateCorrupt('a meta record is missing in the state')
    }
    if (clusterVersion > CLUSTER_VERSION) throw unsupported(`cluster version ${clusterVersion}`)
    checkPieces(working)
    const markers = GroupMarkers.walk(working, applied.index, options.markedBytesMin)
    const configuration = readConfiguration(working)
    return new StateMachine(
      store,
      working,
      settings,
      applied,
      markers,
      counters,
      configuration,
      clusterVersion,
    )
  }

  /** Highest index whose results are computed. */
  get appliedIndex(): number {
    return this.#applied.index
  }

  get appliedTerm(): number {
    return this.#applied.term
  }

  /** Highest index that is durable on this node. Invariant: landedIndex ≤ appliedIndex. */
  get landedIndex(): number {
    return this.#landedIndex
  }

  /** Term of the entry at landedIndex. */
  get landedTerm(): number {
    return this.#landedTerm
  }

  /** Log time after the last applied entry, ms since the epoch. */
  get logTimeMs(): number {
    return this.#counters.logTimeMs
  }

  /** From the last applied configuration entry; undefined before the first. */
  get configuration(): Configuration | undefined {
    return this.#configuration
  }

  /** Cluster version after the last applied entry. Apply may depend on it, but never on the version of this build. */
  get clusterVersion(): number {
    return this.#clusterVersion
  }

  /** Who may do what, after the last applied entry. Undefined if nobody has claimed the registry. */
  get access(): AccessSettings | undefined {
    return this.#access
  }

  /** Log index of the newest change to what evaluates publishes; 0 if nothing ever did. */
  get rulesIndex(): number {
    return readRulesIndex(this.#working)
  }

  /** Log index from which older changes are still missing in the transparency tree. Undefined if none are. */
  get backfillFrom(): number | undefined {
    return this.#backfillFrom
  }

  /** Chain hash after the last applied entry, 32 bytes. */
  get chainHash(): Uint8Array {
    return this.#applied.chainHash
  }

  /**
   * Chain hash after an index; known for the last LIMITS.stateHashesKept entries applied here, and for hashes stored in
   * the state.
   */
  hashAt(index: number): Uint8Array | undefined {
    const recent = this.#recentHashes[index % LIMITS.stateHashesKept]
    if (recent?.index === index) return recent.chainHash
    return index > this.#applied.index ? undefined : readChainHash(this.#working, index)
  }

  /** Applies the next entries as a group of their own: {@link compute}, then {@link cut}. */
  apply(entries: readonly Entry[]): AppliedGroup {
    const results = this.compute(entries)
    return { ...this.cut(), results }
  }

  /**
   * Applies the next entries. Their writes wait in memory for the next {@link cut}.
   * @throws VERSION_UNSUPPORTED for an entry that this build does not support; STATE_CORRUPT if a value that it reads
   *   is damaged. Both stop the machine: nothing since the last cut flushes, and every later call throws the same error.
   */
  compute(entries: readonly Entry[]): readonly AppliedEntry[] {
    this.#checkRunning()
    assert(entries.length > 0, 'there is at least one entry to apply')
    try {
      return entries.map((entry) => this.#applyEntry(entry))
    } catch (error) {
      this.#failure = error
      throw error
    }
  }

  /** Ends the group of the entries applied since the last cut; there is at least one. The caller must flush the groups in order. */
  cut(): UnflushedGroup {
    this.#checkRunning()
    const firstIndex = this.#cutIndex + 1
    const { index: lastIndex, term: lastTerm } = this.#applied
    assert(firstIndex <= lastIndex, 'a group holds at least one entry')
    this.#cutIndex = lastIndex
    const { group, operations } = this.#working.endGroup()
    const appliedKey = keys.applied()
    operations.push({ type: 'put', key: appliedKey, value: seal(appliedKey, encodeApplied(this.#applied)) })
    operations.push(...this.#markers.extend(firstIndex, lastIndex, operations))
    const changes = this.#changes
    this.#changes = []
    return { firstIndex, lastIndex, lastTerm, changes, operations, sequence: group }
  }

  /**
   * Flushes a group, and resolves once it is durable. The next group may be passed while earlier ones are flushing:
   * batches are written one after another. After a failed write, every later call rejects with the same error.
   */
  land(group: UnflushedGroup): Promise<void> {
    assert(
      group.sequence === this.#nextToFlush,
      () => `group ${group.sequence} is to be flushed, but ${this.#nextToFlush} is next`,
    )
    this.#nextToFlush++
    const flushed = this.#flushing.then(async () => {
      await this.store.write(group.operations, { sync: true })
      this.#working.flushed(group.sequence)
      this.#landedIndex = group.lastIndex
      this.#landedTerm = group.lastTerm
    })
    this.#flushing = flushed
    flushed.catch((error: unknown) => {
      this.#failure ??= error
    })
    return flushed
  }

  #applyEntry(entry: Entry): AppliedEntry {
    assert(
      entry.index === this.#applied.index + 1 && entry.term >= this.#applied.term,
      () =>
        `entry ${entry.index} of term ${entry.term} cannot follow ${this.#applied.index} of term ${this.#applied.term}`,
    )
    this.#counters.logTimeMs = Math.max(this.#counters.logTimeMs, entry.stampMs)
    if (this.#counters.logTimeMs > this.#requestsKeptUntilMs)
      this.#requestsKeptUntilMs = expireRequests(this.#working, this.#counters, this.settings)
    const applied = this.#execute(entry)
    writeCounters(this.#working, this.#counters)
    const chainHash = nextChainHash(this.#applied.chainHash, entry, this.#working.endEntry())
    this.#applied = { index: entry.index, term: entry.term, chainHash }
    keepChainHash(this.#working, entry.index, chainHash)
    this.#working.endEntry()
    this.#keepHash(this.#applied)
    return applied
  }

  #execute(entry: Entry): AppliedEntry {
    const { index, term } = entry
    switch (entry.type) {
      case 'empty':
        return { index, term }
      case 'configuration':
        this.#configure(
          understood(entry, () => decodeConfiguration(entry.payload)),
          index,
        )
        writeConfiguration(this.#working, entry.payload)
        return { index, term }
      case 'command': {
        const command = understood(entry, () => decodeCommand(entry.payload))
        return { index, term, command, requestId: command.requestId, result: this.#run(command, index) }
      }
      default:
        return assertNever(entry.type, 'entry type')
    }
  }

  #configure(next: Configuration, index: number): void {
    const before = this.#configuration
    this.#configuration = next
    if (this.#access === undefined || before === undefined || before.historyId === next.historyId) return
    // A new history begins with a backup, or without the newest entries, and with its own members. What was revoked since is unknown.
    this.#access = {
      ...this.#access,
      changedIndex: index,
      restoredIndex: index,
      members: approvalOf(next),
    }
    writeAccessSettings(this.#working, this.#access)
  }

  #run(command: Command, index: number): CommandResult {
    const writer = this.#working
    const counters = this.#counters
    if (command.type === 'tick') return applyTick(writer, command, counters.logTimeMs)
    if (command.type === 'checkpoint') return { type: 'ticked' }
    if (command.type === 'raiseVersion') return this.#raise(command, index)
    if (command.type === 'backfillTree') {
      this.#backfillFrom = applyBackfill(writer, this.#tree, command)
      return { type: 'ticked' }
    }
    const { settings } = this
    const context: ApplyContext = {
      writer,
      counters,
      settings,
      configuration: this.#configuration,
      index,
      clusterVersion: this.#clusterVersion,
      access: this.#access,
      tree: this.#tree,
      changes: this.#changes,
    }
    if (!isDeduplicated(command)) return applyIdempotent(context, command)
    const fingerprint = requestFingerprint(command)
    const settled =
      recallResult(writer, command.requestId, fingerprint) ??
      checkRoom(counters, settings, context.clusterVersion)
    if (settled !== undefined) return settled
    const result = applyDeduplicated(context, command)
    if (command.type === 'access') this.#access = readAccessSettings(writer)
    if (isForGood(result)) rememberResult(writer, counters, command.requestId, fingerprint, result)
    recordWrite(context, command, result)
    return result
  }

  #raise({ version }: RaiseVersionCommand, index: number): CommandResult {
    const before = this.#clusterVersion
    if (version <= before) return { type: 'ticked' }
    this.#clusterVersion = version
    this.#working.put(keys.clusterVersion(), encodeNumber(version))
    migrateState(this.#working, before, version, index - 1)
    if (before < TREE_CLUSTER_VERSION && version >= TREE_CLUSTER_VERSION)
      this.#backfillFrom = beginBackfill(this.#working, this.#counters, index - 1)
    return { type: 'ticked' }
  }

  #keepHash(mark: AppliedMark): void {
    this.#recentHashes[mark.index % LIMITS.stateHashesKept] = mark
  }

  #checkRunning(): void {
    if (this.#failure !== undefined) throw this.#failure
  }
}

/** Writes the records of an empty state. Everything else comes from the log. */
async function begin(store: KeyValueStore, options: StateMachineOptions): Promise<void> {
  await using view = store.snapshot()
  const everything = { from: Uint8Array.of(0), to: Uint8Array.of(0xff), limit: 1 }
  for await (const pairs of view.iterate(everything)) {
    if (pairs.length > 0) throw stateCorrupt('the state holds data but no format version')
  }
  const settings: StateSettings = {
    changeFeedEntriesMax: options.changeFeedEntriesMax ?? LIMITS.changeFeedEntriesMax,
    requestTableMax: options.requestTableMax ?? FIRST_REQUEST_TABLE_MAX,
    requestMemoryMs: options.requestMemoryMs ?? LIMITS.requestMemoryMs,
    versionsPerPackageMax: options.versionsPerPackageMax ?? LIMITS.versionsPerPackageMax,
    signedAtSkewMs: options.signedAtSkewMs ?? LIMITS.signedAtSkewMs,
  }
  const working = new WorkingSet(store)
  working.put(keys.format(), encodeNumber(STATE_FORMAT_VERSION))
  working.put(keys.clusterVersion(), encodeNumber(FIRST_CLUSTER_VERSION))
  working.put(keys.settings(), encodeSettings(settings))
  working.put(keys.applied(), encodeApplied({ index: 0, term: 0, chainHash: firstChainHash(settings) }))
  writeCounters(working, { ...ZERO_COUNTERS })
  await store.write([...working.endGroup().operations, markersFrom(1)], { sync: true })
}

function understood<T>(entry: Entry, decode: () => T): T {
  try {
    return decode()
  } catch (cause) {
    if (!(cause instanceof DecodeError)) throw cause
    throw unsupported(`log entry ${entry.index} (${entry.type}): ${cause.message}`, cause)
  }
}

function unsupported(what: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_UNSUPPORTED',
    message: `this build does not support ${what}`,
    help: 'run the same version of ggen-market as the other members',
    cause,
  })
}
