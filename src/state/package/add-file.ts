import type { AccessContext } from '../../access/access-store.js'
import type { RegisterCommand } from '../../model/command.js'
import type { PackageVersion } from '../../model/metadata.js'
import { formatPackageId } from '../../model/package-id.js'
import type { AddedFile } from '../../model/release-file.js'
import { checkSignerCount } from '../access/signer-check.js'
import type { ApplyContext } from '../apply-context.js'
import { checkHolders } from '../blob/holders.js'
import { checkNotCollected } from '../blob/shared-garbage.js'
import { appendChanges } from '../change-feed.js'
import { type CommandResult, refused } from '../command-result.js'
import { checkQuota, countBytes } from '../policy/quota.js'
import { checkRulesIndex } from '../policy/rules-index.js'
import { checkNotTakenDown } from '../takedown/takedowns.js'
import { DistrustedVersions } from './distrusted-versions.js'
import { checkFile, readFiles, storeFile } from './files.js'
import { keepKey, type Ownership } from './ownership.js'
import { changedNow, type PackageRecord, writePackage } from './packages.js'

/**
 * Adds a file to a version that exists, for signers who may publish it. The version keeps the metadata of its first file. The same file
 * again succeeds and changes nothing. Otherwise the checks are those of a new version.
 */
export function addFile(
  context: ApplyContext,
  command: RegisterCommand & { readonly file: AddedFile },
  found: {
    record: PackageRecord
    version: PackageVersion
    ownership: Ownership | undefined
    facts: AccessContext
  },
): CommandResult {
  const { writer, counters, index } = context
  const { file, verifiedKeys, leaseEndMs } = command
  const { id } = found.version.metadata
  const files = readFiles(writer, id)
  const known = files.find(({ identity, sha256 }) => identity === file.identity && sha256 === file.sha256)
  // Readers would not see the file, so success would mislead.
  const distrusted = new DistrustedVersions(writer)
  if (distrusted.has(id, found.version.publishedAtMs) || (known && distrusted.hasFile(known)))
    return refused({
      reason: 'VERSION_EXISTS',
      field: 'file',
      message: `${known?.name ?? formatPackageId(id)} already exists, and only a stolen key signed it`,
      help: 'publish a higher version',
    })
  if (known !== undefined)
    return { type: 'registered', created: false, id, index: known.addedIndex, publishedAtMs: known.addedAtMs }
  const refusal =
    checkFile(id, files, file) ??
    checkNotTakenDown(context, id, [file.sha256], leaseEndMs) ??
    checkRulesIndex(context, command) ??
    checkSignerCount(writer, found.facts, id, verifiedKeys, found.ownership) ??
    checkHolders(context, command) ??
    checkNotCollected(context, [file.sha256], leaseEndMs) ??
    checkQuota(writer, id, file.sizeBytes, 0)
  if (refusal !== undefined) return refusal
  storeFile(context, id, files, command)
  writePackage(writer, changedNow(context, found.record))
  for (const key of verifiedKeys) keepKey(writer, key, { index, logTimeMs: counters.logTimeMs })
  countBytes(writer, id, file.sizeBytes)
  appendChanges(context, [{ kind: 'fileAdded', id }], [file.sha256])
  return { type: 'registered', created: true, id, index, publishedAtMs: counters.logTimeMs }
}
