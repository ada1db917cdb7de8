// The main thread of a worker process.

import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { defined } from '../../model/assert.js'
import { type ContentReader, fileInMemory, readerInModule, type StoredFile } from './content-reader.js'
import { ceilingFor } from './watchdog.js'
import {
  type DoneMessage,
  errorToMessage,
  type FromWorker,
  type JobMessage,
  type ToWorker,
} from './worker-message.js'

/** A worker that has grown by this much collects its garbage between two jobs. */
const GARBAGE_BYTES_MAX = 16 * 1024 * 1024

/** Whoever waits for a chunk, by the number of its range. */
const pulls = new Map<number, (chunk: Uint8Array | undefined) => void>()
let rangeCount = 0

/** Runs the jobs of the parent process until that goes away. @param watchdogFile a module that calls `watchBudgets` */
export async function serveJobs(readers: readonly ContentReader[], watchdogFile: string): Promise<void> {
  // A terminal and systemd signal all processes at once, but the parent first finishes its requests.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {})
  process.on('disconnect', () => process.exit())
  const watchdog = new Worker(watchdogFile, { execArgv: [] })
  await once(watchdog, 'message')
  watchdog.unref()

  let collectedBytes = process.memoryUsage.rss()
  process.on('message', async (message: ToWorker) => {
    if (message.type === 'chunk') return pulls.get(message.range)?.(message.chunk)
    const startBytes = process.memoryUsage.rss()
    watchdog.postMessage(ceilingFor(message.budget))
    const outcome = await outcomeOf(readers, message)
    watchdog.postMessage(undefined)
    const residentBytes = process.memoryUsage.rss()
    send({ type: 'done', outcome, residentBytes })
    collectedBytes = Math.min(collectedBytes, startBytes)
    if (residentBytes - collectedBytes < GARBAGE_BYTES_MAX) return
    globalThis.gc?.()
    collectedBytes = process.memoryUsage.rss()
  })
  send({ type: 'ready' })
}

async function outcomeOf(
  readers: readonly ContentReader[],
  { reader, moduleUrl, input, file }: JobMessage,
): Promise<DoneMessage['outcome']> {
  try {
    const { read } = defined(
      moduleUrl === undefined
        ? readers.find(({ name }) => name === reader)
        : readerInModule(moduleUrl, reader),
      `the reader ${reader} in the worker`,
    )
    const whole = file === undefined ? input : input.with(file.position, fileOfParent(file))
    return { value: await read(...(whole as never[])) }
  } catch (error) {
    return { error: errorToMessage(error) }
  }
}

function fileOfParent({ sizeBytes, bytes }: NonNullable<JobMessage['file']>): StoredFile {
  if (bytes !== undefined) return fileInMemory(bytes)
  return {
    sizeBytes,
    async *read(offset, lengthBytes) {
      const range = ++rangeCount
      // The source of a whole file may check its hash after the last byte.
      const isWhole = lengthBytes === sizeBytes && sizeBytes > 0
      try {
        for (let leftBytes = lengthBytes; leftBytes > 0 || isWhole; ) {
          const pulled = new Promise<Uint8Array | undefined>((resolve) => pulls.set(range, resolve))
          send({ type: 'pull', range, offset, lengthBytes })
          const chunk = await pulled
          if (chunk === undefined) return
          leftBytes -= chunk.length
          yield chunk
        }
      } finally {
        pulls.delete(range)
        send({ type: 'close', range })
      }
    },
  }
}

function send(message: FromWorker): void {
  process.send?.(message)
}
