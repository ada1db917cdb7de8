import { licenseInTexts } from '../../../archive/license-text.js'
import { readmeFields } from '../../../archive/readme.js'
import type { InspectedFile, StoredFile } from '../../../archive/stored-file.js'
import { ZipArchive, ZipDamage, type ZipEntry } from '../../../archive/zip-file.js'
import { MarketplaceError } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import type { Dependency, PackageMetadata } from '../../../model/metadata.js'
import { UNRESOLVABLE } from '../../../model/metadata-rules.js'
import { type PackageName, parsePackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import { indexMetadataOf, requirementsOf } from '../model/catalog-entry.js'
import {
  type Ending,
  endingOf,
  isPackageId,
  LEGACY_SYMBOLS,
  NUGET,
  NUPKG,
  SNUPKG,
} from '../model/nuget-format.js'
import { type Nuspec, readNuspec } from './nuspec.js'
import { invalid, NUPKG_LIMITS, pathOf, unpacked, withZip } from './package-zip.js'
import { isPdb, listSymbols } from './symbols.js'

/** The kinds of versions, by the type of their package. All others are libraries. */
const KINDS: ReadonlyMap<string, string> = new Map([
  ['dotnettool', 'tool'],
  ['template', 'template'],
])

/** A package, with the name that its file gets here. */
export interface InspectedNupkg extends InspectedFile {
  readonly name: string
  readonly ending: Ending
  readonly hasPdbs: boolean
  /** For a symbol package: says which of its PDBs the symbol server leaves out. */
  readonly warning?: string | undefined
}

/**
 * Reads and checks a package, or a symbol package.
 * @param name that of the file. Only this tells the older form of symbol packages from a package
 * @throws ARCHIVE_INVALID, INVALID_NAME, INVALID_VERSION
 */
export function readNupkg(file: StoredFile, name = ''): Promise<InspectedNupkg> {
  return withZip(file, async (zip, entries) => {
    await zip.checkLayout(entries)
    const leaving = entries.find(({ name }) => /^[/\\]|^[a-z]:|(^|[/\\])\.\.([/\\]|$)/i.test(pathOf(name)))
    if (leaving !== undefined) throw invalid(`${quoted(leaving.name)} leads out of the package`)
    const nuspec = readNuspec(await unpacked(zip, nuspecAmong(entries)))
    const readText = async (path: string | undefined) => {
      const wanted = path
        ?.replaceAll('\\', '/')
        .replace(/^\.?\//, '')
        .toLowerCase()
      const entry = entries.find(({ name }) => pathOf(name).toLowerCase() === wanted)
      return entry === undefined || entry.bytes > NUPKG_LIMITS.textBytesMax ? undefined : unpacked(zip, entry)
    }
    const licenseText = await readText(nuspec.licenseFile)
    const license = nuspec.license ?? (licenseText && licenseInTexts([Buffer.from(licenseText).toString()]))
    const { readme, signed } = readmeFields(await readText(nuspec.readmeFile))
    const ending = endingFor(nuspec, name)
    const inspected = {
      name: `${nuspec.id}.${nuspec.version}${ending}`,
      ending,
      identity: ending.slice(1),
      metadata: { ...metadataOf({ ...nuspec, license }), ...signed },
      readme,
      hasPdbs: entries.some(isPdb),
    }
    if (ending === NUPKG) return { ...inspected, indexMetadata: indexMetadataOf(nuspec) }
    // NuGet leaves the license out of the manifest of a symbol package.
    return { ...inspected, ...(await listSymbols(zip, entries, nuspec.id)), inheritsLicense: true }
  })
}

function endingFor({ id, version, packageTypes }: Nuspec, name: string): Ending {
  if (packageTypes.includes('symbolspackage')) return SNUPKG
  const isLegacy = name.toLowerCase().endsWith(LEGACY_SYMBOLS) && endingOf(name, id, version) !== NUPKG
  return isLegacy ? LEGACY_SYMBOLS : NUPKG
}

/** As {@link readNupkg}, for a file that has its name already. @throws also MANIFEST_MISMATCH */
export async function inspectNupkg(name: string, file: StoredFile): Promise<InspectedFile> {
  const inspected = await readNupkg(file, name)
  if (name.toLowerCase() === inspected.name.toLowerCase()) return inspected
  throw new MarketplaceError({
    reason: 'MANIFEST_MISMATCH',
    field: 'file',
    message: `${quoted(name)} has the manifest of ${inspected.name}`,
    help: 'publish it under the id and version that its .nuspec names',
  })
}

/** Returns the bytes of the manifest in a package. @throws ARCHIVE_INVALID */
export function nuspecIn(file: StoredFile): Promise<Uint8Array> {
  return withZip(file, (zip, entries) => unpacked(zip, nuspecAmong(entries)))
}

/** Says why a download is no whole zip; undefined if it is one. It checks less than a push: old public packages break today's rules. */
export async function downloadProblem(file: StoredFile): Promise<string | undefined> {
  try {
    await using zip = await ZipArchive.open(file, NUPKG_LIMITS.listBytesMax)
    return [...zip.entries()].length === 0 ? 'it has no files' : undefined
  } catch (error) {
    if (error instanceof ZipDamage) return error.message
    throw error
  }
}

function nuspecAmong(entries: readonly ZipEntry[]): ZipEntry {
  const [first, second] = entries.filter(({ name }) => /^[^/\\]*\.nuspec$/i.test(pathOf(name)))
  if (first === undefined) throw invalid('it has no .nuspec in its top folder')
  if (second !== undefined)
    throw invalid(`it has two manifests, ${quoted(first.name)} and ${quoted(second.name)}`)
  return first
}

function metadataOf(nuspec: Nuspec): PackageMetadata {
  const { description, license, homepage, repository, authors = '', tags, packageTypes } = nuspec
  if (!isPackageId(nuspec.id) || nuspec.id.startsWith('_'))
    throw invalid(
      `its id ${quoted(nuspec.id)} is not valid`,
      'use up to 100 ASCII letters, digits and _, with single dots or hyphens between them. Begin with a letter or digit',
    )
  const id = { ...parsePackageRef(NUGET.qualifiedName(nuspec.id)), version: nuspec.version }
  const isWeb = (url: string | undefined): url is string => /^https?:\/\/\S{1,500}$/.test(url ?? '')
  const dependencies = requirementsOf(nuspec)
    .filter(([other]) => isPackageId(other) && NUGET.qualifiedName(other) !== id.name)
    .slice(0, NUPKG_LIMITS.dependenciesMax)
    .map(([other, originalRequirement]): Dependency => {
      const name = NUGET.qualifiedName(other) as PackageName
      return { name, requirement: UNRESOLVABLE, originalRequirement, kind: 'normal' }
    })
  return {
    id,
    kind: packageTypes.flatMap((type) => KINDS.get(type) ?? [])[0] ?? 'library',
    ...(description && { description: shortened(description, LIMITS.descriptionBytesMax) }),
    ...(license && { license }),
    ...(isWeb(homepage) && { homepage }),
    ...(isWeb(repository) && { repository }),
    authors: authors
      .split(',')
      .map((each) => shortened(each.trim(), LIMITS.textBytesMax))
      .filter(Boolean)
      .slice(0, LIMITS.authorsMax),
    keywords: [...new Set(tags)].slice(0, NUPKG_LIMITS.tagsMax),
    categories: [],
    capabilities: [],
    dependencies,
  }
}

/** A character has at most three bytes for each of its units. */
function shortened(text: string, bytesMax: number): string {
  return text.slice(0, bytesMax / 3).toWellFormed()
}
