import type { CallContext, createPlugin } from '@extism/extism'

/** A compiled module. Node's types do not know WebAssembly, so the few parts that are used stand here. */
export interface WasmModule {
  readonly [Symbol.toStringTag]: string
}

interface WasmEngine {
  compile(bytes: Uint8Array): Promise<WasmModule>
  readonly Module: {
    imports(module: WasmModule): readonly { readonly module: string; readonly name: string }[]
    exports(module: WasmModule): readonly { readonly name: string }[]
  }
}

/** What the thread of a plugin gets at its start. */
export interface PluginThreadData {
  /** The file of Extism. */
  readonly extism: string
  /** The module, compiled by an earlier thread, or its bytes. */
  readonly module: WasmModule | Uint8Array
  readonly settings: Readonly<Record<string, string>>
  /** Memory that the plugin can take through its kit, beside its own. */
  readonly hostBytesMax: number
  readonly outputBytesMax: number
  /** Length of what one call can log. */
  readonly logLengthMax: number
}

/**
 * What the thread sends. First its number on Linux, then `ready`, then an `answer` or a `fault` for each call. After `failed` the thread is of no
 * more use.
 */
export type PluginThreadMessage =
  | { readonly type: 'thread'; readonly number: string }
  | {
      readonly type: 'ready'
      readonly module: WasmModule
      readonly exports: readonly string[]
    }
  | { readonly type: 'failed'; readonly why: string }
  | { readonly type: 'fault'; readonly why: string }
  | { readonly type: 'log'; readonly level: LogLevel; readonly text: string }
  | { readonly type: 'answer'; readonly output: string; readonly status: number }

export type LogLevel = 'debug' | 'info' | 'warn' | 'error'

/** One call of an exported function. */
export interface PluginThreadCall {
  readonly name: string
  readonly input: string
}

/**
 * Runs on the thread of a plugin.
 *
 * Each call gets a new instance, so nothing that one call leaves behind can reach the next. The plugin has no file, no network, no real
 * clock and no real chance: equal input gives equal output on every node.
 */
export function runPlugin(require: NodeJS.Require): void {
  // On Linux this is about this thread alone: the others of the process get three times as much of a busy processor.
  const isLinux = process.platform === 'linux'
  if (isLinux) (require('node:os') as typeof import('node:os')).setPriority(0, 5)
  const { parentPort, workerData } = require('node:worker_threads') as typeof import('node:worker_threads')
  const data = workerData as PluginThreadData
  // Extism loads Node's WASI, which warns about itself. Plugins do not get it.
  process.emitWarning = () => {}
  const extism = require(data.extism) as { createPlugin: typeof createPlugin }
  const port = parentPort as NonNullable<typeof parentPort>
  const engine = (globalThis as unknown as { readonly WebAssembly: WasmEngine }).WebAssembly
  const send = (message: PluginThreadMessage) => port.postMessage(message)
  const why = (error: unknown) => String((error as Error)?.message ?? error).slice(0, data.logLengthMax)

  /** The functions of a WASI system with no files, whose clock and random numbers are the same in each call. */
  function bareSystem(memory: () => DataView, print: (text: string) => void) {
    const [DONE, BAD_FILE, NOT_SUPPORTED] = [0, 8, 58]
    let nowNs = 0n
    let random = 0x2545f491
    const wait = (ns: bigint) => {
      nowNs += ns
      return nowNs
    }
    const none = (count: number, bytes: number) => {
      memory().setUint32(count, 0, true)
      memory().setUint32(bytes, 0, true)
      return DONE
    }
    const known: Record<string, (...all: never[]) => number> = {
      args_sizes_get: none,
      environ_sizes_get: none,
      args_get: () => DONE,
      environ_get: () => DONE,
      sched_yield: () => DONE,
      clock_time_get: (_clock: number, _precision: bigint, at: number) => {
        memory().setBigUint64(at, wait(1_000_000n), true)
        return DONE
      },
      random_get: (at: number, length: number) => {
        for (let i = 0; i < length; i++) {
          random ^= random << 13
          random ^= random >>> 17
          random ^= random << 5
          memory().setUint8(at + i, random & 255)
        }
        return DONE
      },
      fd_fdstat_get: (fd: number, at: number) => {
        if (fd > 2) return BAD_FILE
        for (let i = 0; i < 24; i++) memory().setUint8(at + i, i === 0 ? 2 : 0)
        return DONE
      },
      fd_write: (fd: number, parts: number, count: number, written: number) => {
        if (fd !== 1 && fd !== 2) return BAD_FILE
        let length = 0
        for (let i = 0; i < count; i++) {
          const from = memory().getUint32(parts + 8 * i, true)
          const size = memory().getUint32(parts + 8 * i + 4, true)
          length += size
          print(
            Buffer.from(memory().buffer as ArrayBuffer, from, Math.min(size, data.logLengthMax)).toString(),
          )
        }
        memory().setUint32(written, length, true)
        return DONE
      },
      // A sleep ends at once, and the clock shows that it took its time.
      poll_oneoff: (from: number, to: number, count: number, happened: number) => {
        for (let i = 0; i < count; i++) {
          const type = memory().getUint8(from + 48 * i + 8)
          if (type === 0) wait(memory().getBigUint64(from + 48 * i + 24, true))
          memory().setBigUint64(to + 32 * i, memory().getBigUint64(from + 48 * i, true), true)
          memory().setUint16(to + 32 * i + 8, 0, true)
          memory().setUint8(to + 32 * i + 10, type)
        }
        memory().setUint32(happened, count, true)
        return DONE
      },
      proc_exit: (code: number) => {
        throw new Error(`it ended itself with code ${code}`)
      },
    }
    return (name: string) => known[name] ?? (() => (name.startsWith('fd_') ? BAD_FILE : NOT_SUPPORTED))
  }

  async function call(module: WasmModule, { name, input }: PluginThreadCall): Promise<void> {
    let logged = 0
    const log = (level: LogLevel) => (text: string) => {
      const rest = text.trimEnd().slice(0, data.logLengthMax - logged)
      logged += rest.length
      if (rest !== '') send({ type: 'log', level, text: rest })
    }
    const own: { memory?: { readonly buffer: ArrayBuffer } } = {}
    const memory = () => new DataView(own.memory?.buffer as ArrayBuffer)
    const systemCall = bareSystem(memory, log('info'))
    const system = engine.Module.imports(module).flatMap(({ module: from, name: wanted }) => {
      const run = systemCall(wanted) as (...all: unknown[]) => number
      return from === 'wasi_snapshot_preview1'
        ? [[wanted, (_: CallContext, ...all: unknown[]) => run(...all)]]
        : []
    })
    let taken = input.length
    const take = (size: number) => {
      taken += size
      if (taken > data.hostBytesMax)
        throw new Error(`it took more than ${data.hostBytesMax} bytes through its kit`)
    }
    const plugin = await extism.createPlugin(
      { wasm: [{ module: module as never }] },
      {
        logger: { debug: log('debug'), info: log('info'), warn: log('warn'), error: log('error') } as Console,
        functions: {
          wasi_snapshot_preview1: Object.fromEntries(system),
          'extism:host/env': {
            alloc: (context: CallContext, size: bigint) => {
              take(Number(size))
              return context.alloc(size)
            },
            config_get: (context: CallContext, key: bigint) => {
              const wanted = context.read(key)?.text() ?? ''
              if (!Object.hasOwn(data.settings, wanted)) return 0n
              const value = Buffer.from(data.settings[wanted] as string)
              take(value.length)
              // An empty value has no bytes to point at.
              return value.length === 0 ? 0n : context.store(Uint8Array.from(value))
            },
            http_request: () => {
              throw new Error('it asked for a URL, and plugins have no network')
            },
            // Newer kits import these.
            http_headers: () => 0n,
            get_log_level: () => 1,
            log_trace: () => {},
          },
        },
      },
    )
    const { exports } = await plugin.getInstance()
    const { _initialize: begin, [name]: wanted } = exports
    own.memory = exports.memory as unknown as { readonly buffer: ArrayBuffer }
    if (typeof begin === 'function') begin()
    if (name === 'plugin_interface') {
      const status = typeof wanted === 'function' ? Number(wanted()) : 0
      send({ type: 'answer', output: '', status })
      return
    }
    const output = (await plugin.call(name, input))?.bytes() ?? new Uint8Array()
    if (output.length > data.outputBytesMax)
      throw new Error(`its answer has ${output.length} bytes; the limit is ${data.outputBytesMax}`)
    send({ type: 'answer', output: Buffer.from(output).toString(), status: 0 })
  }

  const begin = async () => {
    const { readlinkSync } = require('node:fs') as typeof import('node:fs')
    if (isLinux) send({ type: 'thread', number: readlinkSync('/proc/thread-self').split('/').at(-1) ?? '' })
    const module =
      data.module instanceof Uint8Array ? await engine.compile(Uint8Array.from(data.module)) : data.module
    port.on('message', (wanted: PluginThreadCall) => {
      call(module, wanted).catch((error: unknown) => send({ type: 'fault', why: why(error) }))
    })
    const exports = engine.Module.exports(module).map(({ name }) => name)
    send({ type: 'ready', module, exports })
  }
  begin().catch((error: unknown) => send({ type: 'failed', why: why(error) }))
}
