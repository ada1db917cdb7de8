import { createHash } from 'node:crypto'
import { formatTarget, isOfUpstream, type TakedownTarget } from '../../src/access/takedown-change.js'
import { type Digest, toDigest } from '../../src/model/content-hash.js'
import type { PackageId } from '../../src/model/package-id.js'
import type { StateView } from '../../src/state/state-view.js'
import type { CopyCount } from './copy-count.js'
import type { SeededRandom } from './seeded-random.js'
import type { SimNode } from './sim-node.js'

const MARKER_BYTES = 16
const MARKERS_MAX = 180

/** An archive or a readme. It repeats its marker, so that a search also finds a damaged or partial copy. */
export interface MarkedFile {
  readonly marker: Buffer
  readonly bytes: Buffer
  readonly digest: Digest
}

/** What the clients know about a version, or about one file of a version that has files. */
export interface LedgerEntry {
  readonly target: TakedownTarget
  readonly archive: MarkedFile
  readonly readme?: MarkedFile
  readonly fileName?: string
  /** Log index of its last acknowledged publish or fetch. */
  storedIndex: number
  /** Log index of the last acknowledged eviction that named it. */
  evictedIndex: number
  /** Evictions and takedowns that may have dropped its references without an answer yet. A takedown stays counted. */
  removals: number
}

export function markedFile(random: SeededRandom): MarkedFile {
  const marker = Buffer.from(random.bytes(MARKER_BYTES))
  const bytes = Buffer.alloc(MARKER_BYTES * (2 + random.below(MARKERS_MAX)), marker)
  return { marker, bytes, digest: toDigest(createHash('sha256').update(bytes).digest('hex')) }
}

/** Knows which files must stay and which must go, without the reference counts of the state. */
export class FileLedger {
  readonly entries: LedgerEntry[] = []

  constructor(private readonly copies: Pick<CopyCount, 'requireMajority'>) {}

  add(target: TakedownTarget, archive: MarkedFile, readme?: MarkedFile, fileName?: string): LedgerEntry {
    const entry = {
      target,
      archive,
      ...(readme && { readme }),
      ...(fileName && { fileName }),
      storedIndex: 0,
      evictedIndex: 0,
      removals: 0,
    }
    this.entries.push(entry)
    return entry
  }

  /** A file is on a majority while a version surely refers to it. */
  checkCopies(digest: Digest, after: string): void {
    const needing = this.#having(digest).find(
      ({ storedIndex, evictedIndex, removals }) => removals === 0 && storedIndex > evictedIndex,
    )
    if (needing !== undefined)
      this.copies.requireMajority(digest, `${formatTarget(needing.target)} needs its file, and ${after}`)
  }

  /** The files that versions of this state refer to. */
  liveFiles(view: StateView): Digest[] {
    return this.entries.flatMap((entry) =>
      hasFiles(view, entry) ? filesOf(entry).map(({ digest }) => digest) : [],
    )
  }

  *wrongCounts(view: StateView): Iterable<string> {
    const live = this.liveFiles(view)
    for (const entry of this.entries)
      if (
        entry.fileName &&
        entry.storedIndex > 0 &&
        entry.storedIndex <= view.appliedIndex &&
        !isListed(view, entry)
      )
        yield `${entry.fileName} was acknowledged, and is not listed once with ${entry.archive.digest.slice(0, 8)}`
    for (const { digest } of new Set(this.entries.flatMap(filesOf))) {
      const expected = live.filter((each) => each === digest).length
      const counted = view.blobs.reference(digest)?.references ?? 0
      if (counted !== expected)
        yield `${digest.slice(0, 8)} has ${counted} references, and ${expected} versions refer to it`
    }
  }

  /** The files of versions that were stored and taken down, unless another version refers to them. */
  secrets(view: StateView): MarkedFile[] {
    const live = new Set(this.liveFiles(view))
    const gone = this.entries.filter(
      ({ target, storedIndex }) => storedIndex > 0 && view.takedowns.of(target) !== undefined,
    )
    const secrets = new Set(gone.flatMap(filesOf).filter(({ digest }) => !live.has(digest)))
    return [...secrets]
  }

  #having(digest: Digest): LedgerEntry[] {
    return this.entries.filter((entry) => filesOf(entry).some((file) => file.digest === digest))
  }
}

/** Searches every file of a disk. */
export function findSecret({ disk }: SimNode, secrets: readonly MarkedFile[]): string | undefined {
  for (const { path } of disk.files()) {
    const { buffer, byteOffset, length } = disk.peek(path)
    const bytes = Buffer.from(buffer, byteOffset, length)
    const found = secrets.find(({ marker }) => bytes.includes(marker))
    if (found !== undefined) return `${path} has the bytes of ${found.digest.slice(0, 8)}`
  }
  return undefined
}

export function filesOf({ archive, readme }: LedgerEntry): MarkedFile[] {
  return readme === undefined ? [archive] : [archive, readme]
}

function isListed(view: StateView, { target, fileName, archive }: LedgerEntry): boolean {
  const named = view.storedFiles(target as PackageId).filter(({ name }) => name === fileName)
  return named.length === 1 && named[0]?.sha256 === archive.digest
}

function hasFiles(view: StateView, entry: LedgerEntry): boolean {
  const { target } = entry
  if (entry.fileName) return isListed(view, entry) && view.takedowns.of(target) === undefined
  if (!isOfUpstream(target)) return view.version(target)?.content !== undefined
  const cached = view.upstreams.version(target)
  return cached !== undefined && !cached.evicted
}
