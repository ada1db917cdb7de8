import type { GatewayCaller } from '../src/gateway/callers.js'
import { MarketplaceError, undefinedOn } from '../src/model/error.js'
import type { Listing } from './files/listing.js'
import type { PageJobs } from './page-jobs.js'
import type { ReadmeFiles } from './readme.js'
import { ResultCache } from './result-cache.js'

const CACHED_BYTES_MAX = 64 * 1024 * 1024
/** A page waits this long for a worker to format its readme. Then it has plain text, and the job goes on for the next one. */
const FORMAT_MS = 10_000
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

/** Makes HTML of readmes, and caches it. A readme that exceeds its budget is shown as it was written. */
export class Readmes {
  readonly #kept = new ResultCache(CACHED_BYTES_MAX)

  constructor(
    private readonly jobs: Pick<PageJobs, 'run'>,
    private readonly formatMs = FORMAT_MS,
    private readonly filesMs = FILES_MS,
  ) {}

  clear(): void {
    this.#kept.clear()
  }

  async html(caller: GatewayCaller, { sha256, repository, files, read }: Readme): Promise<string> {
    let text: Promise<string> | undefined
    const textOnce = () => (text ??= read())
    const format = async (known?: ReadmeFiles) =>
      this.jobs.run(caller, 'formatReadme', await textOnce(), repository, known)
    const formatted = this.#kept
      .get([sha256, repository], format)
      .catch(undefinedOn('LIMIT_EXCEEDED', 'OVERLOADED'))
    const plain = await unlessLate(formatted, this.formatMs)
    if (plain === undefined)
      return `<pre tabindex="0">${(await textOnce()).replace(/&/g, '&amp;').replace(/</g, '&lt;')}</pre>`
    if (!plain.namesFiles || files === undefined) return plain.html
    const { page } = files
    const whole = this.#kept
      .get([sha256, repository, files.sha256, page], async () =>
        format({ listing: (await files.list()).data, page, sha256 }),
      )
      .catch((error) => (error instanceof MarketplaceError ? plain : Promise.reject(error)))
    return ((await unlessLate(whole, this.filesMs)) ?? plain).html
  }
}

function unlessLate<T>(work: Promise<T>, waitMs: number): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), waitMs)
  })
  return Promise.race([work, late]).finally(() => clearTimeout(timer))
}
