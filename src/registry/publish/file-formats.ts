import type { StoredFile } from '../../archive/stored-file.js'
import { checkImportPaths } from '../../formats/go/registry/import-paths.js'
import { checkPluginPrefix } from '../../formats/maven/registry/prefix-claim.js'
import { checkSymbolPackage } from '../../formats/nuget/registry/symbol-packages.js'
import type { VerifiedKey } from '../../model/command.js'
import { managerOf, type PackageManager } from '../../model/format.js'
import type { PackageId } from '../../model/package-id.js'
import type { FileHead } from '../../model/release-file.js'
import type { RegistryContext } from '../context.js'

/** A valid file, from signers who may publish its package. */
export interface NewFile {
  readonly id: PackageId
  readonly head: FileHead
  readonly content: StoredFile
  /** The account that has sent it, for the pool that reads content. */
  readonly sender: string
  readonly signers: readonly VerifiedKey[]
  /** By the clock of this node. */
  readonly receivedMs: number
  /** Whether an import brings it from another registry. */
  readonly isImported: boolean
}

/** The formats in which a build can get a file without naming its package. */
const CLAIM_CHECKS: Readonly<Partial<Record<PackageManager, typeof checkClaims>>> = {
  go: checkImportPaths,
  maven: checkPluginPrefix,
  nuget: checkSymbolPackage,
}

/** Refuses a file that builds would take in place of a package of somebody else. @throws NAME_TAKEN, UPSTREAM_FAILED */
export async function checkClaims(context: RegistryContext, file: NewFile): Promise<void> {
  await CLAIM_CHECKS[managerOf(file.id)]?.(context, file)
}
