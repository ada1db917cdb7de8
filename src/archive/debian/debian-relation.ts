import type { Version } from '../../model/version.js'
import { debianVersion } from './debian-version.js'

/** A relation to another package, such as `libc6 (>= 2.34)`, or a name that a package provides. */
export interface DebianRelation {
  readonly name: string
  /** Undefined means any version. */
  readonly version: { readonly operator: Operator; readonly wanted: Version } | undefined
  /** The relation in Debian's notation, on one line. */
  readonly original: string
  /** Architectures to which it applies, such as `amd64 i386` or `!hurd-any`. Empty means all. */
  readonly architectures: string
  /** Build profiles to which it applies, such as `<!nocheck> <cross>`. Empty means all. */
  readonly profiles: string
}

/** Operators of the registry's grammar. */
type Operator = '<' | '<=' | '=' | '>=' | '>'

/** Translates Debian's operators like dpkg and apt: the old `<` and `>` mean "or equal", and no operator means `=`. */
const OPERATORS: Readonly<Record<string, Operator>> = {
  '<<': '<',
  '<=': '<=',
  '=': '=',
  '>=': '>=',
  '>>': '>',
  '<': '<=',
  '>': '>=',
  '': '=',
}

const PARTS = [
  /^([^\s:()[\]<>]+)(?::[a-z0-9-]+)?/,
  /(?: ?\( ?(<<|<=|=|>=|>>|<|>|) ?([^\s()<>=]+) ?\))?/,
  /(?: ?\[ ?([^[\]]+?) ?\])?/,
  /((?: ?<[^<>]+>)*)$/,
]
const RELATION = new RegExp(PARTS.map((part) => part.source).join(''))

/**
 * Parses a relation (Debian Policy 7.1).
 * @returns undefined if the text is not a relation
 * @throws INVALID_VERSION
 */
export function readDebianRelation(text: string): DebianRelation | undefined {
  const original = text.trim().replace(/\s+/g, ' ')
  const [, name, operator = '', wanted, architectures = '', profiles = ''] = RELATION.exec(original) ?? []
  if (name === undefined) return undefined
  const version =
    wanted === undefined
      ? undefined
      : { operator: OPERATORS[operator] as Operator, wanted: debianVersion(wanted) }
  return { name, version, original, architectures, profiles }
}

/**
 * Whether a relation applies to a package of this architecture that was built without a profile. A package for `all`
 * architectures has every relation.
 */
export function relationHolds({ architectures, profiles }: DebianRelation, architecture: string): boolean {
  return holdsOn(architectures, architecture) && (profiles === '' || holdsWithoutProfile(profiles))
}

function holdsOn(architectures: string, architecture: string): boolean {
  if (architectures === '' || architecture === 'all') return true
  const names = [architecture, 'any', 'linux-any', `any-${architecture}`]
  const listed = architectures.split(' ')
  return listed.some((each) => each.startsWith('!'))
    ? !listed.some((each) => names.includes(each.slice(1)))
    : listed.some((each) => names.includes(each))
}

/** Whether the profiles allow a build without any profile: one list in angle brackets must have only negated names. */
function holdsWithoutProfile(profiles: string): boolean {
  const lists = [...profiles.matchAll(/<([^<>]+)>/g)].map(([, list = '']) => list.trim().split(' '))
  return lists.some((list) => list.every((each) => each.startsWith('!')))
}
