import { MarketplaceError } from '../../model/error.js'
import { IMAGES_CLUSTER_VERSION, repositoryNamed } from '../../model/image-name.js'
import { hasFiles, versionsOf } from '../../model/name-prefix.js'
import type { OwnerScope } from '../../model/owner-scope.js'
import {
  formatUnder,
  namespaceRuleOf,
  type PackageId,
  toFirstPackageName,
  toPackageName,
  toRefName,
} from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import type { ApplyContext } from '../apply-context.js'
import { type RefusedResult, refusalOf } from '../command-result.js'

/** The first cluster version that takes the names of npm which begin with `-`, and inside a namespace with `_`. */
const NPM_NAMES_CLUSTER_VERSION = 3

/**
 * Refuses ids that do not parse. Nodes refuse them before they propose; this check keeps later comparisons safe in any
 * case.
 */
export function checkPackageId(context: ApplyContext, id: PackageId): RefusedResult | undefined {
  return refusalOf(() => {
    checkNames(context, id, 'id')
    checkNormal(id.version, versionsOf(id).parse(id.version, 'id.version'), 'id.version')
  })
}

/** Refuses a scope whose names do not parse. */
export function checkScopeNames(context: ApplyContext, scope: OwnerScope): RefusedResult | undefined {
  return refusalOf(() => {
    const { namespace, name = '' } = scope
    const repository =
      context.clusterVersion < IMAGES_CLUSTER_VERSION
        ? undefined
        : repositoryNamed(namespace, name, 'ref.name')
    if (repository === undefined) checkNames(context, scope, 'ref')
    else checkNormal(name, repository.name, 'ref.name')
  })
}

function checkNames({ clusterVersion }: ApplyContext, { namespace, name }: OwnerScope, field: string): void {
  const rule = namespaceRuleOf(clusterVersion)
  if (namespace !== undefined) rule(namespace, `${field}.namespace`)
  if (name === undefined) return
  if (clusterVersion < NPM_NAMES_CLUSTER_VERSION) toFirstPackageName(name, `${field}.name`)
  else if (hasFiles({ name }) && formatUnder(rule, name) === undefined) toPackageName(name, `${field}.name`)
  else checkNormal(name, toRefName(name, namespace, `${field}.name`), `${field}.name`)
}

/** @throws INVALID_ARGUMENT */
export function checkNormal(given: string, normal: string, field: string): void {
  if (given === normal) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${quoted(given)} is not in its normal form`,
    help: `write ${normal}`,
  })
}
