import { DecodeError, type Decoder } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import type { ImageTag, RepositoryRef } from '../model/image-name.js'
import { decodePackageId, encodePackageId } from '../model/metadata-codec.js'
import { decodeOwnerScope, encodeOwnerScope, type OwnerScope } from '../model/owner-scope.js'
import type { PackageId, PackageRef } from '../model/package-id.js'
import { IMAGE_CHANGE_KINDS, isImageChangeKind, type RepositoryChange } from '../model/watched-change.js'
import type { ApplyContext } from './apply-context.js'
import { keys, ranges, TABLE } from './key-layout.js'
import type { Counters } from './meta.js'
import type { PublishedVersion } from './package/package-document.js'
import type { RangeReader } from './range-reader.js'
import { bodyEncoder, decodeBody, readBody, type StateReader, stateCorrupt } from './stored-value.js'

export type ChangeKind =
  | 'published'
  | 'yanked'
  | 'unyanked'
  | 'deprecated'
  | 'undeprecated'
  | 'unpublished'
  | 'fileAdded'

export interface VersionChange {
  readonly kind: ChangeKind
  readonly id: PackageId
}

/** The owners of a package or a namespace changed. */
export interface OwnersChange {
  readonly kind: 'ownersChanged'
  readonly scope: OwnerScope
}

/** Tags of a package changed, or the times at which its versions were first published. */
export interface TagsChange {
  readonly kind: 'tagsChanged' | 'timesChanged'
  readonly scope: PackageRef
}

export type ChangeRecord = VersionChange | OwnersChange | TagsChange | RepositoryChange

/** All changes of one log index. Readers always get them together. */
export interface ChangesAtIndex {
  readonly index: number
  readonly logTimeMs: number
  readonly records: readonly ChangeRecord[]
}

/** The same as it was applied, with what the feed does not store. */
export interface AppliedChanges extends ChangesAtIndex {
  /** Blobs that the published versions refer to. */
  readonly blobs: readonly Digest[]
  /** Set for a publish. */
  readonly published?: PublishedVersion | undefined
}

/** Up to so many entries are read one by one. An iterator costs more, because it waits for other threads. */
const POINT_READS_MAX = 16

/** A kind is stored as its position in this list, so positions are never reused. */
const KINDS: readonly ChangeRecord['kind'][] = [
  'published',
  'yanked',
  'unyanked',
  'deprecated',
  'undeprecated',
  'ownersChanged',
  'tagsChanged',
  'unpublished',
  'timesChanged',
  'fileAdded',
  ...IMAGE_CHANGE_KINDS,
]

/**
 * Appends the changes of one entry to the feed, and trims the feed to its last `changeFeedEntriesMax` indexes. The counters
 * record the last trimmed index.
 */
export function appendChanges(
  { writer, counters, settings, index, changes: applied }: ApplyContext,
  records: readonly ChangeRecord[],
  blobs: readonly Digest[] = [],
  published?: PublishedVersion,
): void {
  const { logTimeMs } = counters
  applied.push({ index, logTimeMs, records, blobs, published })
  const out = bodyEncoder().uint(index).uint(logTimeMs)
  out.list(records, (record) => {
    out.byte(KINDS.indexOf(record.kind))
    if ('scope' in record) encodeOwnerScope(out, record.scope)
    else encodePackageId(out, record.id)
    if ('digest' in record) out.hex(record.digest, 32).optional(record.tag, (tag) => out.text(tag))
  })
  writer.put(keys.change(counters.feedTail), out.view())
  counters.feedTail++
  counters.feedLastIndex = index
  while (counters.feedTail - counters.feedHead > settings.changeFeedEntriesMax) {
    counters.feedTrimmedIndex = readChanges(writer, counters.feedHead).index
    writer.delete(keys.change(counters.feedHead))
    counters.feedHead++
  }
}

/**
 * Sequence of the first change after an index, or feedTail if there is none. The feed is in index order. Most readers are
 * near its end, so the binary search begins in steps from there.
 */
function firstAfter(reader: StateReader, counters: Readonly<Counters>, index: number): number {
  if (counters.feedLastIndex <= index) return counters.feedTail
  let low = counters.feedHead
  let high = counters.feedTail
  for (let step = 1; high - step > low; step *= 2) {
    if (readChanges(reader, high - step).index <= index) {
      low = high - step + 1
      break
    }
    high -= step
  }
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if (readChanges(reader, middle).index <= index) low = middle + 1
    else high = middle
  }
  return low
}

export function readChanges(reader: StateReader, sequence: number): ChangesAtIndex {
  const changes = readBody(reader, keys.change(sequence), decodeChanges)
  if (changes === undefined) throw stateCorrupt(`the change feed has no entry ${sequence}`)
  return changes
}

function decodeChanges(input: Decoder): ChangesAtIndex {
  return {
    index: input.uint(),
    logTimeMs: input.uint(),
    records: input.list(() => {
      const kind = KINDS[input.byte()]
      if (kind === undefined) throw new DecodeError('change kind')
      if (isImageChangeKind(kind)) {
        const [scope, digest] = [decodeOwnerScope(input) as RepositoryRef, input.hex(32) as Digest]
        return { kind, scope, digest, tag: input.optional(() => input.text() as ImageTag) }
      }
      if (kind === 'ownersChanged') return { kind, scope: decodeOwnerScope(input) }
      if (kind !== 'tagsChanged' && kind !== 'timesChanged') return { kind, id: decodePackageId(input) }
      const scope = decodeOwnerScope(input)
      if (scope.name === undefined) throw new DecodeError('a change without a package')
      return { kind, scope }
    }),
  }
}

/** Reads the change feed of one frozen state. */
export class StoredChanges {
  constructor(
    private readonly reader: StateReader,
    private readonly ranges: RangeReader,
    private readonly counters: Readonly<Counters>,
  ) {}

  /** Lowest index from which the feed is complete. A reader that has seen less must start from a full listing. */
  get firstRetainedIndex(): number {
    return this.counters.feedTrimmedIndex + 1
  }

  /** Index of the newest change; 0 if there is none. */
  get lastIndex(): number {
    return this.counters.feedLastIndex
  }

  /** Number of log indexes after `index` that have changes in the feed. Reads few of them. */
  countAfter(index: number): number {
    return this.counters.feedTail - firstAfter(this.reader, this.counters, index)
  }

  /**
   * All changes of the next log indexes after `index`, in order, for at most `limit` indexes. Undefined if the feed no
   * longer reaches back that far (COMPACTED).
   */
  after(index: number, limit: number): Promise<ChangesAtIndex[] | undefined> {
    if (index < this.counters.feedTrimmedIndex) return Promise.resolve(undefined)
    const first = firstAfter(this.reader, this.counters, index)
    const count = Math.min(this.counters.feedTail - first, limit)
    if (count <= POINT_READS_MAX)
      return Promise.resolve(Array.from({ length: count }, (_, at) => readChanges(this.reader, first + at)))
    const from = keys.change(first)
    const { to } = ranges.table(TABLE.change)
    return this.ranges.list({ from, to, limit }, (key, body) => decodeBody(key, body, decodeChanges))
  }
}
