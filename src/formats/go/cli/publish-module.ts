import { existsSync } from 'node:fs'
import { mkdtemp, open, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { MANIFEST_NAMES } from '../../../archive/manifest.js'
import { fileOfHandle } from '../../../archive/stored-file.js'
import type { CommandContext } from '../../../cli/command-context.js'
import type { FormatPublisher } from '../../../cli/format-commands.js'
import { looksLikeCredentials } from '../../../cli/packages/credential-name.js'
import type { PublishOptions } from '../../../cli/packages/publish.js'
import { publishFiles } from '../../../cli/packages/publish-files.js'
import { readVersionFile, type VersionFile } from '../../../cli/packages/version-file.js'
import { MarketplaceError, undefinedOn } from '../../../model/error.js'
import { parsePackageRef } from '../../../model/package-id.js'
import type { Version } from '../../../model/version.js'
import { readGoMod } from '../archive/go-mod.js'
import { GO_MOD, packedFiles } from '../archive/module-files.js'
import { checkModuleId, inspectModule, readModuleZip } from '../archive/module-zip.js'
import { fileName, GO } from '../model/go-format.js'
import { GO_VERSIONS, majorProblem } from '../model/go-versions.js'
import { majorOfPath } from '../model/module-path.js'
import { GitCheckout } from './git-checkout.js'
import { filesInFolder, type TreeFile } from './module-tree.js'

/** Most files that a warning lists. */
const FILES_NAMED_MAX = 10

interface GoOptions extends PublishOptions {
  readonly version?: string
  readonly to?: string
}

export const GO_PUBLISHER: FormatPublisher = {
  addOptions(command) {
    command.option('--version <version>', 'Version of a Go module, such as v1.2.3 (default: its git tag)')
  },
  async publish(context, paths, options: GoOptions) {
    const [path = ''] = paths
    const isPlain = paths.length === 1 && (options.to ?? options.manifest ?? options.plugin) === undefined
    const has = (name: string) => existsSync(join(path, name))
    // Many modules have a package.json too.
    if (isPlain && has(GO_MOD) && (options.version !== undefined || !MANIFEST_NAMES.some(has))) {
      await publishFolder(context, path, options)
      return true
    }
    if (options.version !== undefined)
      throw invalid(
        '--version',
        `--version is for one folder with a ${GO_MOD}`,
        'leave it out: other packages state their version themselves',
      )
    const packed = isPlain && path.endsWith('.zip') ? await readPackedModule(path) : undefined
    if (packed !== undefined) await publishFiles(context, [packed], options)
    return packed !== undefined
  },
}

/** Returns undefined if a file is no zip of a module. */
async function readPackedModule(path: string): Promise<VersionFile | undefined> {
  if (!existsSync(path)) return undefined
  await using handle = await open(path)
  const isFile = (await handle.stat()).isFile()
  const zip = isFile
    ? await readModuleZip(await fileOfHandle(handle)).catch(undefinedOn('ARCHIVE_INVALID'))
    : undefined
  const [module, version = ''] = zip?.prefix.slice(0, -1).split('@') ?? []
  return module === undefined ? undefined : readZip(path, module, GO_VERSIONS.parse(version))
}

function readZip(path: string, module: string, version: Version): Promise<VersionFile> {
  const id = { ...parsePackageRef(GO.qualifiedName(module)), version }
  const name = fileName(version, 'zip')
  return readVersionFile(path, name, (file) => inspectModule(name, file, id))
}

async function publishFolder(context: CommandContext, folder: string, options: GoOptions): Promise<void> {
  const { module: current } = readGoMod(await readFile(join(folder, GO_MOD), 'utf8'))
  if (current === undefined)
    throw invalid('PATH', `${join(folder, GO_MOD)} names no module`, 'run `go mod edit -module PATH`')
  const checkout = await GitCheckout.of(folder, context.shell.env)
  const version =
    options.version === undefined
      ? await taggedVersion(checkout, current)
      : GO_VERSIONS.parse(options.version, '--version')
  const module = checkout === undefined ? current : await moduleAtTag(checkout, current, version)
  checkModuleId(module, version)
  const scratch = await mkdtemp(join(tmpdir(), 'ggen-market-go-'))
  try {
    await using tree =
      checkout && (await checkout.tree(await commitOf(context, checkout, current, version), scratch))
    const files = await withoutOmitted(tree?.files ?? (await filesInFolder(folder)))
    tellAbout(context, files, options)
    const path = join(scratch, 'module.zip')
    const { packModule } = await import('./pack-module.js')
    await packModule(files, `${module}@${version}/`, path)
    await publishFiles(context, [await readZip(path, module, version)], options)
  } finally {
    await rm(scratch, { recursive: true, force: true })
  }
}

/** @throws INVALID_ARGUMENT unless the commit has exactly one tag for the module */
async function taggedVersion(checkout: GitCheckout | undefined, module: string): Promise<Version> {
  const tagged =
    (await checkout?.commit('HEAD')) === undefined ? [] : ((await checkout?.taggedVersions(module)) ?? [])
  const fitting = tagged.filter((version) => majorProblem(module, version) === undefined)
  // The check of the version says what is wrong with one that does not fit.
  const [version, ...others] = fitting.length > 0 ? fitting : tagged.slice(-1)
  if (version !== undefined && others.length === 0) return version
  if (version !== undefined)
    throw invalid(
      '--version',
      `this commit is tagged as ${fitting.join(' and ')}`,
      'choose one with --version',
    )
  const where =
    checkout === undefined
      ? 'the folder is in no git commit'
      : `this commit has no tag such as ${checkout.tagPrefix(module)}v1.2.3`
  throw invalid('--version', `${module} needs a version, and ${where}`, 'name one, such as --version v1.2.3')
}

/**
 * Returns the path that the module had at the tag of a version. That of an older major version ends differently.
 * @throws INVALID_ARGUMENT if it was another module then
 */
async function moduleAtTag(checkout: GitCheckout, current: string, version: Version): Promise<string> {
  const tag = checkout.tagPrefix(current) + version
  const commit = await checkout.commit(`refs/tags/${tag}`)
  const goMod = commit === undefined ? undefined : await checkout.goMod(commit)
  const { module = current } = readGoMod(goMod ?? '')
  if (withoutMajor(module) === withoutMajor(current) && majorProblem(module, version) === undefined)
    return module
  if (module === current) return current
  throw invalid(
    '--version',
    `at the tag ${tag}, ${GO_MOD} names the module ${module}, and in your checkout ${current}`,
    `commit your ${GO_MOD}, and tag that commit. To publish ${module}, check out ${tag}`,
  )
}

function withoutMajor(module: string): string {
  return majorOfPath(module) === undefined ? module : module.replace(/[./]v\d+(-unstable)?$/, '')
}

/** The tag of a version decides, so that its hash is the one that Go gets from the repository. */
async function commitOf(
  { output }: CommandContext,
  checkout: GitCheckout,
  module: string,
  version: Version,
): Promise<string> {
  const tag = checkout.tagPrefix(module) + version
  const [tagged, head] = [await checkout.commit(`refs/tags/${tag}`), await checkout.commit('HEAD')]
  if (tagged !== undefined && tagged !== head) {
    output.note(`the tag ${tag} is at another commit than your checkout. That commit is packed`)
    return tagged
  }
  if (head === undefined)
    throw invalid(
      'PATH',
      'the repository has no commit',
      'commit the module first: only what is committed is published',
    )
  if (await checkout.hasChanges()) output.note('warning: changes that are not committed are left out')
  return head
}

async function withoutOmitted(files: readonly TreeFile[]): Promise<TreeFile[]> {
  const goMod = await files.find(({ path }) => path === GO_MOD)?.read()
  return packedFiles(files, readGoMod(Buffer.from(goMod ?? []).toString()).go)
}

function tellAbout({ output }: CommandContext, files: readonly TreeFile[], { dryRun }: GoOptions): void {
  const paths = files.map(({ path }) => path).sort()
  if (dryRun === true && !output.json) for (const path of paths) output.note(`  ${path}`)
  const secrets = paths.filter(looksLikeCredentials)
  const more = secrets.length > FILES_NAMED_MAX ? ` and ${secrets.length - FILES_NAMED_MAX} more` : ''
  if (secrets.length > 0)
    output.note(
      `warning: these files look like credentials: ${secrets.slice(0, FILES_NAMED_MAX).join(', ')}${more}`,
    )
}

function invalid(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
