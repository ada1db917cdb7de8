import { readdir, readFile, realpath, stat } from 'node:fs/promises'
import { dirname, join, posix, sep } from 'node:path'
import type packlist from 'npm-packlist'
import { asTable, entryOf, type Table, tableOf, textOf, textsOf } from '../../../archive/plain-value.js'
import { manifestInvalid } from '../../../archive/raw-manifest.js'
import { decodeFileText } from '../../../model/file-text.js'

/** Names of packages. No such name can lead outside `node_modules`. */
const PACKAGE_NAME = /^(@[^/\\]+\/)?[^./\\][^/\\]*$/

const PLAIN_NODE = { isProjectRoot: false, isLink: false, edgesOut: new Map<string, packlist.Edge>() }

/**
 * Returns the part of npm's package tree that is needed to choose files: the package in a folder, and the installed
 * packages that it bundles. npm bundles the packages that the project names and all their dependencies. Here they are
 * all direct dependencies of the project, because npm's library does not wait for errors of packages deeper in the
 * tree.
 * @param root path without symbolic links
 * @throws FILE_INVALID if `files` is not a list of texts
 */
export async function readProjectNode(root: string, manifest: Table): Promise<packlist.Node> {
  const files = entryOf(manifest, 'files')
  if (files && !(Array.isArray(files) && files.every((each) => typeof each === 'string')))
    throw manifestInvalid('package.json', '"files" is not a list of texts', undefined, 'files')
  const bundled = new Map<string, packlist.Edge>()
  const wanted = bundledNames(manifest).map((name) => ({ name, from: root }))
  // The loop adds entries to this list.
  for (const { name, from } of wanted) {
    const path = await findInstalled(name, from, root)
    if (path === undefined || bundled.has(path)) continue
    const real = await realpath(path)
    const installed = (await readPackageTable(real)) ?? {}
    const target = { ...PLAIN_NODE, path: real, package: await fieldsOf(real, installed) }
    bundled.set(path, { to: { ...target, path, isLink: real !== path, target }, peer: false, dev: false })
    wanted.push(...dependencyNames(installed).map((each) => ({ name: each, from: real })))
  }
  const fields = { ...(await fieldsOf(root, manifest)), bundleDependencies: [...bundled.keys()] }
  return { ...PLAIN_NODE, path: root, isProjectRoot: true, package: fields, edgesOut: bundled }
}

function dependencyNames(manifest: Table): readonly string[] {
  const names = ['dependencies', 'optionalDependencies'].flatMap((section) =>
    Object.keys(tableOf(manifest, section) ?? {}),
  )
  return names.filter((name) => PACKAGE_NAME.test(name))
}

/**
 * Returns the names of bundled dependencies. The field is a list of names, or true for all dependencies. Packages that
 * are also development dependencies are not bundled.
 */
function bundledNames(manifest: Table): readonly string[] {
  const value = entryOf(manifest, 'bundleDependencies') ?? entryOf(manifest, 'bundledDependencies')
  const named = Array.isArray(value)
    ? value
    : Object.keys((value === true ? tableOf(manifest, 'dependencies') : asTable(value)) ?? {})
  const development = tableOf(manifest, 'devDependencies') ?? {}
  return dependencyNames(manifest).filter((name) => named.includes(name) && !Object.hasOwn(development, name))
}

/**
 * Returns the folder of a dependency of the package in `from`. Searches each `node_modules` up to that of the project.
 */
async function findInstalled(name: string, from: string, root: string): Promise<string | undefined> {
  for (let folder = from; `${folder}${sep}`.startsWith(`${root}${sep}`); folder = dirname(folder)) {
    const path = join(folder, 'node_modules', name)
    if (await stat(path).catch(() => undefined)) return path
  }
  return undefined
}

/** Returns the package.json of a folder. Returns undefined if it is missing or not readable, which npm ignores, too. */
export async function readPackageTable(folder: string): Promise<Table | undefined> {
  try {
    const bytes = await readFile(join(folder, 'package.json'))
    return asTable(JSON.parse(decodeFileText(bytes, (why) => manifestInvalid('package.json', why))))
  } catch {
    return undefined
  }
}

/**
 * Returns the fields that choose files, in the form that npm's library expects (`normalize` of `@npmcli/package-json`).
 */
async function fieldsOf(folder: string, manifest: Table): Promise<packlist.Package> {
  const files = entryOf(manifest, 'files')
  return {
    files: Array.isArray(files) ? files.filter((each) => typeof each === 'string') : undefined,
    main: textOf(manifest, 'main'),
    browser: textOf(manifest, 'browser'),
    bin: Object.fromEntries((await programsOf(folder, manifest)).map((path) => [path, path])),
  }
}

/** Returns relative paths of the files in `bin`, or of those in the folder `directories.bin`. */
async function programsOf(folder: string, manifest: Table): Promise<readonly string[]> {
  const named = tableOf(manifest, 'bin')
  const programs =
    named === undefined ? textsOf(manifest, 'bin') : Object.keys(named).flatMap((key) => textsOf(named, key))
  const directory = textOf(tableOf(manifest, 'directories'), 'bin')
  if (programs.length > 0 || directory === undefined) return programs.map(insidePackage)
  const inside = insidePackage(directory)
  const found = await readdir(join(folder, inside), { recursive: true }).catch(() => [])
  const visible = found.map((path) => path.replaceAll(sep, '/')).filter((path) => !/(^|\/)\./.test(path))
  return visible.map((path) => posix.join(inside, path))
}

/** Returns a path that stays in the package: `./cli.js` and `../cli.js` become `cli.js`. */
function insidePackage(path: string): string {
  return posix.join('/', path.replace(/[\\:]/g, '/')).slice(1)
}
