import { dirname, join, relative, sep } from 'node:path'
import { minimatch } from 'minimatch'
import { readIgnoreFile } from '../../../archive/files/ignore-file.js'
import { asTable, entryOf, type Table } from '../../../archive/plain-value.js'
import { readPackageTable } from './npm-node.js'

/**
 * Returns the rules that npm adds if a package is a workspace: the ignore files from the root of the workspaces to the
 * parent of the package's folder. npm applies them as if they were in the package.
 * @param folder path of the package without symbolic links
 * @returns an empty text if the package is not a workspace
 * @throws FILE_INVALID
 */
export async function workspaceRules(folder: string): Promise<string> {
  const root = await workspacesRoot(folder)
  if (root === undefined) return ''
  const below = relative(root, dirname(folder))
    .split(sep)
    .filter((name) => name !== '')
  const texts: string[] = []
  for (let depth = 0; depth <= below.length; depth++) {
    const at = join(root, ...below.slice(0, depth))
    texts.push((await readIgnoreFile(at, '.npmignore')) ?? (await readIgnoreFile(at, '.gitignore')) ?? '')
  }
  return texts.join('\n')
}

/** Returns the nearest folder above a package whose package.json lists it as a workspace. */
async function workspacesRoot(folder: string): Promise<string | undefined> {
  for (let at = dirname(folder); ; at = dirname(at)) {
    if (isAmong(workspacePatterns(await readPackageTable(at)), relative(at, folder).replaceAll(sep, '/')))
      return at
    if (dirname(at) === at) return undefined
  }
}

/** Returns the patterns of workspaces. The field is a list, or an object with a list in `packages`. */
function workspacePatterns(manifest: Table | undefined): readonly string[] {
  const workspaces = entryOf(manifest, 'workspaces')
  const patterns = entryOf(asTable(workspaces), 'packages') ?? workspaces
  return Array.isArray(patterns) ? patterns.filter((each) => typeof each === 'string') : []
}

/**
 * Whether the patterns include a path. A pattern with `!` excludes paths again, unless a later pattern names them
 * (`@npmcli/map-workspaces`).
 */
function isAmong(patterns: readonly string[], path: string): boolean {
  const rules = patterns.map((each) => {
    const signs = /^!*/.exec(each)?.[0].length ?? 0
    return { isNegated: signs % 2 === 1, glob: each.slice(signs).replace(/^\.?\/+|\/$/g, '') }
  })
  const named = rules.filter((rule) => !rule.isNegated)
  const takenOut = rules.filter(
    (rule, at) =>
      rule.isNegated && !named.some((each) => rules.indexOf(each) > at && minimatch(each.glob, rule.glob)),
  )
  const matches = (rule: { readonly glob: string }) => minimatch(path, rule.glob)
  return named.some(matches) && !takenOut.some(matches)
}
