import { LRUCache } from 'lru-cache'
import { MarketplaceError } from '../../model/error.js'
import type { Clock } from '../clock.js'
import { entriesAtMost } from '../lru-limit.js'
import { type Budget, budgetFor, overBudget } from './budget.js'
import { type ContentPool, type ContentReader, isStoredFile } from './content-reader.js'
import { FairQueue } from './fair-queue.js'
import { tryInPlace } from './in-place.js'
import { bytesBesideFile, hashOfInput } from './job-input.js'
import { WorkerProcess } from './worker-process.js'

export const POOL_LIMITS = {
  /** For archives, and as many for documents. A sender has one of each at most. */
  workersMax: 2,
  /** A second worker costs memory, and on a small machine the processor of the main thread. So it serves only beside a job that takes longer. */
  headStartMs: 2_000,
  /** A worker without a job is ended after this time. */
  idleMs: 30_000,
  /** Content that ran past its budget is refused for this long without another try. */
  refusedMs: 10 * 60_000,
  refusedEntriesMax: 1_000,
} as const

export interface WorkerPoolParts {
  /** The module that each worker loads. */
  readonly workerFile: string
  readonly clock: Pick<Clock, 'monotonicMs'>
  /** Default: {@link budgetFor}. */
  readonly budgetFor?: (sizeBytes: number) => Budget
}

/** Reads content in worker processes, which start on demand. A job past its budget ends its own worker, and nothing else. */
export class WorkerPool implements ContentPool, AsyncDisposable {
  /** A large archive takes many seconds, and no install must wait for that. */
  readonly #queues = {
    files: new FairQueue(POOL_LIMITS.workersMax, POOL_LIMITS.headStartMs),
    documents: new FairQueue(POOL_LIMITS.workersMax, POOL_LIMITS.headStartMs),
  }
  readonly #workers = new Set<WorkerProcess>()
  /** Each has the timer that ends it. */
  readonly #idle = new Map<WorkerProcess, NodeJS.Timeout>()
  /** The refusals of recent jobs, by {@link keyOf}. */
  readonly #refused = new LRUCache<string, { readonly error: MarketplaceError; readonly untilMs: number }>(
    entriesAtMost(POOL_LIMITS.refusedEntriesMax),
  )
  #isClosed = false

  constructor(private readonly parts: WorkerPoolParts) {}

  async run<Read extends ContentReader['read']>(
    sender: string,
    reader: ContentReader<Read>,
    ...input: Parameters<Read>
  ): Promise<Awaited<ReturnType<Read>>> {
    const inPlace = await tryInPlace(reader, input)
    const queue = this.#queues[input.some(isStoredFile) ? 'files' : 'documents']
    const { value } = inPlace ?? (await queue.run(sender, () => this.#runInWorker(reader, input)))
    return value as Awaited<ReturnType<Read>>
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#workers].map((worker) => this.#end(worker)))
  }

  async #runInWorker(reader: ContentReader, input: readonly unknown[]): Promise<{ readonly value: unknown }> {
    if (this.#isClosed) throw shuttingDown()
    const { clock } = this.parts
    const refused = this.#refused.size === 0 ? undefined : this.#refused.get(keyOf(reader, input) ?? '')
    if (refused !== undefined && clock.monotonicMs() < refused.untilMs) throw refused.error

    const sizeBytes = input.find(isStoredFile)?.sizeBytes ?? bytesBesideFile(input)
    const budget = (this.parts.budgetFor ?? budgetFor)(sizeBytes)
    const worker = this.#take()
    const end = await worker.run(reader, input, budget).finally(() => this.#giveBack(worker))
    if ('value' in end) return end

    const error = overBudget(end.exceeded, budget, sizeBytes)
    const key = keyOf(reader, input)
    if (key !== undefined)
      this.#refused.set(key, { error, untilMs: clock.monotonicMs() + POOL_LIMITS.refusedMs })
    throw error
  }

  #take(): WorkerProcess {
    // The worker that was used last, so that the others can end.
    const worker =
      [...this.#idle.keys()].findLast(({ isReusable }) => isReusable) ??
      new WorkerProcess(this.parts.workerFile)
    clearTimeout(this.#idle.get(worker))
    this.#idle.delete(worker)
    this.#workers.add(worker)
    return worker
  }

  #giveBack(worker: WorkerProcess): void {
    const end = () => void this.#end(worker)
    if (worker.isReusable) this.#idle.set(worker, setTimeout(end, POOL_LIMITS.idleMs).unref())
    else end()
  }

  async #end(worker: WorkerProcess): Promise<void> {
    clearTimeout(this.#idle.get(worker))
    this.#idle.delete(worker)
    await worker[Symbol.asyncDispose]()
    this.#workers.delete(worker)
  }
}

/** Names a reader and the hash of its content. Undefined for a file whose hash is not known. */
function keyOf({ name }: ContentReader, input: readonly unknown[]): string | undefined {
  const hash = hashOfInput(input)
  return hash && `${name} ${hash}`
}

function shuttingDown(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message: 'this process is stopping, and reads no more content',
    help: 'try again, or use another node',
  })
}
