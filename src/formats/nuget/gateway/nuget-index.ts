import { type Document, renderedDocument } from '../../../gateway/document.js'
import type { UpstreamListingParts } from '../../../gateway/index-entries.js'
import { indexEntries, parsedDocument } from '../../../gateway/index-entries.js'
import type { Version } from '../../../model/version.js'
import { countExpanded, defineDocumentReaders } from '../../../runtime/content/expansion.js'
import { readNuspec } from '../archive/nuspec.js'
import type { CatalogEntry, NugetIndexMetadata, Vulnerability } from '../model/catalog-entry.js'
import { cachedName } from '../model/nuget-format.js'
import { NUGET_VERSIONS } from '../model/nuget-versions.js'
import type { Leaf, ListedEntry } from './feed-documents.js'
import { JSON_TYPE, parseRegistration, registrationDocument, versionsDocument } from './feed-documents.js'
import { renderODataEntry, renderODataFeed } from './odata-documents.js'
import { selectODataEntries, selectODataIds } from './odata-entries.js'

export const NUGET_INDEX_READERS = defineDocumentReaders({
  readNuspec,
  renderNugetVersions,
  renderRegistration,
  findLeaf,
  versionsInRegistration,
  addVulnerabilities,
  selectODataIds,
  selectODataEntries,
  renderODataFeed,
  renderODataEntry,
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

/** @param version in lower case */
function findLeaf(registration: Uint8Array, version: string): Leaf | undefined {
  return parseRegistration(registration).leaves.find(
    ({ catalogEntry }) => catalogEntry.version.toLowerCase() === version,
  )
}

function versionsInRegistration(registration: Uint8Array, which: 'all' | 'listed' = 'all'): string[] {
  const entries = parseRegistration(registration).leaves.map(({ catalogEntry }) => catalogEntry)
  return entries.filter(({ listed }) => listed || which === 'all').map(({ version }) => version)
}

/** An imported advisory, and the versions that it is about. */
export interface ImportedVulnerability extends Vulnerability {
  readonly versions: readonly string[]
}

/** Those of the upstream stay. */
function addVulnerabilities(compressed: Uint8Array, all: readonly ImportedVulnerability[]): Document {
  const byVersion = new Map<string, Vulnerability[]>()
  for (const { versions, ...vulnerability } of all)
    for (const version of versions) {
      countExpanded(vulnerability.advisoryUrl.length)
      if (byVersion.get(version)?.push(vulnerability) === undefined) byVersion.set(version, [vulnerability])
    }
  const { registration, leaves } = parseRegistration(compressed)
  for (const { catalogEntry } of leaves) {
    const imported = byVersion.get(catalogEntry.version)
    if (imported === undefined) continue
    const both = [...(catalogEntry.vulnerabilities ?? []), ...imported]
    catalogEntry.vulnerabilities = [...new Map(both.map((each) => [each.advisoryUrl, each])).values()]
  }
  return renderedDocument(JSON_TYPE, JSON.stringify(registration))
}
