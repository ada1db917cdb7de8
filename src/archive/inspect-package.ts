import { npmManifestOf } from '../formats/npm/archive/npm-manifest.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { ARCHIVE_MANAGERS } from '../model/format.js'
import type { IndexMetadata } from '../model/index-metadata.js'
import type { ContentDigests, PackageMetadata } from '../model/metadata.js'
import { packageKey } from '../model/package-id.js'
import type { ArchiveSource } from './archive-reader.js'
import { compareManifest } from './compare-manifest.js'
import { type ArchiveContents, noManifest, readArchive } from './inspect.js'
import type { Manifest, ManifestOptions } from './manifest.js'
import { decodeManifest, parseJson } from './manifest-text.js'
import { asTable } from './plain-value.js'

/** What package managers need to know of the manifests of an archive. */
export interface PackageManifests {
  readonly facts: IndexMetadata
  /** The fields of the version in npm's documents, as JSON. */
  readonly npmManifest?: string | undefined
}

/** What the registry stores of an archive beside its bytes. */
export interface InspectedPackage extends PackageManifests {
  readonly digests: ContentDigests
}

/**
 * Reads and checks the whole archive of a package, and compares its manifest with the metadata.
 * @param sha256 hash of the source. It is not checked here, because reading or writing a blob already checks it.
 * @param requested the version as npm's publish request has it
 * @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED, FILE_INVALID, and every error of the source
 */
export async function inspectPackage(
  source: ArchiveSource,
  metadata: PackageMetadata,
  sha256: Digest,
  requested?: string,
): Promise<InspectedPackage> {
  const files: string[] = []
  const contents = await readArchive(source, sha256, (path) => files.push(path))
  checkManifests(contents, metadata)
  return { digests: contents.digests, ...manifestsOf(contents, files, requested) }
}

/** Reads the manifests of an archive that was accepted before. @throws every error of the source */
export async function readManifests(source: ArchiveSource, sha256: Digest): Promise<PackageManifests> {
  const files: string[] = []
  return manifestsOf(await readArchive(source, sha256, (path) => files.push(path)), files)
}

function manifestsOf(
  { readFacts, packageJson }: ArchiveContents,
  files: readonly string[],
  requested?: string,
): PackageManifests {
  const facts = readFacts()
  if (facts.npm === undefined || packageJson === undefined) return { facts }
  const fields = asTable(parseJson('package.json', decodeManifest('package.json', packageJson))) ?? {}
  return { facts, npmManifest: npmManifestOf(fields, files, requested) }
}

/** The ways to read an archive: by precedence, as each package manager publishes it, and as a pack, which keeps all its files. */
const READINGS: readonly ManifestOptions[] = [
  {},
  ...ARCHIVE_MANAGERS.map((manager) => ({ manager })),
  { manifest: 'pack.toml' },
  { manifest: 'gpack.toml' },
]

/**
 * A package can have several manifests, and one of them must match the metadata.
 * @throws the error of the first one with the name in the metadata, or else of the one of highest precedence
 */
function checkManifests(contents: ArchiveContents, metadata: PackageMetadata): void {
  const ggenDependencies = metadata.dependencies.length === 0 ? 'ignore' : 'keep'
  let first: MarketplaceError | undefined
  let named: MarketplaceError | undefined
  for (const reading of READINGS) {
    let manifest: Manifest | undefined
    try {
      manifest = contents.manifestFor({ ...reading, ggenDependencies })
      // Another manifest of the same name does not excuse a mismatch, unless the package is a pack.
      if (manifest === undefined || (named !== undefined && !manifest.isGgen)) continue
      compareManifest(manifest, metadata)
      return
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      first ??= error
      if (manifest !== undefined && packageKey(manifest.metadata.id) === packageKey(metadata.id))
        named ??= error
    }
  }
  throw named ?? first ?? noManifest()
}
