import { translateNpmRange } from '../../formats/npm/archive/npm-range.js'
import { hasNpmName, upstreamNameOf } from '../../model/format.js'
import type { IndexMetadata } from '../../model/index-metadata.js'
import type { Dependency, PackageMetadata } from '../../model/metadata.js'
import { UNRESOLVABLE } from '../../model/metadata-rules.js'
import { fileFormatOf } from '../../model/name-prefix.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'

/** A package that is installed together with a version, by the name that its package manager uses. */
export interface WantedPackage extends Omit<UpstreamVersionId, 'version'> {
  /** Undefined: it comes from an address, and has no versions that anybody could compare. */
  readonly requirement: string | undefined
}

/**
 * Lists what a version depends on, once for each requirement. Dependencies for developing it are left out, because nobody installs them with it.
 * @param facts from the archive. npm packages can have dependencies under another name there, which the metadata cannot express
 */
export function wantedPackages(
  { dependencies }: Pick<PackageMetadata, 'dependencies'>,
  facts: IndexMetadata | undefined,
): readonly WantedPackage[] {
  const npm = facts?.npm
  const inArchive = npm && [...npm.dependencies, ...npm.optionalDependencies, ...npm.peerDependencies]
  const all = [
    ...dependencies.filter(({ kind }) => kind !== 'dev').map(ofMetadata),
    ...(inArchive ?? []).map(({ name, value }) => ofNpm(name, value)),
  ]
  return [...new Map(all.map((each) => [JSON.stringify(each), each])).values()]
}

function ofMetadata(dependency: Dependency): WantedPackage {
  const { requirement, originalRequirement = '' } = dependency
  const named = upstreamNameOf(dependency)
  if (requirement !== UNRESOLVABLE) return { ...named, requirement }
  // Semver cannot express it.
  if (hasNpmName(dependency)) return ofNpm(named.name, originalRequirement)
  return { ...named, requirement: fileFormatOf(dependency.name)?.dependencies?.rangeIn(originalRequirement) }
}

/** Reads an entry of a `package.json`: a range, a tag, an address, or another package such as `npm:@acme/web@^1`. */
function ofNpm(name: string, text: string): WantedPackage {
  const [, other, range = '*'] = /^npm:(@?[^@]+)(?:@(.*))?$/.exec(text) ?? []
  if (other !== undefined) return ofNpm(other, range)
  const isAddress = /[:/]|\.(tgz|tar\.gz|tar)$/i.test(text)
  // A tag can stand for any version.
  return { protocol: 'npm', name, requirement: isAddress ? undefined : (translateNpmRange(text) ?? '*') }
}
