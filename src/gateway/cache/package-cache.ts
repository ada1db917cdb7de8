import { LRUCache } from 'lru-cache'
import type { PackageAnswer } from '../../interface/registry.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { foldedKey, type PackageRef, packageKey } from '../../model/package-id.js'
import { formatNamespaceScope, namespacesOf } from '../../model/prefix-scope.js'
import type { WatchedChange } from '../../model/watched-change.js'
import type { GatewayCaller } from '../callers.js'
import type { Document } from '../document.js'
import type { Authorizer } from '../edge/authorizer.js'
import { orOwnCall } from '../gateway-error.js'
import type { ChangeFeed } from './change-feed.js'
import { KnownVersions } from './known-versions.js'
import type { SharedDocuments } from './shared-documents.js'

/** Something about a package that is worth caching. */
export interface Cached {
  readonly sizeBytes: number
}

/** What was asked for, and whether it may be old because the registry has no majority. */
export interface Found<T> {
  readonly item: T
  readonly stale: boolean
  /** Set if this is a list that may lack versions, and says why. */
  readonly incomplete?: string | undefined
}

/** What is cached about one package, by kind. */
interface Entry {
  readonly items: Map<string, Promise<Cached>>
  sizeBytes: number
  /** Set if the registry has no such package. */
  absence?: PackageAbsent
  /** Set once it is known that no upstream supplies versions of it. */
  isOnlyOwn?: boolean
}

/** About what a cached absence occupies. */
const ABSENCE_BYTES = 1_000

/** The registry has no package of this name. A package that it has, but that some client cannot use, is another error. */
export class PackageAbsent extends MarketplaceError {}

/**
 * An LRU cache of documents built from packages. It is as new as its feed, so only routes whose row in the route table is `PACKAGE_READ` or `PACKAGE_PAGE` may use
 * it. A restricted package has two entries: the package for those who read it, and its absence for all others.
 */
export class PackageCache {
  /** By {@link #place}. */
  readonly #entries: LRUCache<string, Entry>
  /** What documents are made from, without and with the manifests of npm. */
  readonly #known = { plain: new KnownVersions(), whole: new KnownVersions() }

  constructor(
    private readonly feed: ChangeFeed,
    private readonly grants: Pick<Authorizer, 'current'>,
    bytesMax: number,
    /** What other gateways have made. */
    private readonly shared?: SharedDocuments | undefined,
  ) {
    this.#entries = new LRUCache({ maxSize: bytesMax, sizeCalculation: ({ sizeBytes }) => sizeBytes || 1 })
    feed.onChange((changes) => {
      const keys = changes?.map(keyOfChange) ?? [undefined]
      if (keys.includes(undefined)) this.#entries.clear()
      else for (const key of keys) this.#entries.delete(key ?? '')
      for (const known of Object.values(this.#known))
        if (keys.includes(undefined)) known.clear()
        else for (const change of changes ?? []) known.note(keyOfChange(change) ?? '', change)
    })
  }

  /** Does the same as {@link find} for a document, which another gateway may have made. */
  findDocument<T extends Document>(
    kind: string,
    ref: PackageRef,
    caller: GatewayCaller,
    build: (found: PackageAnswer) => Promise<T>,
  ): Promise<Found<T>> {
    const { shared } = this
    if (shared === undefined) return this.find(kind, ref, caller, build)
    // What is made from here on has at least this state of the accounts.
    const { accessIndex } = this.feed
    const sharing = async (found: PackageAnswer) => {
      const document = await build(found)
      if (found.restricted || found.isMerged) return document
      shared.put(found.historyId, kind, foldedKey(ref), { index: found.index, accessIndex }, document)
      return document
    }
    const elsewhere = () => this.#findShared<T>(shared, kind, foldedKey(ref), caller).catch(() => undefined)
    return this.find(kind, ref, caller, sharing, elsewhere)
  }

  /**
   * Returns something about a package.
   * @param kind names what `build` makes. Kinds that begin with `npm ` or `index ` get whole manifests and index metadata.
   * @param elsewhere finds it where it costs less
   * @throws PackageAbsent
   */
  async find<T extends Cached>(
    kind: string,
    ref: PackageRef,
    caller: GatewayCaller,
    build: (found: PackageAnswer) => Promise<T>,
    elsewhere: () => Promise<T | undefined> = async () => undefined,
  ): Promise<Found<T>> {
    const { isStale: stale, index: minIndex, historyId } = this.feed
    const isWhole = kind.startsWith('npm ') || kind.startsWith('index ')
    const demand = {
      consistency: 'stale',
      minIndex,
      historyId,
      npmManifests: isWhole,
      indexMetadata: isWhole,
    } as const
    const ask = (versions?: readonly string[]) =>
      caller.client.registry.getPackage(ref, { ...demand, versions }).catch(asAbsence)
    const make = () => ask().then(unlessUnhidden).then(build)
    const { key, isRestricted } = this.#place(ref, caller) ?? {}
    if (key === undefined) return { item: await make(), stale }
    const entry: Entry = this.#entries.get(key) ?? { items: new Map(), sizeBytes: 0 }
    this.#entries.set(key, entry)
    if (entry.absence !== undefined) throw entry.absence
    // Whatever changes from here on removes the entry, so a reader that comes later does not get this.
    const makeForAll = async () => {
      // The node may know of a change to access that the feed does not, and its clock may end a role earlier.
      // Changes that came while the shared cache was asked are not in what `ask` demands.
      const isKept = !isRestricted && this.feed.index === minIndex && this.feed.historyId === historyId
      const asking = isKept ? this.#known[isWhole ? 'whole' : 'plain'].read(key, minIndex, ask) : ask()
      const found = await asking.catch((error: unknown) => {
        throw isRestricted && error instanceof PackageAbsent ? notForAll() : error
      })
      if ((found.restricted === true) !== isRestricted) throw notForAll()
      entry.isOnlyOwn = !found.isUnhidden && !found.isMerged
      return build(unlessUnhidden(found))
    }
    const begin = async () => {
      const shared = isRestricted ? undefined : await elsewhere()
      if (shared === undefined) return makeForAll()
      entry.isOnlyOwn = true
      return shared
    }
    const known = entry.items.get(kind) as Promise<T> | undefined
    return { item: await orOwnCall(known ?? this.#fill(key, entry, kind, begin()), make), stale }
  }

  /** Whether this is cached for a caller as a package that only this registry supplies. */
  isOnlyOwn(ref: PackageRef, caller: GatewayCaller): boolean {
    const place = this.#place(ref, caller)
    return place !== undefined && this.#entries.peek(place.key)?.isOnlyOwn === true
  }

  /** Says which entry a caller shares with others. Undefined if its grant is outdated: then it shares none. */
  #place(ref: PackageRef, caller: GatewayCaller) {
    const grant = this.grants.current(caller)
    if (grant === undefined) return undefined
    const [key, scopes] = [foldedKey(ref), grant.restrictedScopes]
    // Only callers with the same most specific scope share an entry: a longer prefix may be hidden from the others.
    const scope =
      scopes &&
      [key, ...namespacesOf(ref).flatMap((each) => (each ? formatNamespaceScope(each) : []))].find((each) =>
        scopes.has(each),
      )
    const isRestricted = scope !== undefined
    // The feed may not say which restricted package has changed. So a change of any package outdates all of them.
    return { key: isRestricted ? `${key} ${scope} ${this.feed.packagesIndex}` : key, isRestricted }
  }

  async #fill<T extends Cached>(key: string, entry: Entry, kind: string, building: Promise<T>): Promise<T> {
    entry.items.set(kind, building)
    try {
      const item = await building
      this.#grow(key, entry, item.sizeBytes)
      return item
    } catch (error) {
      entry.items.delete(kind)
      if (error instanceof PackageAbsent) {
        if (entry.absence === undefined) this.#grow(key, entry, ABSENCE_BYTES)
        entry.absence = error
      } else if (entry.items.size === 0 && this.#entries.peek(key) === entry) this.#entries.delete(key)
      throw error
    }
  }

  /** Returns a document of another gateway, unless its package or the access has changed since it was made. */
  async #findShared<T extends Document>(
    shared: SharedDocuments,
    kind: string,
    key: string,
    { client }: GatewayCaller,
  ): Promise<T | undefined> {
    const { historyId, index: minIndex } = this.feed
    const found = historyId && (await shared.find(historyId, kind, key))
    if (!found || found.accessIndex !== this.feed.accessIndex) return undefined
    const document = found.document as T
    if (found.index >= minIndex) return document
    const demand = { consistency: 'stale', minIndex, historyId } as const
    const { accessIndex, changes, complete } = await client.registry.listChanges(found.index, demand)
    const isChanged = changes.some((change) => (keyOfChange(change) ?? key) === key)
    return complete && accessIndex === found.accessIndex && !isChanged ? document : undefined
  }

  #grow(key: string, entry: Entry, bytes: number): void {
    entry.sizeBytes += bytes
    if (this.#entries.peek(key) !== entry) return
    // The cache measures a value only when it is added.
    this.#entries.delete(key)
    this.#entries.set(key, entry)
  }
}

/** Returns undefined for a change of a whole namespace. */
function keyOfChange(change: WatchedChange): string | undefined {
  const ref = 'id' in change ? change.id : change.scope
  return ref.name === undefined ? undefined : foldedKey({ ...ref, name: ref.name })
}

function unlessUnhidden(found: PackageAnswer): PackageAnswer {
  if (found.isUnhidden === undefined) return found
  throw new PackageAbsent({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'name',
    message: `an admin gave the name ${packageKey(found.ref)} back to its upstream`,
    help: 'to use the package of this registry again, an admin reserves its name: ggen-market upstream reserve',
  })
}

function asAbsence(error: unknown): never {
  const isAbsent = hasReason(error, 'PACKAGE_NOT_FOUND')
  throw isAbsent ? new PackageAbsent(error) : error
}

/** Makes each caller ask for itself. None gets this error. */
function notForAll(): MarketplaceError {
  return new MarketplaceError({ reason: 'NOT_ALLOWED', message: 'this answer is for one caller', help: '' })
}
