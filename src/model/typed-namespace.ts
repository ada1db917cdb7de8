import { CRATES_NAMESPACE } from '../formats/cargo/model/cargo-format.js'
import { CARGO_PREFIX, isCratePrefix } from '../formats/cargo/model/crate-prefix.js'
import { MarketplaceError } from './error.js'
import { FORMATS, managerOf } from './format.js'
import { isImageName, OCI_PREFIX, repositoryName } from './image-name.js'
import { hasSlashes } from './name-prefix.js'
import { type PackageRef, parsePackageRef } from './package-id.js'
import { quoted } from './quoted.js'

// Only for what people type into commands and forms. Signed and stored texts have stricter parsers, in which `@acme` is the package `acme`.
// Those never change: old grants would widen.

const NAMESPACE = /^(?:@([^/@*]+)(?:\/\*?)?|([^/@*]+)\/\*?)$/

/** Returns `acme` for `@acme`, `@acme/`, `@acme/*`, `acme/` and `acme/*`, without checking the name. Undefined for other texts. */
export function typedNamespace(text: string): string | undefined {
  if (hasSlashes(text)) return undefined
  const [, withAt, withSlash] = NAMESPACE.exec(text) ?? []
  return withAt ?? withSlash
}

/** For places that take only a namespace, so that a plain word is one too: returns `acme` for all its spellings, and other texts unchanged. */
export function bareNamespace(text: string): string {
  return typedNamespace(storedSpelling(text)) ?? withStar(text)
}

/** For places that take a package or a namespace: returns `acme/` for all spellings of the namespace, and other texts unchanged. */
export function canonicalScope(text: string): string {
  const stored = storedSpelling(text)
  const namespace = typedNamespace(stored)
  return namespace === undefined ? withStar(stored) : `${namespace}/`
}

/** A package of npm or ggen, which share their names, and perhaps a version. The scope `crates` has no packages of npm, and a whole scope is more than npm's. */
const OF_NPM =
  /^(?:npm:((?:@(?!crates\/)[^/@*]+\/)?[^/@*:]+(?:@.*)?)|ggen:((?:[^/@*:]+\/)?[^/@*:]+(?:@.*)?))$/

/**
 * Returns a name of npm or cargo without its format: `npm:@acme/web` becomes `@acme/web`, `cargo:serde` becomes `crates/serde`, and
 * `cargo:*` becomes `crates/`. Other texts stay.
 */
export function storedSpelling(text: string): string {
  const [, ofNpm, ofGgen] = OF_NPM.exec(text) ?? []
  if (!isCratePrefix(text)) return ofNpm ?? ofGgen ?? text
  const name = text.slice(CARGO_PREFIX.length)
  if (name === '*') return `${CRATES_NAMESPACE}/`
  return /^[^@]*\*/.test(name) || name === '' ? text : `${CRATES_NAMESPACE}/${name}`
}

/** Returns a name with its format, as its own tool writes it: `npm:@acme/web`, `cargo:serde`, `pypi:requests`, `oci:acme/web`. */
export function qualifiedNameOf(ref: PackageRef): string {
  if (isImageName(ref.name)) return OCI_PREFIX + repositoryName(ref)
  const manager = managerOf(ref)
  return `${manager}:${FORMATS[manager].nativeName(ref)}`
}

/** A folder stands for the prefix of all names in it: `FORMAT:acme/` becomes `FORMAT:acme/*`. Other texts stay. */
export function withStar(text: string): string {
  return hasSlashes(text) && text.endsWith('/') ? `${text}*` : text
}

/** For places that take only a package. @throws INVALID_NAME, also for a namespace */
export function parseTypedPackage(text: string, field: string): PackageRef {
  const namespace = typedNamespace(text)
  if (namespace === undefined) return parsePackageRef(storedSpelling(text), field)
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field,
    message: `${quoted(text)} is a namespace, not a package`,
    help: `name a package, as in @${namespace}/NAME; \`ggen-market search --namespace ${namespace}\` lists them`,
  })
}
