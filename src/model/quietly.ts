/** Returns what `read` returns, or undefined if it throws anything. Use it if the cause of a failure does not matter. */
export function quietly<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
