import { LRUCache } from 'lru-cache'
import { assert } from '../model/assert.js'
import type { ChainedWrite } from './chain-hash.js'
import { TABLE, type Table } from './key-layout.js'
import type { KeyValueStore, WriteOperation } from './key-value-store.js'
import { bodyOf, type StateWriter, seal, unseal } from './stored-value.js'

/** One write of an entry. */
interface KeyWrite {
  readonly key: Uint8Array
  readonly name: string
  /** Body and checksum; undefined if the key is deleted. */
  readonly stored: Uint8Array | undefined
}

/**
 * The store as apply sees it: everything that is flushed, overlaid with the writes of this group and of groups in
 * flight. So a result depends neither on how entries are grouped nor on how much has reached the disk.
 */
export class WorkingSet implements StateWriter {
  /** The newest unflushed write of every key. */
  readonly #pending = new Map<string, KeyWrite>()
  /** Caches flushed values that are read often; a read of the store costs ten times as much. */
  readonly #flushed = new LRUCache<string, KnownState>({
    max: CACHE_ENTRIES_MAX,
    maxEntrySize: CACHED_BODY_BYTES_MAX,
    sizeCalculation: ({ body }) => body?.length || 1,
  })
  /** Writes of groups that are not flushed, by group number; only the last write of each key. */
  readonly #groups = new Map<number, readonly KeyWrite[]>()
  #group = 0
  /** Writes in order. If a key is written twice, the later write counts. */
  #groupWrites: KeyWrite[] = []
  #entryWrites: KeyWrite[] = []

  constructor(private readonly store: KeyValueStore) {}

  /** Number of keys with a write that is not flushed. */
  get size(): number {
    return this.#pending.size
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const name = nameOf(key)
    const pending = this.#pending.get(name)
    if (pending !== undefined) return pending.stored && bodyOf(pending.stored)
    const known = this.#flushed.get(name)
    if (known !== undefined) return known.body
    const stored = this.store.getSync(key)
    const body = stored === undefined ? undefined : unseal(key, stored)
    if (isReadAgain(key)) this.#flushed.set(name, { body })
    return body
  }

  put(key: Uint8Array, body: Uint8Array): void {
    this.#write({ key, name: nameOf(key), stored: seal(key, body) })
  }

  delete(key: Uint8Array): void {
    this.#write({ key, name: nameOf(key), stored: undefined })
  }

  /** Returns the writes of the entry just applied, sorted by key, and begins the next entry. */
  endEntry(): ChainedWrite[] {
    const writes = this.#entryWrites.sort(byName)
    this.#entryWrites = []
    return writes
      .filter((write, at) => write.name !== writes[at + 1]?.name)
      .map(({ key, stored }) => ({ key, body: stored && bodyOf(stored) }))
  }

  /** Ends the group. Returns its number and its writes in stored form, each key once. */
  endGroup(): { readonly group: number; readonly operations: WriteOperation[] } {
    const writes = this.#groupWrites.filter((write) => this.#pending.get(write.name) === write)
    const group = this.#group++
    this.#groups.set(group, writes)
    this.#groupWrites = []
    this.#entryWrites = []
    const operations = writes.map(
      ({ key, stored }): WriteOperation =>
        stored === undefined ? { type: 'del', key } : { type: 'put', key, value: stored },
    )
    return { group, operations }
  }

  /** Releases the memory of a group that is now in the store. */
  flushed(group: number): void {
    const writes = this.#groups.get(group)
    assert(writes !== undefined, () => `group ${group} was flushed twice or never existed`)
    this.#groups.delete(group)
    for (const write of writes) {
      const { key, name, stored } = write
      // Copied: the cut bytes would keep their whole piece of memory alive.
      if (isReadAgain(key)) this.#flushed.set(name, { body: stored && bodyOf(stored).slice() })
      if (this.#pending.get(name) === write) this.#pending.delete(name)
    }
  }

  #write(write: KeyWrite): void {
    this.#pending.set(write.name, write)
    this.#groupWrites.push(write)
    this.#entryWrites.push(write)
  }
}

/** The sort is stable, so later writes of a key stay behind earlier ones. */
function byName(a: KeyWrite, b: KeyWrite): number {
  return a.name < b.name ? -1 : a.name > b.name ? 1 : 0
}

/**
 * Tables whose values later entries read again. All others are written once, or read only for the next write of the
 * same key.
 */
const READ_AGAIN: ReadonlySet<number> = new Set<Table>([
  TABLE.meta,
  TABLE.package,
  TABLE.owner,
  TABLE.key,
  TABLE.blob,
  TABLE.downloads,
  TABLE.downloadDays,
  TABLE.downloadEpoch,
  TABLE.namespaceUse,
  TABLE.access,
  TABLE.upstream,
  TABLE.policy,
  TABLE.judge,
])

function isReadAgain(key: Uint8Array): boolean {
  return READ_AGAIN.has(key[0] as number)
}

/** Entries of the cache, 8 MiB at most. A longer body is not cached, and evicts the value before it. */
const CACHE_ENTRIES_MAX = 8_192
const CACHED_BODY_BYTES_MAX = 1_024

/** The known value of a key. Without a body, the key does not exist. */
interface KnownState {
  readonly body: Uint8Array | undefined
}

/** A key as text, one character per byte, for use in maps. It sorts as the bytes do. */
export function nameOf(key: Uint8Array): string {
  if (piece.buffer !== key.buffer) piece = Buffer.from(key.buffer)
  return piece.toString('latin1', key.byteOffset, key.byteOffset + key.length)
}

/** The piece of memory that the last key was cut from. Most keys come from the same one, and a Buffer costs more than the text. */
let piece: Buffer = Buffer.alloc(0)
