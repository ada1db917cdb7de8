import type { AccessChange } from '../../../access/access-change.js'
import { formatAccessScope } from '../../../access/access-scope.js'
import { toOldPath } from '../../../access/upstream/old-address-change.js'
import { type NamePattern, toUpstreamName, type Upstream } from '../../../access/upstream/upstream.js'
import { isAskedByFile } from '../../../access/upstream/upstream-names.js'
import type { ShownOldAddress } from '../../../client/calls/upstream-calls.js'
import type { MarketplaceClient } from '../../../client/marketplace-client.js'
import { readUpstream } from '../../../client/typed-upstream.js'
import type { PackageManager } from '../../../model/format.js'
import type { OldAddress } from '../../../model/old-address.js'
import type { Namespace } from '../../../model/package-id.js'
import { toNamespaceOrPrefix } from '../../../model/prefix-scope.js'
import { quoted } from '../../../model/quoted.js'
import { parseScopeArgument } from '../../access/scope-argument.js'
import { limitingChanges, parseRestrictable, policiesTooNew, storesPolicies } from './address-changes.js'
import { canCopyCache, isServed } from './make-plan.js'
import type { RemoteRepository } from './manager.js'
import { hasPaths, membersOf } from './manager.js'
import { missingNameChanges, readNamesHere } from './name-changes.js'
import { type Plan, type PlannedRepository, type PlannedUpstream, planInvalid } from './plan.js'

/** A repository of a plan, with what the other registry says about it today. */
export interface Moved {
  readonly remote: RemoteRepository
  readonly planned: PlannedRepository
}

/** @throws FILE_INVALID if the plan does not fit the other registry */
export function movedRepositories(plan: Plan, remotes: ReadonlyMap<string, RemoteRepository>): Moved[] {
  const addresses = plan.repositories.flatMap((each) => each.addresses)
  const repeated = addresses.find((each, at) => addresses.indexOf(each) !== at)
  if (repeated !== undefined) throw planInvalid(`the plan has the address ${quoted(repeated)} twice`)
  return plan.repositories.map((planned) => {
    const name = quoted(planned.name)
    const remote = remotes.get(planned.name)
    if (remote === undefined) throw planInvalid(`the other registry has no repository ${name}`)
    if (!isServed(remote))
      throw planInvalid(`${name} has the format ${remote.format}, which this registry does not serve`)
    if (hasPaths(remote.format) !== (planned.folder !== undefined))
      throw planInvalid(
        `${name} has the format ${remote.format}. Plain files need a "folder", and no other format has one`,
      )
    if (planned.copyCache && (planned.upstream === undefined || !canCopyCache(remote)))
      throw planInvalid(
        `the cache of ${name} cannot be copied: that needs an "upstream", and a format other than images and plain files`,
      )
    return { remote, planned }
  })
}

export function upstreamOf(
  { format }: RemoteRepository,
  { name, url, privateNetwork }: PlannedUpstream,
): Upstream {
  return readUpstream(name, url, { format, privateNetwork, packages: hasPaths(format) ? '*' : undefined })
}

/**
 * Returns the changes that this registry still lacks. Restrictions and reservations come first, so that no upstream learns of an own name.
 * @param sourceUrl an upstream that leads there is set again. Any other stays, with its token
 * @throws INVALID_NAME, INVALID_ARGUMENT, MEMBERS_OUTDATED
 */
export async function missingChanges(
  client: MarketplaceClient,
  plan: Plan,
  moved: readonly Moved[],
  sourceUrl: string,
): Promise<AccessChange[]> {
  const names = await readNamesHere(client)
  const here = await client.upstreams.list()
  const { policies } = await client.policies.list()
  const changes: AccessChange[] = []
  for (const text of new Set(moved.flatMap(({ planned }) => planned.restrict ?? []))) {
    const scope = parseScopeArgument(text, 'restrict')
    if (!names.restrictedScopes.includes(formatAccessScope(scope)))
      changes.push({ action: 'restrictScope', scope })
  }
  changes.push(...missingNameChanges(plan, names))
  const kept = new Set(
    here.upstreams.filter(({ url }) => !url.startsWith(`${sourceUrl}/`)).map(({ name }) => name),
  )
  for (const { remote, planned } of moved) {
    if (planned.upstream === undefined || kept.has(planned.upstream.name)) continue
    kept.add(planned.upstream.name)
    changes.push({ action: 'setUpstream', ...upstreamOf(remote, planned.upstream) })
  }
  for (const { name, members } of plan.groups.filter(
    (each) => !here.groups.some(({ name }) => name === each.name),
  ))
    changes.push({
      action: 'setUpstreamGroup',
      group: toUpstreamName(name, 'groups'),
      members: members.map((each) => toUpstreamName(each, 'members')),
      merged: mergedIn(members, moved),
    })
  for (const { planned } of moved.filter((each) => each.planned.replaceable)) {
    const namespace = toNamespaceOrPrefix(`file:${planned.folder}/*`, 'folder')
    const hasRule = policies.some((each) => each.namespace === namespace && each.replaceable.length > 0)
    if (!hasRule) changes.push({ action: 'setPolicy', namespace, replaceable: ['*'] })
  }
  return [...changes, ...(await missingAddresses(client, moved))]
}

/** In Maven, the old group took each file from the first proxy that had it. A group here does so if it merges every name. */
function mergedIn(members: readonly string[], moved: readonly Moved[]): NamePattern[] {
  const isByFile = moved.some(
    ({ remote, planned: { upstream } }) =>
      upstream !== undefined &&
      members.includes(upstream.name) &&
      isAskedByFile(upstreamOf(remote, upstream)),
  )
  return isByFile ? ['*' as NamePattern] : []
}

/** @throws MEMBERS_OUTDATED if a new address could not keep its readers */
async function missingAddresses(client: MarketplaceClient, moved: readonly Moved[]): Promise<AccessChange[]> {
  const addressesHere = await client.upstreams.oldAddresses()
  const hasPolicies = await storesPolicies(client)
  const changes: AccessChange[] = []
  for (const { remote, planned } of moved)
    for (const text of planned.addresses) {
      const { folder = '', needsLogin } = planned
      const address = {
        path: toOldPath(text, 'addresses'),
        format: remote.format as PackageManager,
        folder,
        needsLogin,
      }
      const before = addressesHere.find(({ path }) => path === text)
      const scopes = scopesForPublishes({ remote, planned }, moved)?.map((each) =>
        parseRestrictable(each, 'restrict'),
      )
      // Plain files cannot leave their restricted folder.
      const needsPolicies = scopes !== undefined && folder === ''
      if (needsPolicies && !hasPolicies && before === undefined) throw policiesTooNew(text)
      const withPolicies = hasPolicies ? policyChanges(address, scopes, before) : []
      const isSame =
        before?.format === address.format && before.folder === folder && before.needsLogin === needsLogin
      if (withPolicies.length > 0) changes.push(...withPolicies)
      else if (!isSame) changes.push({ action: 'setOldAddress', ...address })
    }
  return changes
}

/** An import never opens an address that has limited readers. */
function policyChanges(
  address: OldAddress,
  scopes: readonly Namespace[] | undefined,
  before: ShownOldAddress | undefined,
): AccessChange[] {
  if (scopes !== undefined) return limitingChanges(address, scopes, before)
  return before?.readers ? [] : [{ action: 'setOldAddress', ...address, readers: 'all' }]
}

/** Returns the scopes into which the addresses of a repository take publishes. Undefined if they take every name. */
function scopesForPublishes(
  { remote, planned }: Moved,
  all: readonly Moved[],
): readonly string[] | undefined {
  if (planned.restrict !== undefined || remote.kind !== 'group') return planned.restrict
  const plannedAs = (name: string) => all.find((each) => each.remote.name === name)?.planned
  if (remote.deploysTo !== undefined) {
    const target = plannedAs(remote.deploysTo)
    return target === undefined ? [] : target.restrict
  }
  // Such a group took no deploys, so nothing says for which of its members one is meant.
  const members = membersOf(
    remote,
    all.map((each) => each.remote),
  )
  return members.some((name) => plannedAs(name)?.restrict !== undefined) ? [] : undefined
}
