import { SBOM_LIMITS, SBOM_READERS, type SbomContent } from '../../formats/oci/archive/sbom.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason } from '../../model/error.js'
import { type Component, readPackageUrl } from '../../model/package-url.js'
import type { RegistryContext } from '../context.js'
import { readWhole } from '../image/manifest-bytes.js'
import { LongWork } from '../long-work.js'
import { type Share, toEvict } from './memory-shares.js'

/** What one node keeps in memory, of all SBOMs together. */
export const INVENTORY_LIMITS = {
  /** Different package URLs, and their characters. */
  componentsMax: 500_000,
  componentCharactersMax: 64 * 1024 * 1024,
  /** Entries of all lists. */
  entriesMax: 20_000_000,
} as const

/** The components of one SBOM. If it is evicted, it loses them and gets a problem. */
export interface ComponentList {
  readonly components: readonly Component[]
  /** Why it could not be read: the end of a sentence. */
  readonly problem?: string | undefined
}

/** A list in memory, with the fields of `Charged`. */
interface HeldList extends ComponentList {
  share: Share
  cost: number
}

/** Nobody waits for most of this work, so calls wait for it as little as they can. */
const BACKGROUND_SLICE_MS = 0.5

const NO_ROOM = 'does not fit into the memory that a node has for all SBOMs'

export interface ComponentListParts extends Pick<RegistryContext, 'blobs' | 'clock' | 'content'> {
  readonly limits?: Record<keyof typeof INVENTORY_LIMITS, number>
}

/** The SBOMs that this node has read, by their digest. Lists share their components, so an entry takes eight bytes. */
export class ComponentLists {
  #lists = new Map<Digest, HeldList>()
  /** By package URL. */
  #components = new Map<string, Component>()
  #characters = 0
  #entries = 0
  /** One SBOM is read at a time, which bounds the memory for parsing. */
  #reading: Promise<unknown> = Promise.resolve()

  constructor(private readonly parts: ComponentListParts) {}

  /** The blob must be one of the repository. @throws BLOB_NOT_FOUND, BLOB_CORRUPT, UNREACHABLE */
  async of(
    blob: { readonly digest: Digest; readonly sizeBytes: number },
    share: Share,
  ): Promise<ComponentList> {
    if (blob.sizeBytes === 0) return unread('is empty')
    if (blob.sizeBytes > SBOM_LIMITS.bytesMax)
      return unread(`has ${blob.sizeBytes} bytes, the limit is ${SBOM_LIMITS.bytesMax}`)
    const known = this.#cached(blob.digest, share)
    if (known !== undefined) return known
    return this.#inTurn(
      async (work) => this.#cached(blob.digest, share) ?? this.#read(blob.digest, share, work),
    )
  }

  /** Drops the other lists, and the components that only those have. */
  keepOnly(wanted: ReadonlySet<ComponentList>): Promise<void> {
    return this.#inTurn((work) => this.#keepOnly(wanted, work))
  }

  /** A change pauses for other calls, so no other one may begin meanwhile. */
  #inTurn<T>(change: (work: LongWork) => Promise<T>): Promise<T> {
    const work = () =>
      new LongWork(this.parts.clock, 'reading an SBOM', Number.POSITIVE_INFINITY, {}, BACKGROUND_SLICE_MS)
    const done = this.#reading.then(() => change(work()))
    this.#reading = done.catch(() => {})
    return done
  }

  async #keepOnly(wanted: ReadonlySet<ComponentList>, work: LongWork): Promise<void> {
    const kept = [...this.#lists].filter(([, list]) => wanted.has(list))
    if (kept.length === this.#lists.size) return
    const unclaimed = new Map<Component, string>()
    await work.forEach(this.#components, ([url, component]) => unclaimed.set(component, url))
    this.#lists = new Map(kept)
    this.#characters = 0
    this.#entries = 0
    for (const [, list] of kept) {
      // A component counts for the first list that has it.
      const added: string[] = []
      await work.forEach(list.components, (component) => {
        const url = unclaimed.get(component)
        if (url === undefined) return
        unclaimed.delete(component)
        added.push(url)
      })
      this.#characters += lengthOf(added)
      this.#entries += list.components.length
      list.cost = this.#costOf(list.components.length, added)
    }
    await work.forEach(unclaimed.values(), (url) => this.#components.delete(url))
  }

  #cached(digest: Digest, share: Share): ComponentList | undefined {
    const list = this.#lists.get(digest)
    // A publisher may have attached the same bytes first.
    if (list !== undefined && share.isScanner && !list.share.isScanner) list.share = share
    return list
  }

  async #read(digest: Digest, share: Share, work: LongWork): Promise<ComponentList> {
    const content = await this.#parse(await readWhole(this.parts, digest), share)
    const urls = 'packageUrls' in content ? content.packageUrls : []
    const cost = await this.#makeRoom(urls, share, work)
    // That is not remembered, because there may be room later.
    if (cost === undefined) return unread(NO_ROOM)
    const read = 'problem' in content ? unread(content.problem) : await this.#listOf(urls, work)
    const list = { ...read, share, cost }
    this.#lists.set(digest, list)
    return list
  }

  /** Evicts what has to give way. @returns the cost of the new list; undefined if it does not fit */
  async #makeRoom(urls: readonly string[], share: Share, work: LongWork): Promise<number | undefined> {
    for (;;) {
      const added: string[] = []
      await work.forEach(urls, (url) => this.#components.has(url) || added.push(url))
      const cost = this.#costOf(urls.length, added)
      if (this.#hasRoomFor(urls, added)) return cost
      const held = [...this.#lists.values()]
      const evicted = new Set(
        toEvict(
          held.filter((each) => each.cost > 0),
          { share, cost },
        ),
      )
      if (evicted.size === 0) return undefined
      // Images still refer to these lists. They must let go of the components, and say why they have none.
      for (const list of evicted) Object.assign(list, unread(NO_ROOM))
      await this.#keepOnly(new Set(held.filter((each) => !evicted.has(each))), work)
    }
  }

  /** Returns the largest part of a limit that a list takes. @param added the package URLs that no other list has brought */
  #costOf(entries: number, added: readonly string[]): number {
    const { limits = INVENTORY_LIMITS } = this.parts
    return Math.max(
      entries / limits.entriesMax,
      added.length / limits.componentsMax,
      lengthOf(added) / limits.componentCharactersMax,
    )
  }

  /** @throws OVERLOADED */
  async #parse(bytes: Uint8Array, { namespace = '' }: Share): Promise<SbomContent> {
    try {
      return await this.parts.content.run(`@${namespace}`, SBOM_READERS.readSbom, bytes, SBOM_LIMITS)
    } catch (error) {
      // These say nothing about the SBOM, so it is read again later.
      if (hasReason(error, 'OVERLOADED', 'SHUTTING_DOWN')) throw error
      return { problem: `cannot be read: ${(error as Error).message}` }
    }
  }

  #hasRoomFor(urls: readonly string[], added: readonly string[]): boolean {
    const { limits = INVENTORY_LIMITS } = this.parts
    return (
      this.#entries + urls.length <= limits.entriesMax &&
      this.#components.size + added.length <= limits.componentsMax &&
      this.#characters + lengthOf(added) <= limits.componentCharactersMax
    )
  }

  async #listOf(urls: readonly string[], work: LongWork): Promise<ComponentList> {
    const found: (Component | undefined)[] = []
    await work.forEach(urls, (url) => found.push(this.#components.get(url) ?? this.#add(url)))
    // A list that grew has spare room, and its copy has none.
    const components = found.filter((each) => each !== undefined).slice()
    this.#entries += components.length
    return { components }
  }

  #add(given: string): Component | undefined {
    // It is copied, because a slice would keep its whole SBOM in memory.
    const url = Buffer.from(given).toString()
    const component = readPackageUrl(url)
    // The image itself is often among its components.
    if (component === undefined || component.type === 'oci' || component.type === 'docker') return undefined
    this.#components.set(url, component)
    this.#characters += url.length
    return component
  }
}

function lengthOf(texts: readonly string[]): number {
  return texts.reduce((sum, text) => sum + text.length, 0)
}

export function unread(problem: string): ComponentList {
  return { components: [], problem }
}
