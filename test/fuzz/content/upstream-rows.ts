import { fileInMemory } from '../../../src/archive/stored-file.js'
import { parseODataQuery } from '../../../src/formats/nuget/gateway/odata-query.js'
import { PAGE_TYPES } from '../../../src/formats/pypi/gateway/project-page.js'
import type { UpstreamListingParts } from '../../../src/gateway/index-entries.js'
import { INDEX_READERS as INDEX } from '../../../src/gateway/index-readers.js'
import { defined } from '../../../src/model/assert.js'
import type { ReceivedDocument } from '../../../src/upstream/document-text.js'
import type { MergedPart, ReadDocument } from '../../../src/upstream/upstream-document.js'
import { UPSTREAM_READERS as UPSTREAM } from '../../../src/upstream/upstream-readers.js'
import { nuspecOf } from '../../integration/zip-fixtures.js'
import { within } from './filler.js'
import { GO_MODS, MODULE, MODULE_ZIPS } from './generators/go.js'
import { ARCHETYPE_CATALOGS, IVY_FILES, POMS } from './generators/maven.js'
import {
  NUGET_IDS,
  NUPKGS,
  NUSPEC_ELEMENTS,
  VULNERABILITY_INDEXES,
  VULNERABILITY_PAGES,
} from './generators/nuget.js'
import { CRATES } from './generators/packages.js'
import { DISTRIBUTIONS } from './generators/pypi.js'
import {
  CARGO_INDEXES,
  GO_LISTS,
  MAVEN_LISTINGS,
  MAVEN_SNAPSHOTS,
  PACKUMENTS,
  PYPI_PAGES,
  REGISTRATIONS,
  SERVICE_INDEXES,
  UPSTREAM_URL,
  WHEEL,
} from './generators/upstream.js'
import { type ReaderRow, rows } from './reader-row.js'

const REGISTRY_URL = 'https://registry.example'
const FORM = { registryUrl: REGISTRY_URL, short: false }
const GO_MANIFEST = JSON.stringify({ path: `${MODULE}/@v/v1.0.0.zip` })
const NUGET_MANIFEST = JSON.stringify({ dependencyGroups: [] })

function received(text: string): [ReceivedDocument, name: string] {
  return [{ body: Buffer.from(text), encoding: 'identity', type: '', url: UPSTREAM_URL }, 'web']
}

function registrationOf(pages: readonly string[]): Parameters<typeof UPSTREAM.readRegistration.read> {
  const resources = { registrations: UPSTREAM_URL, content: UPSTREAM_URL, search: undefined }
  const index = JSON.stringify({ items: pages.map(() => ({ '@id': UPSTREAM_URL })) })
  return ['web', resources, Buffer.from(index), pages.map((page) => Buffer.from(page))]
}

/** Two upstreams of a group have the same document, and each supplies half of its versions. */
function asGroup({ document, versions }: ReadDocument): [MergedPart[]] {
  const names = versions.map(({ version }) => version)
  return [[0, 1].map((side) => ({ document, versions: names.filter((_, at) => at % 2 === side) }))]
}

/** A rule hides every tenth version. */
function listingOf({ document, versions }: ReadDocument): UpstreamListingParts {
  const hidden = versions.filter(({ version }, at) => at % 10 === 9 && !version.includes('1.0.0'))
  return { document, hidden: hidden.map(({ version }) => ({ version, rule: 'age' })), kept: [], yanked: [] }
}

const hasVersions = (result: object) => (result as ReadDocument).versions.length > 0

// Later readers get what earlier ones have made.
const CACHED = {
  npm: within('the cache', PACKUMENTS, (text) => UPSTREAM.readNpmDocument.read(...received(text))),
  cargo: within('the cache', CARGO_INDEXES, (text) => UPSTREAM.readIndexDocument.read(...received(text))),
  pypi: within('the cache', PYPI_PAGES, (text) => UPSTREAM.readPypiDocument.read(...received(text))),
  maven: within('the cache', MAVEN_LISTINGS, (text) =>
    UPSTREAM.readMavenListing.read(Buffer.from(text), 'a'),
  ),
  snapshot: within('the cache', MAVEN_SNAPSHOTS, (text) =>
    UPSTREAM.readMavenListing.read(Buffer.from(text), 'a'),
  ),
  catalog: within('the cache', ARCHETYPE_CATALOGS, UPSTREAM.readArchetypeCatalog.read),
  go: within('the cache', GO_LISTS, (text) => UPSTREAM.readGoList.read(Buffer.from(text))),
  nuget: within(
    'the cache',
    REGISTRATIONS,
    (pages) => UPSTREAM.readRegistration.read(...registrationOf(pages)) as ReadDocument,
  ),
}

function renderedPackument(cached: ReadDocument): Uint8Array {
  return defined(INDEX.renderNpmIndex.read('web', { upstream: listingOf(cached) }, FORM), 'a packument')
    .compressed
}

function renderedRegistration(cached: ReadDocument): Uint8Array {
  return INDEX.renderRegistration.read(REGISTRY_URL, 'web', [], listingOf(cached)).compressed
}

const jsonOf = (value: object) => Buffer.from(JSON.stringify(value))

const ODATA_QUERY = parseODataQuery('Packages', { $filter: "Id ne 'a'", $orderby: 'Id,Version desc' })

function odataEntriesOf(cached: ReadDocument) {
  return INDEX.selectODataEntries.read(renderedRegistration(cached), ODATA_QUERY)
}

/** These spend most of their time on sorting versions. */
export const SORTING_READERS: readonly ReaderRow['reader'][] = [
  UPSTREAM.mergeMavenListings,
  UPSTREAM.readGoList,
  UPSTREAM.readRegistration,
  INDEX.renderMavenIndex,
  INDEX.renderGoIndex,
  INDEX.renderNugetVersions,
  INDEX.renderRegistration,
  INDEX.selectODataEntries,
]

/** The part of `READER_TABLE` for what upstreams send, and for the indexes that are rendered from it. */
export const UPSTREAM_ROWS: readonly ReaderRow[] = [
  rows('npm', UPSTREAM.readNpmDocument, PACKUMENTS, received, hasVersions),
  rows('npm', UPSTREAM.findNpmSource, CACHED.npm, ({ document }) => [document, '1.0.0']),
  rows('npm', UPSTREAM.mergeNpmDocuments, CACHED.npm, asGroup),
  rows('npm', UPSTREAM.reduceNpmDocument, CACHED.npm, ({ document }) => [document]),
  rows('npm', INDEX.renderNpmIndex, CACHED.npm, (cached) => ['web', { upstream: listingOf(cached) }, FORM]),
  rows('npm', INDEX.findInPackument, CACHED.npm, (cached) => [renderedPackument(cached), '1.0.0']),

  rows('cargo', UPSTREAM.readIndexDocument, CARGO_INDEXES, received, hasVersions),
  rows('cargo', UPSTREAM.findIndexLine, CACHED.cargo, ({ document }) => [document, '1.0.0']),
  rows('cargo', UPSTREAM.mergeIndexDocuments, CACHED.cargo, asGroup),
  rows('cargo', UPSTREAM.inspectCachedCrate, CRATES, (crate) => [fileInMemory(crate)]),
  rows('cargo', INDEX.renderCargoIndex, CACHED.cargo, (cached) => [undefined, listingOf(cached)]),

  rows('pypi', UPSTREAM.readPypiDocument, PYPI_PAGES, received, hasVersions),
  rows('pypi', UPSTREAM.findPypiSource, CACHED.pypi, ({ document }) => [document, WHEEL]),
  rows('pypi', UPSTREAM.mergePypiDocuments, CACHED.pypi, asGroup),
  rows('pypi', UPSTREAM.inspectCachedDistribution, DISTRIBUTIONS, ({ name, bytes }) => [
    name,
    fileInMemory(bytes),
    '{}',
  ]),
  rows('pypi', UPSTREAM.copyCoreMetadata, DISTRIBUTIONS, ({ name, bytes }) => [name, fileInMemory(bytes)]),
  rows(
    'pypi',
    INDEX.renderPypiIndex,
    CACHED.pypi,
    (cached) => ['web', PAGE_TYPES[0], { versions: [], files: [] }, listingOf(cached)],
    ({ fileCount }) => fileCount > 0,
  ),

  rows(
    'maven',
    UPSTREAM.readMavenListing,
    { ...MAVEN_LISTINGS, ...MAVEN_SNAPSHOTS },
    (text) => [Buffer.from(text), 'a'],
    hasVersions,
  ),
  rows('maven', UPSTREAM.mergeMavenListings, CACHED.maven, asGroup),
  rows('maven', UPSTREAM.inspectCachedPom, POMS, (pom) => ['a-1.pom', fileInMemory(pom)]),
  rows('maven', UPSTREAM.inspectCachedIvyFile, IVY_FILES, (file) => ['ivy.xml', fileInMemory(file)]),
  rows('maven', UPSTREAM.readArchetypeCatalog, ARCHETYPE_CATALOGS, (catalog) => [catalog], hasVersions),
  rows('maven', INDEX.renderArchetypeCatalog, CACHED.catalog, (cached) => [[], listingOf(cached)]),
  rows('maven', INDEX.renderMavenIndex, CACHED.maven, (cached) => ['g:a', { upstream: listingOf(cached) }]),
  rows('maven', INDEX.renderUpstreamSnapshot, CACHED.snapshot, (cached) => [
    'g:a',
    '1-SNAPSHOT',
    listingOf(cached),
  ]),

  rows(
    'go',
    UPSTREAM.readGoList,
    GO_LISTS,
    (text) => [Buffer.from(text)],
    ({ versions }) => versions.length > 1,
  ),
  rows('go', UPSTREAM.mergeGoLists, CACHED.go, asGroup),
  rows('go', UPSTREAM.namesModule, GO_MODS, (text) => [Buffer.from(text)]),
  rows('go', UPSTREAM.inspectCachedModule, MODULE_ZIPS, (zip) => [
    'v1.0.0.zip',
    fileInMemory(zip),
    GO_MANIFEST,
  ]),
  rows('go', INDEX.renderGoIndex, CACHED.go, (cached) => [[], listingOf(cached)]),

  rows('nuget', UPSTREAM.readServiceIndex, SERVICE_INDEXES, (text) => [Buffer.from(text)]),
  rows('nuget', UPSTREAM.readRegistration, REGISTRATIONS, registrationOf, hasVersions),
  rows('nuget', UPSTREAM.findNugetSource, CACHED.nuget, ({ document }) => [document, '1.0.0.nupkg']),
  rows('nuget', UPSTREAM.mergeRegistrations, CACHED.nuget, asGroup),
  rows(
    'nuget',
    UPSTREAM.inspectCachedNupkg,
    NUPKGS,
    (zip) => [fileInMemory(zip), NUGET_MANIFEST],
    ({ license }) => license !== undefined,
  ),
  rows('nuget', INDEX.readNuspec, NUSPEC_ELEMENTS, (text) => [Buffer.from(nuspecOf('Web', '1.0.0', text))]),
  rows('nuget', INDEX.renderNugetVersions, CACHED.nuget, (cached) => [[], listingOf(cached)]),
  rows('nuget', INDEX.renderRegistration, CACHED.nuget, (cached) => [
    REGISTRY_URL,
    'web',
    [],
    listingOf(cached),
  ]),
  rows('nuget', UPSTREAM.readVulnerabilityIndex, VULNERABILITY_INDEXES, (index) => [jsonOf(index)]),
  rows(
    'nuget',
    UPSTREAM.readVulnerabilityPages,
    VULNERABILITY_PAGES,
    (page) => [[jsonOf(page)]],
    hasVersions,
  ),
  rows('nuget', UPSTREAM.mergeVulnerabilities, VULNERABILITY_PAGES, (page) =>
    asGroup(UPSTREAM.readVulnerabilityPages.read([jsonOf(page)])),
  ),
  rows('nuget', INDEX.selectODataIds, NUGET_IDS, (ids) => [ids, ODATA_QUERY]),
  rows('nuget', INDEX.selectODataEntries, CACHED.nuget, (cached) => [
    renderedRegistration(cached),
    ODATA_QUERY,
  ]),
  rows('nuget', INDEX.renderODataFeed, CACHED.nuget, (cached) => [
    REGISTRY_URL,
    { entries: odataEntriesOf(cached) },
  ]),
  rows('nuget', INDEX.renderODataEntry, CACHED.nuget, (cached) => [
    REGISTRY_URL,
    defined(odataEntriesOf(cached)[0], 'an entry'),
  ]),
  rows('nuget', INDEX.findLeaf, CACHED.nuget, (cached) => [renderedRegistration(cached), '1.0.0']),
  rows('nuget', INDEX.versionsInRegistration, CACHED.nuget, (cached) => [renderedRegistration(cached)]),
  rows('nuget', INDEX.addVulnerabilities, CACHED.nuget, (cached) => {
    const registration = renderedRegistration(cached)
    const versions = INDEX.versionsInRegistration.read(registration)
    return [
      registration,
      versions.map((version) => ({ advisoryUrl: REGISTRY_URL, severity: '2', versions: ['1.0.0', version] })),
    ]
  }),
].flat()
