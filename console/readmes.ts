import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { ArchiveCache } from '../src/gateway/cache/archive-cache.js'
import type { Digest } from '../src/model/content-hash.js'
import type { ReadmeJob } from './readme-worker.js'

const CACHED_BYTES_MAX = 32 * 1024 * 1024
/** Longer than any readme takes that was written to be read. */
const FORMAT_MS = 5_000
const HEAP_MIB_MAX = 256

/**
 * Makes HTML of readmes, and keeps it. Some texts of 128 KiB take many seconds, so this happens on a thread of its own, and the gateway goes on
 * serving. What takes too long is shown as it was written.
 */
export class Readmes implements AsyncDisposable {
  readonly #kept = new ArchiveCache(CACHED_BYTES_MAX)
  readonly #underWay = new Map<Digest, Promise<string>>()
  #last: Promise<unknown> = Promise.resolve()
  #worker: Promise<Worker> | undefined

  /** @param program `console/readme-worker.ts`, as `console/build.mjs` made it */
  constructor(
    private readonly program: string,
    private readonly formatMs = FORMAT_MS,
  ) {}

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#end()
  }

  clear(): void {
    this.#kept.clear()
  }

  /** Returns the HTML if it is known already. */
  find(key: Digest): string | undefined {
    return this.#kept.get(key)?.toString()
  }

  /** @param key names the text together with its repository */
  make(key: Digest, job: ReadmeJob): Promise<string> {
    const found = this.#underWay.get(key)
    if (found !== undefined) return found
    const askedMs = performance.now()
    const work = this.#last.then(async () => {
      // Others took so long that this one is not even tried. Whoever asks next may have more luck.
      if (performance.now() - askedMs > this.formatMs) return asWritten(job.text)
      const html = await this.#format(job)
      this.#kept.put(key, Buffer.from(html))
      return html
    })
    const ended = work.finally(() => this.#underWay.delete(key))
    this.#underWay.set(key, ended)
    this.#last = ended.catch(() => {})
    return ended
  }

  async #format(job: ReadmeJob): Promise<string> {
    try {
      this.#worker ??= this.#start()
      const worker = await this.#worker
      const answer = once(worker, 'message', { signal: AbortSignal.timeout(this.formatMs) })
      worker.postMessage(job)
      const [html] = await answer
      return html
    } catch {
      // It took too long, or too much memory.
      await this.#end()
      return asWritten(job.text)
    }
  }

  async #start(): Promise<Worker> {
    const worker = new Worker(this.program, {
      name: 'readmes',
      // It needs none of what the process was started with.
      ...{ execArgv: [], env: {} },
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB_MAX },
    })
    // Whoever waits for an answer gets the error too.
    worker.on('error', () => {})
    worker.unref()
    await once(worker, 'message')
    return worker
  }

  async #end(): Promise<void> {
    const worker = await this.#worker?.catch(() => undefined)
    this.#worker = undefined
    await worker?.terminate()
  }
}

function asWritten(text: string): string {
  const escaped = text.replace(/&/g, '&amp;').replace(/</g, '&lt;')
  return `<pre tabindex="0">${escaped}</pre>`
}
