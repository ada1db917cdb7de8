import { asTable, entryOf, tableOf, textOf } from '../../archive/plain-value.js'
import type { PackageManager } from '../../model/format.js'
import { quietly } from '../../model/quietly.js'
import { formatsWith } from '../file-formats.js'
import { type SourceServer, SourceTrouble } from './source-server.js'

/** Names that a team hardly publishes itself, and that every mirror of a public registry has after its first installs. */
const PUBLIC_NAMES: Readonly<Partial<Record<PackageManager, readonly string[]>>> = {
  npm: ['debug', 'ms', 'semver', 'chalk', 'lodash', 'react', 'typescript', 'tslib', 'glob', 'minimatch'],
  cargo: ['serde', 'syn', 'quote', 'proc-macro2', 'libc', 'cfg-if', 'log', 'rand', 'itoa', 'memchr'],
  ...Object.fromEntries(Object.entries(formatsWith('source')).map(([id, each]) => [id, each.publicNames])),
}
/** A team may keep patched copies of a few. */
const PUBLIC_NAMES_MAX = 3
/** Indexes of devpi that one inherits from. */
const BASES_MAX = 32

/** Refuses a list that has the packages of a public registry. Copies here would hide those of an upstream. @throws SourceTrouble */
export function refusePublicNames(
  server: SourceServer,
  manager: PackageManager,
  names: readonly string[],
): void {
  const listed = new Set(names)
  const found = (PUBLIC_NAMES[manager] ?? []).filter((name) => listed.has(name))
  if (found.length > PUBLIC_NAMES_MAX) throw listsMirror(server, `its list has ${found.join(', ')}`)
}

/** An index of devpi lists the projects of its bases as its own. @throws SourceTrouble if one of those is a mirror */
export async function refuseDevpiMirror(server: SourceServer): Promise<void> {
  const [, root, first] =
    /^(.+)\/([^/]+\/[^/]+?)(?:\/\+simple)?$/.exec(server.base.replace(/\/\+simple$/, '')) ?? []
  if (root === undefined || first === undefined || !URL.canParse(root)) return
  // The set grows while it is read.
  const indexes = new Set([first])
  for (const index of indexes) {
    const settings = await devpiSettings(server, `${root}/${index}?no_projects`)
    if (textOf(settings, 'type') === 'mirror')
      throw listsMirror(
        server,
        `the devpi index ${index} is a mirror`,
        '`devpi list` prints those of one index. ',
      )
    const bases = entryOf(settings, 'bases')
    for (const base of Array.isArray(bases) ? bases : [])
      if (indexes.size < BASES_MAX) indexes.add(String(base))
  }
}

/** Returns undefined for every other server. */
async function devpiSettings(server: SourceServer, url: string) {
  const answer = await server.document(url, { accept: 'application/json' }).catch((error: unknown) => {
    if (error instanceof SourceTrouble) return undefined
    throw error
  })
  const body = answer && asTable(quietly(() => JSON.parse(answer.text)))
  return textOf(body, 'type') === 'indexconfig' ? tableOf(body, 'result') : undefined
}

function listsMirror({ base }: SourceServer, why: string, hint = ''): SourceTrouble {
  return new SourceTrouble({
    reason: 'UNSUPPORTED',
    message: `${base} lists the packages of a public registry as its own: ${why}`,
    help: `nothing was imported. Name your own packages, or list them in a file: --packages FILE. ${hint}Get public ones with \`ggen-market upstream add\``,
  })
}
