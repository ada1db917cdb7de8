import { FORMATS, PACKAGE_MANAGERS } from '../format/format.js'
import { LIMITS } from '../model/limit.js'
import {
  formatPackageId,
  type PackageId,
  packageKey,
  parsePackageRef,
  withVersionText,
} from '../model/package-id.js'
import { type UpstreamVersionId, upstreamVersionsOf } from '../model/upstream-package.js'
import type { JsonFields } from './json-fields.js'
import { isUpstreamPackageName } from './upstream-names.js'

export const TAKEDOWN_CLUSTER_VERSION = 4

/** A version of this registry, or of an upstream. */
export type TakedownTarget = PackageId | UpstreamVersionId

/** Removes the files of a version for good, whatever depends on it. Only an admin may make it. */
export interface TakedownChange {
  readonly action: 'takedown'
  readonly target: TakedownTarget
  /** Shown to everybody who asks for the version. */
  readonly reason: string
}

export function isOfUpstream(target: TakedownTarget): target is UpstreamVersionId {
  return 'protocol' in target
}

/** Returns the target as `ggen-market takedown` takes it: `acme/web@1.2.0`, `@types/node@20.0.0`, `crates/serde@1.0.0`. */
export function formatTarget(target: TakedownTarget): string {
  if (!isOfUpstream(target)) return formatPackageId(target)
  return `${FORMATS[target.protocol].qualifiedName(target.name)}@${target.version}`
}

export function targetArguments(target: TakedownTarget): {
  readonly package: string
  readonly version: string
  readonly upstream?: string
} {
  const { version } = target
  return isOfUpstream(target)
    ? { package: target.name, version, upstream: target.protocol }
    : { package: packageKey(target), version }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME, INVALID_VERSION */
export function readTarget(fields: JsonFields): TakedownTarget {
  const name = fields.text('package')
  if (fields.optionalText('upstream') === undefined) {
    const ref = parsePackageRef(name, 'arguments.package', fields.namespaceRule)
    return withVersionText(ref, fields.text('version'), 'arguments.version')
  }
  const protocol = fields.oneOf('upstream', PACKAGE_MANAGERS)
  if (!isUpstreamPackageName(protocol, name)) throw fields.refused('package', `is no name of ${protocol}`)
  const version = upstreamVersionsOf({ protocol, name }).parse(fields.text('version'), 'arguments.version')
  return { protocol, name: FORMATS[protocol].canonicalName(name), version }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME, INVALID_VERSION */
export function readTakedownChange(fields: JsonFields): TakedownChange {
  const target = readTarget(fields)
  const reason = fields.shortText('reason', LIMITS.takedownReasonLengthMax)
  // Package managers print it as it is.
  if (/\p{Cc}/u.test(reason)) throw fields.refused('reason', 'has a control character')
  return { action: 'takedown', target, reason }
}
