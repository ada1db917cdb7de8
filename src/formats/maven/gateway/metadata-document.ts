import { hash } from 'node:crypto'
import { type Document, makeDocument } from '../../../gateway/document.js'
import type { PluginPrefix } from '../model/maven-format.js'
import { type ArtifactListing, folderMetadata } from './metadata-xml.js'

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

export async function metadataDocument(text: string): Promise<MetadataDocument> {
  return { ...(await makeDocument('application/xml', text)), sha1: hash('sha1', text) }
}

export async function folderDocument(
  artifact: ArtifactListing | undefined,
  plugins: readonly PluginPrefix[],
): Promise<FolderDocument> {
  const document = await metadataDocument(folderMetadata(artifact, plugins))
  const entries = (artifact?.versions.length ?? 0) + plugins.length
  return { ...document, artifact, plugins, sizeBytes: document.sizeBytes + entries * ENTRY_BYTES }
}
