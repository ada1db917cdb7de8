import { assertNever } from '../model/assert.js'
import { toNamespaceOrPrefix } from '../model/prefix-scope.js'
import type { RegistryContext } from '../registry/context.js'
import { type WatchDemand, type WatchEvent, watch } from '../registry/watch/watch.js'
import type { RegistryServiceHandlers } from '../rpc/gen/ggen/marketplace/v1/RegistryService.js'
import { changeKindFromMessage, changeToMessage } from '../wire/change-message.js'
import { type Received, type Sent, textOrAbsent, toCount } from '../wire/message.js'
import { packageRefFromMessage } from '../wire/package-id-message.js'
import { versionSummaryToMessage } from '../wire/summary-message.js'
import { type ApiContext, serverStream } from './call.js'
import type { CallLimit } from './call-limit.js'

/** Approximate size of a message without its versions or changes. */
const MESSAGE_BYTES = 128
/** Approximate size of one version or change. */
const VERSION_BYTES = 256

/** Implements RegistryService.Watch. */
export function watchMethod(
  registry: RegistryContext,
  api: ApiContext,
  limit: CallLimit,
): RegistryServiceHandlers['Watch'] {
  const { historyId } = registry.state
  return serverStream(
    api,
    'Watch',
    async function* (request, options, _, gone) {
      for await (const event of watch(registry, demandOf(request), options, gone))
        yield { index: event.index, historyId, ...contentOf(event) } satisfies Sent<'WatchResponse'>
    },
    (message: Sent<'WatchResponse'>) =>
      MESSAGE_BYTES +
      VERSION_BYTES * (message.existing?.versions?.length ?? message.changes?.changes?.length ?? 0),
    limit,
  )
}

function demandOf(request: Received<'WatchRequest'>): WatchDemand {
  return {
    afterIndex: toCount(request.afterIndex, 'after_index'),
    historyId: textOrAbsent(request.historyId),
    includeExisting: request.includeExisting,
    namespaces: request.namespaces.map((each, at) => toNamespaceOrPrefix(each, `namespaces[${at}]`)),
    packages: request.packages.map((each, at) => packageRefFromMessage(each, `packages[${at}]`)),
    kinds: request.kinds.map((each, at) => changeKindFromMessage(each, `kinds[${at}]`)),
    progressMs: toCount(request.progressMs, 'progress_ms'),
  }
}

function contentOf(event: WatchEvent): Pick<Sent<'WatchResponse'>, 'existing' | 'changes' | 'progress'> {
  switch (event.type) {
    case 'existing':
      return { existing: { versions: event.versions.map(versionSummaryToMessage), complete: event.complete } }
    case 'changes':
      return { changes: { logTimeMs: event.logTimeMs, changes: event.records.map(changeToMessage) } }
    case 'progress':
      return { progress: {} }
    default:
      return assertNever(event, 'watch event')
  }
}
