import { spawnSync } from 'node:child_process'
import { debianParagraphs } from '../../src/archive/debian/debian-paragraph.js'

/** How to get what {@link readCorpus} reads. */
export const CORPUS_HELP =
  "needs Debian's package index with its descriptions: apt-get -o Acquire::Languages=en update"

/** A package as all engines get it. */
export interface CorpusPackage {
  readonly name: string
  /** The short description, and the long one below it. */
  readonly description: string
  readonly section: string
  /** How many packages depend on it. */
  readonly dependents: number
}

const DESCRIPTIONS = new Set(['package', 'description-en'])
const PACKAGES = new Set(['package', 'description', 'section', 'depends'])

/** One entry for each name in Debian's index; undefined if this machine does not have the index and its descriptions. */
export function readCorpus(): readonly CorpusPackage[] | undefined {
  const descriptions = longDescriptions()
  if (descriptions.size === 0) return undefined
  const packages = new Map<string, Omit<CorpusPackage, 'dependents'>>()
  const dependents = new Map<string, Set<string>>()
  for (const { fields } of debianParagraphs(output('apt-cache', ['dumpavail']).split('\n'), PACKAGES)) {
    const name = fields.get('package') ?? ''
    const description = descriptions.get(name) ?? fields.get('description') ?? ''
    packages.set(name, { name, description, section: fields.get('section') ?? '' })
    for (const target of dependencies(fields.get('depends') ?? ''))
      dependents.set(target, (dependents.get(target) ?? new Set()).add(name))
  }
  return [...packages.values()].map((each) => ({ ...each, dependents: dependents.get(each.name)?.size ?? 0 }))
}

/** Names in a field Depends. Of several alternatives, only the first. */
function dependencies(depends: string): string[] {
  return depends.split(',').flatMap((group) => /[a-z0-9][a-z0-9.+-]+/.exec(group)?.[0] ?? [])
}

/** By name. They are not in the index itself, but in the files of its translations. */
function longDescriptions(): Map<string, string> {
  const files = output('apt-get', [
    '-o',
    'Acquire::Languages=en',
    'indextargets',
    '--format',
    '$(FILENAME)',
    'Created-By: Translations',
  ])
  const text = files === '' ? '' : output('/usr/lib/apt/apt-helper', ['cat-file', ...files.split('\n')])
  const descriptions = new Map<string, string>()
  // A line with only a dot is an empty one.
  for (const { fields } of debianParagraphs(text.split('\n'), DESCRIPTIONS))
    descriptions.set(fields.get('package') ?? '', (fields.get('description-en') ?? '').replace(/^ \.?/gm, ''))
  return descriptions
}

/** What a program prints; nothing if it fails or is not here. */
function output(program: string, args: readonly string[]): string {
  const ran = spawnSync(program, args, { encoding: 'utf8', maxBuffer: 1 << 30 })
  return ran.status === 0 ? ran.stdout.trim() : ''
}
