import { assert } from '../model/assert.js'
import type { Digest } from '../model/content-hash.js'
import { type MarketplaceError, unlessRefused } from '../model/error.js'
import type { IndexMetadata } from '../model/index-metadata.js'
import type { ContentDigests } from '../model/metadata.js'
import { ArchiveReader, type ArchiveSource } from './archive-reader.js'
import { archiveInvalid } from './entry-path.js'
import { factsOf } from './index-metadata.js'
import {
  chosenManifest,
  MANIFEST_NAMES,
  type Manifest,
  type ManifestName,
  type ManifestOptions,
  manifestsAmong,
  readManifest,
} from './manifest.js'
import { fitReadme, isReadmeName, namedReadme, preferredReadme } from './readme.js'

/** The content of a valid archive, which was read to its end. Its manifests are not checked yet. */
export interface ArchiveContents {
  readonly topFolder: string
  /** The complete readme in the top folder, as it is in the archive. */
  readonly readme: Uint8Array | undefined
  readonly readmeName: string | undefined
  /** Reads one manifest; undefined if the package lacks it. @throws ARCHIVE_INVALID; every error of {@link readManifest} */
  readonly manifestFor: (options: ManifestOptions) => Manifest | undefined
  /** Reads the manifests once more, for what package managers need to know of them. Skips those that cannot be read. */
  readonly readFacts: () => IndexMetadata
  /** The package.json in the top folder, if there is one. */
  readonly packageJson: Uint8Array | undefined
  readonly entryCount: number
  readonly unpackedBytes: number
  /** sha1, sha256, sha512 and size of the archive, and sha256 of the tar in it. */
  readonly digests: ContentDigests
}

/** The content of a valid archive with a valid manifest. */
export interface ArchiveReport extends ArchiveContents {
  readonly manifest: Manifest
}

export interface InspectOptions extends ManifestOptions {
  /** Called for each file with its path below the top folder and its size. */
  readonly onFile?: (path: string, sizeBytes: number) => void
}

/** Files that matter to package managers by being there. */
const FILES_IN_FACTS: ReadonlySet<string> = new Set(['binding.gyp', 'npm-shrinkwrap.json'])
const MANIFEST_BYTES_MAX = 2 * 1024 * 1024
const README_BYTES_MAX = 4 * 1024 * 1024

/**
 * Reads and checks an archive in constant memory.
 * @param knownSha256 hash of the source, if the caller computes it anyway
 * @param options how to read its manifest. By default, dependencies that the registry cannot express are kept.
 * @throws ARCHIVE_INVALID with the path of the entry; LIMIT_EXCEEDED; every error of {@link readManifest}
 */
export async function inspectArchive(
  source: ArchiveSource,
  knownSha256?: Digest,
  { onFile, ...options }: InspectOptions = {},
): Promise<ArchiveReport> {
  const contents = await readArchive(source, knownSha256, onFile)
  const manifest = contents.manifestFor(options)
  if (manifest === undefined) throw noManifest(options)
  return { ...contents, manifest }
}

export function noManifest(options: ManifestOptions = {}): MarketplaceError {
  const wanted = chosenManifest(new Map(), options) ?? MANIFEST_NAMES.join(', ')
  return archiveInvalid(undefined, `its top folder contains none of ${wanted}`)
}

/**
 * Does the same as {@link inspectArchive}, and leaves the choice of the manifest to the caller. The others are content, valid or not.
 * @throws ARCHIVE_INVALID with the path of the entry; LIMIT_EXCEEDED
 */
export async function readArchive(
  source: ArchiveSource,
  knownSha256?: Digest,
  onFile?: InspectOptions['onFile'],
): Promise<ArchiveContents> {
  const reader = new ArchiveReader(source, knownSha256)
  const manifests = new Map<ManifestName, Uint8Array>()
  const tooLarge = new Map<ManifestName | undefined, string>()
  const readmes = new Map<string, Uint8Array>()
  const beside = new Set<string>()
  let [fileCount, unpackedBytes] = [0, 0]
  for await (const entry of reader.entries()) {
    if (entry.kind !== 'file') continue
    onFile?.(entry.segments.join('/'), entry.sizeBytes)
    fileCount++
    unpackedBytes += entry.sizeBytes
    const [name, deeper] = entry.segments
    if (name === undefined || deeper !== undefined) continue
    if (FILES_IN_FACTS.has(name)) beside.add(name)
    if (isManifestName(name)) {
      reader.countParsed(entry.sizeBytes)
      if (entry.sizeBytes > MANIFEST_BYTES_MAX) tooLarge.set(name, entry.path)
      manifests.set(name, tooLarge.has(name) ? new Uint8Array() : await collect(entry.body, entry.sizeBytes))
    } else if (isReadmeName(name) && entry.sizeBytes <= README_BYTES_MAX) {
      readmes.set(name, await collect(entry.body, entry.sizeBytes))
    }
  }
  if (reader.topFolder === undefined) throw noManifest()
  assert(reader.digests !== undefined, 'the archive was not read to its end')
  const readme = preferredReadme([...readmes.keys()])
  return {
    topFolder: reader.topFolder,
    readme: readme === undefined ? undefined : readmes.get(readme),
    readmeName: readme,
    manifestFor(options) {
      const path = tooLarge.get(chosenManifest(manifests, options))
      if (path !== undefined)
        throw archiveInvalid(path, `it is a manifest of more than ${MANIFEST_BYTES_MAX} bytes`)
      return readManifest(manifests, { foreign: 'keep', ...options })
    },
    readFacts() {
      const files = { beside, fileCount, unpackedBytes }
      // Beside a package.toml, a package.json without a name has always made the package one for npm too.
      const names = manifests.has('package.toml') ? MANIFEST_NAMES : manifestsAmong(manifests)
      const readable = [...manifests].filter(
        (each) =>
          names.includes(each[0]) &&
          !tooLarge.has(each[0]) &&
          unlessRefused(() => factsOf(new Map([each]), files)) !== undefined,
      )
      return factsOf(new Map(readable), files)
    },
    packageJson: manifests.get('package.json'),
    entryCount: reader.entryCount,
    unpackedBytes: reader.unpackedBytes,
    digests: reader.digests,
  }
}

/**
 * Returns the readme of an archive as the registry stores it: the file that the manifest names, or else the one in the top folder.
 * @param read reads the archive again, because a named file may come before its manifest
 */
export async function readmeOf(
  { manifest, readme, readmeName }: ArchiveReport,
  read: () => AsyncIterable<Uint8Array>,
): Promise<Uint8Array | undefined> {
  const path = namedReadme(manifest.readmePath)
  if (path !== undefined && path !== readmeName)
    for await (const entry of new ArchiveReader(read()).entries())
      if (entry.kind === 'file' && entry.segments.join('/') === path && entry.sizeBytes <= README_BYTES_MAX)
        return fitReadme(await collect(entry.body, entry.sizeBytes)).bytes
  return readme && fitReadme(readme).bytes
}

function isManifestName(name: string): name is ManifestName {
  return (MANIFEST_NAMES as readonly string[]).includes(name)
}

async function collect(body: AsyncIterable<Uint8Array>, sizeBytes: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(sizeBytes)
  let have = 0
  for await (const chunk of body) {
    bytes.set(chunk, have)
    have += chunk.length
  }
  return bytes
}
