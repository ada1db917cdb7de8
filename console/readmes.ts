import { MarketplaceError } from '../src/model/error.js'
import type { Listing } from './files/listing.js'
import type { FormattedReadme, ReadmeFiles } from './readme.js'
import { ResultCache } from './result-cache.js'
import { TaskFailed, ThreadPool } from './thread-pool.js'

const CACHED_BYTES_MAX = 64 * 1024 * 1024
/** Longer than any readme takes that was written to be read. */
const FORMAT_MS = 5_000
/** A page waits this long for the files of its package. Then it is shown without pictures, and the next one has them. */
const FILES_MS = 2_000

/** The readme of a version that the reader may see. */
export interface Readme {
  readonly sha256: string
  readonly repository: string | undefined
  read(): Promise<string>
  /** Absent if the version has no archive. */
  readonly files?:
    | {
        /** Of the archive. */
        readonly sha256: string
        /** Path of the page of the version, for browsers. */
        readonly page: string
        list(): Promise<Listing>
      }
    | undefined
}

/**
 * Makes HTML of readmes, and keeps it. Some texts of 128 KiB take many seconds, so this happens on a thread that does nothing else. What takes
 * too long is shown as it was written.
 */
export class Readmes implements AsyncDisposable {
  readonly #kept = new ResultCache(CACHED_BYTES_MAX)
  readonly #thread: ThreadPool

  /** @param program the code of `console/worker.ts`, as `console/build.mjs` made it */
  constructor(
    program: Buffer,
    formatMs = FORMAT_MS,
    private readonly filesMs = FILES_MS,
  ) {
    this.#thread = new ThreadPool(program, { threadsMax: 1, taskMs: formatMs, waitingMax: 256 })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#thread[Symbol.asyncDispose]()
  }

  clear(): void {
    this.#kept.clear()
  }

  async html({ sha256, repository, files, read }: Readme): Promise<string> {
    let text: Promise<string> | undefined
    const textOnce = () => (text ??= read())
    const format = async (known?: ReadmeFiles) =>
      this.#thread.run('formatReadme', [await textOnce(), repository, known])
    let plain: FormattedReadme
    try {
      plain = await this.#kept.get([sha256, repository], format)
    } catch (error) {
      if (!(error instanceof TaskFailed) && (error as MarketplaceError).reason !== 'OVERLOADED') throw error
      return `<pre tabindex="0">${(await textOnce()).replace(/&/g, '&amp;').replace(/</g, '&lt;')}</pre>`
    }
    if (!plain.namesFiles || files === undefined) return plain.html
    const { page } = files
    const whole = this.#kept
      .get([sha256, repository, files.sha256, page], async () =>
        format({ listing: (await files.list()).data, page, sha256 }),
      )
      .catch((error) => (error instanceof MarketplaceError ? plain : Promise.reject(error)))
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<FormattedReadme>((resolve) => {
      timer = setTimeout(resolve, this.filesMs, plain)
    })
    return (await Promise.race([whole, late]).finally(() => clearTimeout(timer))).html
  }
}
