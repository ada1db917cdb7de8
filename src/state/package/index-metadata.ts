import { DecodeError } from '../../model/codec.js'
import { decodeIndexMetadata, type IndexMetadata } from '../../model/index-metadata.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageId } from '../../model/package-id.js'
import { type RefusedResult, refused } from '../command-result.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { removeFileKeys } from './file-keys.js'
import { readFiles, writeFileMetadata } from './files.js'

/** The first cluster version whose publishes bring along their index metadata, and signatures for npm. */
export const INDEX_METADATA_CLUSTER_VERSION = 3
/** The first cluster version whose publishes bring along all fields of npm's documents. */
export const NPM_MANIFEST_CLUSTER_VERSION = 4

/**
 * What package managers need to know of the manifest of a version. Undefined for a version without content, and for one from before
 * cluster version 3.
 */
export function readIndexMetadata(reader: StateReader, id: PackageId): IndexMetadata | undefined {
  const bytes = reader.get(keys.facts(id, id.version))
  return bytes && decodeIndexMetadata(bytes)
}

export function writeIndexMetadata(writer: StateWriter, id: PackageId, facts: Uint8Array): void {
  writer.put(keys.facts(id, id.version), facts)
}

/** The fields of a version in npm's documents, as JSON. Undefined if its publish had none. */
export function readNpmManifest(reader: StateReader, id: PackageId): string | undefined {
  return readBody(reader, keys.npmManifest(id, id.version), (input) => input.text())
}

export function writeNpmManifest(writer: StateWriter, id: PackageId, manifest: string): void {
  writer.put(keys.npmManifest(id, id.version), bodyEncoder().text(manifest).view())
}

/** Removes all that was stored of the manifests of a version. */
export function removeIndexMetadata(writer: StateWriter, id: PackageId): void {
  for (const key of [keys.facts(id, id.version), keys.npmManifest(id, id.version)])
    if (writer.get(key) !== undefined) writer.delete(key)
  for (const { identity } of readFiles(writer, id)) writeFileMetadata(writer, id, identity, undefined)
  removeFileKeys(writer, id)
}

/** Nodes check the same before they propose. This protects readers of the state from a node that does not. */
export function checkIndexMetadata(facts: Uint8Array | undefined): RefusedResult | undefined {
  if (facts === undefined) return undefined
  if (facts.length > LIMITS.factsBytesMax)
    return refused({
      reason: 'LIMIT_EXCEEDED',
      field: 'facts',
      message: `the facts of the manifest take ${facts.length} bytes, the limit is ${LIMITS.factsBytesMax}`,
      help: 'split the package, or name fewer features',
    })
  try {
    decodeIndexMetadata(facts)
    return undefined
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    return refused({
      reason: 'INVALID_ARGUMENT',
      field: 'facts',
      message: 'the facts of the manifest cannot be read',
      help: 'run the same release on all members',
    })
  }
}
