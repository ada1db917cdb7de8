import { defined } from '../../model/assert.js'
import type { AccessCommand, SignedStatement, VerifiedKey } from '../../model/command.js'
import { isImageName } from '../../model/image-name.js'
import type { PackageVersion } from '../../model/metadata.js'
import type { PackageId, PackageRef } from '../../model/package-id.js'
import type { AddedFile } from '../../model/release-file.js'
import type { PackageChange } from '../../trust/package-change.js'
import { keyIdOf } from '../../trust/public-key.js'
import { fileForm, signedFormSha256 } from '../../trust/signed-form.js'
import { fileChangeText } from '../../trust/transparency/file-event.js'
import { type ImageEvent, imageEventText } from '../../trust/transparency/image-event.js'
import { proofOfSignature, type RegistryEvent } from '../../trust/transparency/registry-event.js'
import type { ApplyContext } from '../apply-context.js'
import { type AuditRecord, readAudit } from '../audit.js'
import { keys } from '../key-layout.js'
import { readPackage } from '../package/packages.js'
import { readShownVersion } from '../package/versions.js'
import type { SignedRule } from '../policy/policies.js'
import { bodyEncoder, type StateReader } from '../stored-value.js'

/** The first cluster version with a transparency tree. Every accepted change since then is a leaf of its own. */
export const TREE_CLUSTER_VERSION = 3

export function recordPublish(context: ApplyContext, version: PackageVersion): void {
  record(context, () => publishEvent(version))
}

/** The leaf of a first file follows that of its publish. A later file notes where its leaf is, as a publish does. */
export function recordAddedFile(
  context: ApplyContext,
  id: PackageId,
  file: AddedFile,
  signers: readonly VerifiedKey[],
): void {
  const { writer, index, tree } = context
  if (writer.get(keys.publishLeaf(index)) === undefined)
    writer.put(keys.publishLeaf(index), bodyEncoder().uint(tree.size).view())
  record(context, () => ({
    action: 'access',
    change: fileChangeText({ ...file, id }),
    index,
    logTimeMs: context.counters.logTimeMs,
    keyIds: signers.map(({ keyId }) => keyId),
    proofSha256: signedFormSha256(fileForm(id, file)),
  }))
}

/** @param signed the signature of the change, or of the rule that made it */
export function recordImageEvent(
  context: ApplyContext,
  event: ImageEvent,
  { keyId, proofSha256 }: Pick<SignedRule, 'keyId' | 'proofSha256'>,
): void {
  const { counters, index } = context
  const recorded = { index, logTimeMs: counters.logTimeMs, keyIds: [keyId], proofSha256 }
  record(context, () => ({ ...recorded, action: 'access', change: imageEventText(event) }))
}

/** Records the change of a version or of owners whose audit record was just written. */
export function recordSignedChange(context: ApplyContext): void {
  const { writer, counters, index } = context
  record(context, () => {
    const audit = defined(readAudit(writer, index), 'the audit record of this change')
    return signedChangeEvent(writer, index, audit, counters.logTimeMs)
  })
}

/** @param change the action that the signed text names */
export function recordAccessChange(
  context: ApplyContext,
  change: string,
  { statement }: AccessCommand,
): void {
  const { counters, index } = context
  const { publicKey, signature } = statement
  record(context, () => ({
    action: 'access',
    change,
    index,
    logTimeMs: counters.logTimeMs,
    keyIds: [keyIdOf(publicKey)],
    proofSha256: proofOfSignature(signature),
  }))
}

/** @param ref the package as the first publish spelled it */
export function recordPackageChange(
  context: ApplyContext,
  ref: PackageRef,
  change: PackageChange,
  { publicKey, signature }: SignedStatement,
): void {
  const { counters, index } = context
  record(context, () => {
    const recorded = {
      index,
      logTimeMs: counters.logTimeMs,
      keyIds: [keyIdOf(publicKey)],
      proofSha256: proofOfSignature(signature),
    }
    const { action } = change
    if (action === 'unpublish') return { ...recorded, action, id: { ...ref, version: change.id.version } }
    if (action === 'recordOrigin') return { ...recorded, action, package: ref }
    const version = action === 'setTag' ? change.id.version : undefined
    return { ...recorded, action, package: ref, tag: change.tag, version }
  })
}

/** Records that a retention rule has taken a version. The leaf that set the rule has the same proof. */
export function recordPurge(context: ApplyContext, id: PackageId, { keyId, proofSha256 }: SignedRule): void {
  const { counters, index } = context
  const recorded = { index, logTimeMs: counters.logTimeMs, keyIds: [keyId], proofSha256 }
  record(context, () => ({ ...recorded, action: 'purge', id }))
}

/** The publish of a version. It stays the same when the version is yanked or deprecated. */
export function publishEvent(version: PackageVersion): RegistryEvent {
  return {
    action: 'publish',
    id: version.metadata.id,
    index: version.publishedIndex,
    logTimeMs: version.publishedAtMs,
    keyIds: version.signatures.map(({ keyId }) => keyId),
    proofSha256: version.signedFormSha256,
  }
}

/**
 * A change of a version or of owners.
 * @param logTimeMs undefined if it is no longer known: the audit does not have it
 */
export function signedChangeEvent(
  reader: StateReader,
  index: number,
  audit: AuditRecord,
  logTimeMs: number | undefined,
): RegistryEvent {
  const { keyId, signature } = audit
  const recorded = { index, logTimeMs, keyIds: [keyId], proofSha256: proofOfSignature(signature) }
  if ('scope' in audit) {
    const { action, owner, scope } = audit
    // As the first publish spelled it, so that all events of a package have one name. A repository has one spelling.
    const spelled =
      scope.name === undefined || isImageName(scope.name) ? scope : readPackage(reader, scope)?.ref
    return { ...recorded, action, owner, scope: defined(spelled, 'a package whose owners changed') }
  }
  const { id } = defined(readShownVersion(reader, audit.id), 'a version that was changed').metadata
  const action = audit.action === 'deprecate' && !audit.text ? 'undeprecate' : audit.action
  return { ...recorded, action, id }
}

function record({ writer, clusterVersion, tree }: ApplyContext, event: () => RegistryEvent): void {
  if (clusterVersion >= TREE_CLUSTER_VERSION) tree.append(writer, [event()])
}
