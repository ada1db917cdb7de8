import { hash } from 'node:crypto'
import type { InspectedFile, StoredFile } from '../../../archive/stored-file.js'
import { inflated, readRange } from '../../../archive/zip-file.js'
import { MarketplaceError } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { quoted } from '../../../model/quoted.js'
import type { PypiFileMetadata, ZipMember } from '../../../model/release-file.js'
import { PEP_440 } from '../model/pep440.js'
import { PYPI_PREFIX } from '../model/pypi-format.js'
import { type Contents, sdistMetadataPath, tarContents, wheelMetadataPath, zipContents } from './contents.js'
import { readCoreMetadata } from './core-metadata.js'
import { type DistributionName, parseDistributionName, splitRelease } from './file-name.js'
import { invalid, mismatch } from './refusal.js'

/**
 * Reads and checks a wheel or a source archive.
 * @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED, INVALID_NAME, INVALID_VERSION
 */
export async function inspectDistribution(
  name: string,
  file: StoredFile,
): Promise<InspectedFile<PypiFileMetadata>> {
  const kind = parseDistributionName(name)?.kind
  if (kind === undefined)
    throw invalid(
      `${quoted(name)} is not named NAME-VERSION-PYTHON-ABI-PLATFORM.whl or NAME-VERSION.tar.gz, with a PEP 440 version`,
    )
  const isWheel = kind === 'wheel'
  const contents = name.endsWith('.tar.gz')
    ? await tarContents(file)
    : await zipContents(file, isWheel ? wheelMetadataPath : sdistMetadataPath)
  const { metadata, readme, requiresPython } = readCoreMetadata(contents.bytes, contents.path)
  const { id } = metadata
  const named = parseDistributionName(name, id.name) as DistributionName
  if (
    PYPI_PREFIX + named.project !== id.name ||
    PEP_440.identity(named.version) !== PEP_440.identity(id.version)
  )
    throw mismatch(`${name} has the metadata of ${id.name.slice(PYPI_PREFIX.length)} ${id.version}`)
  if (isWheel) checkDistInfo(name, named, contents)
  const indexMetadata = { requiresPython, coreMetadata: isWheel ? contents.member : undefined }
  return { metadata, readme, identity: named.identity, indexMetadata }
}

function checkDistInfo(
  name: string,
  { project, version }: DistributionName,
  { path, paths, bytes }: Contents,
): void {
  const folder = path.slice(0, path.indexOf('/'))
  const stem = folder.length > LIMITS.fileNameLengthMax ? '' : folder.replace(/\.dist-info$/, '')
  // Old tools wrote `_` for the `+` or `-` of a version.
  const isSame = ['_', '+', '-'].some((mark) => {
    const found = splitRelease(stem.replace(/(-[^-_]*)_([^-]*)$/, `$1${mark}$2`), project)
    return found !== undefined && PEP_440.identity(found.version) === PEP_440.identity(version)
  })
  if (!isSame)
    throw mismatch(`${name} has the folder ${quoted(folder)}, which is of another project or version`)
  for (const needed of [`${folder}/WHEEL`, `${folder}/RECORD`])
    if (!paths.has(needed)) throw invalid(`it has no ${quoted(needed)}`)
  if (bytes[0] === 0xef) throw invalid(`${quoted(path)} begins with a byte order mark, which pip cannot read`)
}

/** Returns the `METADATA` of a wheel with one call of `read`. @throws HASH_MISMATCH if the file does not have it there */
export async function readZipMember(file: StoredFile, member: ZipMember): Promise<Uint8Array> {
  const { sha256, offset, packedBytes, isDeflated } = member
  const max = LIMITS.distributionMetadataBytesMax
  if (packedBytes <= max && offset + packedBytes <= file.sizeBytes) {
    const packed = await readRange(file, offset, packedBytes)
    const found = isDeflated ? inflated(packed, max) : { bytes: packed }
    if ('bytes' in found && hash('sha256', found.bytes, 'hex') === sha256) return found.bytes
  }
  throw new MarketplaceError({
    reason: 'HASH_MISMATCH',
    message: `the wheel has no metadata with sha256 ${sha256} at offset ${offset}`,
    help: 'the stored file is damaged: try another node, and tell the operator',
  })
}
