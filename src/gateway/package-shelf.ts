import type { ChangesAnswer, PackageAnswer } from '../interface/registry.js'
import { MarketplaceError } from '../model/error.js'
import { foldName, type PackageRef, packageKey } from '../model/package-id.js'
import type { Consistency } from '../model/read-demand.js'
import type { WatchedChange } from '../model/watched-change.js'
import type { Clock } from '../runtime/clock.js'
import type { GatewayCaller } from './callers.js'
import type { Document } from './document.js'
import type { SharedDocuments } from './shared-documents.js'

/** A caller that was allowed to read is not checked again for this long, unless access changes. */
const TRUSTED_MS = 30_000
/** Requests are answered from what is known while a majority is looked for, and for this long after none was found. */
const STALE_MS = 1_000

/** Something about a package that is worth keeping. */
export interface Kept {
  readonly sizeBytes: number
}

/** What was asked for, and whether it may be old because the registry has no majority. */
export interface Found<T> {
  readonly item: T
  readonly stale: boolean
}

/** What is kept about one package, by kind. */
interface Shelf {
  readonly items: Map<string, Promise<Kept>>
  sizeBytes: number
  /** Set if the registry has no such package. */
  absence?: PackageAbsent
}

/** About what a remembered absence occupies. */
const ABSENCE_BYTES = 1_000

/** The registry has no package of this name. A package that it has, but that some client cannot use, is another error. */
export class PackageAbsent extends MarketplaceError {}

interface Round {
  readonly caller: GatewayCaller
  readonly done: Promise<boolean>
}

/**
 * Keeps what was made from packages, and knows at each request whether it is still right. For that it asks the registry what has changed.
 * Requests that arrive meanwhile share the next question, so their number costs the registry nothing.
 */
export class PackageShelf {
  /** By folded name, the package that was asked for longest ago first. */
  readonly #packages = new Map<string, Shelf>()
  #sizeBytes = 0
  /** All changes up to this log index are known. */
  #index = 0
  #historyId: string | undefined
  #accessIndex = 0
  #news = 0
  /** Infinite while a majority is looked for. */
  #staleUntilMs = Number.NEGATIVE_INFINITY
  readonly #trusted = new WeakMap<GatewayCaller, { readonly accessIndex: number; readonly untilMs: number }>()
  #running: Promise<unknown> = Promise.resolve()
  #next: Round | undefined

  constructor(
    private readonly clock: Clock,
    private readonly bytesMax: number,
    /** What other gateways have made. */
    private readonly shared?: SharedDocuments | undefined,
  ) {}

  /** Does the same as {@link find} for a document, which another gateway may have made. */
  findDocument<T extends Document>(
    kind: string,
    ref: PackageRef,
    caller: GatewayCaller,
    build: (found: PackageAnswer) => Promise<T>,
  ): Promise<Found<T>> {
    const { shared } = this
    if (shared === undefined) return this.find(kind, ref, caller, build)
    const name = foldName(packageKey(ref))
    const sharing = async (found: PackageAnswer) => {
      const made = { index: found.index, accessIndex }
      const document = await build(found)
      shared.put(found.historyId, kind, name, made, document)
      return document
    }
    let accessIndex = 0
    const elsewhere = () => {
      // What is made from here on has at least this state of the accounts.
      accessIndex = this.#accessIndex
      return this.#findShared<T>(shared, kind, name, caller).catch(() => undefined)
    }
    return this.find(kind, ref, caller, sharing, elsewhere)
  }

  /**
   * Returns something about a package. It reflects every write that was acknowledged before the request.
   * @param kind names what `build` makes
   * @param elsewhere finds it where it costs less
   * @throws PackageAbsent, and the errors for a caller that may not read
   */
  async find<T extends Kept>(
    kind: string,
    ref: PackageRef,
    caller: GatewayCaller,
    build: (found: PackageAnswer) => Promise<T>,
    elsewhere?: () => Promise<T | undefined>,
  ): Promise<Found<T>> {
    const stale = await this.refresh(caller)
    const key = foldName(packageKey(ref))
    const shelf: Shelf = this.#packages.get(key) ?? { items: new Map(), sizeBytes: 0 }
    this.#packages.delete(key)
    this.#packages.set(key, shelf)
    if (shelf.absence !== undefined) throw shelf.absence
    const known = shelf.items.get(kind) as Promise<T> | undefined
    return { item: await (known ?? this.#build(kind, key, shelf, ref, caller, build, elsewhere)), stale }
  }

  /** The newest log index that the registry has named. Without a majority, that of the node which still answers. */
  get index(): number {
    return this.#index
  }

  /** Grows with each answer of the registry that something has changed: a package, or who may do what. */
  get news(): number {
    return this.#news
  }

  /** Whether something about this package of the registry is kept. */
  has(ref: PackageRef): boolean {
    const shelf = this.#packages.get(foldName(packageKey(ref)))
    return shelf !== undefined && shelf.items.size > 0
  }

  /** Checks that a caller may read, without the newest changes. @throws the errors for one that may not */
  async admit(caller: GatewayCaller): Promise<void> {
    if (!this.#isTrusted(caller)) await this.#ask(caller)
  }

  #isTrusted(caller: GatewayCaller): boolean {
    const trust = this.#trusted.get(caller)
    return (
      trust !== undefined &&
      trust.accessIndex === this.#accessIndex &&
      trust.untilMs >= this.clock.monotonicMs()
    )
  }

  /**
   * Brings the shelf up to date.
   * @returns whether it may be old
   * @throws the errors for a caller that may not read
   */
  refresh(caller: GatewayCaller): Promise<boolean> {
    if (!this.#isTrusted(caller)) return this.#ask(caller)
    if (this.#next === undefined) {
      const done = this.#running.then(() => {
        this.#next = undefined
        return this.#ask(caller)
      })
      this.#running = done.catch(() => {})
      this.#next = { caller, done }
    }
    const round = this.#next
    if (round.caller === caller) return round.done
    // The others must not suffer if the one that asks has lost its role.
    return round.done.catch(() => this.#ask(caller))
  }

  /** Asks in the name of a caller. The answer shows that it may read. */
  async #ask(caller: GatewayCaller): Promise<boolean> {
    const nowMs = this.clock.monotonicMs()
    const stale = nowMs < this.#staleUntilMs
    const consistency = stale ? 'stale' : 'linearizable'
    try {
      const demand = { consistency, historyId: this.#historyId } as const
      const afterIndex = this.#index
      const answer = await caller.client.registry.listChanges(afterIndex, demand)
      // If the index was set back meanwhile, the answer lacks the changes in between.
      this.#take({ ...answer, complete: answer.complete && afterIndex <= this.#index })
      if (stale) {
        // The nodes that had more may be gone.
        this.#index = answer.index
        void this.#lookForMajority(caller)
      }
      this.#trusted.set(caller, { accessIndex: this.#accessIndex, untilMs: nowMs + TRUSTED_MS })
      return stale
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      if (error.reason === 'HISTORY_MISMATCH' && this.#historyId !== undefined) {
        this.#forgetAll()
        ;[this.#historyId, this.#index] = [undefined, 0]
        this.#news++
        return this.#ask(caller)
      }
      if (stale || !isWithoutMajority(error)) throw error
      this.#staleUntilMs = Math.max(this.#staleUntilMs, this.clock.monotonicMs() + STALE_MS)
      return this.#ask(caller)
    }
  }

  /** Takes seconds if there is none, so no request waits for it. */
  async #lookForMajority({ client }: GatewayCaller): Promise<void> {
    if (!Number.isFinite(this.#staleUntilMs)) return
    this.#staleUntilMs = Number.POSITIVE_INFINITY
    const isLost = await client.registry
      .listChanges(this.#index, { consistency: 'linearizable' })
      .then(() => false, isWithoutMajority)
    this.#staleUntilMs = isLost ? this.clock.monotonicMs() + STALE_MS : Number.NEGATIVE_INFINITY
  }

  #take({ index, historyId, accessIndex, changes, complete }: ChangesAnswer): void {
    if (!complete || accessIndex !== this.#accessIndex || changes.length > 0) this.#news++
    // Names of accounts are part of documents.
    if (!complete || accessIndex !== this.#accessIndex) this.#forgetAll()
    else for (const change of changes) this.#forget(change)
    this.#historyId = historyId
    this.#accessIndex = accessIndex
    this.#index = Math.max(this.#index, index)
  }

  async #build<T extends Kept>(
    kind: string,
    key: string,
    shelf: Shelf,
    ref: PackageRef,
    { client }: GatewayCaller,
    build: (found: PackageAnswer) => Promise<T>,
    elsewhere: () => Promise<T | undefined> = async () => undefined,
  ): Promise<T> {
    // Whatever changes from here on takes the shelf away, so a reader that comes later does not get this.
    const demand = { consistency: 'stale', minIndex: this.#index, historyId: this.#historyId } as const
    const make = () => client.registry.getPackage(ref, demand).catch(asAbsence).then(build)
    const building = elsewhere().then((found) => found ?? make())
    shelf.items.set(kind, building)
    try {
      const item = await building
      this.#grow(key, shelf, item.sizeBytes)
      return item
    } catch (error) {
      shelf.items.delete(kind)
      if (error instanceof PackageAbsent) {
        if (shelf.absence === undefined) this.#grow(key, shelf, ABSENCE_BYTES)
        shelf.absence = error
        throw error
      }
      if (shelf.items.size === 0 && this.#packages.get(key) === shelf) this.#packages.delete(key)
      throw error
    }
  }

  /** Returns a document of another gateway, unless its package or the access has changed since it was made. */
  async #findShared<T extends Document>(
    shared: SharedDocuments,
    kind: string,
    name: string,
    { client }: GatewayCaller,
  ): Promise<T | undefined> {
    const [historyId, minIndex] = [this.#historyId, this.#index]
    const found = historyId && (await shared.find(historyId, kind, name))
    if (!found || found.accessIndex !== this.#accessIndex) return undefined
    const document = found.document as T
    if (found.index >= minIndex) return document
    const demand = { consistency: 'stale', minIndex, historyId } as const
    const { accessIndex, changes, complete } = await client.registry.listChanges(found.index, demand)
    const isSame = (change: WatchedChange) => {
      const ref = 'id' in change ? change.id : change.scope
      return ref.name !== undefined && foldName(packageKey({ ...ref, name: ref.name })) !== name
    }
    return complete && accessIndex === found.accessIndex && changes.every(isSame) ? document : undefined
  }

  #grow(key: string, shelf: Shelf, bytes: number): void {
    shelf.sizeBytes += bytes
    if (this.#packages.get(key) === shelf) this.#sizeBytes += bytes
    this.#makeRoom()
  }

  #makeRoom(): void {
    for (const key of this.#packages.keys()) {
      if (this.#sizeBytes <= this.bytesMax) return
      this.#remove(key)
    }
  }

  #forget(change: WatchedChange): void {
    const ref = 'id' in change ? change.id : change.scope
    if (ref.name === undefined) this.#forgetAll()
    else this.#remove(foldName(packageKey({ ...ref, name: ref.name })))
  }

  #forgetAll(): void {
    for (const key of this.#packages.keys()) this.#remove(key)
  }

  #remove(key: string): void {
    this.#sizeBytes -= this.#packages.get(key)?.sizeBytes ?? 0
    this.#packages.delete(key)
  }
}

function asAbsence(error: unknown): never {
  const isAbsent = error instanceof MarketplaceError && error.reason === 'PACKAGE_NOT_FOUND'
  throw isAbsent ? new PackageAbsent(error) : error
}

/** Reads the newest state, or without a majority what a node knows. */
export async function readNewest<T>(read: (consistency: Consistency) => Promise<T>): Promise<T> {
  try {
    return await read('linearizable')
  } catch (error) {
    if (isWithoutMajority(error)) return read('stale')
    throw error
  }
}

/** Whether a read failed because no majority confirmed it. The same read can succeed with the consistency `stale`. */
function isWithoutMajority(error: unknown): boolean {
  return error instanceof MarketplaceError && WITHOUT_MAJORITY.includes(error.reason)
}

/** The last node that was tried may be unreachable, while another one still answers stale reads. */
const WITHOUT_MAJORITY: readonly string[] = [
  'NO_LEADER',
  'NO_QUORUM',
  'DEADLINE',
  'INDEX_NOT_REACHED',
  'UNREACHABLE',
]
