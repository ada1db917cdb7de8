import { MarketplaceError } from '../../model/error.js'
import type { FileLine } from '../../model/file-text.js'
import type { Dependency, PackageMetadata } from '../../model/metadata.js'
import { type Namespace, toPackageName } from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import type { Version } from '../../model/version.js'
import { type DebianParagraph, debianParagraphs } from './debian-paragraph.js'
import { type DebianRelation, readDebianRelation, relationHolds } from './debian-relation.js'
import { compareMapped, debianVersion } from './debian-version.js'

/**
 * One package of a Debian index (`Packages`, `apt-cache dumpavail`), translated for this registry:
 *
 * - The part of a name after a colon (`:any`) is dropped. If name and version occur twice, the last entry is used.
 * - {@link debianVersion} translates versions.
 * - Depends and Pre-Depends become normal dependencies. Of several alternatives, the first one that a real package of a
 *   matching version meets is used. If there is none, it is the first one that any package provides, in any version; of
 *   several providers, the first by name. Otherwise it is the first alternative.
 * - Dependencies of a package on itself are dropped, and so are all other relations (Recommends, Conflicts, Breaks).
 */
export interface DebianPackage {
  readonly name: string
  readonly version: Version
  readonly dependencies: readonly DebianDependency[]
  /** First line of Description. */
  readonly description: string
  readonly maintainer: string
  readonly homepage: string
  readonly section: string
  /** Tags of debtags, such as `role::program`. */
  readonly tags: readonly string[]
}

export interface DebianDependency {
  readonly name: string
  readonly requirement: string
  /** The relation in Debian's notation: `libc6 (>= 2.34)`. */
  readonly original: string
}

/** The content of an index. */
export interface DebianIndex {
  readonly packages: readonly DebianPackage[]
  /** Packages that cannot be read, with their name, or their first line if they have none. */
  readonly unread: readonly { readonly name: string; readonly error: MarketplaceError }[]
}

interface Entry extends Omit<DebianPackage, 'dependencies'> {
  readonly provides: readonly string[]
  readonly groups: readonly (readonly DebianRelation[])[]
}

const FIELDS = new Set([
  'package',
  'version',
  'architecture',
  'description',
  'maintainer',
  'homepage',
  'section',
  'tag',
  'provides',
  'pre-depends',
  'depends',
])

/** Reads an index. Keeps the order of the packages. */
export function readDebianIndex(lines: Iterable<FileLine>): DebianIndex {
  const entries = new Map<string, Entry>()
  const unread: { name: string; error: MarketplaceError }[] = []
  const known = new Map<string, DebianRelation>()
  for (const paragraph of debianParagraphs(lines, FIELDS)) {
    try {
      const entry = readEntry(paragraph, known)
      entries.set(`${entry.name}@${entry.version}`, entry)
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      unread.push({ name: nameOf(paragraph) ?? `line ${paragraph.line}`, error })
    }
  }
  const real = new Map<string, Entry[]>()
  const providers = new Map<string, string>()
  for (const entry of entries.values()) {
    const others = real.get(entry.name)
    if (others === undefined) real.set(entry.name, [entry])
    else others.push(entry)
    for (const name of entry.provides) {
      const before = providers.get(name)
      if (before === undefined || entry.name < before) providers.set(name, entry.name)
    }
  }
  const packages = [...entries.values()].map(({ provides: _, groups, ...entry }) => ({
    ...entry,
    dependencies: groups
      .map((group) => choose(group, real, providers))
      .filter((each) => each.name !== entry.name),
  }))
  return { packages, unread }
}

/**
 * Returns the metadata of a Debian package for this registry, in the given namespace. The kind is `tool` if the package
 * is tagged as a program, and `library` otherwise. The maintainer becomes the author, the section the category, and the
 * tags become keywords.
 * @throws INVALID_NAME
 */
export function debianMetadata(of: DebianPackage, namespace: Namespace): PackageMetadata {
  const dependencies = new Map<string, Dependency>()
  for (const { name, requirement, original } of of.dependencies)
    dependencies.set(`${name} ${requirement}`, {
      namespace,
      name: toPackageName(name, 'dependencies'),
      requirement,
      kind: 'normal',
      originalRequirement: original,
    })
  const language = of.tags.find((tag) => tag.startsWith('implemented-in::'))?.slice('implemented-in::'.length)
  return {
    id: { namespace, name: toPackageName(of.name), version: of.version },
    kind: of.tags.includes('role::program') ? 'tool' : 'library',
    ...(of.description !== '' && { description: of.description }),
    authors: of.maintainer === '' ? [] : [of.maintainer],
    ...(of.homepage !== '' && { homepage: of.homepage }),
    keywords: of.tags,
    categories: of.section === '' ? [] : [of.section],
    ...(language !== undefined && language !== '' && { language }),
    capabilities: [],
    dependencies: [...dependencies.values()],
  }
}

function choose(
  group: readonly DebianRelation[],
  real: ReadonlyMap<string, readonly Entry[]>,
  providers: ReadonlyMap<string, string>,
): DebianDependency {
  const met = group.find((each) => real.get(each.name)?.some((entry) => fits(each, entry.version)))
  if (met !== undefined) return asked(met)
  for (const { name, original } of group) {
    const provider = providers.get(name)
    if (provider !== undefined) return { name: provider, requirement: '*', original }
  }
  return asked(group[0] as DebianRelation)
}

function asked({ name, version, original }: DebianRelation): DebianDependency {
  return { name, requirement: version === undefined ? '*' : `${version.operator}${version.wanted}`, original }
}

function fits({ version: asked }: DebianRelation, version: Version): boolean {
  if (asked === undefined) return true
  const order = compareMapped(version, asked.wanted)
  return { '<': order < 0, '<=': order <= 0, '=': order === 0, '>=': order >= 0, '>': order > 0 }[
    asked.operator
  ]
}

/**
 * @param known cache of relations by their text, because an index repeats them many times
 * @throws FILE_INVALID, INVALID_VERSION
 */
function readEntry(paragraph: DebianParagraph, known: Map<string, DebianRelation>): Entry {
  const { fields, fault } = paragraph
  const field = (name: string) => fields.get(name) ?? ''
  const name = nameOf(paragraph)
  if (fault !== undefined) throw unreadable(paragraph, fault)
  if (name === undefined) throw unreadable(paragraph, 'it has no field Package')
  if (field('version') === '') throw unreadable(paragraph, 'it has no field Version')
  const relation = (text: string) => {
    const read = known.get(text) ?? readDebianRelation(text)
    if (read === undefined) throw unreadable(paragraph, `${quoted(text.trim())} is not a valid relation`)
    known.set(text, read)
    return read
  }
  const holds = (each: DebianRelation) => relationHolds(each, field('architecture'))
  return {
    name,
    version: debianVersion(field('version')),
    description: (field('description').split('\n')[0] ?? '').trim(),
    maintainer: field('maintainer'),
    homepage: field('homepage'),
    section: field('section'),
    tags: [...new Set(listed(field('tag')))],
    provides: listed(field('provides')).map((each) => relation(each).name),
    groups: [...listed(field('pre-depends')), ...listed(field('depends'))]
      .map((group) => group.split('|').map(relation).filter(holds))
      .filter((group) => group.length > 0),
  }
}

function nameOf({ fields }: DebianParagraph): string | undefined {
  return fields.get('package')?.split(/\s/, 1)[0] || undefined
}

function unreadable(paragraph: DebianParagraph, why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'FILE',
    message: `${nameOf(paragraph) ?? 'the package'} on line ${paragraph.line} cannot be read: ${why}`,
    help: 'correct it (see Debian Policy, chapters 5 and 7), and import the index again',
  })
}

function listed(text: string): string[] {
  return text
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '')
}
