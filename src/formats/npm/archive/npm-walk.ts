import { relative, sep } from 'node:path'
import packlist from 'npm-packlist'
import { checkFileCount } from '../../../archive/files/chosen-files.js'
import { readIgnoreFile } from '../../../archive/files/ignore-file.js'
import { OWN_IGNORE_FILE } from '../../../archive/files/ignore-rules.js'
import { unreadableFile } from '../../../archive/files/unreadable-file.js'

/** The result of npm's library for a package. Paths are relative to the package. */
export interface NpmList {
  readonly files: ReadonlySet<string>
  readonly skipped: readonly string[]
  /** Folders with a `.ggenignore`. */
  readonly ownIgnoreFolders: readonly string[]
}

/**
 * Returns the files that npm packs.
 * @param around text of an ignore file with rules from outside the package. Those of the package override them.
 * @throws FILE_INVALID, LIMIT_EXCEEDED
 */
export async function listNpmFiles(node: packlist.Node, around: string): Promise<NpmList> {
  const seen: Seen = { skipped: [], ownIgnoreFolders: [] }
  const files = await new Promise<readonly string[]>((done, failed) => {
    const walk = new NpmWalk(node, { path: node.path, isPackage: true }, seen)
    walk.addRules(around)
    walk.on('done', done).on('error', failed).start()
  }).catch((error: NodeJS.ErrnoException) => {
    throw unreadableFile(error.path ?? node.path, error)
  })
  // The library adds `./` to names that begin with `@`.
  return { files: new Set(files.map((path) => path.replace(/^\.\//, ''))), ...seen }
}

interface Seen {
  readonly skipped: string[]
  readonly ownIgnoreFolders: string[]
}

const AROUND = Symbol('rules around the package')

/**
 * Extends npm's walk through a folder. Also reads ignore files in UTF-16 with a byte-order mark, and records special
 * files, which npm skips silently.
 */
class NpmWalk extends packlist.Walker {
  readonly #seen: Seen

  constructor(tree: packlist.Node, options: object, seen: Seen) {
    super(tree, options)
    this.#seen = seen
  }

  /** Adds rules that override npm's defaults. All other rules override these. */
  addRules(text: string): void {
    this.ignoreFiles.splice(1, 0, AROUND)
    this.onReadIgnoreFile(AROUND, text, () => {})
  }

  override onReaddir(names: readonly string[]): void {
    if (!names.includes(OWN_IGNORE_FILE)) return super.onReaddir(names)
    this.#seen.ownIgnoreFolders.push(this.#pathOf(''))
    super.onReaddir(names.filter((name) => name !== '.npmignore' && name !== '.gitignore'))
  }

  override addIgnoreFile(name: string, done: () => void): void {
    if (name === 'package.json') return super.addIgnoreFile(name, done)
    readIgnoreFile(this.path, name)
      .then((text) => this.onReadIgnoreFile(name, text ?? '', done))
      .catch((error) => this.emit('error', error))
  }

  override onstat(found: packlist.Found, done: () => void): void {
    if (found.file && !found.st.isFile() && !found.st.isDirectory())
      this.#seen.skipped.push(this.#pathOf(found.entry))
    try {
      checkFileCount(this.result.size)
    } catch (error) {
      this.emit('error', error)
      return
    }
    super.onstat(found, done)
  }

  override walker(entry: string, options: object, done: () => void): void {
    new NpmWalk(this.tree, this.walkerOpt(entry, options), this.#seen).on('done', done).start()
  }

  /** Reports errors as events, because the library ignores a rejection of this method. */
  override async gatherBundles(): Promise<void> {
    try {
      await super.gatherBundles()
    } catch (error) {
      this.emit('error', error)
    }
  }

  #pathOf(entry: string): string {
    return relative(this.root, `${this.path}/${entry}`).replaceAll(sep, '/')
  }
}
