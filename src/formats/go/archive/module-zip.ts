import { isLicenseName, licenseInTexts } from '../../../archive/license-text.js'
import { preferredReadme, readmeFields } from '../../../archive/readme.js'
import type { InspectedFile, StoredFile } from '../../../archive/stored-file.js'
import { ZipArchive, ZipDamage, type ZipEntry } from '../../../archive/zip-file.js'
import { MarketplaceError, unlessRefused } from '../../../model/error.js'
import type { Dependency } from '../../../model/metadata.js'
import { UNRESOLVABLE } from '../../../model/metadata-rules.js'
import { type PackageId, parsePackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import { fileName, GO } from '../model/go-format.js'
import { INDIRECT, isCanonical, isIncompatible, majorProblem } from '../model/go-versions.js'
import { modulePathProblem } from '../model/module-path.js'
import { decodeGoMod, type GoMod, readGoMod } from './go-mod.js'
import { entriesProblem, GO_MOD, MODULE_LIMITS } from './module-files.js'

/** Those beyond it are not shown. */
const DEPENDENCIES_MAX = 800
/** Of the readme and of each license. A larger one is not read. */
const TEXT_BYTES_MAX = 1024 * 1024
const LICENSES_MAX = 8
/** Checking one element of a path costs about as much as parsing so many bytes. */
const PATH_ELEMENT_BYTES = 32
/** Of the directory of an upstream's zip. It has room for about half a million files. */
const DOWNLOAD_LIST_BYTES_MAX = 128 * 1024 * 1024

/** What the zip of a module has in its top folder. */
export interface ModuleZip {
  /** The folder of all files: `PATH@VERSION/`. */
  readonly prefix: string
  readonly goMod: Uint8Array | undefined
  readonly license: string | undefined
  readonly readme: Uint8Array | undefined
}

/** Checks the zip of a version as Go does. @throws ARCHIVE_INVALID, MANIFEST_MISMATCH, INVALID_NAME, INVALID_VERSION */
export async function inspectModule(name: string, file: StoredFile, id: PackageId): Promise<InspectedFile> {
  const path = GO.nativeName(id)
  checkModuleId(path, id.version)
  if (name !== fileName(id.version, 'zip'))
    throw mismatch(`the file of ${id.version} is named ${quoted(name)}`)
  const { prefix, goMod, license, readme: text } = await readModuleZip(file)
  if (prefix !== `${path}@${id.version}/`)
    throw mismatch(`the zip of ${path}@${id.version} has its files in ${quoted(prefix)}`)
  const goModText = goMod && decodeGoMod(goMod)
  if (goModText?.startsWith('\ufeff'))
    throw new MarketplaceError({
      reason: 'ARCHIVE_INVALID',
      field: 'file',
      message: `the ${GO_MOD} of ${path} begins with a byte order mark, which Go cannot read`,
      help: 'save it as UTF-8 without a byte order mark',
    })
  const manifest = goModText === undefined ? undefined : readGoMod(goModText)
  if (manifest !== undefined && manifest.module !== path)
    throw mismatch(
      `the ${GO_MOD} of ${path} names ${manifest.module === undefined ? 'no module' : `the module ${quoted(manifest.module)}`}`,
    )
  if (manifest !== undefined && isIncompatible(id.version))
    throw mismatch(`${id.version} is for code without a ${GO_MOD}, and ${path} has one`)
  const { readme, signed } = readmeFields(text)
  const metadata = {
    ...signed,
    id,
    kind: 'library',
    language: 'go',
    authors: [],
    keywords: [],
    categories: [],
    capabilities: [],
    dependencies: manifest === undefined ? [] : dependenciesOf(manifest),
    ...(license && { license }),
  }
  return { metadata, readme, identity: 'zip' }
}

/** @throws INVALID_NAME, INVALID_VERSION */
export function checkModuleId(path: string, version: string): void {
  const pathProblem = modulePathProblem(path)
  if (pathProblem !== undefined)
    throw new MarketplaceError({
      reason: 'INVALID_NAME',
      field: 'name',
      message: `Go cannot download a module ${quoted(path)}: ${pathProblem}`,
      help: 'name it like example.com/acme/web: go mod edit -module PATH. The domain need not exist',
    })
  const versionProblem = majorProblem(path, version)
  if (versionProblem !== undefined)
    throw new MarketplaceError({
      reason: 'INVALID_VERSION',
      field: 'version',
      message: versionProblem,
      help: 'choose another version, or change the path: go mod edit -module PATH',
    })
}

/** Checks the names and sizes in a zip, and unpacks only the files that describe the module. @throws ARCHIVE_INVALID */
export function readModuleZip(file: StoredFile): Promise<ModuleZip> {
  return withZip(file, async (zip, entries, prefix) => {
    if (file.sizeBytes > MODULE_LIMITS.bytesMax)
      throw invalid(`it has more than ${MODULE_LIMITS.bytesMax} bytes`)
    const outside = entries.find(({ name }) => !name.startsWith(prefix))
    if (outside !== undefined) throw invalid(`${quoted(outside.name)} is not in the folder ${quoted(prefix)}`)
    const byPath = new Map(entries.map((entry) => [entry.name.slice(prefix.length), entry]))
    const inside = entries
      .filter(({ name }) => name !== prefix)
      .map(({ name, bytes }) => ({
        path: name.slice(prefix.length).replace(/\/$/, ''),
        sizeBytes: bytes,
        isFolder: name.endsWith('/'),
      }))
    for (const { path } of inside) file.countUnpacked?.(path.split('/').length * PATH_ELEMENT_BYTES)
    const problem = entriesProblem(inside)
    if (problem !== undefined) throw invalid(problem)
    await zip.checkLayout(entries)

    const readText = async (path: string | undefined) => {
      const entry = path === undefined ? undefined : byPath.get(path)
      return entry === undefined || entry.bytes > TEXT_BYTES_MAX ? undefined : unpacked(zip, entry)
    }
    const licenses: string[] = []
    for (const path of [...byPath.keys()].filter(isLicenseName).sort().slice(0, LICENSES_MAX))
      licenses.push(Buffer.from((await readText(path)) ?? []).toString())
    const readme = await readText(preferredReadme([...byPath.keys()]))
    const goMod = byPath.get(GO_MOD)
    return {
      prefix,
      goMod: goMod && (await unpacked(zip, goMod)),
      license: licenseInTexts(licenses),
      readme,
    }
  })
}

/**
 * Says why a download is not the zip of a version; undefined if it is. It checks less than an upload: old public modules break today's rules.
 * @param prefix `PATH@VERSION/`
 */
export async function downloadProblem(file: StoredFile, prefix: string): Promise<string | undefined> {
  try {
    await using zip = await ZipArchive.open(file, DOWNLOAD_LIST_BYTES_MAX)
    for (const { name } of zip.entries())
      if (!name.startsWith(prefix)) return `${quoted(name)} is not in the folder ${quoted(prefix)}`
    return undefined
  } catch (error) {
    if (error instanceof ZipDamage) return error.message
    throw error
  }
}

/** Returns the `go.mod` in a zip that was checked. Code from before modules has none, and gets the one that Go assumes. @throws ARCHIVE_INVALID */
export function goModIn(file: StoredFile): Promise<Uint8Array> {
  return withZip(file, async (zip, entries, prefix) => {
    const entry = entries.find(({ name }) => name === prefix + GO_MOD)
    return entry === undefined
      ? Buffer.from(`module ${prefix.slice(0, prefix.indexOf('@'))}\n`)
      : unpacked(zip, entry)
  })
}

/** Lists the import paths of the packages in a zip that was checked: its folders with Go files. @throws ARCHIVE_INVALID */
export function importPathsIn(file: StoredFile): Promise<string[]> {
  return withZip(file, async (_, entries) => {
    const sources = entries.filter(({ name }) => name.endsWith('.go'))
    const folders = new Set(sources.map(({ name }) => name.slice(0, name.lastIndexOf('/'))))
    return [...folders].map((folder) => folder.replace(/@[^/]+/, ''))
  })
}

/** Lists each module once. */
export function dependenciesOf({ module, requirements }: GoMod): Dependency[] {
  const found = new Map<string, Dependency>()
  for (const { path, version, isIndirect } of requirements.slice(0, DEPENDENCIES_MAX)) {
    const ref = unlessRefused(() => parsePackageRef(GO.qualifiedName(path)))
    if (ref === undefined || GO.nativeName(ref) === module || !isCanonical(version)) continue
    const originalRequirement = isIndirect ? version + INDIRECT : version
    found.set(ref.name, { name: ref.name, requirement: UNRESOLVABLE, originalRequirement, kind: 'normal' })
  }
  return [...found.values()]
}

async function withZip<T>(
  file: StoredFile,
  use: (zip: ZipArchive, entries: readonly ZipEntry[], prefix: string) => Promise<T>,
): Promise<T> {
  try {
    await using zip = await ZipArchive.open(file, MODULE_LIMITS.listBytesMax)
    const entries = [...zip.entries()]
    const prefix = /^[^@]+@[^/]+\//.exec(entries[0]?.name ?? '')?.[0]
    if (prefix === undefined) throw invalid('its files are not in a folder PATH@VERSION')
    return await use(zip, entries, prefix)
  } catch (cause) {
    throw cause instanceof ZipDamage ? invalid(cause.message, cause) : cause
  }
}

async function unpacked(zip: ZipArchive, entry: ZipEntry): Promise<Uint8Array> {
  const found = await zip.unpack(entry, MODULE_LIMITS.manifestBytesMax)
  if ('problem' in found) throw invalid(`${quoted(entry.name)} cannot be read: ${found.problem}`)
  return found.bytes
}

const PACK_AGAIN = '`ggen-market publish FOLDER --version VERSION` packs a module as Go does'

function invalid(why: string, cause?: unknown): MarketplaceError {
  const message = `the zip of the module is refused: ${why}`
  return new MarketplaceError({ reason: 'ARCHIVE_INVALID', field: 'file', message, help: PACK_AGAIN, cause })
}

function mismatch(message: string): MarketplaceError {
  return new MarketplaceError({ reason: 'MANIFEST_MISMATCH', field: 'file', message, help: PACK_AGAIN })
}
