import { LRUCache } from 'lru-cache'
import { COLUMNS, type PackedComponents, ROW_LENGTH } from '../../formats/oci/archive/packed-components.js'
import { assert, defined } from '../../model/assert.js'
import { type Component, readPackageUrl } from '../../model/package-url.js'
import { entriesAtMost } from '../../runtime/lru-limit.js'

/** Components that are cached as objects. Most images have the same few thousand. */
const PARSED_MAX = 20_000

/** A component, and the package URL that tells it from others. */
export interface TableEntry {
  readonly url: string
  readonly component: Component
}

/**
 * Numbers package URLs, each once. It is a hash table with open addressing in three arrays, so the garbage collector has nothing to visit.
 * The arrays have their full size from the start, and take memory only where they are written. A number never changes.
 */
export class ComponentTable implements PackedComponents {
  readonly urls: Buffer
  readonly rows: Int32Array
  count = 0
  /** Each is the number of a component plus one, or zero if it is free. At least half are free. */
  readonly #slots: Int32Array
  readonly #parsed = new LRUCache<number, TableEntry>(entriesAtMost(PARSED_MAX))

  constructor(componentsMax: number, urlBytesMax: number) {
    this.urls = Buffer.allocUnsafeSlow(urlBytesMax)
    this.rows = new Int32Array(componentsMax * ROW_LENGTH)
    this.#slots = new Int32Array(2 * componentsMax + 1)
  }

  get urlBytes(): number {
    return urlStart(this, this.count)
  }

  /** Whether it has the component at a position of other arrays. */
  has(source: PackedComponents, at: number): boolean {
    return this.#slots[this.#slotOf(source, at)] !== 0
  }

  /** Returns the number of a component, and adds it if it is new. The caller has checked that it fits. */
  add(source: PackedComponents, at: number): number {
    const slot = this.#slotOf(source, at)
    const known = this.#slots[slot] ?? 0
    if (known !== 0) return known - 1
    const id = this.count
    assert((id + 1) * ROW_LENGTH <= this.rows.length, 'the table of components has room')
    let end = this.urlBytes
    // For a few bytes, a loop is quicker than `set`, which needs a view.
    for (let from = urlStart(source, at); from < urlStart(source, at + 1); from++)
      this.urls[end++] = source.urls[from] ?? 0
    assert(end <= this.urls.length, 'the table of components has room for the URL')
    for (let column = 0; column < ROW_LENGTH; column++)
      this.rows[id * ROW_LENGTH + column] = column === COLUMNS.urlEnd ? end : cellOf(source, at, column)
    this.count++
    this.#slots[slot] = id + 1
    return id
  }

  entry(id: number): TableEntry {
    const known = this.#parsed.get(id)
    if (known !== undefined) return known
    const url = this.urls.toString('utf8', urlStart(this, id), urlStart(this, id + 1))
    const entry = { url, component: defined(readPackageUrl(url), 'a package URL that was read before') }
    this.#parsed.set(id, entry)
    return entry
  }

  /** Whether the name of a component, or the one that advisories have for it, has one of these hashes. */
  hasNameIn(id: number, nameHashes: ReadonlySet<number>): boolean {
    return (
      nameHashes.has(cellOf(this, id, COLUMNS.nameHash)) ||
      nameHashes.has(cellOf(this, id, COLUMNS.advisedNameHash))
    )
  }

  /** Returns the slot that has the component, or else the free one that it would get. */
  #slotOf(source: PackedComponents, at: number): number {
    const urlHash = cellOf(source, at, COLUMNS.urlHash)
    for (let slot = (urlHash >>> 0) % this.#slots.length; ; slot = (slot + 1) % this.#slots.length) {
      const id = (this.#slots[slot] ?? 0) - 1
      if (id < 0) return slot
      if (cellOf(this, id, COLUMNS.urlHash) === urlHash && this.#hasUrl(id, source, at)) return slot
    }
  }

  #hasUrl(id: number, source: PackedComponents, at: number): boolean {
    const [start, end] = [urlStart(source, at), urlStart(source, at + 1)]
    return this.urls.compare(source.urls, start, end, urlStart(this, id), urlStart(this, id + 1)) === 0
  }
}

/** Returns the offset of the URL at a position, which is the end of the one before. */
export function urlStart(packed: PackedComponents, at: number): number {
  return at === 0 ? 0 : cellOf(packed, at - 1, COLUMNS.urlEnd)
}

function cellOf({ rows }: PackedComponents, at: number, column: number): number {
  return rows[at * ROW_LENGTH + column] ?? 0
}
