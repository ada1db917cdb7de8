import { join } from 'node:path'
import type packlist from 'npm-packlist'
import type { ChosenFiles } from '../../../archive/files/chosen-files.js'
import { findRepository, rulesAround } from '../../../archive/files/git-repository.js'
import { readIgnoreFile } from '../../../archive/files/ignore-file.js'
import { IgnoreRules, OWN_IGNORE_FILE } from '../../../archive/files/ignore-rules.js'
import type { Table } from '../../../archive/plain-value.js'
import { readProjectNode } from './npm-node.js'
import { listNpmFiles, type NpmList } from './npm-walk.js'
import { workspaceRules } from './npm-workspace.js'

/** Never packed: installed packages of this registry, and files that only this registry reads. */
const NEVER = new Set(['.ggen', 'ggen-market.lock', OWN_IGNORE_FILE])

/**
 * Returns the files that a folder with a `package.json` publishes. These are the files of `npm pack`, chosen by npm's
 * own library, except those that a `.ggenignore` excludes. In a folder with a `.ggenignore`, npm's ignore files are not
 * used.
 * @param folder path without symbolic links
 * @param manifest the package.json in it
 * @throws FILE_INVALID, LIMIT_EXCEEDED
 */
export async function npmFiles(folder: string, manifest: Table): Promise<ChosenFiles> {
  const node = await readProjectNode(folder, manifest)
  const around = await workspaceRules(folder)
  const list = await listNpmFiles(node, around)
  const isLeftOut = await ownRules(folder, node, around, list)
  const isWanted = (path: string) => {
    const names = path.split('/')
    return !names.some((name) => NEVER.has(name)) && !isLeftOut(names)
  }
  return {
    files: [...list.files].filter(isWanted).map((path) => ({ path, source: join(folder, path) })),
    skipped: list.skipped.filter(isWanted),
  }
}

/** Returns a check whether a `.ggenignore` excludes a file. Uses those in the package and in the folders above it. */
async function ownRules(
  folder: string,
  node: packlist.Node,
  around: string,
  { ownIgnoreFolders }: NpmList,
): Promise<(path: readonly string[]) => boolean> {
  const repository = await findRepository(folder)
  const below = repository?.below ?? []
  let rules = repository ? await rulesAround(repository, [OWN_IGNORE_FILE], 'package.json') : IgnoreRules.none
  for (const inside of [...ownIgnoreFolders].sort()) {
    const names = inside.split('/').filter((name) => name !== '')
    const text = await readIgnoreFile(join(folder, inside), OWN_IGNORE_FILE)
    rules = rules.with(OWN_IGNORE_FILE, text ?? '', [...below, ...names])
  }
  if (rules.isEmpty) return () => false
  // With an empty `files` list, npm lists only the files that it always packs: manifest, readme, `main`, `bin` and
  // bundled packages.
  const required = await listNpmFiles({ ...node, package: { ...node.package, files: [] } }, around)
  return (path) => !required.files.has(path.join('/')) && rules.ignores([...below, ...path], 'file')
}
