import { type ChildProcess, fork } from 'node:child_process'
import { getPriority, setPriority } from 'node:os'
import { MarketplaceError } from '../../model/error.js'
import { quietly } from '../../model/quietly.js'
import { type Budget, MEMORY_BYTES_MAX, type Resource } from './budget.js'
import { type ContentReader, isStoredFile, type StoredFile } from './content-reader.js'
import {
  type DoneMessage,
  errorFromMessage,
  type FromWorker,
  type PullMessage,
  type ToWorker,
} from './worker-message.js'

const MIB = 1024 * 1024
/** Requests and heartbeats go first, yet do not starve a worker. */
const NICENESS = 10
/** A worker that has more after a job is ended, which returns its memory at once. */
const REUSED_BYTES_MAX = 256 * MIB
/** V8 collects garbage early, because that counts against the budget too. */
const NODE_FLAGS = [
  `--max-old-space-size=${MEMORY_BYTES_MAX / MIB}`,
  '--heap-growing-percent=100',
  '--max-semi-space-size=4',
  '--expose-gc',
]
/** V8 ends a process with these if its heap is full, or an array is too long. */
const OUT_OF_MEMORY: readonly (string | null)[] = ['SIGABRT', 'SIGTRAP', 'SIGILL']

export type JobEnd = { readonly value: unknown } | { readonly exceeded: Resource }

interface Exit {
  readonly exceeded: Resource | undefined
  readonly cause: string
}

interface RunningJob {
  readonly file: StoredFile | undefined
  readonly ranges: Map<number, AsyncIterator<Uint8Array>>
  readonly end: (how: DoneMessage | Exit) => void
  /** Set if the file could not be read. The reader has only seen it end early, so its result does not count. */
  readFailure?: { readonly error: unknown }
}

/**
 * One worker, as its pool sees it. It is a process, because a thread cannot be limited: Node.js does not count its buffers, and aborts the
 * whole process if one large allocation exceeds the limit of its heap.
 */
export class WorkerProcess implements AsyncDisposable {
  /** Whether it can take another job. */
  isReusable = true
  readonly #child: ChildProcess
  readonly #ready: Promise<unknown>
  readonly #closed: Promise<void>
  #job: RunningJob | undefined

  /** @param file a module that calls `serveJobs` */
  constructor(file: string) {
    const child = fork(file, {
      execArgv: NODE_FLAGS,
      // It needs no secret of the parent, and nothing that is preloaded there. Only the system may need a path to start Node.js.
      env: {
        LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH,
        MALLOC_ARENA_MAX: '2',
        MALLOC_MMAP_THRESHOLD_: String(MIB),
      },
      serialization: 'advanced',
      stdio: ['ignore', 'pipe', 'ignore', 'ipc'],
    })
    this.#child = child
    quietly(() => child.pid !== undefined && setPriority(child.pid, getPriority() + NICENESS))
    let printed = ''
    child.stdout?.on('data', (text) => {
      printed += text
    })
    this.#ready = new Promise((resolve) => child.once('message', resolve))
    child.on('message', (message: FromWorker) => this.#receive(message))
    // The event `close` follows, also if the process could not start.
    child.on('error', () => child.kill('SIGKILL'))
    this.#closed = new Promise((resolve) =>
      child.once('close', (code, signal) => {
        this.isReusable = false
        const named = (['processorMs', 'memoryBytes'] as const).find((each) => each === printed)
        const exceeded = OUT_OF_MEMORY.includes(signal) ? 'memoryBytes' : named
        this.#job?.end({ exceeded, cause: signal ?? `code ${code}` })
        resolve()
      }),
    )
  }

  /** @throws what the reader or its file throws; OVERLOADED if the process has ended for another reason than the budget */
  async run(reader: ContentReader, input: readonly unknown[], budget: Budget): Promise<JobEnd> {
    const position = input.findIndex(isStoredFile)
    const file = input[position] as StoredFile | undefined
    const message: ToWorker = {
      type: 'job',
      reader: reader.name,
      moduleUrl: reader.moduleUrl,
      input: input.map((each) => (each === file ? undefined : each)),
      file: file && { position, sizeBytes: file.sizeBytes, bytes: file.bytes },
      budget,
    }
    const ranges: RunningJob['ranges'] = new Map()
    this.#keepParentAlive(true)
    try {
      const how = await new Promise<DoneMessage | Exit>((end, reject) => {
        this.#job = { file, ranges, end }
        this.#ready.then(() => this.#child.send(message)).catch(reject)
      })
      return this.#endOf(how)
    } finally {
      for (const range of ranges.keys()) this.#closeRange(range)
      this.#job = undefined
      this.#keepParentAlive(false)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.isReusable = false
    this.#keepParentAlive(true)
    this.#child.kill('SIGKILL')
    await this.#closed
  }

  #endOf(how: DoneMessage | Exit): JobEnd {
    const readFailure = this.#job?.readFailure
    if (readFailure !== undefined) throw readFailure.error
    if ('cause' in how) {
      if (how.exceeded === undefined) throw workerEnded(how.cause)
      return { exceeded: how.exceeded }
    }
    if (how.residentBytes > REUSED_BYTES_MAX) this.isReusable = false
    if ('error' in how.outcome) throw errorFromMessage(how.outcome.error)
    return how.outcome
  }

  #receive(message: FromWorker): void {
    if (message.type === 'done') this.#job?.end(message)
    if (message.type === 'pull') void this.#sendChunk(message)
    if (message.type === 'close') this.#closeRange(message.range)
  }

  async #sendChunk({ range, offset, lengthBytes }: PullMessage): Promise<void> {
    const job = this.#job
    if (job?.file === undefined) return
    let chunk: Uint8Array | undefined
    try {
      const chunks = job.ranges.get(range) ?? job.file.read(offset, lengthBytes)[Symbol.asyncIterator]()
      job.ranges.set(range, chunks)
      chunk = (await chunks.next()).value
    } catch (error) {
      job.readFailure = { error }
    }
    if (job === this.#job) this.#child.send({ type: 'chunk', range, chunk } satisfies ToWorker)
  }

  #closeRange(range: number): void {
    const ranges = this.#job?.ranges
    ranges
      ?.get(range)
      ?.return?.()
      .catch(() => {})
    ranges?.delete(range)
  }

  /** An idle worker must not keep a program from ending. */
  #keepParentAlive(isNeeded: boolean): void {
    const child = this.#child
    const handles = [child, child.channel, child.stdout] as (
      | Pick<ChildProcess, 'ref' | 'unref'>
      | undefined
    )[]
    for (const handle of handles) {
      if (isNeeded) handle?.ref()
      else handle?.unref()
    }
  }
}

function workerEnded(cause: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'OVERLOADED',
    message: `the process that reads content has ended with ${cause}`,
    help: 'try again. If it keeps failing, check that the machine has free memory and may start processes',
  })
}
