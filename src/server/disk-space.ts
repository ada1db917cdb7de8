import { statfs } from 'node:fs/promises'
import type { DiskUse } from '../model/disk-use.js'
import { LIMITS } from '../model/limit.js'
import type { Clock, Timer } from '../runtime/clock.js'
import type { FileSystem } from '../runtime/file-system.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { replaceFile } from '../storage/replace-file.js'
import { sealText, unsealText } from '../storage/sealed-text.js'
import { type DiskSample, growthPerDay, withSample } from './disk-growth.js'

/** One line for each sample: time in milliseconds, and bytes in use. */
const SAMPLES_FILE = 'disk-samples'
const INTERVAL_MS = 10_000

/** Reads how full the disk of a folder is, and how fast it fills. A disk that hangs delays nobody who is content with the last reading. */
export class DiskSpace implements AsyncDisposable {
  readonly #files: FileSystem
  #reading: Promise<DiskUse | undefined> | undefined
  #last: DiskUse | undefined
  #samples: readonly DiskSample[] | undefined
  #timer: Timer | undefined
  #isClosed = false

  constructor(
    private readonly folder: string,
    private readonly clock: Clock,
  ) {
    this.#files = new NodeFileSystem(folder)
  }

  /** The last reading. Begins a new one. */
  get last(): DiskUse | undefined {
    void this.read()
    return this.#last
  }

  /** Never rejects: without a disk, the last reading stays. A call while another one reads returns the same. Readings repeat from then on. */
  async read(): Promise<DiskUse | undefined> {
    if (this.#isClosed) return this.#last
    this.#reading ??= this.#measure()
      .catch(() => {})
      .then(() => {
        this.#reading = undefined
        this.#timer?.cancel()
        if (!this.#isClosed) this.#timer = this.clock.after(INTERVAL_MS, () => void this.read())
        return this.#last
      })
    return this.#reading
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    await this.#reading
  }

  async #measure(): Promise<void> {
    const { bavail, blocks, bfree, bsize } = await statfs(this.folder)
    const now = { atMs: Math.round(this.clock.wallMs()), usedBytes: (blocks - bfree) * bsize }
    // A missing or damaged file costs only the forecast.
    const samples = withSample(this.#samples ?? (await this.#load().catch(() => [])), now)
    this.#samples = samples
    this.#last = {
      freeBytes: bavail * bsize,
      sizeBytes: blocks * bsize,
      reserveBytes: LIMITS.diskReserveBytesMax,
      growthBytesPerDay: growthPerDay(samples),
    }
    if (samples.at(-1) !== now) return
    const lines = samples.map(({ atMs, usedBytes }) => `${atMs} ${usedBytes}`)
    await replaceFile(this.#files, SAMPLES_FILE, sealText(lines))
  }

  async #load(): Promise<DiskSample[]> {
    return unsealText(await this.#files.readFile(SAMPLES_FILE)).map((line) => {
      const [atMs = 0, usedBytes = 0] = line.split(' ').map(Number)
      return { atMs, usedBytes }
    })
  }
}
