import { FILE_LIMITS } from './limits.js'

/** A file of a package. */
export interface ListedFile {
  readonly path: string
  readonly sha256: string
  readonly sizeBytes: number
  readonly executable: boolean
  /** Its media type, if browsers can show it as a picture. */
  readonly picture?: string | undefined
  /** Its block, and its offset in that block. Absent if it is too large. */
  readonly place?: readonly [block: number, offset: number] | undefined
}

export interface FolderEntry {
  readonly name: string
  readonly sizeBytes: number
  /** Files in a folder, at any depth. Absent for a file. */
  readonly fileCount?: number
  readonly executable?: boolean
}

/** Only flat arrays: another process gets 100,000 files with one copy, and parses none that it does not need. */
export interface ListingData {
  /** The JSON of each file, sorted by {@link keyOf}. */
  readonly rows: Uint8Array
  /** Where each row begins, and where the last one ends. */
  readonly starts: Uint32Array
  /** The size of all files before each row, and of all. */
  readonly totals: Float64Array
}

const [FOLDER, FILE, END] = ['\u0001', '\u0002', '\u0003']

/** In this order, a folder is one range in which folders come first. No path has a control character. */
function keyOf(path: string): string {
  const at = path.lastIndexOf('/')
  return `${folderKeyOf(path.slice(0, Math.max(at, 0)))}${FILE}${path.slice(at + 1)}`
}

function folderKeyOf(path: string): string {
  return path === '' ? '' : `${FOLDER}${path.replaceAll('/', FOLDER)}`
}

/** Returns the path by which versions are compared. A wheel has its version in the names of two folders, as in `demo-1.0.dist-info`. */
export function versionless(path: string): string {
  return path.replace(/^[^/]+-\d[^/]*\.(dist-info|data)\//, '/$1/')
}

/** The files of an archive, for binary search. */
export class Listing {
  readonly #rows: Buffer

  constructor(readonly data: ListingData) {
    this.#rows = Buffer.from(data.rows.buffer, data.rows.byteOffset, data.rows.length)
  }

  static of(files: readonly ListedFile[]): Listing {
    const sorted = files
      .map((file) => ({ file, key: keyOf(file.path) }))
      .sort((a, b) => (a.key < b.key ? -1 : 1))
    const [starts, totals] = [new Uint32Array(files.length + 1), new Float64Array(files.length + 1)]
    const rows = sorted.map(({ file }, at) => {
      const row = Buffer.from(JSON.stringify(file))
      starts[at + 1] = starts[at]! + row.length
      totals[at + 1] = totals[at]! + file.sizeBytes
      return row
    })
    return new Listing({ rows: Buffer.concat(rows), starts, totals })
  }

  *[Symbol.iterator](): Iterator<ListedFile> {
    for (let at = 0; at < this.#length; at++) yield this.#at(at)
  }

  file(path: string): ListedFile | undefined {
    const at = this.#search(keyOf(path))
    const found = at < this.#length ? this.#at(at) : undefined
    return found?.path === path ? found : undefined
  }

  /** Returns the file that has this path in another version. */
  counterpart(path: string): ListedFile | undefined {
    const wanted = versionless(path)
    if (wanted === path) return this.file(path)
    const paths = this.folder('', FILE_LIMITS.folderEntriesMax)?.entries.map(
      ({ name }) => name + path.slice(path.indexOf('/')),
    )
    return this.file(paths?.find((each) => versionless(each) === wanted) ?? path)
  }

  /** Returns the first file with this content. */
  withHash(sha256: string): ListedFile | undefined {
    const offset = this.#rows.indexOf(`"sha256":"${sha256}"`)
    return offset < 0 ? undefined : this.#at(this.data.starts.findIndex((start) => start > offset) - 1)
  }

  /**
   * Returns a page of a folder. Undefined if there is no such folder.
   * @param path empty for the top folder
   * @param cursor `next` of the page before
   */
  folder(path: string, entriesMax: number, cursor = 0) {
    const [first, end] = this.#range(path)
    if (first === end && path !== '') return undefined
    const prefix = path === '' ? '' : `${path}/`
    const entries: FolderEntry[] = []
    let at = Math.max(first, cursor)
    while (at < end && entries.length < entriesMax) {
      const { path: whole, sizeBytes, executable } = this.#at(at)
      const [name = '', deeper] = whole.slice(prefix.length).split('/', 2)
      const range = deeper === undefined ? undefined : this.#range(`${prefix}${name}`)
      entries.push({ name, ...(range === undefined ? { sizeBytes, executable } : this.#sum(...range)) })
      at = range?.[1] ?? at + 1
    }
    return { ...this.#sum(first, end), entries, next: at < end ? at : undefined }
  }

  get #length(): number {
    return this.data.starts.length - 1
  }

  #at(index: number): ListedFile {
    return JSON.parse(this.#rows.toString('utf8', this.data.starts[index], this.data.starts[index + 1]))
  }

  #sum(first: number, end: number) {
    return { fileCount: end - first, sizeBytes: this.data.totals[end]! - this.data.totals[first]! }
  }

  #range(folder: string): [first: number, end: number] {
    const key = folderKeyOf(folder)
    // Else an address with a control character could name a range.
    if ([FOLDER, FILE].some((each) => folder.includes(each))) return [0, 0]
    return [this.#search(`${key}${FOLDER}`), this.#search(`${key}${END}`)]
  }

  /** Returns the first row whose key is not below this one. */
  #search(key: string): number {
    let [low, high] = [0, this.#length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (keyOf(this.#at(middle).path) < key) low = middle + 1
      else high = middle
    }
    return low
  }
}
