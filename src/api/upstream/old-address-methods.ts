import { isAtOrBelow, type OldAddress } from '../../model/old-address.js'
import type { RegistryContext } from '../../registry/context.js'
import { openView } from '../../registry/read-view.js'
import { usersOf } from '../../registry/upstream/old-address-users.js'
import type { UpstreamServiceHandlers } from '../../rpc/gen/ggen/marketplace/v1/UpstreamService.js'
import type { Sent } from '../../wire/message.js'
import { readDemandFromMessage } from '../../wire/request-options.js'
import { type ApiContext, unary } from '../call.js'

export function oldAddressMethods(
  registry: RegistryContext,
  api: ApiContext,
): Pick<UpstreamServiceHandlers, 'FindOldAddress' | 'ListOldAddresses'> {
  const { historyId } = registry.state
  return {
    FindOldAddress: unary(api, 'FindOldAddress', async (request, options) => {
      await using view = await openView(registry, readDemandFromMessage(request), options)
      const found = view.upstreams.oldAddresses.find(({ path }) => isAtOrBelow(request.path, path))
      return found === undefined ? {} : { address: toMessage(found) }
    }),
    ListOldAddresses: unary(api, 'ListOldAddresses', async (_, options) => {
      await using view = await openView(registry, {}, options)
      const addresses = view.upstreams.oldAddresses.map((each) => ({
        ...toMessage(each),
        users: usersOf(view, each.path),
      }))
      return { index: view.appliedIndex, historyId, addresses }
    }),
  }
}

function toMessage({ path, format, folder, needsLogin }: OldAddress): Sent<'OldAddress'> {
  return { path, format, folder, needsLogin }
}
