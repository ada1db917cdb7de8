import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, open, realpath, writeFile } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { fileOfHandle } from '../../../archive/stored-file.js'
import { ZipArchive } from '../../../archive/zip-file.js'
import { MarketplaceError } from '../../../model/error.js'
import { GO_MOD, MODULE_LIMITS } from '../archive/module-files.js'
import { GO_VERSIONS, isCanonical } from '../model/go-versions.js'
import { majorOfPath } from '../model/module-path.js'
import type { TreeFile } from './module-tree.js'

const OUTPUT_BYTES_MAX = 256 * 1024 * 1024
const LICENSE = 'LICENSE'

type Env = Readonly<Record<string, string | undefined>>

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

  /** Lists the versions that the commit in the checkout is tagged with, the lowest first. */
  async taggedVersions(module: string) {
    const prefix = this.tagPrefix(module)
    const tags = (await this.#git('tag', '--points-at', 'HEAD')).split('\n')
    const versions = tags.filter((tag) => tag.startsWith(prefix)).map((tag) => tag.slice(prefix.length))
    return versions.filter(isCanonical).sort(GO_VERSIONS.compare)
  }

  /** Returns the hash of a commit; undefined if there is none of this name. */
  async commit(name: string): Promise<string | undefined> {
    return (await this.#git('rev-list', '--max-count=1', '--ignore-missing', name, '--')).trim() || undefined
  }

  /** Returns the text of the module's `go.mod` in a commit; undefined if it has none. */
  async goMod(commit: string): Promise<string | undefined> {
    return (await this.#blob(commit, this.subfolder + GO_MOD))?.toString()
  }

  async hasChanges(): Promise<boolean> {
    return (await this.#git('status', '--porcelain', '.')) !== ''
  }

  /** Returns the regular files of the module in a commit, with the bytes that Go gets from the repository. @param scratch an empty folder */
  async tree(commit: string, scratch: string): Promise<CommitTree> {
    const listing = await this.#git('ls-tree', '-r', '-z', '--full-name', commit, '.')
    // All other modes are those of links and submodules.
    const regular = new Set(
      listing.split('\0').flatMap((line) => /^100\d{3} [^\t]*\t(.*)$/s.exec(line)?.[1] ?? []),
    )
    if (!regular.has(this.subfolder + GO_MOD))
      throw new MarketplaceError({
        reason: 'FILE_INVALID',
        field: 'PATH',
        message: `the commit ${commit.slice(0, 12)} has no ${this.subfolder}${GO_MOD}`,
        help: 'commit the module first: only what is committed is published',
      })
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
    await runGit(scratch, env, ['archive', '--format=zip', '-0', '--output', path, commit, ...only], settings)
    return path
  }

  /** A module in a subfolder gets the license of its repository. */
  async #topLicense(commit: string): Promise<TreeFile[]> {
    const bytes = await this.#blob(commit, LICENSE)
    return bytes === undefined ? [] : [{ path: LICENSE, sizeBytes: bytes.length, read: async () => bytes }]
  }

  /** @param path from the top of the repository */
  async #blob(commit: string, path: string): Promise<Buffer | undefined> {
    const [, blob] = /^\d+ blob (\w+)\t/.exec(await this.#git('ls-tree', '--full-tree', commit, path)) ?? []
    return blob === undefined ? undefined : gitBytes(this.folder, this.env, ['cat-file', 'blob', blob])
  }

  #git(...args: string[]): Promise<string> {
    return runGit(this.folder, this.env, args)
  }
}

function isInCheckout(folder: string): boolean {
  return existsSync(join(folder, '.git')) || (dirname(folder) !== folder && isInCheckout(dirname(folder)))
}

async function runGit(...parameters: Parameters<typeof gitBytes>): Promise<string> {
  return (await gitBytes(...parameters)).toString()
}

async function gitBytes(
  cwd: string,
  env: Env,
  args: readonly string[],
  settings: readonly string[] = [],
): Promise<Buffer> {
  try {
    const options = { cwd, env, encoding: 'buffer', maxBuffer: OUTPUT_BYTES_MAX } as const
    return (await promisify(execFile)('git', [...settings, ...args], options)).stdout
  } catch (cause) {
    const { code, stderr } = cause as { code?: unknown; stderr?: Buffer }
    const why = code === 'ENOENT' ? 'it is not installed' : String(stderr).trim().split('\n', 1)[0]
    throw gitFailed(args[0] ?? '', why || `exit code ${code}`, cause)
  }
}

function gitFailed(command: string, why: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'PATH',
    message: `the module is in a checkout, and \`git ${command}\` failed: ${why}`,
    help: 'make git work there. Without it, files that are not committed would be published',
    cause,
  })
}
