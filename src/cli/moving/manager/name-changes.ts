// Reserves and merges the names of a plan.

import type { AccessChange } from '../../../access/access-change.js'
import type { NamePattern } from '../../../access/upstream/upstream.js'
import { covers, isReserved } from '../../../access/upstream/upstream-names.js'
import type { MarketplaceClient } from '../../../client/marketplace-client.js'
import { allEntries } from '../../../client/pages.js'
import { parsePatternArgument } from '../../../client/typed-upstream.js'
import { FORMATS, upstreamNameOf } from '../../../model/format.js'
import { isPath } from '../../../model/name-prefix.js'
import { foldedKey, type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import { LISTINGS_CLUSTER_VERSION } from '../../../model/upstream-package.js'
import { refOf } from './package-names.js'
import { type Plan, planInvalid } from './plan.js'
import { mayMerge, type NamesHere } from './planned-merges.js'

export async function readNamesHere(client: MarketplaceClient): Promise<NamesHere> {
  const { clusterVersion = 0 } = await client.clusterStatus()
  const { restrictedScopes } = await client.people.settings()
  const { reserved } = await client.upstreams.list()
  const packages = await allEntries((page) => client.registry.listPackages(undefined, page))
  const refs = packages.map(({ id }) => id).filter((ref) => !isPath(ref))
  const shared = await client.upstreams.sharedNames(refs)
  return {
    canMerge: clusterVersion >= LISTINGS_CLUSTER_VERSION,
    hosted: new Set(refs.map(foldedKey)),
    merged: shared.filter(({ isMerged }) => isMerged).map((each) => parsePackageRef(each.package)),
    reserved: reserved as readonly NamePattern[],
    restrictedScopes,
  }
}

/** Returns the reservations and merges that this registry lacks. A name that is merged here stays so. @throws FILE_INVALID, INVALID_NAME */
export function missingNameChanges(plan: Plan, here: NamesHere): AccessChange[] {
  const isMergedName = (pattern: NamePattern) =>
    !pattern.endsWith('*') && here.merged.some((ref) => covers(pattern, upstreamNameOf(ref)))
  const patterns = plan.reserve
    .map((each) => parsePatternArgument(each, 'reserve'))
    .filter((pattern) => !here.reserved.includes(pattern) && !isMergedName(pattern))
  // A new reservation of a prefix ends the merges below it, so those are made again.
  const ended = here.merged.filter((ref) => isReserved(patterns, upstreamNameOf(ref)))
  const added = (plan.merge ?? []).map(parseMergedName).filter((ref) => mayMerge(ref, plan, here))
  return [
    ...patterns.map((packages) => ({ action: 'reserveNames', packages }) as const),
    ...[...ended, ...added].map((ref) => ({ action: 'unhidePackage', ref, merge: true }) as const),
  ]
}

function parseMergedName(text: string): PackageRef {
  const [, format = '', name = ''] = /^(\w+):(.+)$/.exec(text) ?? []
  const ref = Object.hasOwn(FORMATS, format) ? refOf(format, name) : undefined
  if (ref !== undefined && !isPath(ref)) return ref
  throw planInvalid(`${quoted(text)} in "merge" is not a package with its format, such as npm:left-pad`)
}
