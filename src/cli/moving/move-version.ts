import { createHash } from 'node:crypto'
import { createReadStream, createWriteStream } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { inspectFile } from '../../archive/file-formats.js'
import { inspectArchive, readmeOf } from '../../archive/inspect.js'
import { toMetadata } from '../../archive/manifest.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { MarketplaceError } from '../../model/error.js'
import { ARCHIVE_MANAGERS } from '../../model/format.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageId } from '../../model/package-id.js'
import { formatPackageId, packageKey } from '../../model/package-id.js'
import { versionIdentity } from '../../model/version.js'
import { sha256Hex } from '../../trust/sha256.js'
import type { Signer } from '../../trust/signer.js'
import { download, type RemoteFile } from '../../upstream/download.js'
import { readVersionFile } from '../packages/version-file.js'
import type { Source, SourceFile, SourcePackage, SourceVersion } from './source.js'
import { type SourceServer, SourceTrouble, withinLimit } from './source-server.js'

/** Whose registry packages go to, and who signs them. */
export interface Destination {
  readonly client: MarketplaceClient
  readonly signer: Signer
}

/**
 * Publishes a version with the very bytes of its archive in the source.
 * @throws SourceTrouble if the archive cannot be read, or is not what the source says; every error of a publish
 */
export async function moveVersion(
  { client, signer }: Destination,
  server: SourceServer,
  { ref, manager }: SourcePackage,
  version: SourceVersion,
  importRank: number,
): Promise<void> {
  if (version.hash === undefined) throw noHash(version.archiveUrl)
  await withArchive(server, version, LIMITS.blobBytesMax, async (path) => {
    const read = () => createReadStream(path, { highWaterMark: LIMITS.chunkBytesMin })
    const report = await inspectArchive(read(), undefined, {
      manager: ARCHIVE_MANAGERS.find((each) => each === manager),
      foreign: 'keep',
    })
    const { id } = report.manifest.metadata
    const isNamed =
      packageKey(id) === packageKey(ref) && versionIdentity(id.version) === versionIdentity(version.version)
    if (!isNamed) throw otherInside(formatPackageId(id), report.manifest.file)
    const readme = await readmeOf(report, read)
    const metadata = toMetadata(report.manifest, readme && sha256Hex(readme))
    const { sizeBytes, sha256 } = report.digests
    const { npmManifest } = version
    await client.publish(
      { metadata, readme, signers: [signer], npmManifest, importRank },
      { sha256, sizeBytes, read },
    )
  })
}

/** Does the same for one file of a version. The check of the file ensures that it is of that version. */
export function moveFile(
  { client, signer }: Destination,
  source: Source,
  id: PackageId,
  { name, ...place }: SourceFile,
  importRank: number,
): Promise<void> {
  return withArchive(source.server, { name, ...place }, LIMITS.largeBlobBytesMax, async (path) => {
    const { metadata, readme, content } = await readVersionFile(path, name, async (file) => {
      const inspected = await inspectFile(id, name, file)
      const license = inspected.inheritsLicense ? await source.inheritedLicense?.(file) : undefined
      return license === undefined
        ? inspected
        : { ...inspected, metadata: { ...inspected.metadata, license } }
    })
    await client.addFile({ metadata, readme, signers: [signer], importRank }, name, content)
  })
}

type Archive = Omit<SourceFile, 'name'> & Partial<Pick<SourceFile, 'name'>>

async function withArchive(
  server: SourceServer,
  archive: Archive,
  bytesMax: number,
  use: (path: string) => Promise<void>,
): Promise<void> {
  if (archive.path !== undefined) {
    await checkHash(archive.path, archive)
    return use(archive.path)
  }
  const folder = await mkdtemp(join(tmpdir(), 'ggen-market-import-'))
  try {
    const path = join(folder, 'archive')
    await fetchArchive(server, archive, bytesMax, path)
    await use(path)
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

/** @throws SourceTrouble; the system's errors for the file */
async function checkHash(path: string, { hash }: Archive): Promise<void> {
  if (hash === undefined) return
  const hasher = createHash(hash.algorithm)
  for await (const chunk of createReadStream(path)) hasher.update(chunk)
  const found = hasher.digest()
  if (found.toString('hex') !== hash.digest)
    throw otherBytes(
      path,
      `${hash.algorithm} ${hash.digest}`,
      `${hash.algorithm}-${found.toString('base64')}`,
    )
}

/** Writes the archive to a file. @throws SourceTrouble; the system's errors for the file */
async function fetchArchive(
  server: SourceServer,
  { archiveUrl, hash, name = '' }: Archive,
  bytesMax: number,
  path: string,
): Promise<void> {
  const file: RemoteFile = {
    ...server.file(archiveUrl),
    hash: hash && { algorithm: hash.algorithm, value: Buffer.from(hash.digest, 'hex').toString('base64') },
    isGzip: name === '' || name.endsWith('gz'),
    mismatch: (found) => otherBytes(archiveUrl, `${hash?.algorithm} ${hash?.digest}`, found),
  }
  try {
    await download(file, ({ body }) =>
      pipeline(withinLimit(body, archiveUrl, bytesMax), createWriteStream(path)),
    )
  } catch (error) {
    throw server.troubleOf(error, archiveUrl)
  }
}

function noHash(url: string): SourceTrouble {
  return new SourceTrouble({
    reason: 'VERIFICATION_FAILED',
    message: `the source names no hash for ${url}, so nobody can tell whether the archive is complete`,
    help: 'download it, check it, and publish it with `ggen-market publish FILE`',
  })
}

/** @param found as `sha256-BASE64` */
function otherBytes(url: string, wanted: string, found: string): SourceTrouble {
  const hex = Buffer.from(found.slice(found.indexOf('-') + 1), 'base64').toString('hex')
  return new SourceTrouble({
    reason: 'HASH_MISMATCH',
    message: `${url} has bytes with the hash ${hex}, but the source promises ${wanted}`,
    help: 'check whether it answers with a page to sign in; otherwise its archive is damaged',
  })
}

function otherInside(id: string, file: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'MANIFEST_MISMATCH',
    message: `${file} in the archive names ${id}`,
    help: 'publish it again under the name and version that its manifest names',
  })
}
