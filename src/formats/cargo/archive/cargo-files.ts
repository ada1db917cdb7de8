import { stat } from 'node:fs/promises'
import { basename, join, relative, sep } from 'node:path'
import type { ChosenFile, ChosenFiles } from '../../../archive/files/chosen-files.js'
import { type WalkChoice, walkFolder } from '../../../archive/files/folder-walk.js'
import {
  findRepository,
  type GitRepository,
  IGNORED,
  listByGit,
  rulesAround,
} from '../../../archive/files/git-repository.js'
import { GlobList } from '../../../archive/files/glob-list.js'
import { IgnoreRules, OWN_IGNORE_FILE } from '../../../archive/files/ignore-rules.js'
import type { Table } from '../../../archive/plain-value.js'
import { readCargoFields } from './cargo-fields.js'

const MANIFEST = 'Cargo.toml'
const NO_PATHS: ReadonlySet<string> = new Set()
/** The folder for cargo's builds. */
const BUILD_FOLDER = 'target'

/**
 * Never packed: version control, other packages, installations, credentials, and files that only this registry reads.
 */
const NEVER = new Set([
  '.git',
  '.hg',
  '.svn',
  'CVS',
  'node_modules',
  '.npmrc',
  '.ggen',
  'ggen-market.lock',
  OWN_IGNORE_FILE,
])

/**
 * Returns the files that a folder with a `Cargo.toml` publishes. These are the files of `cargo package --list`, except
 * those that cargo generates and those that a `.ggenignore` excludes. Git's ignore files also apply to packages that
 * git does not track, for which cargo does not use them.
 * @param folder path without symbolic links
 * @param manifest the Cargo.toml in it
 * @throws FILE_INVALID, LIMIT_EXCEEDED
 */
export async function cargoFiles(folder: string, manifest: Table): Promise<ChosenFiles> {
  const { include, exclude, documents } = await readCargoFields(folder, manifest)
  const repository = await findRepository(folder)
  const below = repository?.below ?? []
  // With an `include` list, git's rules do not matter.
  const ignoreFiles = include.length > 0 ? [OWN_IGNORE_FILE] : [OWN_IGNORE_FILE, '.gitignore']
  const { isTracked, tracked, ignored } = await askGit(repository, folder)
  const around = repository
    ? await rulesAround(repository, ignoreFiles, isTracked ? undefined : MANIFEST)
    : IgnoreRules.none
  const rules = include.length > 0 ? around : around.with('.gitignore', ignored, below)
  const forced = include.length > 0 ? NO_PATHS : tracked
  const foldersOfForced = new Set([...forced].flatMap(foldersAbove))
  const included = include.length > 0 ? new GlobList(include) : undefined
  const excluded = new GlobList([...(isTracked ? [] : ['.*']), ...exclude])

  const choice: WalkChoice = {
    isNeverPacked: (name) => NEVER.has(name),
    ignoreFiles,
    followsLinks: true,
    async entersFolder(path, isIgnored) {
      if ((isIgnored || path[0] === BUILD_FOLDER) && !foldersOfForced.has(path.join('/'))) return false
      // If git does not track the package, cargo does not search an excluded folder for files that a `!` includes
      // again.
      if (!isTracked && included === undefined && excluded.names(path, 'folder')) return false
      const other = await stat(join(folder, ...path, MANIFEST)).catch(() => undefined)
      return other === undefined
    },
    takesFile(path, ignoredBy) {
      const text = path.join('/')
      if (text === MANIFEST) return true
      if (ignoredBy === 'own') return false
      const isBuilt = path.length > 1 && path[0] === BUILD_FOLDER
      if ((isBuilt || ignoredBy === 'general') && !forced.has(text)) return false
      if (text === 'Cargo.lock') return true
      return included?.names(path, 'file') ?? !excluded.names(path, 'file')
    },
  }
  const { files, skipped } = await walkFolder(folder, choice, { below, rules })
  return { files: withDocuments(folder, files, documents), skipped }
}

interface GitAnswer {
  /** Whether git tracks the package, so that its rules apply. Also true if git cannot answer. */
  readonly isTracked: boolean
  /** Tracked files. They are packed even if an ignore file excludes them. */
  readonly tracked: ReadonlySet<string>
  /**
   * Ignored files, as lines of an ignore file. These include files that the user's own rules exclude (gitignore(5):
   * `.git/info/exclude`, `core.excludesFile`).
   */
  readonly ignored: string
}

async function askGit(repository: GitRepository | undefined, folder: string): Promise<GitAnswer> {
  if (repository === undefined) return { isTracked: false, tracked: NO_PATHS, ignored: '' }
  const tracked = await listByGit(repository, folder)
  if (tracked === undefined) return { isTracked: true, tracked: NO_PATHS, ignored: '' }
  if (!tracked.has(MANIFEST)) return { isTracked: false, tracked, ignored: '' }
  const ignored = await listByGit(repository, folder, IGNORED)
  const lines = [...(ignored ?? [])].map((path) => `/${path.replace(/[\\*?[\] ]/g, '\\$&')}`)
  return { isTracked: true, tracked, ignored: lines.join('\n') }
}

function foldersAbove(path: string): readonly string[] {
  const names = path.split('/')
  return names.slice(1).map((_, at) => names.slice(0, at + 1).join('/'))
}

/** Adds the readme and the licence. If they are outside the package's folder, they are packed into the top folder. */
function withDocuments(
  folder: string,
  files: readonly ChosenFile[],
  documents: readonly string[],
): readonly ChosenFile[] {
  const all = new Map(files.map((file) => [file.path, file]))
  for (const source of documents) {
    const inside = relative(folder, source).split(sep)
    const path = inside[0] === '..' ? basename(source) : inside.join('/')
    if (!all.has(path)) all.set(path, { path, source })
  }
  return [...all.values()]
}
