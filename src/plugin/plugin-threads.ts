import { availableParallelism } from 'node:os'
import { MarketplaceError } from '../model/error.js'
import { RoundRobin } from '../model/round-robin.js'
import { limitModule } from './module-limit.js'
import { PluginFault, type PluginModule, PluginThread, type PluginThreadOptions } from './plugin-thread.js'

/** Threads of one plugin. Most have one. More than there are processors would only take time from the rest of the node. */
const THREADS_MAX = Math.max(2, Math.min(4, availableParallelism()))
/** If a call waits for so long, the plugin gets another thread: one call that loops must not stop the others. */
const SLOW_MS = 100
/** Entries in the table of functions. Large programs have some ten thousand. */
const TABLE_ENTRIES_MAX = 1_000_000

type Take = (thread: PluginThread) => void

/** The threads of one WebAssembly plugin, and the calls that wait for them. Other plugins have their own. */
export class PluginThreads implements AsyncDisposable {
  readonly #module: PluginModule
  readonly #all: PluginThread[] = []
  readonly #idle: PluginThread[] = []
  readonly #waiting: RoundRobin<Take>

  /** @throws PluginFault if the bytes are no module, or need too much */
  constructor(
    bytes: Uint8Array,
    private readonly options: PluginThreadOptions,
  ) {
    this.#waiting = new RoundRobin(options.limits.pluginCallsWaitingMax)
    const { pluginMemoryBytesMax: memoryBytesMax } = options.limits
    try {
      const module = limitModule(bytes, { memoryBytesMax, tableEntriesMax: TABLE_ENTRIES_MAX })
      this.#module = { module, exports: [] }
    } catch (error) {
      throw new PluginFault((error as Error).message)
    }
  }

  /** What the module exports. Known after the first call. */
  get exports(): readonly string[] {
    return this.#module.exports
  }

  /** Calls an exported function. Namespaces take turns. @throws PluginFault; OVERLOADED if no thread is free in time */
  async call(name: string, input: string, namespace = ''): ReturnType<PluginThread['call']> {
    const thread = this.#idle.pop() ?? (this.#all.length === 0 ? this.#add() : await this.#next(namespace))
    try {
      return await thread.call(name, input)
    } finally {
      this.#free(thread)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#all.map((thread) => thread[Symbol.asyncDispose]()))
  }

  #add(): PluginThread {
    const thread = new PluginThread(this.#module, this.options)
    this.#all.push(thread)
    return thread
  }

  #free(thread: PluginThread): void {
    const next = this.#waiting.shift()
    if (next !== undefined) next(thread)
    // The last one is taken first.
    else if (thread.isRunning) this.#idle.push(thread)
    else this.#idle.unshift(thread)
  }

  /** Waits for a thread. */
  #next(namespace: string): Promise<PluginThread> {
    const { pluginWaitMs } = this.options.limits
    if (this.#waiting.isFullFor(namespace)) throw this.#overloaded()
    return new Promise((resolve, reject) => {
      const done = () => {
        clearTimeout(slow)
        clearTimeout(late)
      }
      const take: Take = (thread) => {
        done()
        resolve(thread)
      }
      const slow = setTimeout(() => this.#all.length < THREADS_MAX && this.#free(this.#add()), SLOW_MS)
      const late = setTimeout(() => {
        done()
        this.#waiting.remove(namespace, take)
        reject(this.#overloaded())
      }, pluginWaitMs)
      this.#waiting.push(namespace, take)
    })
  }

  #overloaded(): MarketplaceError {
    return new MarketplaceError({
      reason: 'OVERLOADED',
      message: `too many calls wait for plugin ${this.options.name}, or it is too slow for them`,
      help: 'try again later',
    })
  }
}
