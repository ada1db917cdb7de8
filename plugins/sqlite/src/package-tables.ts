import { setImmediate } from 'node:timers/promises'
import type { Statement } from 'better-sqlite3'
import {
  changedRows,
  type KeyValueSnapshot,
  type Logger,
  ROW_RANGES,
  type RowChange,
} from 'ggen-marketplace/order'
import type { RegistryFile } from './registry-file.js'

/** Keys whose rows are made anew in one transaction. */
const RENEWED_KEYS_MAX = 200

/**
 * The tables `packages` and `versions`, for people and other tools. They change in the same transaction as the state that they follow from.
 * Only a stolen key can change so many rows that they are made anew in steps. A restart finishes them before anything else.
 */
export class PackageTables {
  readonly #renewal: Statement<[], Uint8Array>
  readonly #nextKeys: Statement<Uint8Array[], Uint8Array>
  readonly #setPackage: Statement
  readonly #removePackage: Statement
  readonly #setVersion: Statement
  readonly #removeVersion: Statement
  #isBehind = false
  #renewing: Promise<void> | undefined
  #isClosed = false

  constructor(
    private readonly file: RegistryFile,
    private readonly state: Pick<KeyValueSnapshot, 'getSync'>,
    private readonly logger: Logger,
  ) {
    const { database } = file
    const ranges = ROW_RANGES.map(() => 'key >= ? AND key < ?').join(' OR ')
    this.#renewal = database.prepare<[], Uint8Array>('SELECT after_key FROM registry_renewal').pluck()
    this.#nextKeys = database
      .prepare<Uint8Array[], Uint8Array>(
        `SELECT key FROM registry_state WHERE key > ? AND (${ranges}) ORDER BY key LIMIT ${RENEWED_KEYS_MAX}`,
      )
      .pluck()
    this.#setPackage = database.prepare('REPLACE INTO packages VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)')
    this.#removePackage = database.prepare('DELETE FROM packages WHERE package = ?')
    this.#setVersion = database.prepare(
      'REPLACE INTO versions VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)',
    )
    // The version in the table may have build metadata, after a plus. But 1.0+cpu of pypi:demo is a version of its own.
    this.#removeVersion = database.prepare(
      "DELETE FROM versions WHERE package = :package AND (version = :version OR instr(package, ':') = 0 AND version GLOB :version || '+*')",
    )
  }

  /** Changes the rows that follow from a write. Call it in the transaction of that write. */
  follow(written: readonly Uint8Array[]): void {
    const changes = changedRows(this.state, written)
    if (changes !== 'all') return this.#apply(changes)
    this.#continueAfter(new Uint8Array(0))
    this.#isBehind = true
  }

  /** Makes rows anew in the background if {@link follow} left that to do. */
  renewSoon(): void {
    if (!this.#isBehind || this.#renewing !== undefined) return
    this.#renewing = this.renew().catch((error: unknown) =>
      this.logger.error({ error }, 'could not renew the tables of packages; the next write tries again'),
    )
  }

  /** Resolves once all rows are right, or with {@link close}. */
  async renew(): Promise<void> {
    try {
      // Others have their turn between two steps.
      do await setImmediate()
      while (!this.#isClosed && this.file.change({ sync: false }, () => this.#renewSome()))
      this.#isBehind = false
    } finally {
      this.#renewing = undefined
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#renewing
  }

  /** Returns whether there is more to do. */
  #renewSome(): boolean {
    const after = this.#renewal.get()
    if (after === undefined) return false
    const keys = this.#nextKeys.all(after, ...ROW_RANGES.flatMap(({ from, to }) => [from, to]))
    const changes = changedRows(this.state, keys)
    if (changes !== 'all') this.#apply(changes)
    this.#continueAfter(keys.at(-1))
    return keys.length > 0
  }

  #continueAfter(key: Uint8Array | undefined): void {
    const { database } = this.file
    database.exec('DELETE FROM registry_renewal')
    if (key !== undefined) database.prepare('INSERT INTO registry_renewal VALUES (?)').run(key)
  }

  #apply(changes: readonly RowChange[]): void {
    for (const change of changes) {
      const { row } = change
      if (row === undefined) {
        if (change.table === 'packages') this.#removePackage.run(change.package)
        else this.#removeVersion.run({ package: change.package, version: change.version })
        continue
      }
      const { namespace = null, name, kind, description = null, license = null, downloads } = row
      const publishedAt = new Date(row.publishedAtMs).toISOString().slice(0, 19).replace('T', ' ')
      const about = [kind, description, license, publishedAt]
      if ('latest' in row)
        this.#setPackage.run(change.package, namespace, name, row.latest, ...about, row.versions, downloads)
      else {
        const { version, yanked, yankReason = null, deprecated = null, sizeBytes = null, sha256 = null } = row
        const file = [sizeBytes, sha256, downloads]
        const standing = [yanked ? 1 : 0, yankReason, deprecated]
        this.#setVersion.run(change.package, version, namespace, name, ...about, ...standing, ...file)
      }
    }
  }
}
