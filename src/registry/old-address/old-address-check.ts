import { checkReadersKept } from '../../access/upstream/old-address-publish.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageRef } from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import type { CallOptions, RegistryContext } from '../context.js'

/** Checks a publish against the policies of the old address that it was sent to. Apply does not, so the view is up to date. @throws NOT_ALLOWED */
export async function checkOldAddress(
  { state }: Pick<RegistryContext, 'state'>,
  path: string,
  ref: PackageRef,
  { deadlineMs }: CallOptions,
): Promise<void> {
  await using view = await state.view({ deadlineMs })
  const address = view.upstreams.oldAddresses.find((each) => each.path === path)
  // A gateway may still have a removed address in its cache.
  if (address === undefined)
    throw new MarketplaceError({
      reason: 'NOT_ALLOWED',
      field: 'old_address',
      message: `${quoted(path)} is no old address`,
      help: 'an admin lists the old addresses with `ggen-market import addresses`',
    })
  checkReadersKept(view.accessFacts().book, { ...address, ...view.upstreams.policiesOf(path) }, ref)
}
