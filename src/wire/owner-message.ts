import { MarketplaceError } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import type { OwnerScope } from '../model/owner-scope.js'
import { quoted } from '../model/quoted.js'
import type { Sent } from './message.js'

export function ownerScopeToMessage(scope: OwnerScope): Sent<'OwnerScope'> {
  return { namespace: scope.namespace ?? '', name: scope.name ?? '' }
}

/** @throws INVALID_ARGUMENT */
export function keyIdFromMessage(text: string, field: string): KeyId {
  if (/^[0-9a-f]{16}$/.test(text)) return text as KeyId
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${field} ${quoted(text)} is not a key id`,
    help: 'give 16 lower-case hex digits; ListOwners and `ggen-market owner list` show the key ids',
  })
}
