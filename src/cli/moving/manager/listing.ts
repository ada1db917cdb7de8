import { hash } from 'node:crypto'
import { appendFile, mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { OLD_LAYOUTS } from '../../../archive/file-formats.js'
import { FORMATS, type PackageManager } from '../../../model/format.js'
import { groupBy } from '../../../model/group-by.js'
import type { ListedKind } from '../../../model/old-layout.js'
import type { ListedFile, RemoteRepository } from './manager.js'
import { hasPaths } from './manager.js'

/** One part is in memory at a time. */
const PARTS = 256
const UNWRITTEN_FILES_MAX = 10_000

/** A listed file, with its repository. */
export interface Entry extends ListedFile {
  readonly repository: string
  readonly format: string
  /** Undefined if the path fits no package. */
  readonly kind: ListedKind | undefined
}

/** An entry that is a file of a package, or a tag of an image. */
export type PackageEntry = Entry & { readonly kind: Exclude<ListedKind, string> }

export function isOfPackage(entry: Entry): entry is PackageEntry {
  return typeof entry.kind === 'object'
}

/** The files of all repositories, on disk. Those of one package stay together, also across repositories. */
export class Listing implements AsyncDisposable {
  /** How many were added. */
  files = 0
  #unwritten: Entry[] = []
  readonly #parts = new Set<number>()

  private constructor(private readonly folder: string) {}

  static async open(): Promise<Listing> {
    return new Listing(await mkdtemp(join(tmpdir(), 'ggen-market-listing-')))
  }

  async add({ name: repository, format }: RemoteRepository, file: ListedFile): Promise<void> {
    this.files++
    this.#unwritten.push({ ...file, repository, format, kind: kindOf(format, file.path) })
    if (this.#unwritten.length >= UNWRITTEN_FILES_MAX) await this.#flush()
  }

  /** Yields the entries of each package, in the order in which they were added. Any other entry comes alone. */
  async *groups(): AsyncGenerator<readonly Entry[], void, undefined> {
    await this.#flush()
    for (const part of this.#parts) {
      const lines = (await readFile(join(this.folder, String(part)), 'utf8')).trimEnd().split('\n')
      const entries = lines.map((line) => JSON.parse(line) as Entry)
      // A file comes twice if the pages of a list shift.
      const distinct = new Map(entries.map((each) => [`${each.repository} ${each.path}`, each]))
      yield* groupBy([...distinct.values()], groupOf).values()
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return rm(this.folder, { recursive: true, force: true })
  }

  async #flush(): Promise<void> {
    const byPart = groupBy(
      this.#unwritten,
      (each) => hash('sha1', groupOf(each), 'buffer').readUInt16BE() % PARTS,
    )
    this.#unwritten = []
    for (const [part, entries] of byPart) {
      this.#parts.add(part)
      await appendFile(
        join(this.folder, String(part)),
        entries.map((each) => `${JSON.stringify(each)}\n`).join(''),
      )
    }
  }
}

function kindOf(format: string, path: string): ListedKind | undefined {
  if (format !== 'oci') return OLD_LAYOUTS[format as PackageManager]?.kindOf(path)
  const [, name = '', version = ''] = /^(.+)\/manifests\/([^/]+)$/.exec(path) ?? []
  return { name, version, cachedAs: undefined }
}

function groupOf({ repository, format, path, kind }: Entry): string {
  // Each repository of plain files has a folder of its own.
  if (typeof kind !== 'object' || hasPaths(format)) return `${repository} ${path}`
  return `${format}:${format === 'oci' ? kind.name : FORMATS[format as PackageManager].canonicalName(kind.name)}`
}
