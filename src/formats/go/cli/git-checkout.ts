import { existsSync } from 'node:fs'
import { mkdir, open, realpath, writeFile } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { fileOfHandle } from '../../../archive/stored-file.js'
import { ZipArchive } from '../../../archive/zip-file.js'
import { undefinedOn } from '../../../model/error.js'
import { GO_MOD, MODULE_LIMITS } from '../archive/module-files.js'
import { majorOfPath } from '../model/module-path.js'
import { type Env, type GitOptions, gitBytes, gitFailed, runGit } from './git-command.js'
import type { TreeFile } from './module-tree.js'

const LICENSE = 'LICENSE'
const PARTIAL_CLONE_HELP =
  'this partial clone lacks files of that commit. Make its remote reachable, or publish from a whole clone'

export const REMOTE_LIMITS = {
  /** How long a remote may take to list its tags. */
  answerMsMax: 20_000,
} as const

/** The files of a commit. They can be read until it is disposed of. */
export interface CommitTree extends AsyncDisposable {
  readonly files: readonly TreeFile[]
}

/** The folder of a module in a checkout of git. All methods throw FILE_INVALID if git fails. */
export class GitCheckout {
  /** @param subfolder of the module in the repository: empty, or with a slash at the end */
  private constructor(
    private readonly folder: string,
    private readonly env: Env,
    readonly subfolder: string,
  ) {}

  /** Returns undefined outside a checkout, and for a folder that git ignores, such as one with generated code. */
  static async of(folder: string, env: Env): Promise<GitCheckout | undefined> {
    if (!isInCheckout(await realpath(folder))) return undefined
    const ignored = await runGit(folder, env, [
      'ls-files',
      '--others',
      '--ignored',
      '--exclude-standard',
      GO_MOD,
    ])
    if (ignored !== '') return undefined
    return new GitCheckout(
      folder,
      env,
      (await runGit(folder, env, ['rev-parse', '--show-prefix'])).replace(/\n$/, ''),
    )
  }

  /** Returns what the tags of a module begin with. A subfolder for a major version is no part of them. */
  tagPrefix(module: string): string {
    const majorFolder = `${majorOfPath(module)}/`
    return `/${this.subfolder}`.endsWith(`/${majorFolder}`)
      ? this.subfolder.slice(0, -majorFolder.length)
      : this.subfolder
  }

  /** Lists the tags: all, those of a commit, or those of a commit and its ancestors. */
  async tags(...filter: [] | ['--points-at' | '--merged', string]): Promise<string[]> {
    return linesOf(await this.#git('for-each-ref', '--format=%(refname:strip=2)', ...filter, 'refs/tags'))
  }

  /** Returns the commit of each tag in the repository that this one is a clone of. Undefined if that does not answer. */
  async remoteTags(): Promise<ReadonlyMap<string, string> | undefined> {
    const remotes = linesOf(await this.#git('remote'))
    const remote = remotes.includes('origin') ? 'origin' : remotes[0]
    if (remote === undefined) return new Map()
    const env = { ...this.env, GIT_TERMINAL_PROMPT: '0' }
    const asking = runGit(this.folder, env, ['ls-remote', '--tags', remote], {
      waitMsMax: REMOTE_LIMITS.answerMsMax,
    })
    const listing = await asking.catch(undefinedOn('FILE_INVALID'))
    if (listing === undefined) return undefined
    // An annotated tag has a second line, which ends with ^{} and names its commit.
    const lines = listing.matchAll(/^(\w+)\trefs\/tags\/([^^\n]+)/gm)
    return new Map(Array.from(lines, ([, commit = '', tag = '']) => [tag, commit]))
  }

  /** Whether the clone lacks older commits. */
  async isShallow(): Promise<boolean> {
    return (await this.#git('rev-parse', '--is-shallow-repository')).trim() === 'true'
  }

  /** Returns the hash of a commit; undefined if there is none of this name. */
  async commit(name: string): Promise<string | undefined> {
    if (/^[-^]/.test(name)) return undefined
    const args = ['rev-parse', '--verify', '--quiet', `${name}^{commit}`]
    return (await runGit(this.folder, this.env, args, { mayFindNothing: true })).trim() || undefined
  }

  /** Returns when a commit was made, by the clock of its committer. */
  async commitTime(commit: string): Promise<Date> {
    const line = await this.#git('rev-list', '--max-count=1', '--timestamp', commit, '--')
    return new Date(Number.parseInt(line, 10) * 1_000)
  }

  /**
   * Returns the text of a `go.mod` in a commit; undefined if it has none.
   * @param folder from the top of the repository: empty, or with a slash at the end
   */
  async goMod(commit: string, folder = this.subfolder): Promise<string | undefined> {
    return (await this.#blob(commit, folder + GO_MOD))?.toString()
  }

  async hasChanges(): Promise<boolean> {
    return (await this.#git('status', '--porcelain', '.')) !== ''
  }

  /** Returns the regular files of the module in a commit, with the bytes that Go gets from the repository. @param scratch an empty folder */
  async tree(commit: string, scratch: string): Promise<CommitTree> {
    await this.#fetchMissingFiles(commit)
    const listing = await this.#git('ls-tree', '-r', '-z', '--full-name', commit, '.')
    // All other modes are those of links and submodules.
    const regular = new Set(
      listing.split('\0').flatMap((line) => /^100\d{3} [^\t]*\t(.*)$/s.exec(line)?.[1] ?? []),
    )
    const handle = await open(await this.#archive(commit, scratch))
    const zip = await ZipArchive.open(await fileOfHandle(handle))
    const files = [...zip.entries()]
      .filter(({ name }) => regular.has(name))
      .map(
        (entry): TreeFile => ({
          path: entry.name.slice(this.subfolder.length),
          sizeBytes: entry.bytes,
          async read() {
            const found = await zip.unpack(entry, MODULE_LIMITS.bytesMax)
            if ('problem' in found) throw gitFailed('archive', `${entry.name}: ${found.problem}`)
            return found.bytes
          },
        }),
      )
    const inherited =
      this.subfolder === '' || files.some(({ path }) => path === LICENSE)
        ? []
        : await this.#topLicense(commit)
    return { files: [...files, ...inherited], [Symbol.asyncDispose]: () => handle.close() }
  }

  /** A partial clone fetches a file when it is needed, but the repository that borrows its objects cannot. So this fetches them before. */
  async #fetchMissingFiles(commit: string): Promise<void> {
    const remote = await this.#promisorRemote()
    if (remote === undefined) return
    const git = (args: readonly string[], options: GitOptions = {}) =>
      runGit(this.folder, this.env, args, { ...options, help: PARTIAL_CLONE_HELP })
    // This also fetches the folders of the commit, if the clone has none.
    const listing = await git(['ls-tree', '-r', '-z', '--full-tree', commit])
    const objects = await git(['rev-list', '--objects', '--missing=print', `${commit}^{tree}`])
    const missing = new Set(objects.match(/(?<=^\?)\w+/gm))
    const wanted = new Set<string>()
    for (const line of listing.split('\0')) {
      const [, blob = '', path = ''] = /^\d+ blob (\w+)\t(.*)$/s.exec(line) ?? []
      const isNeeded = path.startsWith(this.subfolder) || /(^|\/)\.gitattributes$/.test(path)
      if (isNeeded && missing.has(blob)) wanted.add(blob)
    }
    if (wanted.size === 0) return
    const options = ['--no-tags', '--no-write-fetch-head', '--recurse-submodules=no', '--filter=blob:none']
    await git(['fetch', ...options, '--stdin', remote], {
      // Otherwise git tells the remote that it has these commits, and gets none of their files.
      settings: ['-c', 'fetch.negotiationAlgorithm=noop'],
      input: `${[...wanted].join('\n')}\n`,
    })
  }

  /** Returns the remote that has what a partial clone lacks; undefined in a whole clone. */
  async #promisorRemote(): Promise<string | undefined> {
    const args = ['config', '--get-regexp', '^(remote\\..*\\.promisor|extensions\\.partialclone)$']
    const settings = await runGit(this.folder, this.env, args, { mayFindNothing: true })
    const [, named, older] =
      /^(?:remote\.(.+)\.promisor true|extensions\.partialclone (.+))$/m.exec(settings) ?? []
    return named ?? older
  }

  /**
   * Go takes a module from `git archive`, which converts line ends as the attributes say. But it turns off the attributes that leave out or
   * rewrite files. Only a repository's own settings can do that, so a temporary one borrows the objects.
   */
  async #archive(commit: string, scratch: string): Promise<string> {
    const [objects = '', format] = (
      await this.#git('rev-parse', '--git-path', 'objects', '--show-object-format')
    ).split('\n')
    const [bare, path] = [join(scratch, 'bare'), join(scratch, 'commit.zip')]
    // A hook of git runs with variables that name its own repository.
    const env = Object.fromEntries(
      Object.entries(this.env).filter(([name]) => !/^GIT_(DIR|WORK_TREE|INDEX_FILE)$/.test(name)),
    )
    await runGit(scratch, env, [
      'init',
      '--quiet',
      '--bare',
      '--template=',
      `--object-format=${format}`,
      bare,
    ])
    await mkdir(join(bare, 'info'))
    await writeFile(join(bare, 'info/attributes'), '* -export-subst -export-ignore\n')
    await writeFile(
      join(bare, 'objects/info/alternates'),
      `${resolve(await realpath(this.folder), objects)}\n`,
    )
    const settings = [
      '--git-dir',
      bare,
      '--literal-pathspecs',
      '-c',
      'core.autocrlf=input',
      '-c',
      'core.eol=lf',
    ]
    const only = this.subfolder === '' ? [] : [this.subfolder]
    await runGit(scratch, env, ['archive', '--format=zip', '-0', '--output', path, commit, ...only], {
      settings,
    })
    return path
  }

  /** A module in a subfolder gets the license of its repository. */
  async #topLicense(commit: string): Promise<TreeFile[]> {
    const bytes = await this.#blob(commit, LICENSE)
    return bytes === undefined ? [] : [{ path: LICENSE, sizeBytes: bytes.length, read: async () => bytes }]
  }

  /** @param path from the top of the repository */
  async #blob(commit: string, path: string): Promise<Buffer | undefined> {
    const options = (await this.#promisorRemote()) === undefined ? {} : { help: PARTIAL_CLONE_HELP }
    const entry = await runGit(this.folder, this.env, ['ls-tree', '--full-tree', commit, path], options)
    const [, blob] = /^\d+ blob (\w+)\t/.exec(entry) ?? []
    return blob === undefined
      ? undefined
      : gitBytes(this.folder, this.env, ['cat-file', 'blob', blob], options)
  }

  #git(...args: string[]): Promise<string> {
    return runGit(this.folder, this.env, args)
  }
}

function isInCheckout(folder: string): boolean {
  return existsSync(join(folder, '.git')) || (dirname(folder) !== folder && isInCheckout(dirname(folder)))
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line !== '')
}
