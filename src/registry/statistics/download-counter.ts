import { LRUCache } from 'lru-cache'
import { assert } from '../../model/assert.js'
import type { DownloadsCommand, FileDownload, ImagePulls } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type { OldAddressUse } from '../../model/old-address.js'
import { formatPackageId, type PackageId, packageKey } from '../../model/package-id.js'
import { newRequestId } from '../../model/request-id.js'
import type { Timer } from '../../runtime/clock.js'
import { entriesAtMost } from '../../runtime/lru-limit.js'
import { dayOf } from '../../state/statistics/download-days.js'
import type { DownloadTally, RegistryContext } from '../context.js'

/** Time between two batches. */
const INTERVAL_MS = 5_000
/** Most versions in one batch. A full batch is proposed immediately. */
const BATCH_ENTRIES_MAX = 10_000

const NOTED_MAX = 50_000

/** How long the download of a file waits for that file to be stored. The files of a large install take minutes. */
export const UNSTORED_WAIT_MS = 60 * 60_000

interface Batch {
  readonly command: DownloadsCommand
  readonly counts: Map<string, Count>
  /** An earlier attempt may have been applied. */
  uncertain: boolean
}

interface Count {
  readonly id: PackageId
  count: number
}

/**
 * Counts the downloads of this node and proposes them in a batch every few seconds. An idle node
 * proposes nothing. A batch with an unknown outcome is proposed again unchanged, and its epoch
 * keeps it from counting twice. Counts that are not proposed when the node stops are lost.
 * Downloads are the only writes that are answered before they are durable.
 */
export class DownloadCounter implements DownloadTally, AsyncDisposable {
  #gathering = new Map<string, Count>()
  #used = new Set<Digest>()
  #downloaders = new Map<string, FileDownload>()
  #pulls = new Map<string, ImagePulls>()
  #oldAddressUses = new Map<string, OldAddressUse>()
  /** The day on which this node last took each download. Most are repeats, which change nothing. */
  readonly #noted = new LRUCache<string, number>(entriesAtMost(NOTED_MAX))
  /** Apply would skip these, because it does not know their files yet. */
  readonly #unstored = new LRUCache<string, FileDownload & { readonly untilMs: number }>(
    entriesAtMost(BATCH_ENTRIES_MAX),
  )
  #batch: Batch | undefined
  #epoch = 0
  #timer: Timer | undefined
  #proposing: Promise<void> | undefined
  #stopped = false

  constructor(private readonly context: Pick<RegistryContext, 'state' | 'clock' | 'random' | 'logger'>) {}

  count(id: PackageId): void {
    if (this.#stopped) return
    const name = formatPackageId(id)
    const known = this.#gathering.get(name)
    if (known !== undefined) {
      known.count++
      return
    }
    if (this.#gathering.size >= BATCH_ENTRIES_MAX) {
      void this.flush()
      // Still full, because the previous batch is in progress. The download is not counted, so that
      // memory stays bounded.
      if (this.#gathering.size >= BATCH_ENTRIES_MAX) return
    }
    this.#gathering.set(name, { id, count: 1 })
    this.#again()
  }

  use(digest: Digest): void {
    if (!this.#hasRoom(() => this.#used.size)) return
    this.#used.add(digest)
    this.#again()
  }

  downloaded(download: FileDownload): void {
    const key = download.digest + download.keyId
    const today = dayOf(this.context.clock.wallMs())
    if (this.#noted.get(key) === today || !this.#hasRoom(() => this.#downloaders.size)) return
    this.#noted.set(key, today)
    this.#downloaders.set(key, download)
    this.#again()
  }

  downloadedUnstored(download: FileDownload): void {
    const untilMs = this.context.clock.monotonicMs() + UNSTORED_WAIT_MS
    this.#unstored.set(download.digest + download.keyId, { ...download, untilMs })
    this.#again()
  }

  /** Takes the waiting downloads whose files are stored by now into the next batch. */
  async #takeStored(): Promise<void> {
    const { state, clock } = this.context
    try {
      // stale: the next round sees the rest.
      await using view = await state.view({ consistency: 'stale' })
      for (const [key, { untilMs, ...download }] of [...this.#unstored]) {
        const isOver = clock.monotonicMs() >= untilMs
        if (!isOver && !view.blobs.isReferenced(download.digest)) continue
        this.#unstored.delete(key)
        if (!isOver) this.downloaded(download)
      }
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
    }
    if (this.#unstored.size > 0) this.#again()
  }

  pulled(pulls: ImagePulls): void {
    const key = `${packageKey(pulls.ref)}@${pulls.digest}`
    if (!this.#pulls.has(key) && !this.#hasRoom(() => this.#pulls.size)) return
    this.#pulls.set(key, { ...pulls, count: pulls.count + (this.#pulls.get(key)?.count ?? 0) })
    this.#again()
  }

  usedOldAddress(use: OldAddressUse): void {
    const key = use.path + use.keyId
    const today = dayOf(this.context.clock.wallMs())
    if (this.#noted.get(key) === today || !this.#hasRoom(() => this.#oldAddressUses.size)) return
    this.#noted.set(key, today)
    this.#oldAddressUses.set(key, use)
    this.#again()
  }

  /** A full list is proposed at once. It stays full while the batch before is in progress. */
  #hasRoom(size: () => number): boolean {
    if (size() >= BATCH_ENTRIES_MAX) void this.flush()
    return !this.#stopped && size() < BATCH_ENTRIES_MAX
  }

  get #longestList(): number {
    const lists = [this.#gathering, this.#used, this.#downloaders, this.#pulls, this.#oldAddressUses]
    return Math.max(...lists.map(({ size }) => size))
  }

  get #isEmpty(): boolean {
    return this.#longestList === 0
  }

  /**
   * Proposes the counts, unless a batch is in progress. Resolves when the attempt has ended, even
   * if it failed.
   */
  flush(): Promise<void> {
    this.#proposing ??= this.#propose().finally(() => {
      this.#proposing = undefined
    })
    return this.#proposing
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#timer?.cancel()
    if (this.#stopped) return
    await this.flush()
    this.#stopped = true
    this.#timer?.cancel()
  }

  async #propose(): Promise<void> {
    // A full list must be emptied at once, so its batch does not wait for a view.
    if (this.#unstored.size > 0) {
      if (this.#longestList < BATCH_ENTRIES_MAX) await this.#takeStored()
      else this.#again()
    }
    this.#batch ??= this.#take()
    if (this.#batch === undefined) return
    const batch = this.#batch
    try {
      const { result } = await this.context.state.propose(batch.command)
      assert(
        result.type === 'counted',
        () => `a batch of download counts had the unexpected result ${result.type}`,
      )
      this.#batch = undefined
      // Not counted at the first attempt: the epoch is too old, because the clock went back between
      // two runs of this node. The counts are proposed again with a later epoch.
      if (!result.counted && !batch.uncertain) this.#giveBack(batch)
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      if (error.reason === 'OUTCOME_UNKNOWN') batch.uncertain = true
      this.context.logger.debug(
        { reason: error.reason },
        'could not propose a batch of download counts; trying again later',
      )
    }
    if (this.#batch !== undefined || !this.#isEmpty) this.#again()
  }

  #take(): Batch | undefined {
    if (this.#isEmpty) return undefined
    const counts = this.#gathering
    const digests = [...this.#used]
    const downloaders = [...this.#downloaders.values()]
    const pulls = [...this.#pulls.values()]
    const oldAddressUses = [...this.#oldAddressUses.values()]
    this.#oldAddressUses = new Map()
    this.#downloaders = new Map()
    this.#pulls = new Map()
    this.#gathering = new Map()
    this.#used = new Set()
    this.#epoch = Math.max(this.#epoch + 1, this.context.clock.wallMs())
    return {
      counts,
      uncertain: false,
      command: {
        type: 'dailyDownloads',
        requestId: newRequestId(this.context.random),
        nodeId: this.context.state.nodeId,
        epoch: this.#epoch,
        counts: [...counts.values()].map(({ id, count }) => ({ id, count })),
        ...(digests.length > 0 && { digests }),
        ...(downloaders.length > 0 && { downloaders }),
        ...(pulls.length > 0 && { pulls }),
        ...(oldAddressUses.length > 0 && { oldAddressUses }),
      },
    }
  }

  #giveBack({ counts, command }: Batch): void {
    for (const digest of command.digests ?? []) this.#used.add(digest)
    for (const each of command.downloaders ?? []) this.#downloaders.set(each.digest + each.keyId, each)
    for (const each of command.pulls ?? []) this.pulled(each)
    for (const each of command.oldAddressUses ?? []) this.#oldAddressUses.set(each.path + each.keyId, each)
    this.#epoch += EPOCH_LEAP_MS
    for (const [name, { id, count }] of counts) {
      const known = this.#gathering.get(name)
      if (known === undefined) this.#gathering.set(name, { id, count })
      else known.count += count
    }
  }

  #again(): void {
    if (this.#stopped) return
    this.#timer ??= this.context.clock.after(INTERVAL_MS, () => {
      this.#timer = undefined
      void this.flush()
    })
  }
}

/** If an epoch was too old, the next one is this much later: one day. */
const EPOCH_LEAP_MS = 86_400_000
