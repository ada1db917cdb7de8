import { LRUCache } from 'lru-cache'
import type { FetchedUpstreamVersion, UpstreamPackage } from '../../client/calls/upstream-calls.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { assert } from '../../model/assert.js'
import { type ErrorReason, MarketplaceError } from '../../model/error.js'
import type { PackageRef } from '../../model/package-id.js'
import type { UpstreamProtocol } from '../../model/upstream-package.js'
import type { Clock, Timer } from '../../runtime/clock.js'
import type { GatewayCaller } from '../callers.js'
import { orOwnCall } from '../gateway-error.js'
import type { ArchiveCache } from './archive-cache.js'
import type { ChangeFeed } from './change-feed.js'
import { type Cached, type Found, PackageAbsent, type PackageCache } from './package-cache.js'

/** Requests share a question about an archive for this long after it was asked, unless something is written meanwhile. */
const FETCHED_MS = 3_000
/** Answers about archives that are remembered for {@link FETCHED_MS}. */
const FETCHED_MAX = 10_000
/** A question for an upstream may take minutes, also at a node that stands still. A package of this registry waits for it this long. */
const FOREIGN_FIRST_MS = 1_000

/** A package of another registry, as that one writes its name. */
export interface ForeignName {
  readonly protocol: UpstreamProtocol
  readonly name: string
}

/** Something that was made from an answer of an upstream, and still serves while the revision is the same. */
interface Made {
  readonly revision: string
  readonly item: Cached
  readonly stale: boolean
  readonly incomplete: string | undefined
}

interface Fetched {
  readonly answer: Promise<Omit<FetchedUpstreamVersion, 'archive'>>
  readonly untilMs: number
}

/** Keeps what was made from the packages of upstream registries. The caller was allowed to read before. */
export class UpstreamShelf {
  readonly #made: LRUCache<string, Made>
  readonly #making = new Map<string, Promise<Made>>()
  readonly #fetched = new LRUCache<string, Fetched>({ max: FETCHED_MAX })

  constructor(
    private readonly clock: Clock,
    bytesMax: number,
    private readonly archives: Pick<ArchiveCache, 'put'>,
    private readonly own: Pick<ChangeFeed, 'index'>,
  ) {
    this.#made = new LRUCache({ maxSize: bytesMax, sizeCalculation: ({ item }) => item.sizeBytes || 1 })
  }

  /**
   * Returns something about a package of an upstream registry. Those who ask for it at the same time share the answer.
   * @param kind names what `build` makes
   * @throws PACKAGE_NOT_FOUND, UPSTREAM_FAILED
   */
  async find<T extends Cached>(
    kind: string,
    { protocol, name }: ForeignName,
    { client }: GatewayCaller,
    build: (found: UpstreamPackage) => Promise<T>,
  ): Promise<Found<T>> {
    const key = `${protocol} ${kind} ${name}`
    // A node that is behind could take a name of this registry for one of the upstream.
    const minIndex = this.own.index
    const question = `${key} ${minIndex}`
    const make = () =>
      this.#make(key, (revision) => client.upstreams.find(protocol, name, revision, minIndex), build)
    const shared = this.#making.get(question)
    const making = shared === undefined ? make() : orOwnCall(shared, make)
    if (shared === undefined) {
      this.#making.set(question, making)
      making.finally(() => this.#making.delete(question)).catch(() => {})
    }
    const { item, stale, incomplete } = await making
    return { item: item as T, stale, incomplete }
  }

  /**
   * Makes sure that the registry has the archive of a version, and says which one it is.
   * @throws VERSION_NOT_FOUND, UPSTREAM_REFUSED, UPSTREAM_FAILED, HASH_MISMATCH
   */
  async fetch(
    { protocol, name }: ForeignName,
    version: string,
    { client }: GatewayCaller,
  ): Promise<Omit<FetchedUpstreamVersion, 'archive'>> {
    const nowMs = this.clock.monotonicMs()
    const key = `${protocol} ${name} ${version} ${this.own.index}`
    const known = this.#fetched.get(key)
    if (known !== undefined && known.untilMs > nowMs)
      return orOwnCall(known.answer, () => this.#ask(client, protocol, name, version))
    const untilMs = nowMs + FETCHED_MS
    const fetched: Fetched = { answer: this.#ask(client, protocol, name, version), untilMs }
    this.#fetched.set(key, fetched)
    try {
      return await fetched.answer
    } catch (error) {
      if (this.#fetched.get(key) === fetched) this.#fetched.delete(key)
      throw error
    }
  }

  /** Keeps the archive, if it comes along, where whoever sends it looks first. */
  async #ask(
    client: MarketplaceClient,
    ...id: readonly [protocol: UpstreamProtocol, name: string, version: string]
  ): Promise<Omit<FetchedUpstreamVersion, 'archive'>> {
    const { archive, ...answer } = await client.upstreams.fetch(...id, this.own.index)
    if (archive !== undefined)
      this.archives.put(answer.sha256, Buffer.from(archive.buffer, archive.byteOffset, archive.length))
    return answer
  }

  async #make(
    key: string,
    ask: (revision: string | undefined) => Promise<UpstreamPackage | undefined>,
    build: (found: UpstreamPackage) => Promise<Cached>,
  ): Promise<Made> {
    const known = this.#made.get(key)
    const found = await ask(known?.revision)
    const made = found === undefined ? known : await madeOf(found, build)
    assert(made !== undefined, () => `${key} is unchanged, although no revision was named`)
    this.#made.set(key, made)
    return made
  }
}

async function madeOf(
  found: UpstreamPackage,
  build: (found: UpstreamPackage) => Promise<Cached>,
): Promise<Made> {
  const { revision, stale } = found
  return { revision, stale, incomplete: whyIncomplete(found), item: await build(found) }
}

/** Says why only the cached versions are known; undefined if the list is whole. */
export function whyIncomplete({ document, failure }: UpstreamPackage): string | undefined {
  return document === undefined ? failure : undefined
}

/** The two places where a package can be. */
interface Sides<T> {
  readonly own: () => Promise<T>
  readonly foreign: () => Promise<T>
}

/**
 * Finds a document or an archive, of this registry or of an upstream. It reflects every publish and reservation that was acknowledged before the request.
 * @param ref undefined if no package of this registry can have the name
 * @param sides may both run, and `own` twice, so they must not begin the answer
 */
export async function findOnEitherSide<T>(
  { packages, clock }: { readonly packages: Pick<PackageCache, 'has'>; readonly clock: Clock },
  ref: PackageRef | undefined,
  { own, foreign }: Sides<T>,
): Promise<T> {
  const askUpstream = async () => foreign()
  // An install names hundreds of packages that this registry does not have. So the upstream comes first, unless the package is cached as an own one.
  // That is safe: nodes never ask outside for a name that belongs here.
  const upstream = ref !== undefined && packages.has(ref) ? undefined : askUpstream()
  if (upstream !== undefined) {
    let timer: Timer | undefined
    // A hedged request. If it fails, the upstream's answer decides.
    const hedge = new Promise<T>((resolve) => {
      timer = clock.after(FOREIGN_FIRST_MS, () => own().then(resolve, () => {}))
    })
    try {
      return await Promise.race([upstream, hedge])
    } catch (error) {
      if (!hasReason(error, 'PACKAGE_NOT_FOUND') && !hasReason(error, 'UNSUPPORTED')) throw error
    } finally {
      timer?.cancel()
    }
  }
  try {
    return await own()
  } catch (absence) {
    if (!(absence instanceof PackageAbsent)) throw absence
    return (upstream ?? askUpstream()).catch((error) => {
      // Nodes of earlier releases know no upstreams.
      throw hasReason(error, 'UNSUPPORTED') ? absence : error
    })
  }
}

function hasReason(error: unknown, reason: ErrorReason): boolean {
  return error instanceof MarketplaceError && error.reason === reason
}
