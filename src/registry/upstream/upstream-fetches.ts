import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { StoredFile } from '../../archive/stored-file.js'
import type { Digest } from '../../model/content-hash.js'
import type { CachedVersion, CacheKey, UpstreamProtocol } from '../../model/upstream-package.js'
import { pause } from '../../runtime/clock.js'
import { upstreamSender } from '../../runtime/content/content-reader.js'
import { Semaphore } from '../../runtime/semaphore.js'
import { once, startingWith } from '../../runtime/streams.js'
import type { Download } from '../../upstream/download.js'
import type { RegistryContext } from '../context.js'
import { CacheWriter, type NewEntry, type WriterContext } from './cache-writer.js'
import { storedFileOf } from './cached-contents.js'
import { PartialFile, type PartialStore } from './partial-file.js'

export const FETCH_LIMITS = {
  /** Files that one node downloads at the same time for one caller. */
  downloadsMax: 96,
  waitingMax: 10_000,
  /** No client waits longer for its turn. */
  waitMs: 5 * 60_000,
  /** A file up to this size stays in memory, and is sent whole. So its failure has a status … */
  smallBytesMax: 2 * 1024 * 1024,
  /** … unless it takes longer than this. */
  smallWithinMs: 2_000,
  /** Small files that are only in memory. Beyond this, they go to the disk of this node too. */
  unstoredBytesMax: 64 * 1024 * 1024,
  /** After a download has failed under its clients, the next one sends nothing for this long. If it fails again, they learn why. */
  retryWholeWithinMs: 10_000,
  /** Such failures that a node remembers. */
  failuresMax: 1_000,
} as const

export interface FetchContext extends WriterContext, Pick<RegistryContext, 'isMirror'> {
  /** Opens a temporary file. */
  readonly openSpool: () => PartialStore
}

export interface JobDownload extends Download {
  /** Whether clients must not learn the size before the file is verified. They then get it in chunks, whose end they cannot miss. */
  readonly hidesSize?: boolean | undefined
}

/** What a format gives to have one file fetched and cached. */
export interface FetchJob {
  readonly id: CacheKey
  /** Name of the upstream. */
  readonly source: string
  /** Opens the file at the upstream, as `download` does. Its body throws at its end if the bytes are wrong. */
  download(take: (download: JobDownload) => Promise<Received>): Promise<Received>
  /** Returns what the cache keeps beside the verified file. */
  describe(file: StoredFile): Promise<Pick<CachedVersion, 'manifest' | 'publishedAtMs' | 'license'>>
}

/** A verified file, in memory or on the disk of this node. */
export interface Received extends Pick<CachedVersion, 'sha256' | 'sizeBytes'> {
  /** Set if it is only in memory. */
  readonly archive?: Uint8Array | undefined
}

export interface Fetched extends Received {
  readonly entry: CachedVersion<UpstreamProtocol>
}

/** A file that is large or slow, while it is downloaded. */
export interface Pending<Result = Fetched> {
  /** Undefined if the upstream does not say. */
  readonly sizeBytes: number | undefined
  /** Yields unverified bytes from an offset on, but never the last ones. It ends with the download. Chunks may be empty. */
  read(offset: number): AsyncIterable<Uint8Array>
  /** Waits for the verified file. */
  finished(): Promise<Result>
}

export function isPending<Result>(found: object): found is Pending<Result> {
  return 'finished' in found
}

/** One download, which all clients of this node share. */
interface Fetch {
  readonly fetched: Promise<Fetched>
  readonly pending: Promise<Pending>
  readonly stored: Promise<void>
}

/**
 * Fetches the files of every format from upstreams, once for all who want one, and keeps them on a majority. A fetch goes on if its clients
 * leave. They get a file as soon as its hash is right, because an install has to wait for the network, but not for three disks.
 */
export class UpstreamFetches {
  /** A file stays here until it is stored. */
  readonly #running = new Map<string, Fetch>()
  readonly #failed = new LRUCache<string, true>({ max: FETCH_LIMITS.failuresMax })
  readonly #downloads: Semaphore
  readonly #writer: CacheWriter
  #unstoredBytes = 0
  #downloading = 0
  #downloadedMs = Number.NEGATIVE_INFINITY

  constructor(private readonly context: FetchContext) {
    const { clock } = context
    const { downloadsMax, waitingMax } = FETCH_LIMITS
    this.#downloads = new Semaphore(downloadsMax, { clock, waitingMax, what: 'upstream download' })
    const idleMs = () => (this.#downloading > 0 ? 0 : clock.monotonicMs() - this.#downloadedMs)
    this.#writer = new CacheWriter(context, idleMs)
  }

  isRunning(id: CacheKey): boolean {
    return this.#running.has(keyOf(id))
  }

  /** Waits until a majority has a file, if it is being fetched or stored. */
  async stored(id: CacheKey): Promise<void> {
    await this.#running.get(keyOf(id))?.stored
  }

  /**
   * Begins a fetch, or joins the one that runs.
   * @param caller whose share of the downloads a new fetch uses. Default: that of the upstream
   * @throws the errors of the job, and those of the own disk, such as DISK_FULL
   */
  fetch(job: FetchJob, caller = upstreamSender(job.source)): Promise<Fetched | Pending> {
    const { fetched, pending } = this.#running.get(keyOf(job.id)) ?? this.#start(job, caller)
    return Promise.race([fetched, pending])
  }

  #start(job: FetchJob, caller: string): Fetch {
    const { clock, openSpool } = this.context
    const key = keyOf(job.id)
    const hasFailed = this.#failed.delete(key)
    // Only a fetch after a failure waits for anything. An abort costs a stack trace.
    const ended = hasFailed ? new AbortController() : undefined
    let partial: PartialFile | undefined
    let announce: (pending: Pending) => void = () => {}
    const pending = new Promise<Pending>((resolve) => {
      announce = resolve
    })
    const share = ({ sizeBytes, body, hidesSize }: JobDownload): AsyncIterable<Uint8Array> => {
      // A second try has other bytes than those that readers have got.
      if (partial !== undefined) return body
      const file = new PartialFile(openSpool(), clock)
      partial = file
      const shared = {
        sizeBytes: hidesSize ? undefined : sizeBytes,
        read: (offset: number) => file.read(offset),
        finished: () => fetched,
      }
      if (ended === undefined) announce(shared)
      else
        void pause(clock, FETCH_LIMITS.retryWholeWithinMs, ended.signal).then(() => {
          if (!ended.signal.aborted) announce(shared)
        })
      return file.recording(body)
    }
    const fetched = this.#fetch(job, caller, share).finally(() => {
      ended?.abort()
      void partial?.[Symbol.asyncDispose]()
    })
    const stored = fetched.then(
      (found) => this.#store(job, found, partial !== undefined),
      (error: unknown) => {
        if (partial !== undefined) this.#noteFailure(job.id, error)
        throw error
      },
    )
    const forget = () => this.#running.delete(key)
    stored.then(forget, forget)
    const fetch = { fetched, pending, stored }
    this.#running.set(key, fetch)
    return fetch
  }

  async #fetch(
    job: FetchJob,
    caller: string,
    share: (download: JobDownload) => AsyncIterable<Uint8Array>,
  ): Promise<Fetched> {
    const { blobs, clock, isMirror } = this.context
    const download = () => job.download((opened) => this.#receive(opened, share))
    this.#downloading++
    try {
      const received = await this.#downloads.run(download, { caller, waitMs: FETCH_LIMITS.waitMs })
      const { sha256, sizeBytes } = received
      const entry = { ...job.id, sha256, sizeBytes, ...(await job.describe(storedFileOf(blobs, received))) }
      // A mirror serves from its disk only what its state refers to.
      if (isMirror === true && received.archive === undefined)
        await this.#writer.storeNow({ ...entry, source: job.source })
      return { ...received, entry }
    } finally {
      this.#downloading--
      this.#downloadedMs = clock.monotonicMs()
    }
  }

  async #receive(
    { sizeBytes, body, hidesSize }: JobDownload,
    share: (download: JobDownload) => AsyncIterable<Uint8Array>,
  ): Promise<Received> {
    const { blobs } = this.context
    const { smallBytesMax, unstoredBytesMax } = FETCH_LIMITS
    const read = (sizeBytes ?? 0) > smallBytesMax ? body : await this.#wholeIfSmall(body)
    const isSmall = read instanceof Uint8Array
    if (isSmall && this.#unstoredBytes + read.length <= unstoredBytesMax)
      return { sha256: hash('sha256', read) as Digest, sizeBytes: read.length, archive: read }
    const held = await (isSmall
      ? blobs.hold(once(read), { sizeBytes: read.length })
      : blobs.hold(share({ sizeBytes, body: read, hidesSize }), sizeBytes === undefined ? {} : { sizeBytes }))
    return { sha256: held.digest, sizeBytes: held.sizeBytes }
  }

  /** Returns all bytes if they are few and come quickly, and otherwise the stream from its start. */
  async #wholeIfSmall(body: AsyncIterable<Uint8Array>): Promise<Uint8Array | AsyncIterable<Uint8Array>> {
    const source = body[Symbol.asyncIterator]()
    const chunks: Uint8Array[] = []
    let bytes = 0
    let isLate = false
    let wake = () => {}
    const timer = this.context.clock.after(FETCH_LIMITS.smallWithinMs, () => {
      isLate = true
      wake()
    })
    try {
      for (;;) {
        const reading = source.next()
        const next = await new Promise<IteratorResult<Uint8Array> | undefined>((resolve, reject) => {
          wake = () => resolve(undefined)
          reading.then(resolve, reject)
          if (isLate || bytes > FETCH_LIMITS.smallBytesMax) wake()
        })
        if (next === undefined) return startingWith(chunks, restOf(reading, source))
        if (next.done === true) return Buffer.concat(chunks)
        chunks.push(next.value)
        bytes += next.value.length
      }
    } finally {
      timer.cancel()
    }
  }

  async #store({ source }: FetchJob, { entry, archive }: Fetched, isLarge: boolean): Promise<void> {
    const { isMirror, logger } = this.context
    if (isMirror === true && archive === undefined) return
    const stored: NewEntry = { ...entry, source }
    this.#unstoredBytes += archive?.length ?? 0
    try {
      await (isLarge && !archive ? this.#writer.storeNow(stored) : this.#writer.storeLater(stored, archive))
    } catch (error) {
      logger.warn(
        { package: `${entry.name}@${entry.version}`, error: String(error) },
        'could not keep a version of an upstream registry; it is fetched again when somebody wants it',
      )
      throw error
    } finally {
      this.#unstoredBytes -= archive?.length ?? 0
    }
  }

  /** Its clients have only seen their connection end. */
  #noteFailure(id: CacheKey, error: unknown): void {
    this.#failed.set(keyOf(id), true)
    this.context.logger.warn(
      { package: `${id.name}@${id.version}`, error: String(error) },
      'a download from an upstream registry failed after its first bytes; no client got all of it',
    )
  }
}

function keyOf({ protocol, name, version }: CacheKey): string {
  return `${protocol} ${name} ${version}`
}

/** Yields the result of a read that has begun, and then the rest of its stream. */
async function* restOf(
  reading: Promise<IteratorResult<Uint8Array>>,
  source: AsyncIterator<Uint8Array>,
): AsyncIterable<Uint8Array> {
  const first = await reading
  if (first.done === true) return
  yield first.value
  yield* { [Symbol.asyncIterator]: () => source }
}
