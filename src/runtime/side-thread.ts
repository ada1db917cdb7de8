import { Worker } from 'node:worker_threads'

/** A function that uses nothing outside itself but its parameters and the modules of Node that {@link SideModules} has. */
export type SideFunction = (modules: SideModules, ...parameters: never[]) => unknown

/** What functions on the thread can use. */
export interface SideModules {
  readonly zlib: typeof import('node:zlib')
  /** The functions that the thread was given for this purpose. They use nothing outside themselves. */
  readonly library?: unknown
}

interface Pending {
  resolve(value: unknown): void
  reject(error: Error): void
}

interface Answer {
  readonly id: number
  readonly value?: unknown
  readonly error?: string
}

type Table = Readonly<Record<string, (...parameters: never[]) => unknown>>
type Rest<F> = F extends (modules: SideModules, ...rest: infer R) => unknown ? R : never
type Result<F> = F extends (...all: never[]) => infer R ? R : never

/** Memory for the largest documents that registries have. */
const HEAP_MIB_MAX = 1_024

/**
 * Runs functions that take long, such as reading large documents, on a thread of its own, one after another. The node goes on with its heartbeats.
 * The thread gets the functions as text, so it works the same in compiled code, in tests and in a bundle. It starts with the first call.
 */
export class SideThread<Functions extends Readonly<Record<string, SideFunction>>> implements AsyncDisposable {
  readonly #pending = new Map<number, Pending>()
  #worker: Worker | undefined
  #lastId = 0

  constructor(
    private readonly functions: Functions,
    private readonly library: Table = {},
  ) {}

  /** @throws Error with the message of the function's own error, or if the thread ended */
  run<Name extends keyof Functions & string>(
    name: Name,
    ...parameters: Rest<Functions[Name]>
  ): Promise<Result<Functions[Name]>> {
    this.#worker ??= this.#start()
    const id = ++this.#lastId
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { resolve: resolve as Pending['resolve'], reject })
      this.#worker?.postMessage({ id, name, parameters })
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker?.terminate()
  }

  #start(): Worker {
    const resourceLimits = { maxOldGenerationSizeMb: HEAP_MIB_MAX }
    const worker = new Worker(programOf(this.functions, this.library), {
      eval: true,
      name: 'side-thread',
      execArgv: [],
      env: {},
      resourceLimits,
    })
    worker.on('message', ({ id, value, error }: Answer) => {
      const pending = this.#pending.get(id)
      this.#pending.delete(id)
      if (error === undefined) pending?.resolve(value)
      else pending?.reject(new Error(error))
    })
    worker.on('error', (error) => this.#end(worker, error))
    worker.on('exit', () => this.#end(worker, new Error('the thread has ended')))
    worker.unref()
    return worker
  }

  /** The next call starts another thread. */
  #end(worker: Worker, error: Error): void {
    if (this.#worker !== worker) return
    this.#worker = undefined
    for (const { reject } of this.#pending.values()) reject(error)
    this.#pending.clear()
  }
}

function programOf(functions: Table, library: Table): string {
  const textOf = (table: Table) =>
    `{ ${Object.entries(table).map(([name, each]) => `${JSON.stringify(name)}: ${each.toString()}\n`)} }`
  return `'use strict'
const { parentPort } = require('node:worker_threads')
const modules = { zlib: require('node:zlib'), library: ${textOf(library)} }
const functions = ${textOf(functions)}
parentPort.on('message', ({ id, name, parameters }) => {
  try {
    parentPort.postMessage({ id, value: functions[name](modules, ...parameters) })
  } catch (error) {
    parentPort.postMessage({ id, error: String(error && error.message) })
  }
})
`
}
