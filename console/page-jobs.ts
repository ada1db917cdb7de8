import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { GatewayCaller } from '../src/gateway/callers.js'
import type { GatewayParts } from '../src/gateway/gateway.js'
import { HttpError } from '../src/gateway/gateway-error.js'
import { hasReason, MarketplaceError } from '../src/model/error.js'
import { readerInModule } from '../src/runtime/content/content-reader.js'
import type { READERS } from './page-readers.js'

type Readers = typeof READERS

/** The most jobs of each reader that run or wait. Anybody may ask for pages, and a job holds its arguments in memory. */
export const JOBS_MAX: Readonly<Record<keyof Readers, number>> = {
  formatReadme: 256,
  unpackBlock: 64,
  excerptOf: 16,
  changesOf: 16,
  diffsOf: 16,
}

/** A job failed because of its input, so another try would fail too. */
export class JobFailed extends HttpError {
  constructor(why: string) {
    const help = 'download the archive of the version, and open it on your machine'
    super(422, { reason: 'LIMIT_EXCEEDED', message: `this cannot be shown: ${why}`, help })
  }
}

export function busy(what: string): HttpError {
  const message = `this gateway is busy with too many ${what}`
  return new HttpError(503, { reason: 'OVERLOADED', message, help: 'try again in a few seconds' })
}

/** Runs the readers of the web UI in the pool of its gateway. */
export class PageJobs {
  readonly #moduleUrl: string
  readonly #counts = new Map<keyof Readers, number>()

  /** @param folder what `console/build.mjs` made */
  constructor(
    private readonly gateway: Pick<GatewayParts, 'readContent'>,
    folder: string,
  ) {
    this.#moduleUrl = pathToFileURL(join(folder, 'page-readers.mjs')).href
  }

  /** @throws JobFailed, OVERLOADED, SHUTTING_DOWN, and the errors of a download */
  async run<Name extends keyof Readers>(
    caller: GatewayCaller,
    name: Name,
    ...input: Parameters<Readers[Name]['read']>
  ): Promise<Awaited<ReturnType<Readers[Name]['read']>>> {
    const count = () => this.#counts.get(name) ?? 0
    if (count() >= JOBS_MAX[name]) throw busy('pages')
    this.#counts.set(name, count() + 1)
    try {
      const result = await this.gateway.readContent(caller, readerInModule(this.#moduleUrl, name), ...input)
      return result as Awaited<ReturnType<Readers[Name]['read']>>
    } catch (error) {
      throw isCausedByContent(error) ? new JobFailed((error as Error).message) : error
    } finally {
      this.#counts.set(name, count() - 1)
    }
  }
}

/** The readers and their libraries also throw plain errors. The pool and downloads do not. */
function isCausedByContent(error: unknown): boolean {
  return !(error instanceof MarketplaceError) || hasReason(error, 'ARCHIVE_INVALID', 'LIMIT_EXCEEDED')
}
