import type { InstalledVersion } from '../../interface/registry.js'
import { type ContentHash, toDigest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { toOwnerScope } from '../../model/owner-scope.js'
import {
  type PackageId,
  type PackageRef,
  parsePackageRef,
  toLoneName,
  toNamespace,
  toPackageName,
  withVersionText,
} from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import type { PackageQuery } from '../../model/read-demand.js'
import type { ResolveRequest } from '../../model/resolution.js'
import type { SignedChange, SignedOwnerChange, SignedVersion } from '../../model/signed-write.js'

/*
 * Checks the arguments that a program passes to a registry in its own process. The types alone are
 * not enough: a JavaScript program can ignore them, and an invalid value in the log would be read
 * again at every start. So the rules, error reasons and field names are the same as for messages to
 * a node.
 */

const DEPENDENCY_KINDS: readonly string[] = ['normal', 'optional', 'peer', 'build', 'dev']

/**
 * For reads. The name can also be `namespace/name`, or `@scope/name` as in npm.
 * @throws INVALID_NAME
 */
export function parseRefInput({ namespace, name }: PackageRef, field = 'ref'): PackageRef {
  if (isAbsent(namespace)) return parsePackageRef(name, `${field}.name`)
  return {
    namespace: toNamespace(namespace, `${field}.namespace`),
    name: toPackageName(name, `${field}.name`),
  }
}

/** An empty version counts as absent. @throws INVALID_NAME, INVALID_VERSION */
export function parseQueryInput(query: PackageQuery, field = 'id'): PackageQuery {
  const ref = parseRefInput(query, field)
  return isAbsent(query.version) ? ref : withVersionText(ref, query.version, `${field}.version`)
}

/** @throws INVALID_NAME, INVALID_VERSION */
function parseIdInput({ namespace, name, version }: PackageId, field: string): PackageId {
  const ref = isAbsent(namespace)
    ? { name: toLoneName(name, `${field}.name`) }
    : parseRefInput({ namespace, name }, field)
  return withVersionText(ref, version, `${field}.version`)
}

/** @throws INVALID_NAME, INVALID_VERSION, INVALID_ARGUMENT */
export function parseVersionInput<T extends SignedVersion>(version: T): T {
  const { contentHash, file } = version
  return {
    ...version,
    metadata: parseMetadataInput(version.metadata),
    ...(contentHash === undefined ? {} : { contentHash: parseHashInput(contentHash) }),
    ...(file === undefined ? {} : { file: { ...file, sha256: toDigest(file.sha256, 'file.sha256') } }),
  }
}

/** Empty texts count as absent, as they do in the signed form. */
function parseMetadataInput(metadata: PackageMetadata): PackageMetadata {
  const { description, license, repository, homepage, language, readmeSha256 } = metadata
  return {
    ...metadata,
    id: parseIdInput(metadata.id, 'metadata.id'),
    description: textOrAbsent(description),
    license: textOrAbsent(license),
    repository: textOrAbsent(repository),
    homepage: textOrAbsent(homepage),
    language: textOrAbsent(language),
    readmeSha256: isAbsent(readmeSha256) ? undefined : toDigest(readmeSha256, 'metadata.readme_sha256'),
    dependencies: metadata.dependencies.map((each, at) => {
      const field = `metadata.dependencies[${at}]`
      if (!DEPENDENCY_KINDS.includes(each.kind)) throw unknown(`${field}.kind`, each.kind, DEPENDENCY_KINDS)
      return {
        ...each,
        namespace: isAbsent(each.namespace) ? undefined : toNamespace(each.namespace, `${field}.namespace`),
        name: (isAbsent(each.namespace) ? toLoneName : toPackageName)(each.name, `${field}.name`),
        originalRequirement: textOrAbsent(each.originalRequirement),
      }
    }),
  }
}

function parseHashInput({ algorithm, digest }: ContentHash): ContentHash {
  if (algorithm !== 'sha256') throw unknown('content_hash.algorithm', algorithm, ['sha256'])
  return { algorithm, digest: toDigest(digest, 'content_hash.digest') }
}

/** @throws INVALID_NAME, INVALID_VERSION */
export function parseChangeInput(change: SignedChange, action: SignedChange['action']): SignedChange {
  return { ...change, action, id: parseIdInput(change.id, 'id') }
}

/** @throws INVALID_NAME, INVALID_ARGUMENT */
export function parseOwnerChangeInput(
  change: SignedOwnerChange,
  action: SignedOwnerChange['action'],
): SignedOwnerChange {
  const { owner } = change
  if ('keyId' in owner !== (action === 'removeOwner'))
    throw invalid(
      'owner',
      `${action} needs ${'keyId' in owner ? 'a public key, not a key id' : 'a key id, not a public key'}`,
    )
  if ('keyId' in owner && !/^[0-9a-f]{16}$/.test(owner.keyId))
    throw invalid('owner_key_id', `owner_key_id ${quoted(owner.keyId)} is not a key id`)
  return { ...change, action, scope: toOwnerScope(change.scope, 'scope') }
}

/** @throws INVALID_NAME, INVALID_VERSION */
export function parseRequestInput({ roots, locked = [], optional = false }: ResolveRequest): ResolveRequest {
  return {
    roots: roots.map((root, at) => ({ ...root, ref: parseRefInput(root.ref, `roots[${at}].ref`) })),
    locked: locked.map((id, at) => parseIdInput(id, `locked[${at}]`)),
    optional,
  }
}

/** @throws INVALID_NAME, INVALID_VERSION */
export function parseInstalledInput(installed: readonly InstalledVersion[]): readonly InstalledVersion[] {
  return installed.map((each, at) => ({ ...each, id: parseIdInput(each.id, `installed[${at}].id`) }))
}

function isAbsent(text: string | undefined): text is undefined {
  return text === undefined || text === ''
}

function textOrAbsent(text: string | undefined): string | undefined {
  return text === '' ? undefined : text
}

function unknown(field: string, value: string, known: readonly string[]): MarketplaceError {
  return invalid(field, `${field} ${quoted(value)} is unknown`, `use one of ${known.join(', ')}`)
}

function invalid(
  field: string,
  message: string,
  help = 'removeOwner takes the key id of the owner, 16 lower-case hex digits. addOwner and transferOwnership take the raw public key',
): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
