import { isUpstreamPackageName } from '../../access/upstream/upstream-names.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import { toRepository } from '../../model/image-name.js'
import { foldName } from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import { type CachedPackage, highestFirst } from '../../model/upstream-description.js'
import {
  containerOf,
  isOfPackage,
  releaseOf,
  UPSTREAM_PROTOCOLS,
  type UpstreamNamed,
  type UpstreamProtocol,
} from '../../model/upstream-package.js'
import { ranges } from '../../state/key-layout.js'
import type { StateView } from '../../state/state-view.js'
import type { RegistryContext } from '../context.js'
import { TAG_ORDER } from './described-image.js'
import { mayAskFor } from './private-names.js'
import { routeIn, routeOfFile } from './upstream-route.js'

type Named = UpstreamNamed

const PAGE_ENTRIES = 50
const PAGE_ENTRIES_MAX = 100
/** A page ends after this many packages, also if all their versions are evicted. */
const READ_PACKAGES_MAX = 500
const DESCRIPTION_LENGTH_MAX = 300
const QUERY_WORDS_MAX = 8
/** A search waits this long for a new list of all names, and then takes the old one. */
const NAMES_WAIT_MS = 100
/** The list is used this many times as long as it took to read. */
const NAMES_REST_FACTOR = 30

/** Lists and searches the packages and repositories of upstreams that have a cached version. Names that no upstream may be asked for are left out. */
export class CachedPackages {
  #names: readonly (Named & { readonly folded: string })[] = []
  #namesUntilMs = 0

  constructor(private readonly context: Pick<RegistryContext, 'state' | 'clock' | 'logger'>) {}

  /** @throws INVALID_ARGUMENT */
  async list(
    view: StateView,
    asked: {
      readonly query: string
      readonly pageSize: number
      readonly pageToken: string
      readonly withImages: boolean
    },
  ): Promise<{ packages: CachedPackage<UpstreamProtocol>[]; nextPageToken?: string }> {
    const size = Math.min(asked.pageSize > 0 ? asked.pageSize : PAGE_ENTRIES, PAGE_ENTRIES_MAX)
    const query = asked.query.trim()
    const names = query ? await this.#matches(view, query) : view.upstreams.packages(after(asked.pageToken))
    const { settings } = view.upstreams
    const packages: CachedPackage<UpstreamProtocol>[] = []
    let [read, nextPageToken] = [0, '']
    for await (const { protocol, name } of names) {
      const of = { protocol, name }
      if ((!isOfPackage(of) && !asked.withImages) || !mayAskFor(view, of, settings)) continue
      if (packages.length === size || ++read > READ_PACKAGES_MAX)
        return query ? { packages } : { packages, nextPageToken }
      nextPageToken = `${protocol}:${name}`
      const found = await cachedPackage(view, of)
      if (found !== undefined) packages.push(found)
    }
    return { packages }
  }

  /** Names that begin with the query come first, and are up to date. Of the others, the shortest come first. */
  async #matches(view: StateView, query: string): Promise<Named[]> {
    const found: Named[] = []
    for (const protocol of UPSTREAM_PROTOCOLS) {
      // Without the two bytes that end the name.
      const begin = ranges.upstreamVersions({ protocol, name: query.toLowerCase() }).from.slice(0, -2)
      const countMax = found.length + PAGE_ENTRIES_MAX
      for await (const each of view.upstreams.packages(ranges.prefix(begin)))
        if (found.push({ ...each, protocol }) === countMax) break
    }
    await this.#refreshNames()
    const words = foldName(query).split(/\s+/, QUERY_WORDS_MAX)
    const others = this.#names.filter(({ folded }) => words.every((word) => folded.includes(word)))
    const all = [...found.sort(byLength), ...others.slice(0, READ_PACKAGES_MAX)]
    return [...new Map(all.map((each) => [`${each.protocol}:${each.name}`, each])).values()]
  }

  async #refreshNames(): Promise<void> {
    const { state, clock, logger } = this.context
    const beganMs = clock.monotonicMs()
    if (beganMs < this.#namesUntilMs) return
    this.#namesUntilMs = Number.POSITIVE_INFINITY
    const read = async () => {
      await using view = await state.view({ consistency: 'stale' })
      const names = []
      for await (const each of view.upstreams.packages()) names.push({ ...each, folded: foldName(each.name) })
      this.#names = names.sort(byLength)
    }
    await new Promise<void>((resolve) => {
      const timer = clock.after(NAMES_WAIT_MS, resolve)
      void read()
        .catch((error: unknown) =>
          logger.warn({ error: String(error) }, 'could not list the cached packages'),
        )
        .then(() => {
          this.#namesUntilMs = beganMs + (clock.monotonicMs() - beganMs) * NAMES_REST_FACTOR
          timer.cancel()
          resolve()
        })
    })
  }
}

/** Returns undefined if all its versions are evicted or taken down. */
async function cachedPackage(
  view: StateView,
  of: Named,
): Promise<CachedPackage<UpstreamProtocol> | undefined> {
  const entries = (await view.upstreams.versions(of)).filter((each) => !each.evicted)
  const [upstream] = routeOfFile(routeIn(view, of), entries.at(-1)?.source).upstreams
  const about = { ...of, upstream: upstream?.upstream }
  const bytesOf = (some: typeof entries) => some.reduce((sum, each) => sum + each.sizeBytes, 0)
  if (!isOfPackage(of)) {
    if (entries.length === 0) return undefined
    const tags = (await view.upstreams.imageTags(of.name)).sort(TAG_ORDER.compare)
    const cached = { versions: tags.length, bytes: bytesOf(entries) }
    return { ...about, version: tags.at(-1) ?? '', description: '', cached }
  }
  const files = entries
    .filter(isOfPackage)
    .filter((each) => !containerOf(each) && view.takedowns.of(each) === undefined)
    .map((each) => ({ ...each, version: releaseOf(each) }))
  const [highest] = highestFirst(files, of)
  if (highest === undefined) return undefined
  const { description } = JSON.parse(highest.manifest)
  return {
    ...about,
    version: highest.version,
    description: typeof description === 'string' ? description.slice(0, DESCRIPTION_LENGTH_MAX) : '',
    cached: { versions: new Set(files.map(({ version }) => version)).size, bytes: bytesOf(files) },
  }
}

function isName(protocol: UpstreamProtocol, name: string): boolean {
  if (protocol === 'oci') return unlessRefused(() => toRepository(name)) !== undefined
  return isUpstreamPackageName(protocol, name)
}

function byLength(one: Named, other: Named): number {
  return one.name.length - other.name.length
}

/** @throws INVALID_ARGUMENT */
function after(pageToken: string) {
  const all = ranges.allUpstreamVersions()
  if (pageToken === '') return all
  const [, format, name = ''] = /^([^:]*):(.*)$/s.exec(pageToken) ?? []
  const protocol = UPSTREAM_PROTOCOLS.find((each) => each === format)
  if (protocol !== undefined && isName(protocol, name))
    return { ...all, from: ranges.upstreamVersions({ protocol, name }).to }
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'page_token',
    message: `${quoted(pageToken)} is not the token of a page`,
    help: 'begin with the first page',
  })
}
