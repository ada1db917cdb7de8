// The PDBs in a symbol package: https://learn.microsoft.com/nuget/create-packages/symbol-packages-snupkg.
import { hash } from 'node:crypto'
import type { StoredFile } from '../../../archive/stored-file.js'
import type { ZipArchive, ZipEntry } from '../../../archive/zip-file.js'
import { LIMITS } from '../../../model/limit.js'
import { quoted } from '../../../model/quoted.js'
import { fileKeyOf } from '../model/symbol-keys.js'
import { NUPKG_LIMITS, pathOf, unpacked, withZip } from './package-zip.js'
import { signatureOf } from './pdb.js'

/** What tells a package from its symbol package of the older form. */
export interface Outline {
  /** A hash of the names and checksums of its assemblies. */
  readonly assemblies: string
  readonly hasPdbs: boolean
  /** Whether it has PDBs and sources, as `dotnet pack --include-source` writes them. */
  readonly hasSources: boolean
}

export function isPdb({ name }: ZipEntry): boolean {
  return /\.pdb$/i.test(name)
}

/** Unpacks nothing. @throws ARCHIVE_INVALID */
export function outlineOf(file: StoredFile): Promise<Outline> {
  return withZip(file, async (_, entries) => {
    const assemblies = entries
      .filter(({ name }) => /^(lib|ref|runtimes)\/.*\.(dll|exe|winmd)$/is.test(name))
      .map(({ name, crc }) => `${name} ${crc}`)
    const hasPdbs = entries.some(isPdb)
    return {
      assemblies: hash('sha256', assemblies.sort().join('\n')),
      hasPdbs,
      hasSources: hasPdbs && entries.some(({ name }) => /^src\/.*\.(cs|fs|vb)$/is.test(name)),
    }
  })
}

/**
 * Returns the keys of the PDBs that the symbol server may send. Anybody can copy the signature of another team's PDB into their own. So a PDB
 * counts only if its signature is the hash of its content, or if it has the name of the package, which only its publishers can use.
 * @throws ARCHIVE_INVALID
 */
export async function listSymbols(
  zip: ZipArchive,
  entries: readonly ZipEntry[],
  id: string,
): Promise<{ readonly fileKeys: readonly string[]; readonly warning: string | undefined }> {
  const readable = new Set(readablePdbs(entries))
  const fileKeys = new Set<string>()
  const leftOut: string[] = []
  for (const entry of entries.filter(isPdb)) {
    const leaveOut = (why: string) => leftOut.push(`${quoted(entry.name)}: ${why}`)
    if (!readable.has(entry)) {
      leaveOut('it is beyond the limits for PDBs')
      continue
    }
    const name = fileNameOf(entry)
    const found = signatureOf(await unpacked(zip, entry, NUPKG_LIMITS.pdbBytesMax))
    if (found === undefined) leaveOut('it is no PDB')
    else if (found.isVerified || name === `${id.toLowerCase()}.pdb`)
      fileKeys.add(fileKeyOf({ ...found, name }))
    else leaveOut('it has another name than the package, and is no portable PDB of a deterministic build')
  }
  const more = leftOut.length > 1 ? `. It leaves out ${leftOut.length} PDBs in all` : ''
  const warning = leftOut.length === 0 ? undefined : `the symbol server leaves out ${leftOut[0]}${more}`
  return { fileKeys: [...fileKeys], warning }
}

/** Returns the PDB with a key; undefined if the package has none. @throws ARCHIVE_INVALID */
export function pdbIn(file: StoredFile, fileKey: string): Promise<Uint8Array | undefined> {
  return withZip(file, async (zip, entries) => {
    for (const entry of readablePdbs(entries)) {
      const name = fileNameOf(entry)
      if (!fileKey.includes(`:${name}/`)) continue
      const bytes = await unpacked(zip, entry, NUPKG_LIMITS.pdbBytesMax)
      const found = signatureOf(bytes)
      if (found !== undefined && fileKeyOf({ ...found, name }) === fileKey) return bytes
    }
    return undefined
  })
}

/** Lists the PDBs that are within the limits. */
function readablePdbs(entries: readonly ZipEntry[]): ZipEntry[] {
  const { pdbBytesMax, pdbsMax, allPdbsBytesMax } = NUPKG_LIMITS
  const readable: ZipEntry[] = []
  let leftBytes: number = allPdbsBytesMax
  for (const entry of entries.filter(isPdb)) {
    if (readable.length === pdbsMax) break
    const sizeBytes = Math.max(entry.bytes, entry.packedBytes)
    if (sizeBytes > Math.min(pdbBytesMax, leftBytes)) continue
    if (Buffer.byteLength(fileNameOf(entry)) > LIMITS.fileNameLengthMax) continue
    leftBytes -= sizeBytes
    readable.push(entry)
  }
  return readable
}

function fileNameOf({ name }: ZipEntry): string {
  const path = pathOf(name).replaceAll('\\', '/')
  return path.slice(path.lastIndexOf('/') + 1).toLowerCase()
}
