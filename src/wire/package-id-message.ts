import { type ContentHash, toDigest } from '../model/content-hash.js'
import { repositoryNamed } from '../model/image-name.js'
import {
  type PackageId,
  type PackageRef,
  parsePackageRef,
  toNamespace,
  toPackageName,
  toRefName,
  withVersionText,
} from '../model/package-id.js'
import type { PackageQuery } from '../model/read-demand.js'
import { type Received, required, type Sent, textOrAbsent, toEnum } from './message.js'

/**
 * Converts an id whose namespace and name are in separate fields, as in metadata and signed forms.
 * @throws INVALID_NAME, INVALID_VERSION
 */
export function packageIdFromMessage(given: Received<'PackageId'> | null, field: string): PackageId {
  const message = required(given, field)
  const text = textOrAbsent(message.namespace)
  const namespace = text === undefined ? undefined : toNamespace(text, `${field}.namespace`)
  const name = toRefName(message.name, namespace, `${field}.name`)
  return withVersionText({ namespace, name }, message.version, `${field}.version`)
}

/**
 * Converts the id in a read. Its name can also be `namespace/name` or npm's `@scope/name`. An empty version means that
 * the read names none.
 * @throws INVALID_NAME, INVALID_VERSION
 */
export function packageQueryFromMessage(given: Received<'PackageId'> | null, field: string): PackageQuery {
  const message = required(given, field)
  const ref = packageRefFromMessage(message, field)
  const version = textOrAbsent(message.version)
  return version === undefined ? { ...ref, version } : withVersionText(ref, version, `${field}.version`)
}

/** @throws INVALID_NAME */
export function packageRefFromMessage(given: Received<'PackageRef'> | null, field: string): PackageRef {
  const message = required(given, field)
  const namespace = textOrAbsent(message.namespace)
  if (namespace === undefined) return parsePackageRef(message.name, `${field}.name`)
  return (
    repositoryNamed(namespace, message.name, `${field}.name`) ?? {
      namespace: toNamespace(namespace, `${field}.namespace`),
      name: toPackageName(message.name, `${field}.name`),
    }
  )
}

export function packageRefToMessage(ref: PackageRef): Sent<'PackageRef'> {
  return { namespace: ref.namespace ?? '', name: ref.name }
}

export function packageQueryToMessage(query: PackageQuery): Sent<'PackageId'> {
  return { namespace: query.namespace ?? '', name: query.name, version: query.version ?? '' }
}

export function packageIdToMessage(id: PackageId): Sent<'PackageId'> {
  return packageQueryToMessage(id)
}

const HASH_ALGORITHMS = new Map<string, ContentHash['algorithm']>([
  ['HASH_ALGORITHM_UNSPECIFIED', 'sha256'],
  ['HASH_ALGORITHM_SHA256', 'sha256'],
])

/** @throws INVALID_ARGUMENT */
export function contentHashFromMessage(given: Received<'ContentHash'> | null, field: string): ContentHash {
  const message = required(given, field)
  return {
    algorithm: toEnum(HASH_ALGORITHMS, message.algorithm, `${field}.algorithm`),
    digest: toDigest(message.digest, `${field}.digest`),
  }
}

export function contentHashToMessage(hash: ContentHash): Sent<'ContentHash'> {
  return { algorithm: 'HASH_ALGORITHM_SHA256', digest: hash.digest }
}
