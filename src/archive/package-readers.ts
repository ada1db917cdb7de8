import { hash } from 'node:crypto'
import type { Digest } from '../model/content-hash.js'
import type { ArchiveManager } from '../model/format.js'
import type { ContentDigests, PackageMetadata } from '../model/metadata.js'
import { defineReaders } from '../runtime/content/content-reader.js'
import { inspectArchive, readmeOf } from './inspect.js'
import { inspectPackage, readManifests } from './inspect-package.js'
import { type ManifestName, toMetadata } from './manifest.js'
import type { StoredFile } from './stored-file.js'

/** What a gateway needs to publish an archive. */
export interface DescribedArchive {
  readonly digests: ContentDigests
  readonly topFolder: string
  readonly manifestName: ManifestName
  readonly metadata: PackageMetadata
  readonly readme: Uint8Array | undefined
}

/** @param manager whose manifest counts. Default: the manifest of highest precedence. @throws as {@link inspectArchive} */
async function describeArchive(
  file: StoredFile,
  sha256: Digest,
  manager?: ArchiveManager,
): Promise<DescribedArchive> {
  const report = await inspectArchive(file, sha256, { manager })
  const { digests, topFolder, manifest } = report
  const readme = await readmeOf(report, () => file.read(0, file.sizeBytes))
  const metadata = toMetadata(manifest, readme && (hash('sha256', readme, 'hex') as Digest))
  return { digests, topFolder, manifestName: manifest.file, metadata, readme }
}

/** The readers of the archives of npm, cargo and ggen. A pool needs the archive as a file: a slow upload must not hold a worker. */
export const PACKAGE_READERS = defineReaders({ describeArchive, inspectPackage, readManifests })
