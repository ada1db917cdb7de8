import type { NativeIndex } from '../../native/index.js'
import { assert } from '../model/assert.js'
import { type ErrorReason, MarketplaceError } from '../model/error.js'
import type { HistoryId } from '../model/node-id.js'
import { loadNativeModule } from '../runtime/native-module.js'
import type {
  Correction,
  FacetQuery,
  FacetResult,
  HiddenPackages,
  HidingQuery,
  IndexPosition,
  OpenedIndex,
  PopularPackage,
  SearchChange,
  SearchDocument,
  SearchIndex,
  SearchQuery,
  SearchResult,
  SearchStats,
  SimilarQuery,
  SimilarResult,
  Suggestions,
  SuggestQuery,
} from './search-index.js'

/** Settings of the native index. */
export interface NativeSearchOptions {
  /**
   * Maximum time between applying a change and publishing it to searches. Without a search for ten seconds, changes are
   * published ten times less often, and the next search waits for them. Default 1,000.
   */
  readonly commitAfterMs?: number | undefined
  /** Number of changes after which they are published earlier than that. Default 5,000. */
  readonly commitChangesMax?: number | undefined
  /** Maximum time before a new `appliedIndex` is stored if no package has changed. Default 30,000. */
  readonly indexCommitAfterMs?: number | undefined
  /** With more segments than this, commits are four times less frequent. Default 30. */
  readonly segmentsSoftMax?: number | undefined
  /** Maximum size of the changes that wait for the writer thread. Default 16 MiB. */
  readonly queueBytesMax?: number | undefined
  /** Memory for documents that the writer collects before it writes a segment; at least 15 MB. Default 32 MiB. */
  readonly writerMemoryBytes?: number | undefined
  /** Number of threads that run searches. Default 2. */
  readonly searchThreads?: number | undefined
  /** Maximum number of searches that wait for a thread. Further ones are refused. Default 256. */
  readonly searchQueueMax?: number | undefined
}

/** Defaults of {@link NativeSearchOptions}. */
export const NATIVE_SEARCH_DEFAULTS: Required<{ [Key in keyof NativeSearchOptions]: number }> = {
  commitAfterMs: 1_000,
  commitChangesMax: 5_000,
  indexCommitAfterMs: 30_000,
  segmentsSoftMax: 30,
  queueBytesMax: 16 * 1024 * 1024,
  writerMemoryBytes: 32 * 1024 * 1024,
  searchThreads: 2,
  searchQueueMax: 256,
}

/** Documents passed to the native module in one call during a rebuild. */
const REBUILD_BATCH_DOCUMENTS = 256

/** Error codes of native/core/src/error.rs. */
const REASONS: Readonly<Record<string, { readonly reason: ErrorReason; readonly help: string }>> = {
  OVERLOADED: { reason: 'OVERLOADED', help: 'try again later, or ask another node' },
  CLOSED: { reason: 'SHUTTING_DOWN', help: 'ask another node' },
  LOCKED: { reason: 'FOLDER_LOCKED', help: 'stop the other process that uses this folder' },
  NOT_REACHED: { reason: 'INDEX_NOT_REACHED', help: 'wait longer, or search without a minimum index' },
  REBUILD_NEEDED: { reason: 'SEARCH_REBUILD_NEEDED', help: 'rebuild the search index from the state' },
  INVALID: { reason: 'INVALID_ARGUMENT', help: 'correct the request' },
  STORAGE: {
    reason: 'STORAGE_FAILED',
    help: "check the disk and the permissions of the search index's folder",
  },
  INTERNAL: {
    reason: 'INTERNAL',
    help: '`ggen-market cluster verify` rebuilds a damaged search index. If it finds nothing, report this as a bug and attach the log of the node',
  },
}

type Answer<T> = { readonly ok: T } | { readonly error: { readonly code: string; readonly message: string } }

/**
 * Opens the tantivy index in `folder`, or creates it. Discards an index that is damaged or has another history or schema.
 * `opened.discarded` then gives the reason, and the caller must rebuild the index.
 * @throws NATIVE_MODULE_MISSING, FOLDER_LOCKED, STORAGE_FAILED
 */
export async function openNativeIndex(
  folder: string,
  historyId: HistoryId,
  options: NativeSearchOptions = {},
): Promise<NativeSearchIndex> {
  const native = new (loadNativeModule().NativeIndex)({
    folder,
    historyId,
    commitAfterMs: options.commitAfterMs ?? NATIVE_SEARCH_DEFAULTS.commitAfterMs,
    commitChangesMax: options.commitChangesMax ?? NATIVE_SEARCH_DEFAULTS.commitChangesMax,
    indexCommitAfterMs: options.indexCommitAfterMs ?? NATIVE_SEARCH_DEFAULTS.indexCommitAfterMs,
    segmentsSoftMax: options.segmentsSoftMax ?? NATIVE_SEARCH_DEFAULTS.segmentsSoftMax,
    queueBytesMax: options.queueBytesMax ?? NATIVE_SEARCH_DEFAULTS.queueBytesMax,
    writerMemoryBytes: options.writerMemoryBytes ?? NATIVE_SEARCH_DEFAULTS.writerMemoryBytes,
    searchThreads: options.searchThreads ?? NATIVE_SEARCH_DEFAULTS.searchThreads,
    searchQueueMax: options.searchQueueMax ?? NATIVE_SEARCH_DEFAULTS.searchQueueMax,
  })
  const opened = readOpened(folder, await native.open())
  return new NativeSearchIndex(native, { ...opened, historyId })
}

/** {@link SearchIndex} on tantivy. Disk access and searches block neither the calling thread nor the threads of libuv. */
export class NativeSearchIndex implements SearchIndex {
  readonly opened: OpenedIndex
  readonly #native: NativeIndex
  /** Log index of the last apply. */
  #submitted: number
  #applying = false
  #closing: Promise<string> | undefined

  /** Use {@link openNativeIndex} instead. */
  constructor(native: NativeIndex, opened: OpenedIndex) {
    this.#native = native
    this.opened = opened
    this.#submitted = opened.appliedIndex
  }

  async apply(changes: readonly SearchChange[], appliedIndex: number): Promise<void> {
    assert(!this.#applying, 'apply must not be called before the previous call has resolved')
    assert(
      Number.isSafeInteger(appliedIndex) && appliedIndex >= this.#submitted,
      () => `appliedIndex is ${appliedIndex}, but must be an integer of at least ${this.#submitted}`,
    )
    for (const change of changes) if (change.type === 'upsert') checkNumbers(change.document)
    this.#applying = true
    try {
      const text = encode(changes)
      while (!this.#tryApply(text, appliedIndex)) read(await this.#native.room())
      this.#submitted = appliedIndex
    } finally {
      this.#applying = false
    }
  }

  async commit(): Promise<IndexPosition> {
    return read(await this.#native.commit())
  }

  async setPopularity(packages: readonly PopularPackage[]): Promise<IndexPosition> {
    return read(await this.#native.setPopularity(encode(packages)))
  }

  async optimize(): Promise<IndexPosition> {
    return read(await this.#native.optimize())
  }

  async findDamage(): Promise<string | undefined> {
    return read<string | null>(await this.#native.findDamage()) ?? undefined
  }

  async waitFor(minIndex: number, waitMs: number): Promise<IndexPosition> {
    return read(await this.#native.waitFor(minIndex, Math.min(Math.max(0, Math.ceil(waitMs)), 2 ** 32 - 1)))
  }

  async search(query: SearchQuery): Promise<SearchResult> {
    const { more, ...found } = read<SearchResult & { readonly more: boolean }>(
      await this.#native.search(encodeQuery(query)),
    )
    const last = found.hits.at(-1)
    return more && last !== undefined ? { ...found, next: { score: last.score, key: last.key } } : found
  }

  async suggest(query: SuggestQuery): Promise<Suggestions> {
    return read(await this.#native.suggest(encodeQuery(query)))
  }

  async correct(query: HidingQuery & { readonly text: string }): Promise<Correction> {
    return read(await this.#native.correct(encodeQuery(query)))
  }

  async facets(query: FacetQuery): Promise<FacetResult> {
    return read(await this.#native.facets(encodeQuery(query)))
  }

  async similar(query: SimilarQuery): Promise<SimilarResult> {
    checkNumbers(query.document)
    return read(await this.#native.similar(encodeQuery(query)))
  }

  async rebuild(
    documents: AsyncIterable<SearchDocument>,
    appliedIndex: number,
    progress: (documents: number) => void = () => {},
  ): Promise<IndexPosition> {
    read(await this.#native.rebuildBegin(appliedIndex))
    try {
      let batch: SearchDocument[] = []
      const flush = async () => {
        progress(read<number>(await this.#native.rebuildAdd(encode(batch))))
        batch = []
      }
      for await (const document of documents) {
        checkNumbers(document)
        batch.push(document)
        if (batch.length >= REBUILD_BATCH_DOCUMENTS) await flush()
      }
      if (batch.length > 0) await flush()
      const position = read<IndexPosition>(await this.#native.rebuildFinish())
      this.#submitted = Math.max(this.#submitted, appliedIndex)
      return position
    } catch (error) {
      // The result is ignored, because the caller needs the first error.
      await this.#native.rebuildAbort()
      throw error
    }
  }

  stats(): SearchStats {
    return JSON.parse(this.#native.stats()) as SearchStats
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closing ??= this.#native.close()
    read(await this.#closing)
  }

  #tryApply(text: string, appliedIndex: number): boolean {
    try {
      return this.#native.apply(text, appliedIndex)
    } catch (error) {
      // The message is the same JSON text that the module's promises resolve to.
      assert(error instanceof Error, 'the native module must throw instances of Error')
      read(error.message)
      throw error
    }
  }
}

/** Refuses numbers that Rust cannot read. JSON encodes NaN as null, for example, and reading that would stop the index. */
function checkNumbers(document: SearchDocument): void {
  const { key, packageNumber, publishedAtMs, quality } = document
  const whole = [packageNumber, publishedAtMs].every((value) => Number.isSafeInteger(value) && value >= 0)
  assert(
    whole && quality >= 0 && quality <= 1,
    () =>
      `invalid numbers for ${key}: packageNumber ${packageNumber}, publishedAtMs ${publishedAtMs}, quality ${quality}`,
  )
}

/** Adds the folder to errors that do not name it, such as those of the operating system. */
function readOpened(folder: string, text: string): Omit<OpenedIndex, 'historyId'> {
  try {
    return read(text)
  } catch (error) {
    if (!(error instanceof MarketplaceError) || error.message.includes(folder)) throw error
    const { reason, message, help } = error
    throw new MarketplaceError({
      reason,
      message: `the search index in ${folder} cannot be opened: ${message}`,
      help,
    })
  }
}

/** Decodes a reply of the native module, and throws if it is an error. */
function read<T>(text: string): T {
  const answer = JSON.parse(text) as Answer<T>
  if ('ok' in answer) return answer.ok
  const { code, message } = answer.error
  const known = REASONS[code]
  assert(known !== undefined, () => `the native module returned the unknown error code ${code}: ${message}`)
  throw new MarketplaceError({ reason: known.reason, help: known.help, message })
}

/** A caller hides the same packages in each of its searches. */
const JOINED = new WeakMap<HiddenPackages, Record<keyof HiddenPackages, string>>()

/** Sends each list of hidden names as one text, which Rust reads with one allocation. */
function encodeQuery(query: HidingQuery): string {
  const { hidden } = query
  if (hidden === undefined) return encode(query)
  if (!JOINED.has(hidden))
    JOINED.set(hidden, { namespaces: hidden.namespaces.join(' '), exceptions: hidden.exceptions.join(' ') })
  return encode({ ...query, hidden: JOINED.get(hidden) })
}

/** Encodes JSON that Rust can read. Rust refuses half a surrogate pair, so each one is replaced by U+FFFD. */
function encode(value: unknown): string {
  const text = JSON.stringify(value)
  if (!text.includes('\\ud')) return text
  return text.replace(/\\(?:ud[89a-f][0-9a-f]{2}|.)/g, (found) =>
    found.startsWith('\\ud') ? '\\ufffd' : found,
  )
}
