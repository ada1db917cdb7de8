import type { AccessChange } from '../src/access/access-change.js'
import { formatAccessScope, isWholeRegistry } from '../src/access/access-scope.js'

/** Says what a change to access did, as in `ada made bob a publisher in acme/`. Everything but its subject. */
export function changeInWords(change: AccessChange): string {
  switch (change.action) {
    case 'claimRegistry':
      return `claimed the registry as ${change.name}`
    case 'addAccount':
      return `added the ${change.kind} ${change.name}`
    case 'addKey':
      return `added a key to ${change.name}`
    case 'createToken':
      return `made a token for ${change.name}, which can ${change.role === 'reader' ? 'read' : `publish in ${placeOf(change.scope)}`}`
    case 'grantRole':
      return `made ${change.name} ${change.role === 'owner' || change.role === 'admin' ? 'an' : 'a'} ${change.role} of ${placeOf(change.scope)}`
    case 'withdrawRole':
      return `revoked the role of ${change.name} in ${placeOf(change.scope)}`
    case 'revokeKey':
      return `revoked the key ${change.keyId}`
    case 'endAccount':
      return `deleted the account ${change.name}`
    default:
      return change.action
  }
}

function placeOf(scope: Parameters<typeof formatAccessScope>[0]): string {
  return isWholeRegistry(scope) ? 'the whole registry' : formatAccessScope(scope)
}
