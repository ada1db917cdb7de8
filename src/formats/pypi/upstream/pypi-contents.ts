import { hash } from 'node:crypto'
import type { StoredFile } from '../../../archive/stored-file.js'
import { readRange } from '../../../archive/zip-file.js'
import { undefinedOn, unlessRefused } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import type { Inspection } from '../../../upstream/upstream-adapter.js'
import { sdistMetadataPath, tarContents, wheelMetadataPath, zipContents } from '../archive/contents.js'
import { readCoreMetadata } from '../archive/core-metadata.js'
import type { UpstreamFile } from '../model/pypi-file.js'
import { PYPI } from '../model/pypi-format.js'

/** It travels in one message. A larger metadata file comes from the upstream. */
const COPIED_BYTES_MAX = 3 * 1024 * 1024
/** Of the dependencies that are kept beside a file, as JSON. */
const REQUIRES_BYTES_MAX = 32 * 1024

/** An index says nothing about licenses and dependencies, so they come from the metadata of a file. */
export async function inspectCachedDistribution(
  name: string,
  file: StoredFile,
  manifest: string,
): Promise<Inspection> {
  const bytes = await metadataIn(name, file)
  const metadata = bytes && unlessRefused(() => readCoreMetadata(bytes, name).metadata)
  if (metadata === undefined) return {}
  const { license, description, homepage, dependencies } = metadata
  const requires = dependencies.map((each) => [PYPI.nativeName(each), each.originalRequirement ?? ''])
  const about = {
    license,
    description,
    homepage,
    ...(JSON.stringify(requires).length <= REQUIRES_BYTES_MAX && { requires }),
  }
  return { license, manifest: JSON.stringify({ ...JSON.parse(manifest), ...about }) }
}

export async function copyCoreMetadata(
  name: string,
  file: StoredFile,
  manifest = '{}',
): Promise<Uint8Array | undefined> {
  const bytes = await metadataIn(name, file)
  if (bytes === undefined || bytes.length > COPIED_BYTES_MAX) return undefined
  const [algorithm = '', hex] = (JSON.parse(manifest) as UpstreamFile).metadataHash?.split('=') ?? []
  return hex === undefined || hash(algorithm, bytes) === hex ? bytes : undefined
}

/** Checks less than an upload does: installers take what the index has. */
async function metadataIn(name: string, file: StoredFile): Promise<Uint8Array | undefined> {
  if (name.endsWith('.metadata'))
    return file.sizeBytes > LIMITS.distributionMetadataBytesMax
      ? undefined
      : readRange(file, 0, file.sizeBytes)
  const contents = /\.(whl|zip)$/.test(name)
    ? zipContents(file, name.endsWith('.whl') ? wheelMetadataPath : sdistMetadataPath)
    : tarContents(file)
  return (await contents.catch(undefinedOn('ARCHIVE_INVALID', 'LIMIT_EXCEEDED', 'MANIFEST_MISMATCH')))?.bytes
}
