import { FORMATS, type FormatId } from '../../model/format.js'
import type { Namespace } from '../../model/package-id.js'
import { foldedKey, type PackageRef } from '../../model/package-id.js'
import { namespacesOf } from '../../model/prefix-scope.js'
import type { PackageOrder } from '../../model/summary.js'
import { type PackageRecord, shownOf } from '../../state/package/packages.js'
import type { StateView } from '../../state/state-view.js'
import { DOWNLOAD_DAYS_MAX } from '../../state/statistics/download-days.js'
import type { RegistryContext } from '../context.js'
import { formatAt } from './lookup.js'

/** Log indexes that are read from the change feed at once. */
const BATCH = 1_000
/** Counting downloads reads every package that has some. So a count is reused this long for each of them: 100 s for 100,000. */
const RECOUNT_MS = 1

/** A place in an ordered list: the highest rank first, then by name. */
export interface CatalogPlace {
  readonly rank: number
  readonly name: string
}

interface Entry {
  readonly ref: PackageRef
  readonly format: FormatId
  /** What it is sorted by. No two packages have the same. */
  readonly name: string
  readonly publishedAtMs: number
  downloads: number
}

export interface CatalogQuery {
  readonly order: PackageOrder
  readonly format: FormatId | undefined
  readonly namespace: string | undefined
  readonly after: CatalogPlace | undefined
  readonly limit: number
}

const RANKS: Record<PackageOrder, (entry: Entry) => number> = {
  name: () => 0,
  recent: ({ publishedAtMs }) => publishedAtMs,
  downloads: ({ downloads }) => downloads,
}

/** What packages are sorted and filtered by, in memory. It is read at its first use, and then follows the change feed. */
export class Catalog {
  /** By folded key. Also the packages of restricted scopes. */
  readonly #entries = new Map<string, Entry>()
  #index = 0
  #historyId: string | undefined
  #recountAtMs = Number.NEGATIVE_INFINITY
  /** One update runs at a time. */
  #updated: Promise<unknown> = Promise.resolve()

  constructor(private readonly context: Pick<RegistryContext, 'state' | 'clock'>) {}

  /** Returns the first packages after a place that a view can see. Some may be newer than the view. */
  async list(view: StateView, { order, format, namespace, after, limit }: CatalogQuery) {
    const update = this.#updated.then(async () => {
      await this.#follow(view.unfiltered)
      if (order === 'downloads') await this.#count(view.unfiltered)
    })
    this.#updated = update.catch(() => {})
    await update
    let best: (CatalogPlace & { readonly ref: PackageRef })[] = []
    let last: CatalogPlace | undefined
    for (const entry of this.#entries.values()) {
      const { ref, name } = entry
      if (
        (format && entry.format !== format) ||
        (namespace && !namespacesOf(ref).includes(namespace as Namespace))
      )
        continue
      const each = { rank: RANKS[order](entry), name, ref }
      if ((after && compare(each, after) <= 0) || (last && compare(each, last) > 0)) continue
      if (!view.visibility.sees(ref) || best.push(each) < 2 * limit) continue
      best = best.sort(compare).slice(0, limit)
      last = best.at(-1)
    }
    return best.sort(compare).slice(0, limit)
  }

  async #follow(view: StateView): Promise<void> {
    const { historyId } = this.context.state
    while (historyId === this.#historyId && this.#index < view.appliedIndex) {
      const batch = await view.changes.after(this.#index, BATCH)
      if (batch === undefined) this.#historyId = undefined
      const changed =
        batch?.flatMap(({ records }) => records.map((each) => ('id' in each ? each.id : each.scope))) ?? []
      const refs = changed.flatMap(({ name, ...rest }) => (name === undefined ? [] : { ...rest, name }))
      for (const [key, ref] of new Map(refs.map((each) => [foldedKey(each), each])))
        this.#set(view, key, view.package(ref))
      this.#index = batch?.[BATCH - 1]?.index ?? view.appliedIndex
    }
    if (historyId === this.#historyId) return
    this.#historyId = undefined
    this.#entries.clear()
    for await (const record of view.records()) this.#set(view, foldedKey(record.ref), record)
    ;[this.#index, this.#historyId, this.#recountAtMs] = [
      view.appliedIndex,
      historyId,
      Number.NEGATIVE_INFINITY,
    ]
  }

  #set(view: StateView, key: string, record: PackageRecord | undefined): void {
    const shown = record?.versions.some(({ unpublished }) => !unpublished) && shownOf(record)
    if (!record || !shown) return void this.#entries.delete(key)
    const { ref } = record
    const id = { ...ref, version: shown.version }
    const format = formatAt(view, id, shown.hasContent)
    const name = `${FORMATS[format].nativeName(ref).replace('@', '').toLowerCase()} ${key}`
    const { publishedAtMs } = view.dated({ metadata: { id }, publishedAtMs: shown.publishedAtMs })
    this.#entries.set(key, {
      ref,
      format,
      name,
      publishedAtMs,
      downloads: this.#entries.get(key)?.downloads ?? 0,
    })
  }

  async #count(view: StateView): Promise<void> {
    const { clock } = this.context
    if (clock.monotonicMs() < this.#recountAtMs) return
    const counts = new Map<string, number>()
    for await (const { ref, downloads } of view.downloads.within(DOWNLOAD_DAYS_MAX))
      counts.set(foldedKey(ref), downloads)
    for (const [key, entry] of this.#entries) entry.downloads = counts.get(key) ?? 0
    this.#recountAtMs = clock.monotonicMs() + counts.size * RECOUNT_MS
  }
}

function compare(one: CatalogPlace, other: CatalogPlace): number {
  return other.rank - one.rank || (one.name < other.name ? -1 : one.name > other.name ? 1 : 0)
}

const catalogs = new WeakMap<RegistryContext['state'], Catalog>()

export function catalogOf(context: Pick<RegistryContext, 'state' | 'clock'>): Catalog {
  const catalog = catalogs.get(context.state) ?? new Catalog(context)
  catalogs.set(context.state, catalog)
  return catalog
}
