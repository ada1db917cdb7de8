import type { InventoryCalls } from '../client/calls/inventory-calls.js'
import type { Digest } from '../model/content-hash.js'
import type { RepositoryRef } from '../model/image-name.js'
import { LIMITS } from '../model/limit.js'
import type { Clock, Timer } from '../runtime/clock.js'

/** From the first download of a batch to its report. */
export const REPORT_MS = 1_000

/** Tells a node which files one caller has got, for the download history and the counts of pulls, and which old addresses it has used. A report is not worth a failure. */
export class DownloadReports {
  #files = new Set<Digest>()
  #pulls = new Map<string, { readonly ref: RepositoryRef; readonly digest: Digest; count: number }>()
  #oldAddresses = new Set<string>()
  #timer: Timer | undefined

  constructor(
    private readonly inventory: () => Pick<InventoryCalls, 'reportDownloads'>,
    private readonly clock: Pick<Clock, 'after'>,
  ) {}

  addFile(digest: Digest): void {
    this.#files.add(digest)
    this.#schedule()
  }

  addPull(ref: RepositoryRef, digest: Digest): void {
    const key = `${ref.namespace}/${ref.name}@${digest}`
    const pulls = this.#pulls.get(key) ?? { ref, digest, count: 0 }
    pulls.count++
    this.#pulls.set(key, pulls)
    this.addFile(digest)
  }

  addOldAddress(path: string): void {
    this.#oldAddresses.add(path)
    this.#schedule()
  }

  /** Sends what waits. Call it before the client is closed. */
  async flush(): Promise<void> {
    this.#timer?.cancel()
    this.#timer = undefined
    if (this.#entries === 0) return
    const oldAddresses = [...this.#oldAddresses]
    this.#oldAddresses = new Set()
    const files = [...this.#files]
    const pulls = [...this.#pulls.values()]
    this.#files = new Set()
    this.#pulls = new Map()
    await this.inventory()
      .reportDownloads(files, pulls, oldAddresses)
      .catch(() => {})
  }

  get #entries(): number {
    return this.#files.size + this.#pulls.size + this.#oldAddresses.size
  }

  #schedule(): void {
    // The next pull adds two entries.
    if (this.#entries >= LIMITS.reportedDownloadsMax - 1) void this.flush()
    else this.#timer ??= this.clock.after(REPORT_MS, () => void this.flush())
  }
}
