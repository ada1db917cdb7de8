import { createHash } from 'node:crypto'
import { createReadStream, createWriteStream, rmSync } from 'node:fs'
import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { defined } from '../model/assert.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError, unlessRefused } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { startingWith } from '../runtime/streams.js'
import { chooseFiles } from './files/choose-files.js'
import { type ChosenFile, tooLarge } from './files/chosen-files.js'
import { measureFiles, TOP_FOLDER } from './files/measured-files.js'
import { installedFiles } from './files/plain-files.js'
import { GGEN_MANIFEST_NAMES, isGgenPackageToml } from './ggen/ggen-manifest.js'
import {
  MANIFEST_NAMES,
  type Manifest,
  type ManifestName,
  type ManifestOptions,
  manifestsAmong,
  readManifest,
} from './manifest.js'
import { decodeManifest, parseToml } from './manifest-text.js'
import { fitReadme, namedReadme, preferredReadme } from './readme.js'
import { type PackedFile, packTarGz } from './tar-writer.js'
import { type ReadPluginManifest, translateManifest } from './translated-manifest.js'

/** A folder on disk, read as a package. */
export interface PackageFolder {
  readonly manifest: Manifest
  /** The readme as the registry stores it, and whether it was truncated. Undefined if there is none. */
  readonly readme: { readonly bytes: Uint8Array; readonly cut: boolean } | undefined
  readonly files: readonly PackedFile[]
  /** Relative paths of symbolic links and other special files, which packages cannot contain. */
  readonly skipped: readonly string[]
  /** For a pack of ggen, whose hash covers every file: relative paths of the files and folders that ignore rules left out. */
  readonly ignored: readonly string[]
}

export interface FolderOptions extends ManifestOptions {
  /** The manifest to use. The package then omits manifests of higher precedence, unless it is a pack of ggen. Default: by precedence. */
  readonly manifest?: ManifestName | undefined
  /**
   * Whether to apply ignore files and npm's `files` list. Default true. Use false for the folder of an installed
   * package.
   */
  readonly ignoreFiles?: boolean
  /** Reads the manifest of a folder that has none of the known ones. `readManifest` of a plugin fits. */
  readonly readForeign?: ReadPluginManifest | undefined
}

/** Archives up to this size stay in memory, which takes less time than a temporary file. */
export const ARCHIVE_IN_MEMORY_BYTES_MAX = 1024 * 1024

/** The archive of a folder, in memory or in a temporary file. Disposing of the object deletes the file. */
export interface PackedArchive extends AsyncDisposable {
  readonly sha256: Digest
  readonly sizeBytes: number
  /** Reads the archive from the offset to the end. May be called repeatedly. */
  read(offset?: number): AsyncIterable<Uint8Array>
}

/**
 * Reads a folder as the package that a publish would send.
 * @throws FILE_INVALID if the folder has no manifest; LIMIT_EXCEEDED; every error of {@link readManifest}
 */
export async function readPackageFolder(folder: string, options: FolderOptions = {}): Promise<PackageFolder> {
  const found = await manifestFiles(folder)
  const own =
    options.manifest === undefined
      ? manifestsAmong(found)[0]
      : found.has(options.manifest)
        ? options.manifest
        : undefined
  // A plugin for one of ggen's formats has the first word.
  const isForeign = own === undefined || (isPackFile(own) && options.manifest === undefined)
  const translated =
    isForeign && options.readForeign !== undefined
      ? await translateManifest(folder, options.readForeign)
      : undefined
  const file = translated === undefined ? own : 'package.toml'
  if (file === undefined)
    throw noPackage(folder, `it contains none of ${options.manifest ?? MANIFEST_NAMES.join(', ')}`)
  const bytes = translated ?? defined(found.get(file), file)
  const manifest = readManifest(new Map([[file, bytes]]), { ...options, manifest: file })
  if (manifest === undefined) throw noPackage(folder, 'it contains no manifest')
  // Nodes find the manifest of a pack among others, and ggen's hash covers them.
  const keepsOthers = manifest.isGgen || options.manifest === undefined
  const outranked: readonly string[] = keepsOthers
    ? []
    : MANIFEST_NAMES.slice(0, MANIFEST_NAMES.indexOf(file))
  const {
    files,
    skipped,
    ignored = [],
  } = options.ignoreFiles === false
    ? await installedFiles(folder)
    : await chooseFiles(folder, manifest, bytes)
  if (skipped.includes(file)) throw manifestLinked(folder, file)
  const wanted = files.filter(({ path }) => !outranked.includes(path))
  const readable = [...wanted, ...skipped.map((path) => ({ path, source: join(folder, path) }))]
  return {
    manifest,
    readme: await readReadme(readable, namedReadme(manifest.readmePath)),
    files: [
      ...(await measureFiles(wanted)),
      ...(translated === undefined ? [] : [fileOf('package.toml', translated)]),
    ],
    skipped,
    ignored,
  }
}

/** The manifests of a folder. */
export interface FolderManifests {
  /** Highest precedence first. */
  readonly all: readonly ManifestName[]
  /** Those of them in ggen's formats, newest format first. */
  readonly ggen: readonly ManifestName[]
}

/** Lists the manifests of a folder without checking them. @throws FILE_INVALID if it is not a readable folder */
export async function manifestsOfFolder(folder: string): Promise<FolderManifests> {
  const found = await manifestFiles(folder)
  const isGgen = (name: ManifestName) => {
    const bytes = found.get(name)
    return bytes !== undefined && (isPackFile(name) || isGgenPackageFile(bytes))
  }
  return { all: manifestsAmong(found), ggen: GGEN_MANIFEST_NAMES.filter(isGgen) }
}

function isPackFile(name: ManifestName): boolean {
  return name === 'pack.toml' || name === 'gpack.toml'
}

/** A file that cannot be read is not known to be ggen's. Its error is shown when it is read as the manifest. */
function isGgenPackageFile(bytes: Uint8Array): boolean {
  const table = unlessRefused(() => parseToml('package.toml', decodeManifest('package.toml', bytes)))
  return table !== undefined && isGgenPackageToml(table)
}

async function manifestFiles(folder: string): Promise<ReadonlyMap<ManifestName, Uint8Array>> {
  const names = await readdir(folder).catch((cause: unknown) => {
    throw noPackage(folder, 'it is not a readable folder', cause)
  })
  const found = new Map<ManifestName, Uint8Array>()
  for (const name of MANIFEST_NAMES.filter((each) => names.includes(each))) {
    const path = join(folder, name)
    if ((await stat(path).catch(() => undefined))?.isFile()) found.set(name, await readFile(path))
  }
  return found
}

/** A file that is in the package, and not in the folder. */
function fileOf(name: string, bytes: Uint8Array): PackedFile {
  const read = () => Readable.from([bytes])
  return { path: `${TOP_FOLDER}/${name}`, sizeBytes: bytes.length, executable: false, read }
}

/** Packs files into an archive, and computes its hash. A large archive goes to a temporary file. */
export async function packArchive(files: readonly PackedFile[]): Promise<PackedArchive> {
  const hash = createHash('sha256')
  let sizeBytes = 0
  async function* hashed(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of packTarGz(files)) {
      hash.update(chunk)
      sizeBytes += chunk.length
      if (sizeBytes > LIMITS.blobBytesMax)
        throw tooLarge(`its archive has more than ${LIMITS.blobBytesMax} bytes`)
      yield chunk
    }
  }
  const packed = hashed()
  const first: Uint8Array[] = []
  while (sizeBytes <= ARCHIVE_IN_MEMORY_BYTES_MAX) {
    const next = await packed.next()
    if (next.done === true) {
      const bytes = Buffer.concat(first)
      return {
        sha256: hash.digest('hex') as Digest,
        sizeBytes,
        read: (offset = 0) => Readable.from([bytes.subarray(offset)]),
        [Symbol.asyncDispose]: async () => {},
      }
    }
    first.push(next.value)
  }
  const file = await writeTemporaryFile(startingWith(first, packed))
  return { sha256: hash.digest('hex') as Digest, sizeBytes, ...file }
}

async function writeTemporaryFile(
  content: AsyncIterable<Uint8Array>,
): Promise<Pick<PackedArchive, 'read' | typeof Symbol.asyncDispose>> {
  const folder = await mkdtemp(join(tmpdir(), 'ggen-pack-'))
  const path = join(folder, 'package.tar.gz')
  // Deletes the file also if the process exits early, so that interrupted imports do not fill the disk.
  const atExit = () => rmSync(folder, { recursive: true, force: true })
  process.on('exit', atExit)
  const dispose = () => {
    process.off('exit', atExit)
    return rm(folder, { recursive: true, force: true })
  }
  try {
    await pipeline(content, createWriteStream(path))
    return {
      read: (offset = 0) => createReadStream(path, { start: offset, highWaterMark: LIMITS.chunkBytesMin }),
      [Symbol.asyncDispose]: dispose,
    }
  } catch (error) {
    await dispose()
    throw error
  }
}

/** Returns the named readme or the one in the top folder, even if it is a link, which the package itself does not contain. */
async function readReadme(
  files: readonly ChosenFile[],
  named: string | undefined,
): Promise<PackageFolder['readme']> {
  const paths = files.map(({ path }) => path)
  const name = paths.find((path) => path === named) ?? preferredReadme(paths)
  const source = files.find(({ path }) => path === name)?.source
  if (source === undefined) return undefined
  if (!(await stat(source).catch(() => undefined))?.isFile()) return undefined
  const readme = fitReadme(await readFile(source))
  return readme.bytes.length === 0 ? undefined : readme
}

function manifestLinked(folder: string, file: ManifestName): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: file,
    message: `${join(folder, file)} is a symbolic link, which a package cannot contain`,
    help: 'replace the link by a copy of the file',
  })
}

function noPackage(folder: string, why: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: folder,
    message: `${folder} is not a package: ${why}`,
    help: `use a folder that contains one of ${MANIFEST_NAMES.join(', ')}`,
    cause,
  })
}
