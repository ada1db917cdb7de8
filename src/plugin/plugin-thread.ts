import { createRequire } from 'node:module'
import { setPriority } from 'node:os'
import { Worker } from 'node:worker_threads'
import { inWords } from '../model/duration.js'
import type { LIMITS } from '../model/limit.js'
import type { Logger } from '../runtime/logger.js'
import { workerFile } from '../workers/worker-file.js'
import type { PluginThreadCall, PluginThreadData, PluginThreadMessage, WasmModule } from './plugin-program.js'
import { ThreadTime } from './thread-time.js'

/** What went wrong in a plugin, as the end of a sentence: `it ran longer than 2 seconds`. */
export class PluginFault extends Error {}

type Answer = Extract<PluginThreadMessage, { type: 'answer' }>

/** The module of a plugin. Its first thread compiles it for the others. */
export interface PluginModule {
  module: WasmModule | Uint8Array
  exports: readonly string[]
}

/** {@link LIMITS}, or others in tests. */
export type PluginLimits = Readonly<Record<keyof typeof LIMITS, number>>

export interface PluginThreadOptions {
  readonly name: string
  readonly settings: Readonly<Record<string, string>>
  readonly logger: Logger
  readonly limits: PluginLimits
}

/** For the objects of the thread itself. The memory of the plugin is apart. */
const HEAP_MIB_MAX = 64
/** A call that has worked for so long gets only what the others of the machine leave. Good ones are done by then. */
const LONG_MS = 250
const LOWEST_PRIORITY = 19
/** A thread that did not start within this time is given up, even if it got no processor. */
const START_PASSED_MS_MAX = 60_000
/** Length of what a plugin can log in one call. */
const LOG_LENGTH_MAX = 2_000

/**
 * A thread that runs one WebAssembly plugin, one call at a time. It outlives the faults of the plugin, since each call has its own instance. Only
 * a call beyond its time, or a thread without memory, ends it. The next call starts it again.
 */
export class PluginThread implements AsyncDisposable {
  #worker: Worker | undefined
  #isClosed = false
  #time = new ThreadTime()
  /** Set once the thread has the lowest priority. It cannot get back what it had. */
  #isLowered = false
  /** Takes the next message of the thread, or its end. */
  #take: ((message: PluginThreadMessage) => void) | undefined

  constructor(
    private readonly plugin: PluginModule,
    private readonly options: PluginThreadOptions,
  ) {}

  /** False before the first call, and after the thread ended. Then the next call takes longer. */
  get isRunning(): boolean {
    return this.#worker !== undefined
  }

  /** Calls an exported function. Wait for the answer before the next call. @throws PluginFault */
  async call(name: string, input: string): Promise<Answer> {
    const worker = await this.#started()
    const { pluginCallMs, pluginPassedMs } = this.options.limits
    const stopWatching = this.#time.limit(LONG_MS, pluginPassedMs, () => this.#lower())
    try {
      const answer = await this.#message(pluginCallMs, pluginPassedMs, () =>
        worker.postMessage({ name, input } satisfies PluginThreadCall),
      )
      return answer as Answer
    } finally {
      stopWatching()
      if (this.#isLowered) await this.#end('it was slow')
    }
  }

  /** Only Linux has priorities for single threads. */
  #lower(): void {
    if (this.#time.thread === undefined) return
    setPriority(Number(this.#time.thread), LOWEST_PRIORITY)
    this.#isLowered = true
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await this.#end('it was closed')
  }

  async #started(): Promise<Worker> {
    if (this.#isClosed) throw new PluginFault('it was closed')
    if (this.#worker !== undefined) return this.#worker
    const workerData: PluginThreadData = {
      extism: createRequire(import.meta.url).resolve('@extism/extism'),
      module: this.plugin.module,
      settings: this.options.settings,
      hostBytesMax: this.options.limits.pluginKitBytesMax,
      outputBytesMax: this.options.limits.pluginAnswerBytesMax,
      logLengthMax: LOG_LENGTH_MAX,
    }
    const worker = new Worker(workerFile('plugin-worker'), {
      name: `plugin-${this.options.name}`,
      execArgv: [],
      env: {},
      workerData,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB_MAX },
    })
    this.#worker = worker
    this.#time = new ThreadTime()
    this.#isLowered = false
    worker.on('message', (message: PluginThreadMessage) => {
      if (this.#worker !== worker) return
      if (message.type === 'thread') this.#time.thread = message.number
      else if (message.type === 'log')
        this.options.logger[message.level]({ plugin: this.options.name }, message.text)
      else this.#take?.(message)
    })
    const ended = (why: string) => {
      if (this.#worker === worker) this.#take?.({ type: 'failed', why })
    }
    worker.on('error', (error: NodeJS.ErrnoException) =>
      ended(error.code === 'ERR_WORKER_OUT_OF_MEMORY' ? 'it used too much memory' : error.message),
    )
    worker.on('exit', () => ended('its thread ended'))
    const ready = await this.#message(this.options.limits.pluginStartMs, START_PASSED_MS_MAX, () => {})
    if (ready.type === 'ready') {
      this.plugin.module = ready.module
      this.plugin.exports = ready.exports
    }
    return worker
  }

  /** Waits for the next message of the thread. Only then the thread keeps the process alive. */
  async #message(limitMs: number, passedMsMax: number, send: () => void): Promise<PluginThreadMessage> {
    const worker = this.#worker
    worker?.ref()
    let stopWatching = () => {}
    const message = await new Promise<PluginThreadMessage>((resolve) => {
      this.#take = resolve
      const why = `it ran longer than ${inWords(limitMs)}`
      stopWatching = this.#time.limit(limitMs, passedMsMax, () => resolve({ type: 'failed', why }))
      send()
    })
    stopWatching()
    this.#take = undefined
    if (message.type !== 'failed') {
      worker?.unref()
      if (message.type === 'fault') throw new PluginFault(message.why)
      return message
    }
    await this.#end(message.why)
    throw new PluginFault(message.why)
  }

  async #end(why: string): Promise<void> {
    const worker = this.#worker
    this.#take?.({ type: 'failed', why })
    this.#worker = undefined
    await worker?.terminate()
  }
}
