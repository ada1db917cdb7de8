/** Most bytes that one reader may be ahead of the other. One chunk can exceed it. */
const AHEAD_BYTES_MAX = 4 * 1024 * 1024

/**
 * One stream for two readers that both get every chunk. The faster reader reads from the source,
 * and waits when it is {@link AHEAD_BYTES_MAX} ahead. A reader that stops early no longer slows the
 * other down. A reader that fails must call {@link Branches.fail}, which ends the other's stream
 * too.
 */
export interface Branches {
  readonly first: AsyncIterable<Uint8Array>
  readonly second: AsyncIterable<Uint8Array>
  /** Ends both streams with an error. */
  fail(error: unknown): void
}

interface Branch {
  readonly queue: Uint8Array[]
  queuedBytes: number
  /**
   * Wakes the reader of this branch, for example because a chunk was queued or the source ended.
   */
  wake: (() => void) | undefined
  /** The reader of this branch has stopped, so nothing is queued for it any more. */
  done: boolean
}

export function branch(source: AsyncIterable<Uint8Array>): Branches {
  const iterator = source[Symbol.asyncIterator]()
  const branches: readonly [Branch, Branch] = [newBranch(), newBranch()]
  let pulling = false
  let ended = false
  let failed = false
  let failure: unknown

  const wakeAll = () => {
    for (const each of branches) {
      each.wake?.()
      each.wake = undefined
    }
  }
  const fail = (error: unknown) => {
    if (failed || ended) return
    failed = true
    failure = error
    wakeAll()
    void iterator.return?.()
  }
  const pull = async () => {
    pulling = true
    try {
      const next = await iterator.next()
      if (failed) return
      if (next.done === true) ended = true
      else for (const each of branches) enqueue(each, next.value)
    } catch (error) {
      failed = true
      failure = error
    } finally {
      pulling = false
      wakeAll()
    }
  }
  const read = async function* (own: Branch, other: Branch): AsyncGenerator<Uint8Array, void, undefined> {
    try {
      for (;;) {
        if (failed) throw failure
        const chunk = own.queue.shift()
        if (chunk !== undefined) {
          const wasFull = own.queuedBytes >= AHEAD_BYTES_MAX
          own.queuedBytes -= chunk.length
          // The other reader may be waiting for this one to catch up.
          if (wasFull && own.queuedBytes < AHEAD_BYTES_MAX) wakeAll()
          yield chunk
          continue
        }
        if (ended) return
        if (!pulling && other.queuedBytes < AHEAD_BYTES_MAX) void pull()
        await new Promise<void>((resolve) => {
          own.wake = resolve
        })
      }
    } finally {
      own.done = true
      own.queue.length = 0
      own.queuedBytes = 0
      wakeAll()
    }
  }
  return { first: read(branches[0], branches[1]), second: read(branches[1], branches[0]), fail }
}

function newBranch(): Branch {
  return { queue: [], queuedBytes: 0, wake: undefined, done: false }
}

function enqueue(branch: Branch, chunk: Uint8Array): void {
  if (branch.done) return
  branch.queue.push(chunk)
  branch.queuedBytes += chunk.length
}
