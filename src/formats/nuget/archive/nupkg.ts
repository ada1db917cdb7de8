import { licenseInTexts } from '../../../archive/license-text.js'
import { readmeFields } from '../../../archive/readme.js'
import type { InspectedFile, StoredFile } from '../../../archive/stored-file.js'
import { XmlProblem } from '../../../archive/xml-tree.js'
import { ZipArchive, ZipDamage, type ZipEntry } from '../../../archive/zip-file.js'
import { MarketplaceError } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import type { Dependency, PackageMetadata } from '../../../model/metadata.js'
import { UNRESOLVABLE } from '../../../model/metadata-rules.js'
import { type PackageName, parsePackageRef } from '../../../model/package-id.js'
import { quietly } from '../../../model/quietly.js'
import { quoted } from '../../../model/quoted.js'
import { indexMetadataOf, requirementsOf } from '../model/catalog-entry.js'
import { isPackageId, NUGET, NUPKG } from '../model/nuget-format.js'
import { type Nuspec, readNuspec } from './nuspec.js'

const MIB = 1024 * 1024

export const NUPKG_LIMITS = {
  /** Of the `.nuspec`. A larger readme or license is not read. */
  textBytesMax: 1 * MIB,
  /** Of the directory of the zip. */
  listBytesMax: 32 * MIB,
  /** Dependencies and tags beyond these are not shown. */
  dependenciesMax: 800,
  tagsMax: 64,
} as const

/** The kinds of versions, by the type of their package. All others are libraries. */
const KINDS: ReadonlyMap<string, string> = new Map([
  ['dotnettool', 'tool'],
  ['template', 'template'],
])

/** A package, with the name that its file gets here. */
export interface InspectedNupkg extends InspectedFile {
  readonly name: string
}

/** Reads and checks a package. @throws ARCHIVE_INVALID, INVALID_NAME, INVALID_VERSION */
export function readNupkg(file: StoredFile): Promise<InspectedNupkg> {
  return withZip(file, async (zip, entries) => {
    await zip.checkLayout(entries)
    const leaving = entries.find(({ name }) => /^[/\\]|^[a-z]:|(^|[/\\])\.\.([/\\]|$)/i.test(pathOf(name)))
    if (leaving !== undefined) throw invalid(`${quoted(leaving.name)} leads out of the package`)
    const nuspec = readNuspec(await unpacked(zip, nuspecAmong(entries)))
    if (nuspec.packageTypes.includes('symbolspackage'))
      throw invalid(
        'it has symbols, which this registry does not serve',
        'put them into the package itself: <DebugType>embedded</DebugType>',
      )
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
    return {
      name: `${nuspec.id}.${nuspec.version}${NUPKG}`,
      metadata: { ...metadataOf({ ...nuspec, license }), ...signed },
      readme,
      identity: 'nupkg',
      indexMetadata: indexMetadataOf(nuspec),
    }
  })
}

/** As {@link readNupkg}, for a file that has its name already. @throws also MANIFEST_MISMATCH */
export async function inspectNupkg(name: string, file: StoredFile): Promise<InspectedFile> {
  const inspected = await readNupkg(file)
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

/** Names in a package are written as in an address. */
function pathOf(name: string): string {
  return quietly(() => decodeURIComponent(name)) ?? name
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

async function withZip<T>(
  file: StoredFile,
  use: (zip: ZipArchive, entries: readonly ZipEntry[]) => Promise<T>,
): Promise<T> {
  try {
    await using zip = await ZipArchive.open(file, NUPKG_LIMITS.listBytesMax)
    return await use(zip, [...zip.entries()])
  } catch (cause) {
    if (cause instanceof XmlProblem) throw invalid(`its .nuspec ${cause.message}`)
    throw cause instanceof ZipDamage ? invalid(cause.message) : cause
  }
}

async function unpacked(zip: ZipArchive, entry: ZipEntry): Promise<Uint8Array> {
  const found = await zip.unpack(entry, NUPKG_LIMITS.textBytesMax)
  if ('problem' in found) throw invalid(`${quoted(entry.name)} cannot be read: ${found.problem}`)
  return found.bytes
}

function invalid(why: string, help = 'make it again with `dotnet pack`'): MarketplaceError {
  return new MarketplaceError({
    reason: 'ARCHIVE_INVALID',
    field: 'file',
    message: `the package is refused: ${why}`,
    help,
  })
}
