import { assert } from '../../model/assert.js'
import type { Quota, RequestId } from '../../model/command.js'
import { formatQuotaScope, parseQuotaScope, type QuotaScope } from '../../model/quota-scope.js'
import { newRequestId } from '../../model/request-id.js'
import { refusalError } from '../../state/command-result.js'
import type { NamespaceUse } from '../../state/policy/quota.js'
import { proposeFor } from '../access/caller-protocol.js'
import type { CallOptions, RegistryContext } from '../context.js'
import type { ListDemand } from '../package/listing.js'
import { type Page, type PlaceCodec, requestedPage } from '../page.js'
import { openView } from '../read-view.js'
import { viewAfterWrite } from '../view-after-write.js'

export type { NamespaceUse } from '../../state/policy/quota.js'

/** A quota after a change. */
export interface QuotaReceipt {
  readonly index: number
  /** False if the quota was already as requested. */
  readonly changed: boolean
  readonly use: NamespaceUse
}

/**
 * Sets the quota of a namespace. Existing versions stay, even if they exceed it.
 * @throws MEMBERS_OUTDATED, NOT_PROPOSED, OUTCOME_UNKNOWN, OVERLOADED
 */
export async function setQuota(
  { state, random }: Pick<RegistryContext, 'state' | 'random'>,
  scope: QuotaScope,
  quota: Quota,
  requestId: RequestId = newRequestId(random),
  options: CallOptions = {},
): Promise<QuotaReceipt> {
  const { deadlineMs } = options
  const command = { type: 'setQuota', requestId, namespace: scope, quota } as const
  const { result } = await proposeFor(state, command, options)
  if (result.type === 'refused') throw refusalError(result)
  assert(result.type === 'quotaSet', () => `a setQuota command had the unexpected result ${result.type}`)
  await using view = await viewAfterWrite(state, result.index, deadlineMs)
  return { index: view.appliedIndex, changed: result.changed, use: view.quotas.use(scope) }
}

/**
 * Lists the use and the quota of namespaces by name. The entry for packages without a namespace
 * comes first.
 * @throws PAGE_TOKEN_INVALID, LIMIT_EXCEEDED
 */
export async function listQuotas(
  context: Pick<RegistryContext, 'state'>,
  demand: ListDemand,
  options: CallOptions = {},
): Promise<Page<NamespaceUse>> {
  const query = { method: 'ListQuotas', arguments: [] }
  const page = requestedPage(context, query, demand.page, quotaPlace)
  await using view = await openView(context, demand, options)
  const found = await view.quotas.list(page.after, page.size + 1)
  const entries = found.slice(0, page.size)
  const last = found.length > page.size ? entries.at(-1) : undefined
  return { index: view.appliedIndex, entries, nextPageToken: page.tokenAfter(last) }
}

const quotaPlace: PlaceCodec<Pick<NamespaceUse, 'scope'>> = {
  write: (out, { scope }) => {
    out.text(formatQuotaScope(scope))
  },
  read: (input) => ({ scope: parseQuotaScope(input.text()) }),
}

/** Returns the use and the quota of one namespace. */
export async function quotaOf(
  context: Pick<RegistryContext, 'state'>,
  scope: QuotaScope,
  demand: ListDemand,
  options: CallOptions = {},
): Promise<Page<NamespaceUse>> {
  await using view = await openView(context, demand, options)
  return { index: view.appliedIndex, entries: [view.quotas.use(scope)], nextPageToken: '' }
}
