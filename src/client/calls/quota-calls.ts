import type { ListOptions, Page, Reflected } from '../../interface/answer.js'
import type { Quota } from '../../model/command.js'
import { fileFormatOf } from '../../model/name-prefix.js'
import { formatQuotaScope, parseQuotaScope, type QuotaScope } from '../../model/quota-scope.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { newRequestId } from '../../model/request-id.js'
import { type Received, required } from '../../wire/message.js'
import { requestIdToMessage } from '../../wire/request-options.js'
import type { RpcClient } from '../transport/rpc-client.js'
import type { AccessCalls } from './access-calls.js'
import { explainedByVersion, isTooNew } from './outdated-members.js'
import { listToMessage, pageOf } from './paging.js'

/** Usage and quota of a namespace. An absent bound means no limit. */
export interface NamespaceQuota extends Quota {
  /** Undefined stands for all packages without a namespace. */
  readonly namespace: QuotaScope
  /** Total size of all versions. Content shared by several versions counts for each of them. */
  readonly bytes: number
  readonly versions: number
}

/** Quotas of the namespaces of a cluster. Available as `client.quotas`. */
export class QuotaCalls {
  constructor(
    private readonly cluster: () => Promise<RpcClient>,
    private readonly access: AccessCalls,
  ) {}

  /**
   * Sets both bounds of a namespace. An absent bound means no limit. Existing packages stay, even above the quota.
   * Once the registry has an admin, only an admin can do this.
   * @throws MEMBERS_OUTDATED if a member runs a release without quotas; NOT_ALLOWED
   */
  async set(
    namespace: QuotaScope,
    quota: Quota,
  ): Promise<Reflected & { readonly changed: boolean; readonly quota: NamespaceQuota }> {
    const caller = await this.cluster()
    const { signer } = caller
    if (signer !== undefined && (await this.access.whoAmI()).claimed) {
      const { changed, index } = await this.access.change(signer, { action: 'setQuota', namespace, quota })
      return { changed, ...(await this.of(namespace, { minIndex: index })) }
    }
    const request = {
      namespace: formatQuotaScope(namespace),
      ...quota,
      requestId: requestIdToMessage(newRequestId(caller.random)),
    }
    const answer = await caller.write('cluster', 'setQuota', request).catch(this.#explain(namespace))
    const { changed, index, historyId } = answer
    return { changed, quota: quotaFromMessage(required(answer.quota, 'quota')), index, historyId }
  }

  /** Returns the quota of one namespace, even if the namespace is empty. */
  async of(
    namespace: QuotaScope,
    demand?: ReadDemand,
  ): Promise<Reflected & { readonly quota: NamespaceQuota }> {
    const { entries, index, historyId } = await this.#list(formatQuotaScope(namespace), demand).catch(
      this.#explain(namespace),
    )
    return { quota: required(entries[0], 'quotas'), index, historyId }
  }

  /** A member of an earlier release calls a prefix an invalid name. */
  #explain(namespace: QuotaScope): (error: unknown) => Promise<never> {
    return async (error) => {
      const isOutdated = isTooNew(error, { action: 'setQuota', namespace, quota: {} })
      throw isOutdated
        ? await explainedByVersion(await this.cluster(), error, fileFormatOf(namespace)?.sinceClusterVersion)
        : error
    }
  }

  /** Lists all namespaces that have packages or a quota, by name. The packages without a namespace come first. */
  list(options: ListOptions = {}): Promise<Page<NamespaceQuota>> {
    return this.#list('', options)
  }

  async #list(namespace: string, options: ListOptions = {}): Promise<Page<NamespaceQuota>> {
    const request = { namespace, ...listToMessage(options) }
    const answer = await (await this.cluster()).read('cluster', 'listQuotas', request)
    return pageOf(answer, answer.quotas.map(quotaFromMessage))
  }
}

function quotaFromMessage(message: Received<'NamespaceQuota'>): NamespaceQuota {
  const { namespace, bytes, versions, _bytesMax, bytesMax, _versionsMax, versionsMax } = message
  return {
    namespace: parseQuotaScope(namespace),
    bytes,
    versions,
    ...(_bytesMax && { bytesMax }),
    ...(_versionsMax && { versionsMax }),
  }
}
