/**
 * Yields what was read ahead of a stream, and then the rest of it. Ending it ends the rest. That is why it is no generator: one that ends before it
 * has reached the rest would leave that open.
 */
export function startingWith<T>(start: Iterable<T>, rest: AsyncIterable<T>): AsyncIterableIterator<T> {
  const ahead = start[Symbol.iterator]()
  const later = rest[Symbol.asyncIterator]()
  const all: AsyncIterableIterator<T> = {
    [Symbol.asyncIterator]: () => all,
    async next() {
      const next = ahead.next()
      return next.done === true ? later.next() : next
    },
    async return() {
      await later.return?.()
      return { done: true, value: undefined }
    },
  }
  return all
}

/** Splits a stream into parts of `partBytes` bytes. The last one may be shorter. */
export async function* partsOf(
  chunks: AsyncIterable<Uint8Array>,
  partBytes: number,
): AsyncGenerator<Uint8Array> {
  let part = new Uint8Array(partBytes)
  let filled = 0
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; ) {
      const some = chunk.subarray(at, at + partBytes - filled)
      part.set(some, filled)
      filled += some.length
      at += some.length
      if (filled < partBytes) continue
      yield part
      part = new Uint8Array(partBytes)
      filled = 0
    }
  }
  if (filled > 0) yield part.subarray(0, filled)
}

export async function* once(bytes: Uint8Array): AsyncIterable<Uint8Array> {
  yield bytes
}
