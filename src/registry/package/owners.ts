import type { OwnersAnswer, OwnersReceipt } from '../../interface/registry.js'
import { assert } from '../../model/assert.js'
import type { OwnerCommand } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import { isRepository } from '../../model/image-name.js'
import type { OwnerScope } from '../../model/owner-scope.js'
import { isPrefixScope } from '../../model/prefix-scope.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { SignedOwnerChange } from '../../model/signed-write.js'
import { stateCorrupt } from '../../state/stored-value.js'
import { keyIdOf, requirePublicKey } from '../../trust/public-key.js'
import { verifyOwnerChange } from '../../trust/signature-check.js'
import { proposeFor } from '../access/caller-protocol.js'
import { Names } from '../access/names.js'
import { changeRefusal } from '../access/signing-time.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { findRepository } from '../image/list-images.js'
import { openView } from '../read-view.js'
import { checkTime, requireRequestId } from './change.js'
import { requirePackage } from './lookup.js'

export type { SignedOwnerChange } from '../../model/signed-write.js'

/**
 * Changes the owners of a package or a namespace. Idempotent.
 * @throws INVALID_ARGUMENT, LIMIT_EXCEEDED, SIGNATURE_MISSING, SIGNATURE_INVALID, SIGNATURE_STALE,
 *   NOT_OWNER, LAST_OWNER, PACKAGE_NOT_FOUND, NOT_PROPOSED, OUTCOME_UNKNOWN
 */
export async function changeOwners(
  context: Pick<RegistryContext, 'state' | 'verifier'>,
  request: SignedOwnerChange,
  options: CallOptions = {},
): Promise<Unstamped<OwnersReceipt>> {
  const { action, scope, owner, signedAtMs, signature } = request
  if (isPrefixScope(scope.namespace))
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'scope',
      message: `no key can own the prefix ${scope.namespace}`,
      help: `give an account the role instead: ggen-market access grant NAME owner '${scope.namespace}'`,
    })
  const requestId = requireRequestId(request.requestId)
  checkTime(signedAtMs)
  if ('publicKey' in owner) requirePublicKey(owner.publicKey, 'owner_public_key')
  const { clusterId } = context.state
  const verifiedKey = verifyOwnerChange(
    { action, scope, owner, clusterId, requestId, signedAtMs },
    signature,
    request.publicKey,
    context.verifier,
  )
  assert(signature !== undefined, 'a verified change has a signature')
  const command: OwnerCommand = {
    type: action,
    requestId,
    scope,
    owner:
      'keyId' in owner
        ? { keyId: owner.keyId }
        : { keyId: keyIdOf(owner.publicKey), publicKey: owner.publicKey },
    signedAtMs,
    verifiedKey,
    signature: signature.value,
  }
  const { result } = await proposeFor(context.state, command, options)
  if (result.type === 'refused') throw changeRefusal(result, signedAtMs)
  assert(result.type === 'ownersChanged', () => `${action} had the unexpected result ${result.type}`)
  return { index: result.index, changed: result.changed }
}

/**
 * Returns who owns a package or a namespace, by key and by role. No key owns what was published with a role only.
 * @throws PACKAGE_NOT_FOUND
 */
export async function listOwners(
  context: RegistryContext,
  scope: OwnerScope,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<Unstamped<OwnersAnswer>> {
  await using view = await openView(context, demand, options)
  const ownership =
    scope.name === undefined
      ? view.owners.ofNamespace(scope.namespace)
      : (view.owners.of(
          (isRepository(scope) ? findRepository(view, scope) : requirePackage(view, scope)).ref,
        ) ?? { keyIds: [], scope })
  const names = new Names(view)
  const roleOwners = view.visibility.sees(scope) ? await names.roleOwnersOf(context, scope) : []
  if (ownership === undefined && roleOwners.every((each) => each.scope === '*')) throw nobody(scope)
  const owners = (ownership?.keyIds ?? []).map((keyId) => {
    const key = view.key(keyId)
    if (key === undefined) throw stateCorrupt(`the key ${keyId} of an owner is missing`)
    const account = names.accountOf(keyId)
    return { keyId, publicKey: key.publicKey, ...(account && { account }) }
  })
  return {
    index: view.appliedIndex,
    owners,
    ...(roleOwners.length > 0 && { roleOwners }),
    scope: ownership?.scope ?? scope,
  }
}

function nobody(scope: OwnerScope): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'scope',
    message: `nobody has published into namespace ${scope.namespace}`,
    help: 'check the name. The first publish into a namespace makes its signers the owners',
  })
}
