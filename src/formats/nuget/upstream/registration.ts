import { entryOf, type Table, tableOf, textOf, textsOf } from '../../../archive/plain-value.js'
import { defineDocumentReaders, TooLargeUnpacked } from '../../../runtime/content/expansion.js'
import type { DocumentRequests } from '../../../upstream/document-requests.js'
import { jsonDocument } from '../../../upstream/document-text.js'
import { failUnusable } from '../../../upstream/look-up.js'
import type { OfferedVersion, ReadDocument } from '../../../upstream/upstream-document.js'
import { withinEntryLimit } from '../../../upstream/upstream-document.js'
import { UpstreamFailure } from '../../../upstream/upstream-failure.js'
import { licenseAt } from '../archive/nuspec.js'
import type { CatalogEntry, DependencyGroup } from '../model/catalog-entry.js'
import { cachedName, contentPath } from '../model/nuget-format.js'
import { NUGET_VERSIONS, normalVersion } from '../model/nuget-versions.js'
import {
  addressIn,
  feedText,
  fetchFeedBody,
  JSON_BYTES_MAX,
  parseFeedJson,
  type Resources,
  resourcesOf,
  tablesOf,
} from './feed.js'
import { vulnerabilitiesIn } from './vulnerability-pages.js'

/** A page has 64 versions at most feeds. */
export const PAGES_MAX = 400
const PAGES_AT_ONCE = 8

/** The limits for all pages about one package together. A limit for each page would be multiplied by their number. */
export const REGISTRATION_LIMITS = {
  /**
   * They may unpack to this size plus `expansionMax` times the received bytes, up to `bytesMax`. gzip packs entries that only repeat each
   * other about 130 times. More needs a short text that repeats.
   */
  baseBytes: 8 * 1024 * 1024,
  expansionMax: 200,
  bytesMax: 256 * 1024 * 1024,
  /** Versions with their dependencies, frameworks, tags and advisories. */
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

export const REGISTRATION_READERS = defineDocumentReaders({ readRegistration })

/** Returns a list of {@link RemoteEntry}, the lowest first. @param id in lower case @returns undefined if the feed lacks it @throws UPSTREAM_FAILED */
export async function fetchRegistration(
  id: string,
  requests: DocumentRequests,
): Promise<ReadDocument | undefined> {
  const resources = await resourcesOf(requests)
  const index = await fetchFeedBody(requests, `${resources.registrations}/${id}/index.json`)
  if (index === undefined) return undefined
  const read = (pages: readonly Uint8Array[]) =>
    requests
      .read(REGISTRATION_READERS.readRegistration, id, resources, index, pages)
      .catch(failUnusable(requests, id))
  const first = await read([])
  if ('document' in first) return first
  return (await read(await fetchPages(id, first.pageUrls, requests))) as ReadDocument
}

async function fetchPages(
  id: string,
  urls: readonly string[],
  requests: DocumentRequests,
): Promise<Uint8Array[]> {
  const { upstream } = requests
  const pages: Uint8Array[] = []
  let totalBytes = 0
  for (let from = 0; from < urls.length; from += PAGES_AT_ONCE) {
    const some = urls.slice(from, from + PAGES_AT_ONCE)
    for (const page of await Promise.all(some.map((url) => fetchFeedBody(requests, url)))) {
      // Its versions would count as withdrawn.
      if (page === undefined)
        throw new UpstreamFailure(upstream, `a page of its registration of ${id} is missing`)
      pages.push(page)
      totalBytes += page.length
    }
    if (totalBytes > REGISTRATION_LIMITS.bytesMax)
      throw new UpstreamFailure(
        upstream,
        `its pages about ${id} have more than ${REGISTRATION_LIMITS.bytesMax} bytes`,
      )
  }
  return pages
}

/**
 * @param linkedPages those that the index names only by their address
 * @returns those addresses, if their pages are not given
 * @throws Error that says what is wrong with it
 */
function readRegistration(
  id: string,
  resources: Resources,
  indexBody: Uint8Array,
  linkedPages: readonly Uint8Array[],
): ReadDocument | { readonly pageUrls: readonly string[] } {
  const parse = parserWithTotalLimit(id)
  const index = parse(indexBody)
  const pages = tablesOf(index, 'items')
  if (!hasItems(index)) throw new Error(`its registration of ${id} has no pages`)
  if (pages.length > PAGES_MAX) throw new Error(`it has more than ${PAGES_MAX} pages about ${id}`)
  const pageUrls = pages.filter((page) => !hasItems(page)).map((page) => addressIn(page, '@id') ?? '')
  if (pageUrls.includes('')) throw new Error(`a page of its registration of ${id} is missing`)
  if (pageUrls.length > linkedPages.length) return { pageUrls }

  const { listEntriesMax } = REGISTRATION_LIMITS
  const byVersion = new Map<string, RemoteEntry>()
  let listEntries = 0
  for (const page of [...pages, ...linkedPages]) {
    for (const leaf of tablesOf(page instanceof Uint8Array ? parse(page) : page, 'items')) {
      const entry = entryIn(leaf, id, resources)
      if (entry === undefined) continue
      listEntries += listEntriesOf(entry)
      if (listEntries > listEntriesMax)
        throw new Error(`it lists more than ${listEntriesMax} dependencies and tags for ${id}`)
      byVersion.set(NUGET_VERSIONS.identity(entry.version), entry)
    }
  }
  const entries = [...byVersion.values()].sort((one, other) =>
    NUGET_VERSIONS.compare(one.version, other.version),
  )
  return { document: jsonDocument(entries), versions: withinEntryLimit(entries.map(offeredBy)) }
}

function hasItems(table: Table): boolean {
  return Array.isArray(entryOf(table, 'items'))
}

function parserWithTotalLimit(id: string): (body: Uint8Array) => Table {
  const { baseBytes, expansionMax, bytesMax } = REGISTRATION_LIMITS
  let allowedBytes: number = baseBytes
  let totalBytes = 0
  return (body) => {
    allowedBytes = Math.min(bytesMax, allowedBytes + expansionMax * body.length)
    const tooLarge = (cause?: unknown) =>
      new Error(`its pages about ${id} unpack to more than ${allowedBytes} bytes`, { cause })
    let text: string
    try {
      text = feedText(body, allowedBytes - totalBytes + 1)
    } catch (error) {
      const isOverTotal = error instanceof TooLargeUnpacked && allowedBytes - totalBytes < JSON_BYTES_MAX
      throw isOverTotal ? tooLarge(error) : error
    }
    totalBytes += text.length
    if (totalBytes > allowedBytes) throw tooLarge()
    return parseFeedJson(text)
  }
}

function offeredBy({
  version,
  publishedAtMs,
  license,
  integrity,
  listed,
  deprecated,
}: RemoteEntry): OfferedVersion {
  return {
    version: cachedName(version),
    hash: integrity,
    publishedAtMs,
    license,
    ...(!listed && { isYanked: true }),
    ...(deprecated !== undefined && { isDeprecated: true }),
  }
}

function listEntriesOf({ tags = [], vulnerabilities = [], dependencyGroups }: RemoteEntry): number {
  const own = 1 + tags.length + vulnerabilities.length
  return dependencyGroups.reduce((sum, { dependencies }) => sum + 1 + dependencies.length, own)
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
    vulnerabilities: vulnerabilitiesIn(entry),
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
