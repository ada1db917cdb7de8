import { type Document, renderedDocument } from '../../../gateway/document.js'
import type { UpstreamListingParts } from '../../../gateway/index-entries.js'
import { indexEntries, parsedDocument } from '../../../gateway/index-entries.js'
import type { Version } from '../../../model/version.js'
import { countExpanded, defineDocumentReaders, unpackedText } from '../../../runtime/content/expansion.js'
import { readNuspec } from '../archive/nuspec.js'
import type { CatalogEntry, NugetIndexMetadata } from '../model/catalog-entry.js'
import { cachedName } from '../model/nuget-format.js'
import { NUGET_VERSIONS } from '../model/nuget-versions.js'
import type { Leaf, ListedEntry } from './feed-documents.js'
import { JSON_TYPE, registrationDocument, versionsDocument } from './feed-documents.js'

export const NUGET_INDEX_READERS = defineDocumentReaders({
  readNuspec,
  renderNugetVersions,
  renderRegistration,
  findLeaf,
  versionsInRegistration,
  addVulnerabilities,
})

/** A document, and how many versions it lists. */
export interface NugetIndex extends Document {
  readonly versionCount: number
}

/** A version of this registry, with what was read from its package or with its stored index metadata. */
export type HostedEntry =
  | ListedEntry
  | (Omit<ListedEntry, keyof NugetIndexMetadata> & { readonly indexMetadata: string })

function parseEntry(entry: HostedEntry): ListedEntry {
  if (!('indexMetadata' in entry)) return entry
  const stored: NugetIndexMetadata = JSON.parse(entry.indexMetadata)
  return { ...stored, ...entry }
}

/** Lists the versions that no rule holds back. One that the upstream has withdrawn is unlisted. */
function upstreamEntriesOf(found: UpstreamListingParts | undefined): CatalogEntry[] {
  const offered = parsedDocument<CatalogEntry[]>(found) ?? []
  return indexEntries(
    found,
    offered.map((entry) => [cachedName(entry.version), entry]),
  )
    .filter(({ state }) => state !== 'hidden')
    .map(({ metadata, state }) => (state === 'listed' ? metadata : { ...metadata, listed: false }))
}

function renderNugetVersions(hosted: readonly Version[], upstream?: UpstreamListingParts): NugetIndex {
  const versions = [...upstreamEntriesOf(upstream).map(({ version }) => version), ...hosted]
  return { ...versionsDocument(versions.sort(NUGET_VERSIONS.compare)), versionCount: versions.length }
}

/** @param base the address of the feed, up to `/v3` */
function renderRegistration(
  base: string,
  id: string,
  hosted: readonly HostedEntry[],
  upstream?: UpstreamListingParts,
): NugetIndex {
  const entries = [...upstreamEntriesOf(upstream), ...hosted.map(parseEntry)]
  entries.sort((one, other) => NUGET_VERSIONS.compare(one.version, other.version))
  return { ...registrationDocument(base, id, entries), versionCount: entries.length }
}

function parseRegistration(compressed: Uint8Array): {
  readonly registration: object
  readonly leaves: readonly Leaf[]
} {
  const registration: { readonly items: readonly { readonly items: readonly Leaf[] }[] } = JSON.parse(
    unpackedText(compressed),
  )
  return { registration, leaves: registration.items.flatMap(({ items }) => items) }
}

/** @param version in lower case */
function findLeaf(registration: Uint8Array, version: string): Leaf | undefined {
  return parseRegistration(registration).leaves.find(
    ({ catalogEntry }) => catalogEntry.version.toLowerCase() === version,
  )
}

function versionsInRegistration(registration: Uint8Array): string[] {
  return parseRegistration(registration).leaves.map(({ catalogEntry }) => catalogEntry.version)
}

/** An advisory as a registration names it, and the versions that it is about. */
export interface Vulnerability {
  readonly advisoryUrl: string
  readonly severity: string
  readonly versions: readonly string[]
}

function addVulnerabilities(compressed: Uint8Array, all: readonly Vulnerability[]): Document {
  const byVersion = new Map<string, object[]>()
  for (const { versions, ...vulnerability } of all)
    for (const version of versions) {
      countExpanded(vulnerability.advisoryUrl.length)
      if (byVersion.get(version)?.push(vulnerability) === undefined) byVersion.set(version, [vulnerability])
    }
  const { registration, leaves } = parseRegistration(compressed)
  for (const { catalogEntry } of leaves)
    Object.assign(catalogEntry, { vulnerabilities: byVersion.get(catalogEntry.version) })
  return renderedDocument(JSON_TYPE, JSON.stringify(registration))
}
