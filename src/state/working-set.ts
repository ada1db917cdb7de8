import { assert } from '../model/assert.js'
import { BodyCache, nameOf } from './body-cache.js'
import { cutCopy } from './byte-pool.js'
import type { ChainedWrite } from './chain-hash.js'
import type { KeyValueStore, WriteOperation } from './key-value-store.js'
import { type StateWriter, seal, snapshotReader } from './stored-value.js'

/** Entries of the cache, 8 MiB at most. */
const CACHE_ENTRIES_MAX = 8_192

/** One write of an entry. */
interface KeyWrite extends ChainedWrite {
  readonly name: string
}

/**
 * The store as apply sees it: everything that is flushed, overlaid with the writes of this group and of groups in
 * flight. So a result depends neither on how entries are grouped nor on how much has reached the disk.
 */
export class WorkingSet implements StateWriter {
  readonly #flushed: BodyCache
  /** The last write of each key in the groups that are not flushed, newest group first. */
  readonly #groups: { readonly group: number; readonly writes: ReadonlyMap<string, KeyWrite> }[] = []
  #group = 0
  /** The same for the open group. */
  #writes = new Map<string, KeyWrite>()
  /** Writes in order. If a key is written twice, the later write counts. */
  #entryWrites: KeyWrite[] = []

  constructor(store: KeyValueStore) {
    this.#flushed = new BodyCache(
      snapshotReader(store, () => {}),
      CACHE_ENTRIES_MAX,
    )
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const name = nameOf(key)
    let pending = this.#writes.get(name)
    for (const { writes } of this.#groups) pending ??= writes.get(name)
    return pending === undefined ? this.#flushed.get(key, name) : pending.body
  }

  put(key: Uint8Array, body: Uint8Array): void {
    this.#write({ key, name: nameOf(key), body: cutCopy(body) })
  }

  delete(key: Uint8Array): void {
    this.#write({ key, name: nameOf(key), body: undefined })
  }

  /** Returns the writes of the entry just applied, sorted by key, and begins the next entry. */
  endEntry(): ChainedWrite[] {
    const writes = this.#entryWrites.sort(byName)
    this.#entryWrites = []
    return writes.filter((write, at) => write.name !== writes[at + 1]?.name)
  }

  /** Ends the group. Returns its number and its writes in stored form, each key once. */
  endGroup(): { readonly group: number; readonly operations: WriteOperation[] } {
    const group = this.#group++
    const operations: WriteOperation[] = []
    for (const { key, body } of this.#writes.values())
      operations.push(
        body === undefined ? { type: 'del', key } : { type: 'put', key, value: seal(key, body) },
      )
    this.#groups.unshift({ group, writes: this.#writes })
    this.#writes = new Map()
    this.#entryWrites = []
    return { group, operations }
  }

  /** Releases the memory of the oldest group, which is now in the store. */
  flushed(group: number): void {
    const oldest = this.#groups.pop()
    assert(oldest?.group === group, () => `group ${group} was flushed, but ${oldest?.group} is the oldest`)
    for (const { key, name, body } of oldest.writes.values()) this.#flushed.changed(key, name, body)
  }

  #write(write: KeyWrite): void {
    this.#writes.set(write.name, write)
    this.#entryWrites.push(write)
  }
}

/** The sort is stable, so later writes of a key stay behind earlier ones. */
function byName(a: KeyWrite, b: KeyWrite): number {
  return a.name < b.name ? -1 : a.name > b.name ? 1 : 0
}
