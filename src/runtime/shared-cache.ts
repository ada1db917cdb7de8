/**
 * A place where the gateways of a registry share what they have fetched. Losing it costs speed only.
 * Gateways check what they read, since others can write there too.
 */
export interface SharedCache extends AsyncDisposable {
  /** Only gateways know it. Absent if anybody may write to the cache. */
  readonly secret?: Uint8Array | undefined
  /** Returns what was kept under a key. Undefined if there is nothing, or no answer within some milliseconds. Never fails. */
  get(key: string): Promise<Buffer | undefined>
  /** Keeps something for a while if there is room. Nobody waits for it, and it never fails. */
  put(key: string, value: Buffer): void
  /** Removes all that gateways have kept, after a takedown. Returns false if it has to be tried again. Never fails. */
  clear?(): Promise<boolean>
}
