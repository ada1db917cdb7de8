import { once } from 'node:events'
import { MessageChannel, Worker } from 'node:worker_threads'
import { HttpError } from '../src/gateway/gateway-error.js'
import type { Report, Tasks } from './worker.js'

export interface ThreadLimits {
  readonly threadsMax: number
  /** Longest time of a task, and longest wait for a thread. */
  readonly taskMs: number
  /** Default 64. */
  readonly waitingMax?: number
  /** Of each thread. Default 256. */
  readonly heapMibMax?: number
}

/** A task failed because of its input, so another try would fail too. */
export class TaskFailed extends HttpError {
  constructor(why: string) {
    const help = 'download the archive of the version, and open it on your machine'
    super(422, { reason: 'LIMIT_EXCEEDED', message: `this cannot be shown: ${why}`, help })
  }
}

export function busy(what: string): HttpError {
  const message = `this gateway is busy with too many ${what}`
  return new HttpError(503, { reason: 'OVERLOADED', message, help: 'try again in a few seconds' })
}

/** Works on the content of packages. Some of it takes minutes or gigabytes, and the gateway must go on serving. Threads start on demand. */
export class ThreadPool implements AsyncDisposable {
  readonly #all = new Set<Worker>()
  readonly #idle: Worker[] = []
  readonly #waiting = new Set<() => void>()
  #running = 0
  #isClosed = false

  /** @param program the code of `console/worker.ts`, as `console/build.mjs` made it */
  constructor(
    private readonly program: Buffer,
    private readonly limits: ThreadLimits,
  ) {}

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await Promise.all(Array.from(this.#all, (worker) => worker.terminate()))
  }

  /**
   * @param stream is read as fast as the task takes it
   * @throws TaskFailed, OVERLOADED, and every error of the stream
   */
  async run<K extends keyof Tasks>(
    task: K,
    input: Parameters<Tasks[K]>,
    stream?: AsyncIterable<Uint8Array>,
  ): Promise<Awaited<ReturnType<Tasks[K]>>> {
    await this.#enter()
    let worker: Worker | undefined
    try {
      if (this.#isClosed) throw busy('pages')
      worker = this.#idle.pop() ?? (await this.#start())
      const report = await this.#ask(worker, task, input, stream?.[Symbol.asyncIterator]())
      this.#idle.push(worker)
      worker = undefined
      if ('failure' in report) throw new TaskFailed(report.failure)
      return report.output as Awaited<ReturnType<Tasks[K]>>
    } finally {
      await worker?.terminate()
      const [next] = this.#waiting
      if (next === undefined) this.#running--
      else next()
    }
  }

  async #enter(): Promise<void> {
    const { threadsMax, waitingMax = 64, taskMs } = this.limits
    if (this.#running < threadsMax) return void this.#running++
    if (this.#waiting.size >= waitingMax) throw busy('pages')
    await new Promise<void>((resolve, reject) => {
      const leave = (error?: Error) => {
        clearTimeout(timer)
        this.#waiting.delete(leave)
        return error === undefined ? resolve() : reject(error)
      }
      const timer = setTimeout(() => leave(busy('pages')), taskMs)
      this.#waiting.add(leave)
    })
  }

  #ask(worker: Worker, task: string, input: unknown, chunks: AsyncIterator<Uint8Array> | undefined) {
    // A channel for each task, so that nothing of one reaches the next.
    const { port1, port2 } = new MessageChannel()
    const { taskMs } = this.limits
    let timer: NodeJS.Timeout
    let onExit: () => void
    // Of a part of a buffer, the whole buffer would be sent.
    const send = ({ done, value }: IteratorResult<Uint8Array>) =>
      port1.postMessage(done ? 'end' : new Uint8Array(value))
    return new Promise<Exclude<Report, 'pull'>>((resolve, reject) => {
      timer = setTimeout(() => reject(new TaskFailed(`it takes more than ${taskMs / 1000} seconds`)), taskMs)
      onExit = () => reject(new TaskFailed('it takes too much memory'))
      worker.once('exit', onExit)
      port1.on('message', (report: Report) =>
        report === 'pull' ? chunks?.next().then(send, reject) : resolve(report),
      )
      worker.postMessage([task, input, port2], [port2])
    }).finally(() => {
      clearTimeout(timer)
      worker.off('exit', onExit)
      port1.close()
      chunks?.return?.().catch(() => {})
    })
  }

  async #start(): Promise<Worker> {
    const worker = new Worker(this.program.toString(), {
      eval: true,
      name: 'web UI',
      // It needs none of what the process was started with.
      execArgv: [],
      env: {},
      resourceLimits: { maxOldGenerationSizeMb: this.limits.heapMibMax ?? 256 },
    })
    this.#all.add(worker)
    const ended = new AbortController()
    // An exit follows every error.
    worker.on('error', () => {})
    worker.once('exit', () => {
      this.#all.delete(worker)
      if (this.#idle.includes(worker)) this.#idle.splice(this.#idle.indexOf(worker), 1)
      ended.abort()
    })
    worker.unref()
    await once(worker, 'message', { signal: ended.signal })
    return worker
  }
}
