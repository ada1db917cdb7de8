// A push has no file name. Only its content says whether it is a package or a symbol package.
import { FILE_READERS } from '../../../archive/file-formats.js'
import type { PublishReceipt } from '../../../client/marketplace-client.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { ReceivedFile } from '../../../gateway/files/receive-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { storedFileOf } from '../../../gateway/package-file.js'
import type { VersionAnswer } from '../../../interface/registry.js'
import { hasReason, undefinedOn } from '../../../model/error.js'
import { packageKey } from '../../../model/package-id.js'
import type { InspectedNupkg } from '../archive/nupkg.js'
import { LEGACY_SYMBOLS, NUPKG } from '../model/nuget-format.js'

export interface PushResult {
  readonly created: boolean
  readonly warnings: readonly string[]
}

/** Adds a file to the version that it names. @throws every error of `addFile` */
export async function addPushedFile(
  parts: GatewayParts,
  caller: GatewayCaller,
  file: ReceivedFile,
): Promise<PushResult> {
  const inspected = await parts.readContent(caller, FILE_READERS.readNupkg, file)
  const findVersion = () =>
    caller.client.get(inspected.metadata.id).catch(undefinedOn('PACKAGE_NOT_FOUND', 'VERSION_NOT_FOUND'))
  if (inspected.ending !== NUPKG) return addSymbols(file, inspected, await findVersion())
  try {
    return resultOf(await file.addTo(inspected, inspected))
  } catch (error) {
    if (!hasReason(error, 'VERSION_EXISTS') || !inspected.hasPdbs) throw error
    const stored = await findVersion().catch(undefinedOn('PURGED', 'VERSION_DISTRUSTED'))
    if (stored === undefined || !(await onlyAddsSymbols(parts, caller, file, stored))) throw error
    const name = inspected.name.slice(0, -NUPKG.length) + LEGACY_SYMBOLS
    const symbols = await parts.readContent(caller, FILE_READERS.readNupkg, file, name)
    // Until the cluster can store symbols, `--skip-duplicate` must pass over the file.
    const added = await addSymbols(file, symbols, stored).catch(undefinedOn('MEMBERS_OUTDATED'))
    if (added === undefined) throw error
    return added
  }
}

/** Rules for publishes evaluate each file. So a symbol package comes with the metadata of its package. A node refuses it if there is none. */
async function addSymbols(
  file: ReceivedFile,
  symbols: InspectedNupkg,
  stored: VersionAnswer | undefined,
): Promise<PushResult> {
  const version = stored === undefined ? symbols : { metadata: stored.version.metadata, readme: undefined }
  const { created } = await file.addTo(version, symbols)
  return { created, warnings: symbols.warning === undefined ? [] : [symbols.warning] }
}

/** Whether a file has the assemblies of a stored package, and PDBs or sources that this lacks. Any other file is a second package. */
async function onlyAddsSymbols(
  parts: GatewayParts,
  caller: GatewayCaller,
  file: ReceivedFile,
  { files: [first] = [] }: VersionAnswer,
): Promise<boolean> {
  if (first === undefined) return false
  // The bytes must stay out of the shared cache if their scope is restricted.
  const archive = { sha256: first.sha256, sizeBytes: first.sizeBytes, restricted: true } as const
  const stored = await parts.readContent(caller, FILE_READERS.outlineOf, storedFileOf(parts, caller, archive))
  const pushed = await parts.readContent(caller, FILE_READERS.outlineOf, file)
  const hasMore = !stored.hasPdbs || (pushed.hasSources && !stored.hasSources)
  return hasMore && pushed.assemblies === stored.assemblies
}

function resultOf({ created, resembles }: PublishReceipt): PushResult {
  const warnings = resembles
    .slice(0, 1)
    .map((each) => `the id is easily confused with ${packageKey(each)}, a popular package of another owner`)
  return { created, warnings }
}
