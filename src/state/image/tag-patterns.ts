import { EVERYWHERE } from '../../access/policy-scope.js'
import type { Digest } from '../../model/content-hash.js'
import { type ImageTag, OCI_PREFIX, type RepositoryRef, repositoryName } from '../../model/image-name.js'
import { readPolicy } from '../policy/policies.js'
import { fitsPattern } from '../policy/retention.js'
import type { StateReader } from '../stored-value.js'

/** Whether a text fits one of the patterns, and none that begins with `!`. Without any of the first kind, all texts fit. */
export function fitsPatterns(patterns: readonly string[], text: string): boolean {
  return selects(patterns, (pattern) => fitsPattern(pattern, text))
}

/** As patterns of its namespace name a repository. */
export function nameInNamespace({ name }: RepositoryRef): string {
  return name.slice(OCI_PREFIX.length)
}

/** Returns the manifest that a tag is about: `sha256-HEX` lists its referrers, and cosign adds `.sig`, `.att` or `.sbom`. */
export function subjectOfTag(tag: ImageTag): Digest | undefined {
  return /^sha256-([0-9a-f]{64})(?:\.|$)/.exec(tag)?.[1] as Digest | undefined
}

/** Returns the test for the immutable tags of a repository. Tags of signatures never are: each new signature moves them. */
export function immutableIn(reader: StateReader, ref: RepositoryRef): (tag: ImageTag) => boolean {
  const rules = [
    { patterns: readPolicy(reader, ref.namespace).immutableTags, name: nameInNamespace(ref) },
    { patterns: readPolicy(reader, EVERYWHERE).immutableTags, name: repositoryName(ref) },
  ].filter(({ patterns }) => patterns.length > 0)
  return (tag) =>
    rules.some(({ patterns, name }) =>
      selects(patterns, (pattern) => fitsPattern(pattern, pattern.includes(':') ? `${name}:${tag}` : tag)),
    ) && subjectOfTag(tag) === undefined
}

function selects(patterns: readonly string[], fits: (pattern: string) => boolean): boolean {
  const included = patterns.filter((pattern) => !pattern.startsWith('!'))
  if (included.length > 0 && !included.some(fits)) return false
  return !patterns.some((pattern) => pattern.startsWith('!') && fits(pattern.slice(1)))
}
