import type { StoredFile } from '../../../archive/stored-file.js'
import { XmlProblem } from '../../../archive/xml-tree.js'
import { ZipArchive, ZipDamage, type ZipEntry } from '../../../archive/zip-file.js'
import { MarketplaceError } from '../../../model/error.js'
import { quietly } from '../../../model/quietly.js'
import { quoted } from '../../../model/quoted.js'

const MIB = 1024 * 1024

export const NUPKG_LIMITS = {
  /** Of the `.nuspec`. A larger readme or license is not read. */
  textBytesMax: 1 * MIB,
  /** The size of the directory of the zip. */
  listBytesMax: 32 * MIB,
  /** Dependencies and tags beyond these are not shown. */
  dependenciesMax: 800,
  tagsMax: 64,
  /** The symbol server leaves out a larger PDB, and those of a package that follow so many, or so many bytes. */
  pdbBytesMax: 64 * MIB,
  pdbsMax: 500,
  allPdbsBytesMax: 256 * MIB,
} as const

/** Names in a package are written as in an address. */
export function pathOf(name: string): string {
  return quietly(() => decodeURIComponent(name)) ?? name
}

/** @throws ARCHIVE_INVALID */
export async function withZip<T>(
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

export async function unpacked(
  zip: ZipArchive,
  entry: ZipEntry,
  bytesMax: number = NUPKG_LIMITS.textBytesMax,
): Promise<Uint8Array> {
  const found = await zip.unpack(entry, bytesMax)
  if ('problem' in found) throw invalid(`${quoted(entry.name)} cannot be read: ${found.problem}`)
  return found.bytes
}

export function invalid(why: string, help = 'make it again with `dotnet pack`'): MarketplaceError {
  return new MarketplaceError({
    reason: 'ARCHIVE_INVALID',
    field: 'file',
    message: `the package is refused: ${why}`,
    help,
  })
}
