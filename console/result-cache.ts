import { LRUCache } from 'lru-cache'
import { orOwnCall } from '../src/gateway/gateway-error.js'
import { JobFailed } from './page-jobs.js'

/** A job that failed is not tried again for this long. */
const FAILURE_MS = 5 * 60_000
/** About what an entry takes beside its content. */
const ENTRY_BYTES = 512

/** An LRU cache of what workers made of the content of packages. Whoever asks was allowed to read that content before. */
export class ResultCache {
  readonly #kept: LRUCache<string, object>
  readonly #underWay = new Map<string, Promise<unknown>>()

  constructor(bytesMax: number) {
    this.#kept = new LRUCache({
      maxSize: bytesMax,
      sizeCalculation: (value, key) => ENTRY_BYTES + sizeOf([key, value]),
    })
  }

  /** Also what is under way is not kept. */
  clear(): void {
    this.#kept.clear()
    this.#underWay.clear()
  }

  /** Those who ask at the same time share the work. @param parts all that the result depends on */
  async get<T>(parts: readonly unknown[], make: () => Promise<T>): Promise<T> {
    const key = JSON.stringify(parts)
    const kept = this.#kept.get(key)
    if (kept instanceof JobFailed) throw kept
    if (kept !== undefined) return (kept as { value: T }).value
    const shared = this.#underWay.get(key) as Promise<T> | undefined
    if (shared !== undefined) return orOwnCall(shared, make)
    const work = make()
    this.#underWay.set(key, work)
    const end = () => this.#underWay.get(key) === work && this.#underWay.delete(key)
    try {
      const value = await work
      if (end()) this.#kept.set(key, { value })
      return value
    } catch (error) {
      if (end() && error instanceof JobFailed) this.#kept.set(key, error, { ttl: FAILURE_MS })
      throw error
    }
  }
}

function sizeOf(value: unknown): number {
  if (typeof value === 'string') return 2 * value.length
  // The arrays of one result share the buffer of their message.
  if (ArrayBuffer.isView(value)) return value.byteLength
  return Object.values(value ?? {}).reduce((sum: number, each) => sum + sizeOf(each), 16)
}
