import { UNKNOWN_DIGEST } from '../model/blob-upload.js'
import type { Digest } from '../model/content-hash.js'
import { FORMATS, PACKAGE_MANAGERS } from '../model/format.js'
import {
  EMPTY_DIGEST,
  formatDigest,
  formatImage,
  OCI_PREFIX,
  type RepositoryRef,
  repositoryInScope,
  toImageDigest,
} from '../model/image-name.js'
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
import { isUpstreamPackageName } from './upstream/upstream-names.js'

export const TAKEDOWN_CLUSTER_VERSION = 4

/** A version of this registry, or of an upstream. */
export type TakedownTarget = PackageId | UpstreamVersionId

/** A manifest or a blob. It goes from all repositories; the one that is named decides who sees the change. */
export interface ImageTarget {
  readonly ref: RepositoryRef
  readonly digest: Digest
}

/** Removes the files of a version or an image for good, whatever depends on it. Only an admin may make it. */
export interface TakedownChange {
  readonly action: 'takedown'
  readonly target: TakedownTarget | ImageTarget
  /** Shown to everybody who asks for the version. */
  readonly reason: string
}

export function isImageTarget(target: TakedownChange['target']): target is ImageTarget {
  return 'digest' in target
}

export function isOfUpstream(target: TakedownChange['target']): target is UpstreamVersionId {
  return 'protocol' in target
}

/** Returns the target as `ggen-market takedown` takes it: `acme/web@1.2.0`, `@types/node@20.0.0`, `crates/serde@1.0.0`. */
export function formatTarget(target: TakedownChange['target']): string {
  if (isImageTarget(target)) return OCI_PREFIX + formatImage(target.ref, target)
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

export function takedownArguments({ target, reason }: TakedownChange): Readonly<Record<string, string>> {
  if (!isImageTarget(target)) return { ...targetArguments(target), reason }
  return { package: packageKey(target.ref), digest: formatDigest(target.digest), reason }
}

function readImageTarget(fields: JsonFields, text: string): ImageTarget {
  const ref = repositoryInScope(fields.text('package'), 'arguments.package')
  if (ref === undefined) throw fields.refused('package', 'is no repository, such as acme/oci:web')
  const digest = toImageDigest(text, 'arguments.digest')
  if (digest === EMPTY_DIGEST) throw fields.refused('digest', 'is that of no bytes')
  // Each upload is checked under this digest until its own is known.
  if (digest === UNKNOWN_DIGEST) throw fields.refused('digest', 'is that of no blob')
  return { ref, digest }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME, INVALID_VERSION */
export function readTarget(fields: JsonFields): TakedownTarget {
  const name = fields.text('package')
  if (fields.optionalText('upstream') === undefined) {
    const ref = parsePackageRef(name, 'arguments.package', fields.namespaceRule)
    return withVersionText(ref, fields.text('version'), 'arguments.version')
  }
  const protocol = fields.oneOf('upstream', PACKAGE_MANAGERS)
  const hasLaterName = /^@[^/]*[A-Z]/.test(name) && fields.known('scope', ['capitals']).length === 0
  if (hasLaterName || !isUpstreamPackageName(protocol, name))
    throw fields.refused('package', `is no name of ${protocol}`)
  const version = upstreamVersionsOf({ protocol, name }).parse(fields.text('version'), 'arguments.version')
  return { protocol, name: FORMATS[protocol].canonicalName(name), version }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME, INVALID_VERSION */
export function readTakedownChange(fields: JsonFields): TakedownChange {
  const digest = fields.optionalText('digest')
  const target = digest === undefined ? readTarget(fields) : readImageTarget(fields, digest)
  const reason = fields.shortText('reason', LIMITS.takedownReasonLengthMax)
  // Package managers print it as it is.
  if (/\p{Cc}/u.test(reason)) throw fields.refused('reason', 'has a control character')
  return { action: 'takedown', target, reason }
}
