// A symbol package has the id and the version of its package. It is a further file of that version, and never its first: gateways of all
// releases serve the first file as the package.
import { FILE_READERS } from '../../../archive/file-formats.js'
import type { StoredFile } from '../../../archive/stored-file.js'
import { MarketplaceError } from '../../../model/error.js'
import type { ReleaseFile } from '../../../model/release-file.js'
import type { RegistryContext } from '../../../registry/context.js'
import type { NewFile } from '../../../registry/publish/file-formats.js'
import { storedFileOf } from '../../../registry/upstream/cached-contents.js'
import { endingOf, LEGACY_SYMBOLS, NUGET, NUPKG } from '../model/nuget-format.js'
import { SYMBOLS_CLUSTER_VERSION } from '../model/symbol-keys.js'

const PUSH_FIRST =
  'push the package first. A shell does that for `dotnet nuget push out/*.nupkg`, without quotes'

/** Refuses a symbol package that comes before its package, or is of another build. @throws INVALID_ARGUMENT, MANIFEST_MISMATCH, MEMBERS_OUTDATED */
export async function checkSymbolPackage(context: RegistryContext, file: NewFile): Promise<void> {
  const { id, head } = file
  const outlineOf = (content: StoredFile) => context.content.run(file.sender, FILE_READERS.outlineOf, content)
  const ending = endingOf(head.name, NUGET.nativeName(id), id.version)
  if (ending === NUPKG) {
    // An import brings what the other feed serves as the package, and lock files have the hash of that.
    if (file.isImported || !(await outlineOf(file.content)).hasSources) return
    // If the version exists, apply takes only the same file again.
    if ((await packageOf(context, file)) !== undefined) return
    throw tooEarly(
      `${head.name} has PDBs and the folder src, so it is a symbol package, and its package is missing`,
      `${PUSH_FIRST}. If this is the package, move its sources to another folder`,
    )
  }

  const stored = await packageOf(context, file)
  if (stored === undefined) throw tooEarly(`${head.name} has symbols, and its package is missing`, PUSH_FIRST)
  checkClusterVersion(context.state.applied.clusterVersion)
  if (ending !== LEGACY_SYMBOLS) return
  const own = await outlineOf(file.content)
  const other = await outlineOf(storedFileOf(context.blobs, stored))
  if (own.assemblies === other.assemblies) return
  throw new MarketplaceError({
    reason: 'MANIFEST_MISMATCH',
    field: 'file',
    message: `${head.name} has other assemblies than ${stored.name}`,
    help: 'publish a higher version, with the package and the symbols of one build',
  })
}

/** A version never loses its first file, so the answer stays true. Apply refuses files for a version that was removed. */
async function packageOf({ state }: RegistryContext, { id }: NewFile): Promise<ReleaseFile | undefined> {
  await using view = await state.view()
  return view.files(id)[0]
}

function checkClusterVersion(clusterVersion: number): void {
  if (clusterVersion >= SYMBOLS_CLUSTER_VERSION) return
  throw new MarketplaceError({
    reason: 'MEMBERS_OUTDATED',
    message: `symbol packages need cluster version ${SYMBOLS_CLUSTER_VERSION}, and the cluster has ${clusterVersion}`,
    help: 'push them after all members are upgraded, or add --no-symbols',
  })
}

function tooEarly(message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field: 'file', message, help })
}
