import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { formatQuotaScope, type QuotaScope } from '../../model/quota-scope.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { Policy } from '../../state/policy/policies.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { LongWork } from '../long-work.js'
import { openView } from '../read-view.js'
import { outdatedPackages, type PurgeableVersion, purgeableVersions } from './purge-search.js'

/** Lists the rules of all namespaces that have some. */
export async function listPolicies(
  context: Pick<RegistryContext, 'state'>,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<{ readonly index: number; readonly policies: readonly Policy[] }> {
  await using view = await openView(context, demand, options)
  return { index: view.appliedIndex, policies: await view.policies.list() }
}

/** What a rule would purge now. */
export interface PurgePreview {
  readonly index: number
  /** Not more than a page has. */
  readonly versions: readonly (PurgeableVersion & { readonly sizeBytes: number })[]
  readonly versionCount: number
  readonly sizeBytes: number
}

/**
 * Finds what would be purged now if pre-releases were kept for so many days.
 * @param days 0: as long as the rule in force says
 * @throws INVALID_ARGUMENT, DEADLINE, CANCELLED
 */
export async function previewPurge(
  context: Pick<RegistryContext, 'state' | 'clock'>,
  scope: QuotaScope,
  days: number,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<PurgePreview> {
  if (days < 0 || days > LIMITS.purgeDaysMax) throw outside(days)
  await using view = await openView(context, demand, options)
  const { clock } = context
  const work = new LongWork(clock, 'the search for old pre-releases', LIMITS.matchMs, options)
  const rule = days === 0 ? view.policies.in(scope).purge : { days }
  if (rule === undefined) throw noRule(scope)
  const versions: PurgePreview['versions'][number][] = []
  let [versionCount, sizeBytes] = [0, 0]
  const search = { days: rule.days, nowMs: Math.max(view.logTimeMs, clock.wallMs()), work }
  for await (const record of outdatedPackages(view, scope, search))
    for (const each of await purgeableVersions(view, record, search)) {
      const size = view.shownVersion(each.id)?.content?.sizeBytes ?? 0
      if (versions.length < LIMITS.pageEntriesMax) versions.push({ ...each, sizeBytes: size })
      versionCount++
      sizeBytes += size
    }
  return { index: view.appliedIndex, versions, versionCount, sizeBytes }
}

function outside(days: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'purge_prereleases_days',
    message: `${days} is not a number of days from 1 to ${LIMITS.purgeDaysMax}`,
    help: 'name after how many days pre-releases may go, or leave it out for the rule in force',
  })
}

function noRule(scope: QuotaScope): MarketplaceError {
  const name = formatQuotaScope(scope)
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'purge_prereleases_days',
    message: `${name} has no rule about old pre-releases`,
    help: `name after how many days they may go: ggen-market policy preview ${name} --purge-prereleases 90d`,
  })
}
