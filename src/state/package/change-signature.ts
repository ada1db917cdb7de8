import type { ChangeCommand, OwnerCommand } from '../../model/command.js'
import type { ClusterId } from '../../model/node-id.js'
import { OpensslVerifier } from '../../trust/openssl-verifier.js'
import { keyIdOf } from '../../trust/public-key.js'
import { changeForm, ownerChangeForm } from '../../trust/signed-form.js'
import type { ApplyContext } from '../apply-context.js'
import { type RefusedResult, refused } from '../command-result.js'

/** The first cluster version in which apply verifies every change of a version or of owners, also in an unclaimed registry. */
const VERIFIED_CHANGES_CLUSTER_VERSION = 5

/** All verifiers give the same verdict, so members may use different ones. */
const verifier = new OpensslVerifier()

type SignedCommand = ChangeCommand | OwnerCommand

/**
 * Verifies the signature of a yank, an unyank, a deprecation or a change of owners. Each member does this itself, so that no member can
 * forge one. Below cluster version 5, apply verifies only changes of owners, and only if the registry has an admin.
 */
export function checkChangeSignature(
  context: ApplyContext,
  command: SignedCommand,
): RefusedResult | undefined {
  const { access, configuration, clusterVersion } = context
  // Every log begins with its configuration.
  if (configuration === undefined) return undefined
  const verifiesAll = clusterVersion >= VERIFIED_CHANGES_CLUSTER_VERSION
  const mustVerify = verifiesAll || ('scope' in command && access !== undefined)
  if (!mustVerify) return undefined
  if (verifiesAll && hasUnsignedField(command)) return invalidSignature(command)
  const { keyId, publicKey } = command.verifiedKey
  if (keyIdOf(publicKey) !== keyId) return invalidSignature(command)
  const form = signedFormOf(command, configuration.clusterId)
  return verifier.verify(publicKey, form, command.signature) ? undefined : invalidSignature(command)
}

/** Whether apply would store something that the signed form leaves out: the text of an unyank, or a wrong id for a new owner's key. */
function hasUnsignedField(command: SignedCommand): boolean {
  if ('id' in command) return command.type === 'unyank' && command.text !== undefined
  const { keyId, publicKey } = command.owner
  return publicKey !== undefined && keyIdOf(publicKey) !== keyId
}

function signedFormOf(command: SignedCommand, clusterId: ClusterId): Uint8Array {
  if ('id' in command) return changeForm({ ...command, action: command.type, clusterId })
  const { keyId, publicKey } = command.owner
  const owner = publicKey === undefined ? { keyId } : { publicKey }
  return ownerChangeForm({ ...command, action: command.type, owner, clusterId })
}

/** The refusal is stored and hashed, so its texts never change. */
function invalidSignature({ verifiedKey }: SignedCommand): RefusedResult {
  return refused({
    reason: 'SIGNATURE_INVALID',
    field: 'signature',
    message: `the signature is not valid under key ${verifiedKey.keyId}`,
    help: 'sign the change form described in proto/test-vectors/README.md',
  })
}
