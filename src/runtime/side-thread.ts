import { Worker } from 'node:worker_threads'
import * as zlib from 'node:zlib'

/** A function that uses nothing outside itself but its parameters and the modules of Node that {@link SideModules} has. */
export type SideFunction = (modules: SideModules, ...parameters: never[]) => unknown

/** What functions on the thread can use. */
export interface SideModules {
  readonly zlib: typeof import('node:zlib')
  /** The functions that the thread was given for this purpose. They use nothing outside themselves. */
  readonly library?: unknown
}

interface Pending {
  readonly name: string
  readonly parameters: readonly unknown[]
  resolve(value: unknown): void
  reject(error: Error): void
}

interface Answer {
  readonly value?: unknown
  readonly error?: string
}

type Table = Readonly<Record<string, (...parameters: never[]) => unknown>>
type Rest<F> = F extends (modules: SideModules, ...rest: infer R) => unknown ? R : never
type Result<F> = F extends (...all: never[]) => infer R ? R : never

/** Memory for the largest documents that registries have. */
const HEAP_MIB_MAX = 1_024
/** Longest time of one call. All other calls wait for it. */
const CALL_MS = 60_000

/**
 * Runs functions that take long, such as reading large documents, on a thread of its own, one after another. The node goes on with its heartbeats.
 * The thread gets the functions as text, so it works the same in compiled code, in tests and in a bundle. It starts with the first call.
 */
export class SideThread<Functions extends Readonly<Record<string, SideFunction>>> implements AsyncDisposable {
  /** The first one runs. */
  readonly #pending: Pending[] = []
  #worker: Worker | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(
    private readonly functions: Functions,
    private readonly library: Table = {},
  ) {}

  /** @throws Error with the message of the function's own error, or if it takes too much time or memory */
  run<Name extends keyof Functions & string>(
    name: Name,
    ...parameters: Rest<Functions[Name]>
  ): Promise<Result<Functions[Name]>> {
    return new Promise((resolve, reject) => {
      this.#pending.push({ name, parameters, resolve: resolve as Pending['resolve'], reject })
      if (this.#pending.length === 1) this.#runNext()
    })
  }

  /** As {@link run}, on the calling thread. For little work, the messages cost more than the function. */
  async runHere<Name extends keyof Functions & string>(
    name: Name,
    ...parameters: Rest<Functions[Name]>
  ): Promise<Result<Functions[Name]>> {
    const run = this.functions[name] as SideFunction
    return run({ zlib, library: this.library }, ...(parameters as never[])) as Result<Functions[Name]>
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    clearTimeout(this.#timer)
    for (const { reject } of this.#pending.splice(0)) reject(new Error('the thread has ended'))
    await worker?.terminate()
  }

  #runNext(): void {
    clearTimeout(this.#timer)
    const [next] = this.#pending
    if (next === undefined) return
    try {
      this.#worker ??= this.#start()
      const worker = this.#worker
      worker.postMessage({ name: next.name, parameters: next.parameters })
      const onTimeout = () => this.#end(worker, new Error(`it takes more than ${CALL_MS / 1000} seconds`))
      this.#timer = setTimeout(onTimeout, CALL_MS).unref()
    } catch (error) {
      this.#pending.shift()?.reject(error as Error)
      this.#runNext()
    }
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
    worker.on('message', ({ value, error }: Answer) => {
      if (this.#worker !== worker) return
      const pending = this.#pending.shift()
      if (error === undefined) pending?.resolve(value)
      else pending?.reject(new Error(error))
      this.#runNext()
    })
    worker.on('error', (error) => this.#end(worker, error))
    worker.on('exit', () => this.#end(worker, new Error('the thread has ended')))
    worker.unref()
    return worker
  }

  /** Only the call that runs fails. The next one starts another thread. */
  #end(worker: Worker, error: Error): void {
    if (this.#worker !== worker) return
    this.#worker = undefined
    void worker.terminate()
    this.#pending.shift()?.reject(error)
    this.#runNext()
  }
}

function programOf(functions: Table, library: Table): string {
  const textOf = (table: Table) =>
    `{ ${Object.entries(table).map(([name, each]) => `${JSON.stringify(name)}: ${each.toString()}\n`)} }`
  return `'use strict'
const { parentPort } = require('node:worker_threads')
const modules = { zlib: require('node:zlib'), library: ${textOf(library)} }
const functions = ${textOf(functions)}
parentPort.on('message', ({ name, parameters }) => {
  try {
    parentPort.postMessage({ value: functions[name](modules, ...parameters) })
  } catch (error) {
    parentPort.postMessage({ error: String(error && error.message) })
  }
})
`
}
