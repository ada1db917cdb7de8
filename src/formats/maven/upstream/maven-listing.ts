import { XmlProblem } from '../../../archive/xml-tree.js'
import { unpackedText } from '../../../runtime/content/expansion.js'
import { jsonDocument } from '../../../upstream/document-text.js'
import type { MergedPart, ReadDocument } from '../../../upstream/upstream-document.js'
import { withinEntryLimit } from '../../../upstream/upstream-document.js'
import { readCatalog, readMetadata } from '../archive/read-metadata.js'
import { folderOfFile } from '../model/file-version.js'
import type { UpstreamListing } from '../model/maven-format.js'
import { METADATA_FILE } from '../model/maven-path.js'
import { newestOfAll } from '../model/newest-versions.js'

/** Reads a `maven-metadata.xml`. Each version is listed by its POM. @throws Error that says what is wrong with it */
export function readMavenListing(body: Uint8Array, artifactId: string): ReadDocument {
  const { versions, ...others } = withProblemsNamed('metadata', () => readMetadata(body))
  const files = versions.map((version) => `${version}/${artifactId}-${version}.pom`)
  const listing: UpstreamListing = { files, ...others }
  // A document without entries would count as missing.
  const hasMore = others.plugins.length > 0 || others.snapshot !== undefined
  const entries = hasMore ? [...files, METADATA_FILE] : files
  return {
    document: jsonDocument(listing),
    versions: withinEntryLimit(entries.map((version) => ({ version }))),
  }
}

/** Reads an `archetype-catalog.xml`. @throws Error that says what is wrong with it */
export function readArchetypeCatalog(body: Uint8Array): ReadDocument {
  const archetypes = withProblemsNamed('catalog', () => readCatalog(body))
  const listing: UpstreamListing = { files: [], plugins: [], lastUpdated: undefined, archetypes }
  return { document: jsonDocument(listing), versions: [{ version: METADATA_FILE }] }
}

function withProblemsNamed<T>(what: string, read: () => T): T {
  try {
    return read()
  } catch (cause) {
    throw cause instanceof XmlProblem ? new Error(`its ${what} ${cause.message}`, { cause }) : cause
  }
}

/** The builds of a snapshot are those of the first listing, so that a later upstream cannot replace them. */
export function mergeMavenListings(parts: readonly MergedPart[]): Uint8Array {
  const listings: UpstreamListing[] = parts.map(({ document }) => JSON.parse(unpackedText(document)))
  const [first] = listings
  const files = parts.flatMap(({ versions }) => versions.filter((each) => each !== METADATA_FILE))
  const plugins = listings.flatMap(({ plugins }) => plugins)
  if (first?.archetypes !== undefined)
    return jsonDocument({ ...first, archetypes: listings.flatMap(({ archetypes = [] }) => archetypes) })
  if (first?.snapshot !== undefined) return jsonDocument({ ...first, files, plugins })
  const newest = newestOfAll(listings.map((each) => ({ ...each, versions: each.files.map(folderOfFile) })))
  return jsonDocument({ ...newest, files, plugins })
}
