import { hash } from 'node:crypto'
import { type Document, renderedDocument } from '../../../gateway/document.js'
import type { UpstreamListingParts } from '../../../gateway/index-entries.js'
import { listedFiles, parsedDocument } from '../../../gateway/index-entries.js'
import { defineDocumentReaders } from '../../../runtime/content/expansion.js'
import type { Archetype } from '../model/archetype-catalog.js'
import { folderOfFile } from '../model/file-version.js'
import type { PluginPrefix, UpstreamListing } from '../model/maven-format.js'
import { isMavenVersion } from '../model/maven-versions.js'
import { newestOfAll } from '../model/newest-versions.js'
import { type ArtifactListing, catalogXml, folderMetadata, snapshotMetadata } from './metadata-xml.js'

/** About what one version or plugin occupies beside the text. */
const ENTRY_BYTES = 60

/** A `maven-metadata.xml`, as it is cached. */
export interface MetadataDocument extends Document {
  readonly sha1: string
}

/** That of an artifact or a group, and what it was made of. */
export interface FolderDocument extends MetadataDocument {
  readonly artifact: ArtifactListing | undefined
  readonly plugins: readonly PluginPrefix[]
}

export const MAVEN_INDEX_READERS = defineDocumentReaders({
  renderMavenIndex,
  renderUpstreamSnapshot,
  renderArchetypeCatalog,
})

export function metadataDocument(text: string): MetadataDocument {
  return { ...renderedDocument('application/xml', text), sha1: hash('sha1', text) }
}

/** What the metadata of a folder is made of. */
export interface FolderParts {
  readonly artifact?: ArtifactListing | undefined
  readonly plugins?: readonly PluginPrefix[]
  /** Adds its versions and plugins. */
  readonly upstream?: UpstreamListingParts
}

/** @param name `GROUP:ARTIFACT` */
function renderMavenIndex(
  name: string,
  { artifact: given, plugins: more = [], upstream }: FolderParts,
): FolderDocument {
  const listing = parsedDocument<UpstreamListing>(upstream)
  const offered = listedFiles(upstream, listing?.files).map(folderOfFile).filter(isMavenVersion)
  const lists = [{ lastUpdated: undefined, ...listing, versions: offered }, ...(given ? [given] : [])]
  const versions = lists.flatMap((each) => each.versions)
  const plugins = [...(listing?.plugins ?? []), ...more]
  const isOnlyGroup = versions.length === 0 && plugins.length > 0
  const artifact = isOnlyGroup ? undefined : { name, versions, ...newestOfAll(lists) }
  const document = metadataDocument(folderMetadata(artifact, plugins))
  const sizeBytes = document.sizeBytes + (versions.length + plugins.length) * ENTRY_BYTES
  return { ...document, artifact, plugins, sizeBytes }
}

/** @returns undefined if the upstream names no build */
function renderUpstreamSnapshot(
  name: string,
  folder: string,
  upstream: UpstreamListingParts,
): MetadataDocument | undefined {
  const { snapshot, lastUpdated } = parsedDocument<UpstreamListing>(upstream) ?? {}
  return snapshot && metadataDocument(snapshotMetadata(name, folder, snapshot, lastUpdated))
}

/** Maven takes the version of an archetype from the catalog. So no upstream adds one to an archetype of this registry. */
function renderArchetypeCatalog(
  own: readonly Archetype[],
  upstream: UpstreamListingParts | undefined,
): MetadataDocument {
  const nameOf = ({ groupId, artifactId }: Archetype) => `${groupId}:${artifactId}`
  const ownNames = new Set(own.map(nameOf))
  const { archetypes = [] } = parsedDocument<UpstreamListing>(upstream) ?? {}
  const others = archetypes.filter((each) => !ownNames.has(nameOf(each)))
  const distinct = new Map(others.map((each) => [`${nameOf(each)}:${each.version}`, each]))
  return metadataDocument(catalogXml([...own, ...distinct.values()]))
}
