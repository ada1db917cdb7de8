import { isRestricted } from '../../access/authority.js'
import { MarketplaceError } from '../../model/error.js'
import type { OldAddress } from '../../model/old-address.js'
import type { Namespace } from '../../model/package-id.js'
import { toNamespaceOrPrefix } from '../../model/prefix-scope.js'
import type { StateView } from '../../state/state-view.js'

/**
 * A gateway of 0.2.0 does not say at which address a publish has arrived. So it gets an address with limited readers only if all that can be
 * published there lands in a restricted folder.
 * @throws NOT_ALLOWED
 */
export function forOlderGateway(address: OldAddress, view: StateView): OldAddress {
  const { path, folder } = address
  const isLimited = view.upstreams.policiesOf(path).readers === 'limited'
  const hasRestrictedFolder =
    folder !== '' && isRestricted(view.accessFacts().book, { namespace: scopeOf(folder) })
  if (!isLimited || hasRestrictedFolder) return address
  throw new MarketplaceError({
    reason: 'NOT_ALLOWED',
    message: `${path} has limited readers, and this gateway is too old to protect what is published there`,
    help: 'an admin must upgrade the gateway to 0.3.0 or later',
  })
}

function scopeOf(folder: string): Namespace {
  return toNamespaceOrPrefix(`file:${folder}/*`, 'folder')
}
