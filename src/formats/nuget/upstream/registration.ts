import { entryOf, type Table, tableOf, textOf, textsOf } from '../../../archive/plain-value.js'
import type { DocumentRequests } from '../../../upstream/upstream-adapter.js'
import { UpstreamFailure } from '../../../upstream/upstream-failure.js'
import { licenseAt } from '../archive/nuspec.js'
import type { CatalogEntry, DependencyGroup } from '../model/catalog-entry.js'
import { contentPath } from '../model/nuget-format.js'
import { NUGET_VERSIONS, normalVersion } from '../model/nuget-versions.js'
import { addressIn, fetchJson, type Resources, resourcesOf, type SizeCheck, tablesOf } from './feed.js'

/** A page has 64 versions at most feeds. */
export const PAGES_MAX = 400
const PAGES_AT_ONCE = 8

/** The limits for all pages about one package together. A limit for each page would be multiplied by their number. */
export const REGISTRATION_LIMITS = {
  /** They may unpack to this size plus `expansionMax` times the received bytes, up to `bytesMax`. */
  baseBytes: 32 * 1024 * 1024,
  expansionMax: 100,
  bytesMax: 256 * 1024 * 1024,
  /** Versions with their dependencies, frameworks and tags. */
  listEntriesMax: 1_000_000,
  /** The description, the authors and the tags of a version are each cut at this length. */
  textLengthMax: 4_000,
} as const

/** An unlisted version shows the year 1900 as its time. */
const EARLIEST_MS = Date.UTC(2000, 0)

/** A version at an upstream. No client gets these two fields. */
export interface RemoteEntry extends CatalogEntry {
  readonly url: string
  /** Such as `sha512-BASE64`. Empty if the feed names none. */
  readonly integrity: string
}

/** Reads all versions of a package, the lowest first. @param id in lower case @returns undefined if the feed lacks it @throws UPSTREAM_FAILED */
export async function readRegistration(
  id: string,
  requests: DocumentRequests,
): Promise<RemoteEntry[] | undefined> {
  const { upstream } = requests
  const resources = await resourcesOf(requests)
  const check = totalSizeCheck(id)
  const index = await fetchJson(requests, `${resources.registrations}/${id}/index.json`, check)
  if (index === undefined) return undefined
  const pages = tablesOf(index, 'items')
  if (!Array.isArray(entryOf(index, 'items')))
    throw new UpstreamFailure(upstream, `its registration of ${id} has no pages`)
  if (pages.length > PAGES_MAX)
    throw new UpstreamFailure(upstream, `it has more than ${PAGES_MAX} pages about ${id}`)

  let listEntries = 0
  const counted = (entry: RemoteEntry | undefined): RemoteEntry[] => {
    if (entry === undefined) return []
    listEntries += listEntriesOf(entry)
    if (listEntries <= REGISTRATION_LIMITS.listEntriesMax) return [entry]
    throw new UpstreamFailure(
      upstream,
      `it lists more than ${REGISTRATION_LIMITS.listEntriesMax} dependencies and tags for ${id}`,
    )
  }
  const entriesOf = async (page: Table): Promise<RemoteEntry[]> => {
    const url = addressIn(page, '@id')
    const whole = Array.isArray(entryOf(page, 'items'))
      ? page
      : url && (await fetchJson(requests, url, check))
    // Its versions would count as withdrawn.
    if (!whole) throw new UpstreamFailure(upstream, `a page of its registration of ${id} is missing`)
    return tablesOf(whole, 'items').flatMap((leaf) => counted(entryIn(leaf, id, resources)))
  }
  const byVersion = new Map<string, RemoteEntry>()
  for (let from = 0; from < pages.length; from += PAGES_AT_ONCE) {
    const entries = await Promise.all(pages.slice(from, from + PAGES_AT_ONCE).map(entriesOf))
    for (const entry of entries.flat()) byVersion.set(NUGET_VERSIONS.identity(entry.version), entry)
  }
  return [...byVersion.values()].sort((one, other) => NUGET_VERSIONS.compare(one.version, other.version))
}

function totalSizeCheck(id: string): SizeCheck {
  const { baseBytes, expansionMax, bytesMax } = REGISTRATION_LIMITS
  let allowedBytes: number = baseBytes
  let totalBytes = 0
  return (receivedBytes, unpackedBytes) => {
    allowedBytes = Math.min(bytesMax, allowedBytes + expansionMax * receivedBytes)
    totalBytes += unpackedBytes
    if (totalBytes > allowedBytes)
      throw new Error(`its pages about ${id} unpack to more than ${allowedBytes} bytes`)
  }
}

function listEntriesOf({ tags = [], dependencyGroups }: RemoteEntry): number {
  return dependencyGroups.reduce((sum, { dependencies }) => sum + 1 + dependencies.length, 1 + tags.length)
}

/** Takes only the fields that it knows, so that no address of the feed reaches a client. */
function entryIn(leaf: Table, id: string, { content, registrations }: Resources): RemoteEntry | undefined {
  const entry = tableOf(leaf, 'catalogEntry')
  const version = normalVersion(textOf(entry, 'version') ?? '')
  if (version === undefined) return undefined
  const url =
    content === undefined ? addressIn(leaf, 'packageContent') : `${content}/${contentPath(id, version)}`
  if (url === undefined) return undefined
  const { textLengthMax } = REGISTRATION_LIMITS
  const spelling = textOf(entry, 'id')
  const published = Date.parse(textOf(entry, 'published') ?? '')
  // The last change of an entry came after its publish.
  const changed = Date.parse(textOf(leaf, 'commitTimeStamp') ?? '')
  const homepage = addressIn(entry, 'projectUrl')
  const deprecation = tableOf(entry, 'deprecation')
  const [algorithm, hash] = [textOf(entry, 'packageHashAlgorithm'), textOf(entry, 'packageHash')]
  return {
    id: spelling?.toLowerCase() === id ? spelling : id,
    version,
    url,
    integrity: algorithm && hash ? `${algorithm.toLowerCase()}-${hash}` : '',
    listed:
      entryOf(entry, 'listed') !== false && !(published < 0 && new Date(published).getUTCFullYear() > 1800),
    publishedAtMs: [published, changed].find((ms) => ms > EARLIEST_MS),
    deprecated: deprecation && deprecationText(deprecation),
    description: textOf(entry, 'description')?.slice(0, textLengthMax),
    authors: textsOf(entry, 'authors').join(', ').slice(0, textLengthMax) || undefined,
    license: textOf(entry, 'licenseExpression') ?? licenseAt(textOf(entry, 'licenseUrl')),
    homepage: homepage && new URL(homepage).host !== new URL(registrations).host ? homepage : undefined,
    tags: textsOf(entry, 'tags').join(' ').slice(0, textLengthMax).match(/\S+/g) ?? [],
    dependencyGroups: tablesOf(entry, 'dependencyGroups').map(groupIn),
  }
}

function groupIn(group: Table): DependencyGroup {
  const dependencies = tablesOf(group, 'dependencies').flatMap((each) => {
    const id = textOf(each, 'id')
    return id === undefined ? [] : [{ id, range: textOf(each, 'range') }]
  })
  return { targetFramework: textOf(group, 'targetFramework'), dependencies }
}

function deprecationText(deprecation: Table): string {
  const alternative = textOf(tableOf(deprecation, 'alternatePackage'), 'id')
  const why = textOf(deprecation, 'message') ?? (textsOf(deprecation, 'reasons').join(', ') || 'deprecated')
  return alternative === undefined ? why : `${why} (use ${alternative})`
}
