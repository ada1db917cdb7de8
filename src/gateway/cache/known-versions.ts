import { LRUCache } from 'lru-cache'
import type { PackageAnswer } from '../../interface/registry.js'
import { versionsOf } from '../../model/name-prefix.js'
import { indexBytesOf } from '../../model/package-description.js'
import type { WatchedChange } from '../../model/watched-change.js'

/** A package with fewer versions is read whole after each change. */
export const MANY_VERSIONS_MIN = 100
/** After more changes than this, a package is read whole. */
export const CHANGED_VERSIONS_MAX = 64
const CACHED_BYTES_MAX = 32 * 1024 * 1024
/** About what a version occupies without its manifest, and what each of its files does. */
const ENTRY_BYTES = 2_048

/** Reads a package from a node. @param versions only these; undefined for all */
type ReadPackage = (versions: readonly string[] | undefined) => Promise<PackageAnswer>

interface Known {
  /** Undefined while it is being read. */
  answer?: PackageAnswer
  /** The versions that have changed since that read began. */
  readonly changed: Set<string>
}

/** An LRU cache of packages with many versions. After a change, it reads only the versions that changed. */
export class KnownVersions {
  readonly #known = new LRUCache<string, Known>({ maxSize: CACHED_BYTES_MAX, sizeCalculation: sizeOf })

  clear(): void {
    this.#known.clear()
  }

  /** Call it for each change of the package with this key. */
  note(key: string, change: WatchedChange): void {
    const known = this.#known.peek(key)
    if (known === undefined) return
    if ('id' in change) known.changed.add(change.id.version)
    // That change does not say whose times have changed.
    if (change.kind === 'timesChanged' || known.changed.size > CHANGED_VERSIONS_MAX) this.#known.delete(key)
  }

  /** @param notedIndex all changes up to this log index were noted, and `read` reflects them */
  async read(key: string, notedIndex: number, read: ReadPackage): Promise<PackageAnswer> {
    const before = this.#known.get(key)
    const known: Known = { changed: new Set() }
    this.#known.set(key, known)
    let answer: PackageAnswer | undefined
    try {
      answer = (await updated(before, notedIndex, read)) ?? (await read(undefined))
      return answer
    } finally {
      this.#keep(key, known, answer)
    }
  }

  #keep(key: string, known: Known, answer: PackageAnswer | undefined): void {
    if (this.#known.peek(key) !== known) return
    // The cache measures a value only when it is added.
    this.#known.delete(key)
    if (answer === undefined || answer.restricted || answer.versions.length < MANY_VERSIONS_MIN) return
    known.answer = answer
    this.#known.set(key, known)
  }
}

/** Returns undefined if the package must be read whole. */
async function updated(
  before: Known | undefined,
  notedIndex: number,
  read: ReadPackage,
): Promise<PackageAnswer | undefined> {
  const last = before?.answer?.versions.at(-1)
  if (before?.answer === undefined || last === undefined) return undefined
  // An empty list would ask for all versions.
  const asked = [...new Set([...before.changed, numberOf(last)])]
  const part = await read(asked)
  // A later change may have a version that is missing here, and a tag for it.
  if (part.changedIndex > notedIndex) return undefined
  const { identity, compare, parse } = versionsOf(part.ref)
  // A node of an earlier release sends all versions.
  const replaced = new Set(
    [...asked.map((each) => parse(each)), ...part.versions.map(numberOf)].map(identity),
  )
  const kept = before.answer.versions.filter((each) => !replaced.has(identity(numberOf(each))))
  const versions = [...kept, ...part.versions].sort((one, other) => compare(numberOf(one), numberOf(other)))
  return { ...part, versions }
}

function numberOf({ version }: PackageAnswer['versions'][number]) {
  return version.metadata.id.version
}

function sizeOf({ answer }: Known): number {
  let bytes = ENTRY_BYTES
  for (const { npmManifest = '', files = [] } of answer?.versions ?? [])
    bytes += indexBytesOf({ npmManifest, files }) + (1 + files.length) * ENTRY_BYTES
  return bytes
}
