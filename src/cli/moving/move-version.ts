import { createHash } from 'node:crypto'
import { createReadStream, createWriteStream } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { inspectFile } from '../../archive/file-formats.js'
import { inspectArchive, readmeOf } from '../../archive/inspect.js'
import { toMetadata } from '../../archive/manifest.js'
import type { InspectedFile, StoredFile } from '../../archive/stored-file.js'
import { fileInMemory } from '../../archive/stored-file.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { ARCHIVE_MANAGERS } from '../../model/format.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageId } from '../../model/package-id.js'
import { formatPackageId, packageKey } from '../../model/package-id.js'
import { versionIdentity } from '../../model/version.js'
import { once } from '../../runtime/streams.js'
import { sha256Hex } from '../../trust/sha256.js'
import type { Signer } from '../../trust/signer.js'
import { download, type RemoteFile } from '../../upstream/download.js'
import { readVersionFile, type VersionFile } from '../packages/version-file.js'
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
  const inspect = async (file: StoredFile) => {
    const inspected = await inspectFile(id, name, file)
    const license = inspected.inheritsLicense ? await source.inheritedLicense?.(file) : undefined
    return license === undefined ? inspected : { ...inspected, metadata: { ...inspected.metadata, license } }
  }
  return withFetchedFile(
    source.server,
    { name, ...place },
    inspect,
    async ({ metadata, readme, content }) => {
      await client.addFile({ metadata, readme, signers: [signer], importRank }, name, content)
    },
  )
}

/** Fetches and checks a file for the time of `use`. One that is known to be small stays in memory. @throws SourceTrouble */
export async function withFetchedFile<T>(
  server: SourceServer,
  file: SourceFile,
  inspect: (file: StoredFile) => Promise<InspectedFile>,
  use: (file: VersionFile) => Promise<T>,
): Promise<T> {
  const { name, sizeBytes = Number.POSITIVE_INFINITY } = file
  if (sizeBytes > LIMITS.inlineFileBytesMax)
    return withArchive(server, file, LIMITS.largeBlobBytesMax, async (path) =>
      use(await readVersionFile(path, name, inspect)),
    )
  const bytes = await fetchArchive(server, file, LIMITS.inlineFileBytesMax, (body) => buffer(body))
  const content = { sha256: sha256Hex(bytes) as Digest, sizeBytes: bytes.length, read: () => once(bytes) }
  return use({ ...(await inspect(fileInMemory(bytes))), name, content })
}

type Archive = Omit<SourceFile, 'name'> & Partial<Pick<SourceFile, 'name'>>

async function withArchive<T>(
  server: SourceServer,
  archive: Archive,
  bytesMax: number,
  use: (path: string) => Promise<T>,
): Promise<T> {
  if (archive.path !== undefined) {
    await checkHash(archive.path, archive)
    return use(archive.path)
  }
  const folder = await mkdtemp(join(tmpdir(), 'ggen-market-import-'))
  try {
    const path = join(folder, 'archive')
    await fetchArchive(server, archive, bytesMax, (body) => pipeline(body, createWriteStream(path)))
    return await use(path)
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

/** @param take can be called again, if a download must start over @throws SourceTrouble; the errors of `take` */
async function fetchArchive<T>(
  server: SourceServer,
  { archiveUrl, hash, name = '' }: Archive,
  bytesMax: number,
  take: (body: AsyncIterable<Uint8Array>) => Promise<T>,
): Promise<T> {
  const file: RemoteFile = {
    ...server.file(archiveUrl),
    hash: hash && { algorithm: hash.algorithm, value: Buffer.from(hash.digest, 'hex').toString('base64') },
    isGzip: name === '' || name.endsWith('gz'),
    mismatch: (found) => otherBytes(archiveUrl, `${hash?.algorithm} ${hash?.digest}`, found),
  }
  try {
    return await download(file, ({ body }) => take(withinLimit(body, archiveUrl, bytesMax)))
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
