import type { OwnersReceipt } from '../../interface/registry.js'
import { newRequestId } from '../../model/request-id.js'
import type { SignedOwnerChange } from '../../model/signed-write.js'
import { signatureToMessage, toBuffer } from '../../wire/metadata-message.js'
import { ownerScopeToMessage } from '../../wire/owner-message.js'
import { requestIdToMessage } from '../../wire/request-options.js'
import type { RpcClient } from '../transport/rpc-client.js'

/** Sends a signed change of owners. It takes effect once, even if it is retried. */
export async function changeOwners(caller: RpcClient, change: SignedOwnerChange): Promise<OwnersReceipt> {
  const { action, owner, scope, signedAtMs, signature, publicKey } = change
  const requestId = change.requestId ?? newRequestId(caller.random)
  const shared = {
    scope: ownerScopeToMessage(scope),
    signedAtMs,
    signature: signature === undefined ? null : signatureToMessage(signature),
    publicKey: toBuffer(publicKey),
    requestId: requestIdToMessage(requestId),
  }
  const answer = await ('keyId' in owner
    ? caller.write('registry', 'removeOwner', { ...shared, ownerKeyId: owner.keyId })
    : caller.write('registry', action === 'addOwner' ? 'addOwner' : 'transferOwnership', {
        ...shared,
        ownerPublicKey: toBuffer(owner.publicKey),
      }))
  return { changed: answer.changed, index: answer.index, historyId: answer.historyId }
}
