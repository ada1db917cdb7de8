import { MarketplaceError } from './error.js'
import { extended } from './extended.js'
import type { FileFormat } from './file-format.js'
import { isImageName, OCI_PREFIX, repositoryInScope, repositoryName } from './image-name.js'
import { LIMITS } from './limit.js'
import {
  fileFormatOf,
  hasSlashes,
  normalPrefixedName,
  prefixOf,
  versionsOf,
  withClosedGroup,
} from './name-prefix.js'
import { quoted } from './quoted.js'
import type { Version } from './version.js'

/** 1–64 of `[a-z0-9._-]`, as the scopes of npm. The first character is not `.` or `-`. Made by {@link toNamespace} only. */
export type Namespace = string & { readonly __brand: 'Namespace' }
/**
 * 1–128 of `[A-Za-z0-9._+-]`. The first character is a letter, a digit or `-`, and inside a namespace also `_`: npm has such names. Outside a
 * namespace, it may have a format before it, as in `pypi:requests` (`name-prefix.ts`). Made by {@link toPackageName} and {@link toRefName} only.
 */
export type PackageName = string & { readonly __brand: 'PackageName' }
/**
 * Identity of a package without version: `namespace/name`, or `name`. Made by {@link packageKey} only. Use it as a key
 * of a `Map`, never of an object: a package may be called `constructor`.
 */
export type PackageKey = string & { readonly __brand: 'PackageKey' }

/** Names one package. */
export interface PackageRef {
  readonly namespace?: Namespace
  readonly name: PackageName
}

/** Names one version of one package. The build metadata of the version is not part of its identity. */
export interface PackageId extends PackageRef {
  readonly version: Version
}

/** `_` alone stands for no namespace in paths and folders. */
const NAMESPACE = /^(?!_$)[a-z0-9_][a-z0-9._-]*$/
/** Namespaces of cluster versions 1 to 3. */
const FIRST_NAMESPACE = /^[a-z0-9][a-z0-9-]*$/
/** Two hyphens at the start are refused: on every command line, such a name is an option (`--json`). */
const NAME = /^(?!--)[A-Za-z0-9_-][A-Za-z0-9._+-]*$/
/** Names of cluster versions 1 and 2. */
const FIRST_NAME = /^[A-Za-z0-9][A-Za-z0-9._+-]*$/

/** The first cluster version whose namespaces may have `.` and `_`. */
export const NPM_SCOPES_CLUSTER_VERSION = 4

/** Checks a namespace. @throws INVALID_NAME */
export interface NamespaceRule {
  (text: string, field?: string): Namespace
  /** Set for apply. Formats of later cluster versions are unknown to it. */
  readonly clusterVersion?: number
}

/** @throws INVALID_NAME. Apply stores this refusal with the request, so its texts never change. */
export function toNamespace(text: string, field = 'namespace'): Namespace {
  return checkedNamespace(text, field, NAMESPACE, 'letters, digits and . _ -')
}

/** Does the same with the narrower rule of cluster versions 1 to 3. @throws INVALID_NAME */
export function toFirstNamespace(text: string, field = 'namespace'): Namespace {
  return checkedNamespace(text, field, FIRST_NAMESPACE, 'letters, digits and hyphens')
}

/** Returns the format whose prefix a text has, unless the cluster version of a rule does not know it. */
export function formatUnder(rule: NamespaceRule | undefined, text: string): FileFormat | undefined {
  const format = rule === toFirstNamespace ? undefined : fileFormatOf(text)
  const { clusterVersion = Number.POSITIVE_INFINITY } = rule ?? {}
  return format !== undefined && format.sinceClusterVersion <= clusterVersion ? format : undefined
}

/** Returns the rule by which apply checks namespaces. */
export function namespaceRuleOf(clusterVersion: number): NamespaceRule {
  if (clusterVersion < NPM_SCOPES_CLUSTER_VERSION) return toFirstNamespace
  return Object.assign((text: string, field?: string) => toNamespace(text, field), { clusterVersion })
}

/** Whether a namespace has `.` or `_`, which programs of cluster version 3 refuse. */
export function isNewNamespace(namespace: string | undefined): boolean {
  return namespace !== undefined && /[._]/.test(namespace)
}

function checkedNamespace(text: string, field: string, rule: RegExp, allowed: string): Namespace {
  if (text.length <= LIMITS.namespaceLengthMax && rule.test(text)) return text as Namespace
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `namespace ${quoted(text)} is not valid`,
    help: `use 1 to ${LIMITS.namespaceLengthMax} lower-case ${allowed}, starting with a letter or digit`,
  })
}

/**
 * Checks a name that may be inside a namespace. {@link toRefName} also knows whether it is.
 * @throws INVALID_NAME. Apply stores this refusal with the request, so its texts never change.
 */
export function toPackageName(text: string, field = 'name'): PackageName {
  return checkedName(text, field, NAME)
}

/** Does the same with the narrower rule of cluster versions 1 and 2. @throws INVALID_NAME */
export function toFirstPackageName(text: string, field = 'name'): PackageName {
  return checkedName(text, field, FIRST_NAME)
}

/** Checks the name of a package with or without a namespace. @throws INVALID_NAME */
export function toRefName(text: string, namespace: Namespace | undefined, field = 'name'): PackageName {
  if (namespace !== undefined) return toPackageName(text, field)
  return text.startsWith('_') ? toFirstPackageName(text, field) : toLoneName(text, field)
}

/** Checks a name without a namespace. One with a format before it comes back in its normal form. @throws INVALID_NAME */
export function toLoneName(text: string, field = 'name'): PackageName {
  return (normalPrefixedName(text, field) as PackageName | undefined) ?? toPackageName(text, field)
}

function checkedName(text: string, field: string, rule: RegExp): PackageName {
  if (text.length <= LIMITS.nameLengthMax && rule.test(text)) return text as PackageName
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `package name ${quoted(text)} is not valid`,
    // The names that may begin otherwise come from npm. New ones had better not.
    help: `use 1 to ${LIMITS.nameLengthMax} letters, digits and . _ + -, starting with a letter or digit`,
  })
}

/**
 * Reads `name`, `namespace/name`, npm's `@scope/name`, or a repository of images (`image-name.ts`).
 * @throws INVALID_NAME
 */
export function parsePackageRef(text: string, field = 'name', rule: NamespaceRule = toNamespace): PackageRef {
  const plain = text.startsWith('@') ? text.slice(1) : text
  const format = formatUnder(rule, plain)
  if (format !== undefined && hasSlashes(plain)) return { name: toLoneName(plain, field) }
  const repository = rule === toFirstNamespace ? undefined : repositoryInScope(plain, field)
  if (repository !== undefined) return repository
  const slash = plain.indexOf('/')
  // A format that the cluster version does not know is part of an invalid name.
  if (slash < 0 && format === undefined && prefixOf(plain)) return { name: toPackageName(plain, field) }
  if (slash < 0) return { name: toRefName(plain, undefined, field) }
  return {
    namespace: rule(plain.slice(0, slash), field),
    name: toPackageName(plain.slice(slash + 1), field),
  }
}

/**
 * Reads `namespace/name@version`.
 * @throws INVALID_NAME, INVALID_VERSION
 */
export function parsePackageId(text: string, field = 'id', rule: NamespaceRule = toNamespace): PackageId {
  const { ref, rest } = splitAtVersion(text)
  return withVersionText(parsePackageRef(ref, field, rule), rest ?? '', field)
}

/** Reads a version by the rules of its package. @throws INVALID_VERSION; INVALID_NAME for a repository */
export function withVersionText(ref: PackageRef, text: string, field = 'version'): PackageId {
  refuseRepository(ref, field)
  return extended(ref, { version: versionsOf(ref).parse(text, field) })
}

/** For places that take only a package. @throws INVALID_NAME */
export function refuseRepository(ref: PackageRef, field: string): void {
  if (!isImageName(ref.name)) return
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `${OCI_PREFIX}${repositoryName(ref)} is a repository of images, not a package`,
    help: 'push and pull it with a client for images, such as docker or helm',
  })
}

/** Splits `name@rest` at the `@` before the version. An `@` at the start belongs to npm's scope. */
export function splitAtVersion(text: string): { ref: string; rest?: string } {
  const at = text.indexOf('@', 1)
  return at < 0 ? { ref: text } : { ref: text.slice(0, at), rest: text.slice(at + 1) }
}

export function packageKey(ref: PackageRef): PackageKey {
  return (ref.namespace === undefined ? ref.name : `${ref.namespace}/${ref.name}`) as PackageKey
}

/** Returns the name by which npm knows a package: `@acme/web-framework`. */
export function npmNameOf({ namespace, name }: PackageRef): string {
  return namespace === undefined ? name : `@${namespace}/${name}`
}

/** Formats an id: `acme/web-framework@1.2.0`. */
export function formatPackageId(id: PackageId): string {
  return `${packageKey(id)}@${id.version}`
}

/** Returns the form in which names are compared: lower case, and `-` instead of `_`. For images, those two differ. Some formats keep their spelling. */
export function foldName(text: string): string {
  if (fileFormatOf(text)?.keepsCase) return withClosedGroup(text)
  const lower = text.toLowerCase()
  // Every key of the state has a folded name, and few names have an underscore: the search costs a fifth of replacing.
  return lower.includes('_') && !isImageName(lower) ? lower.replaceAll('_', '-') : lower
}

/** Returns a text that is equal for all spellings of a package. Namespaces have one spelling: `a_b` and `a-b` are two. */
export function foldedKey({ namespace, name }: PackageRef): string {
  return namespace === undefined ? foldName(name) : `${namespace}/${foldName(name)}`
}
