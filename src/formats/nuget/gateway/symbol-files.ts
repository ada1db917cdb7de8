// A symbol server: https://github.com/dotnet/symstore/blob/main/docs/specs/Simple_Symbol_Query_Protocol.md.
import { FILE_READERS } from '../../../archive/file-formats.js'
import type { Cached } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import { type Archive, storedFileOf } from '../../../gateway/package-file.js'
import type { PackageAnswer } from '../../../interface/registry.js'
import { undefinedOn } from '../../../model/error.js'
import type { PackageId } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import { type Ending, LEGACY_SYMBOLS, NUGET, SNUPKG } from '../model/nuget-format.js'
import { fileKeysAt } from '../model/symbol-keys.js'

/** About what the entry of one file occupies in a cache. */
const ENTRY_BYTES = 300

interface SymbolPackages extends Cached {
  /** By the version and the ending, in lower case. */
  readonly archives: ReadonlyMap<string, Archive>
}

async function symbolPackagesOf({ ref, versions, restricted }: PackageAnswer): Promise<SymbolPackages> {
  const archives = new Map<string, Archive>()
  const idLength = NUGET.nativeName(ref).length
  for (const { files = [] } of versions)
    for (const { name, sha256, sizeBytes } of files.slice(1))
      archives.set(name.slice(idLength + 1).toLowerCase(), { sha256, sizeBytes, restricted })
  return { archives, sizeBytes: archives.size * ENTRY_BYTES }
}

/** Returns undefined if the version has no such symbol package, or if the caller may not read it. */
export async function findSymbolPackage(
  { packages }: Pick<GatewayParts, 'packages'>,
  caller: GatewayCaller,
  { name, version }: PackageId,
  ending: Ending,
): Promise<Archive | undefined> {
  const found = await packages
    .find('nuget symbols', { name }, caller, symbolPackagesOf)
    .catch(undefinedOn('PACKAGE_NOT_FOUND'))
  const archive = found?.item.archives.get(`${version}${ending}`.toLowerCase())
  return archive && { ...archive, stale: found?.stale === true }
}

/** @param path such as `web.pdb/SIGNATURE/web.pdb` @throws PACKAGE_NOT_FOUND */
export async function findPdb(parts: GatewayParts, caller: GatewayCaller, path: string): Promise<Uint8Array> {
  const { index: minIndex, historyId } = parts.changes
  for (const fileKey of fileKeysAt(path)) {
    // All versions with a key have the same PDB, or the same publishers. So the first one will do.
    const query = { fileKey, pageSize: 1, consistency: 'stale', minIndex, historyId } as const
    const [found] = (await caller.client.registry.listPackages(undefined, query)).entries
    if (found === undefined || !NUGET.hasName(found.id)) continue
    for (const ending of [SNUPKG, LEGACY_SYMBOLS] as const) {
      const archive = await findSymbolPackage(parts, caller, found.id, ending)
      if (archive === undefined) continue
      const file = storedFileOf(parts, caller, archive)
      const pdb = await parts.readContent(caller, FILE_READERS.pdbIn, file, fileKey)
      if (pdb !== undefined) return pdb
    }
  }
  throw notFound(`no symbol package has ${quoted(path)}`, 'push the symbol package of that build')
}
