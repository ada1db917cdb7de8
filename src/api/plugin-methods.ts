import type { Namespace } from '../model/package-id.js'
import type { RegistryContext } from '../registry/context.js'
import { tryPlugin } from '../registry/policy/try-plugin.js'
import { openView } from '../registry/read-view.js'
import type { PolicyServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/PolicyService.js'
import { packageIdFromMessage, packageIdToMessage } from '../wire/package-id-message.js'
import { readDemandFromMessage } from '../wire/request-options.js'
import { type ApiContext, cancellable, unary } from './call.js'

/** The methods of PolicyService about plugins. */
export function pluginMethods(
  registry: RegistryContext,
  api: ApiContext,
): Pick<PolicyServiceHandlers, 'ListPlugins' | 'TryPlugin'> {
  const { historyId } = registry.state
  return {
    ListPlugins: unary(api, 'ListPlugins', async (request, options) => {
      await using view = await openView(registry, readDemandFromMessage(request), options)
      const { visibility } = view
      const sees = (namespace: string) => visibility.seesPartOf(namespace as Namespace)
      const visible = view.policies.plugins.filter(
        (each) =>
          visibility.sees(each.package) && (each.namespaces.length === 0 || each.namespaces.some(sees)),
      )
      const plugins = visible.map(({ plugin, settings, onFailure, ...rest }) => ({
        name: plugin,
        package: packageIdToMessage(rest.package),
        packageSha256: rest.packageSha256,
        wasmSha256: rest.wasmSha256,
        hooks: [...rest.hooks],
        settings: Object.entries(settings).map(([name, value]) => ({ name, value })),
        namespaces: rest.namespaces.filter(sees),
        allowOnFailure: onFailure === 'allow',
      }))
      return { index: view.appliedIndex, historyId, plugins }
    }),
    TryPlugin: cancellable(api, 'TryPlugin', async (request, options) => {
      const trial = {
        package: packageIdFromMessage(request.package, 'package'),
        settings: Object.fromEntries(request.settings.map(({ name, value }) => [name, value])),
        version: request.version === null ? undefined : packageIdFromMessage(request.version, 'version'),
      }
      const { refusal, score, hooks, ...tried } = await tryPlugin(
        registry,
        trial,
        readDemandFromMessage(request),
        options,
      )
      return {
        ...tried,
        historyId,
        hooks: [...hooks],
        refusal: refusal?.message ?? '',
        help: refusal?.help ?? '',
        ...(score !== undefined && { score: score.score }),
      }
    }),
  }
}
