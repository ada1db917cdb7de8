// The documents of protocol 3: https://learn.microsoft.com/nuget/api/overview. `base` is the address of the feed, up to `/v3`.
import { type Document, renderedDocument } from '../../../gateway/document.js'
import { unpackedText } from '../../../runtime/content/expansion.js'
import type { CatalogEntry, DependencyGroup } from '../model/catalog-entry.js'
import { isDependencyRange } from '../model/dependency-range.js'
import { contentPath } from '../model/nuget-format.js'

export const JSON_TYPE = 'application/json; charset=utf-8'

/** As at nuget.org. A client skips the pages outside the range that it wants. */
const PAGE_VERSIONS = 64
/** Older clients tell an unlisted version by this time. */
const UNLISTED_TIME = '1900-01-01T00:00:00Z'

/** PSResourceGet gives up a version that has a dependency without a range. */
export const ALL_VERSIONS = '(, )'

/** An entry, with the hash of a hosted version. A cache behind this registry checks its download by that. */
export interface ListedEntry extends CatalogEntry {
  readonly sha256?: string | undefined
}

const SYMBOL_PUBLISH = 'SymbolPackagePublish/4.9.0'

/** The resources of the feed, by their paths, with the names that clients of each age look for. */
const RESOURCES: Readonly<Record<string, readonly string[]>> = {
  'content/': ['PackageBaseAddress/3.0.0'],
  'registration/': ['', '/3.0.0-beta', '/3.0.0-rc', '/3.4.0', '/3.6.0'].map(
    (each) => `RegistrationsBaseUrl${each}`,
  ),
  search: ['', '/3.0.0-beta', '/3.0.0-rc'].map((each) => `SearchQueryService${each}`),
  autocomplete: ['', '/3.0.0-beta', '/3.0.0-rc'].map((each) => `SearchAutocompleteService${each}`),
  package: ['PackagePublish/2.0.0', SYMBOL_PUBLISH],
  'vulnerabilities/index.json': ['VulnerabilityInfo/6.7.0'],
}

export function serviceIndex(base: string, takesSymbols: boolean): object {
  const resources = Object.entries(RESOURCES).flatMap(([path, types]) =>
    types
      .filter((type) => takesSymbols || type !== SYMBOL_PUBLISH)
      .map((type) => ({ '@id': `${base}/${path}`, '@type': type })),
  )
  return { version: '3.0.0', resources }
}

/** @param versions the lowest first */
export function versionsDocument(versions: readonly string[]): Document {
  return renderedDocument(JSON_TYPE, JSON.stringify({ versions: versions.map((each) => each.toLowerCase()) }))
}

export function registrationUrl(base: string, id: string, version = 'index'): string {
  return `${base}/${`registration/${id}/${version}.json`.toLowerCase()}`
}

/** All its pages are inside it. @param entries the lowest first */
export function registrationDocument(base: string, id: string, entries: readonly ListedEntry[]): Document {
  const url = registrationUrl(base, id)
  const pages = []
  for (let from = 0; from < entries.length; from += PAGE_VERSIONS) {
    const some = entries.slice(from, from + PAGE_VERSIONS)
    const [lower, upper] = [some[0]?.version, some.at(-1)?.version]
    const items = some.map((entry) => leafOf(base, entry))
    pages.push({
      '@id': `${url}#page/${lower}/${upper}`,
      count: items.length,
      lower,
      upper,
      parent: url,
      items,
    })
  }
  return renderedDocument(JSON_TYPE, JSON.stringify({ '@id': url, count: pages.length, items: pages }))
}

/**
 * Unpacks and parses the registration index of a package, and collects the leaves of all its pages, one for each version.
 * Its cost grows with the content, so only a reader of content may call it, under a budget.
 */
export function parseRegistration(compressed: Uint8Array): {
  readonly registration: object
  readonly leaves: readonly Leaf[]
} {
  const registration: { readonly items: readonly { readonly items: readonly Leaf[] }[] } = JSON.parse(
    unpackedText(compressed),
  )
  return { registration, leaves: registration.items.flatMap(({ items }) => items) }
}

export type Leaf = ReturnType<typeof leafOf>

function leafOf(base: string, entry: ListedEntry) {
  const { id, version, listed, publishedAtMs, deprecated, sha256 } = entry
  const url = registrationUrl(base, id, version)
  const packageContent = `${base}/content/${contentPath(id, version)}`
  const time = publishedAtMs === undefined ? undefined : new Date(publishedAtMs).toISOString()
  const catalogEntry = {
    '@id': url,
    id,
    version,
    listed,
    published: listed ? time : UNLISTED_TIME,
    description: entry.description,
    authors: entry.authors,
    licenseExpression: entry.license,
    projectUrl: entry.homepage,
    tags: entry.tags,
    dependencyGroups: entry.dependencyGroups.map(withReadableRanges),
    vulnerabilities: entry.vulnerabilities,
    packageContent,
    ...(deprecated !== undefined && { deprecation: { reasons: ['Other'], message: deprecated } }),
    ...(sha256 !== undefined && {
      packageHashAlgorithm: 'SHA256',
      packageHash: Buffer.from(sha256, 'hex').toString('base64'),
    }),
  }
  return {
    '@id': url,
    commitTimeStamp: time,
    catalogEntry,
    packageContent,
    registration: registrationUrl(base, id),
  }
}

/** One range that a client cannot read makes it refuse all versions of the package. In a `.nuspec`, it takes such a range as that of all versions. */
function withReadableRanges(group: DependencyGroup): DependencyGroup {
  const dependencies = group.dependencies.map(({ id, range }) =>
    range !== undefined && isDependencyRange(range) ? { id, range } : { id, range: ALL_VERSIONS },
  )
  return { ...group, dependencies }
}
