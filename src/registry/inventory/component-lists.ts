import { readSbom, SBOM_LIMITS, type SbomContent } from '../../formats/oci/archive/sbom.js'
import type { Digest } from '../../model/content-hash.js'
import { exceededJsonLimit } from '../../model/json-limits.js'
import { type Component, readPackageUrl } from '../../model/package-url.js'
import type { SideThread } from '../../runtime/side-thread.js'
import type { RegistryContext } from '../context.js'
import { readWhole } from '../image/manifest-bytes.js'

export const SBOM_FUNCTIONS = { readSbom }
export const SBOM_LIBRARY = { exceededJsonLimit }

/** What one node keeps in memory, of all SBOMs together. */
export const INVENTORY_LIMITS = {
  /** Different package URLs, and their characters. */
  componentsMax: 500_000,
  componentCharactersMax: 64 * 1024 * 1024,
  /** Entries of all lists. */
  entriesMax: 20_000_000,
} as const

/** A smaller SBOM is read on the main thread. */
const SIDE_THREAD_BYTES_MIN = 256 * 1024

/** The components of one SBOM. */
export interface ComponentList {
  readonly components: readonly Component[]
  /** Why it could not be read: the end of a sentence. */
  readonly problem?: string | undefined
}

export interface ComponentListParts extends Pick<RegistryContext, 'blobs'> {
  readonly thread: SideThread<typeof SBOM_FUNCTIONS>
  readonly limits?: Record<keyof typeof INVENTORY_LIMITS, number>
}

/** The SBOMs that this node has read, by their digest. Lists share their components, so an entry takes eight bytes. */
export class ComponentLists {
  #lists = new Map<Digest, ComponentList>()
  /** By package URL. */
  #components = new Map<string, Component>()
  #characters = 0
  #entries = 0
  /** One SBOM is read at a time, which bounds the memory for parsing. */
  #reading: Promise<unknown> = Promise.resolve()

  constructor(private readonly parts: ComponentListParts) {}

  /** The blob must be one of the repository. @throws BLOB_NOT_FOUND, BLOB_CORRUPT, UNREACHABLE */
  async of(blob: { readonly digest: Digest; readonly sizeBytes: number }): Promise<ComponentList> {
    if (blob.sizeBytes === 0) return unread('is empty')
    if (blob.sizeBytes > SBOM_LIMITS.bytesMax)
      return unread(`has ${blob.sizeBytes} bytes, the limit is ${SBOM_LIMITS.bytesMax}`)
    const known = this.#lists.get(blob.digest)
    if (known !== undefined) return known
    const read = this.#reading.then(() => this.#lists.get(blob.digest) ?? this.#read(blob.digest))
    this.#reading = read.catch(() => {})
    return read
  }

  /** Drops the other lists, and the components that only those have. */
  keepOnly(wanted: ReadonlySet<ComponentList>): void {
    const kept = [...this.#lists].filter(([, list]) => wanted.has(list))
    if (kept.length === this.#lists.size) return
    const used = new Set<Component>()
    for (const [, list] of kept) for (const component of list.components) used.add(component)
    this.#lists = new Map(kept)
    this.#components = new Map([...this.#components].filter(([, component]) => used.has(component)))
    this.#characters = [...this.#components.keys()].reduce((sum, url) => sum + url.length, 0)
    this.#entries = kept.reduce((sum, [, list]) => sum + list.components.length, 0)
  }

  async #read(digest: Digest): Promise<ComponentList> {
    const content = await this.#parse(await readWhole(this.parts, digest))
    // That is not remembered, because there may be room later.
    if ('packageUrls' in content && !this.#hasRoomFor(content.packageUrls))
      return unread('does not fit into the memory that a node has for all SBOMs')
    const list = 'problem' in content ? unread(content.problem) : this.#listOf(content.packageUrls)
    this.#lists.set(digest, list)
    return list
  }

  #parse(bytes: Uint8Array): Promise<SbomContent> {
    const { thread } = this.parts
    const isGzip = bytes[0] === 0x1f
    if (bytes.length < SIDE_THREAD_BYTES_MIN && !isGzip) return thread.runHere('readSbom', bytes, SBOM_LIMITS)
    return thread
      .run('readSbom', bytes, SBOM_LIMITS)
      .catch((error: Error) => ({ problem: `cannot be read: ${error.message}` }))
  }

  #hasRoomFor(urls: readonly string[]): boolean {
    const { limits = INVENTORY_LIMITS } = this.parts
    const added = urls.filter((url) => !this.#components.has(url))
    return (
      this.#entries + urls.length <= limits.entriesMax &&
      this.#components.size + added.length <= limits.componentsMax &&
      added.reduce((sum, url) => sum + url.length, this.#characters) <= limits.componentCharactersMax
    )
  }

  #listOf(urls: readonly string[]): ComponentList {
    const found = urls.map((url) => this.#components.get(url) ?? this.#add(url))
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

export function unread(problem: string): ComponentList {
  return { components: [], problem }
}
