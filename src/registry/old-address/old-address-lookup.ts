import { isRestricted } from '../../access/authority.js'
import { MarketplaceError } from '../../model/error.js'
import type { OldAddress } from '../../model/old-address.js'
import type { Namespace } from '../../model/package-id.js'
import { toNamespaceOrPrefix } from '../../model/prefix-scope.js'
import type { StateView } from '../../state/state-view.js'
import type { Principal } from '../context.js'

/** Returns an address without its folder, unless the caller can read something in that. */
export function forCaller(address: OldAddress, view: StateView, caller: Principal | undefined): OldAddress {
  if (address.folder === '') return address
  const isPrivate = view.accessFacts().book.settings?.mode === 'private'
  const readsRegistry = !isPrivate || caller?.known?.reads === true
  const readsFolder = readsRegistry && view.visibility.seesPartOf(scopeOf(address.folder))
  return readsFolder ? address : { ...address, folder: '' }
}

/**
 * A gateway of 0.2.0 does not say at which address a publish has arrived. So it gets an address with limited readers only if all that can be
 * published there lands in a restricted folder. It always asks anonymously, and cannot route without the folder.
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
