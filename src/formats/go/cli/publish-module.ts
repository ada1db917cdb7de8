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
import { undefinedOn } from '../../../model/error.js'
import { parsePackageRef } from '../../../model/package-id.js'
import type { Version } from '../../../model/version.js'
import { readGoMod } from '../archive/go-mod.js'
import { GO_MOD, packedFiles } from '../archive/module-files.js'
import { checkModuleId, inspectModule, readModuleZip } from '../archive/module-zip.js'
import { fileName, GO } from '../model/go-format.js'
import { GO_VERSIONS, isPseudoVersion } from '../model/go-versions.js'
import { GitCheckout } from './git-checkout.js'
import { filesInFolder, type TreeFile } from './module-tree.js'
import { chooseVersion, invalid } from './version-choice.js'

/** Most files that a warning lists. */
const FILES_NAMED_MAX = 10

interface GoOptions extends PublishOptions {
  readonly version?: string
  readonly to?: string
}

export const GO_PUBLISHER: FormatPublisher = {
  addOptions(command) {
    command.option(
      '--version <version>',
      'Version of a Go module, such as v1.2.3, or a commit (default: the tag of your commit, else its pseudo-version)',
    )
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
  const { output } = context
  const choice = checkout && (await chooseVersion({ checkout, current, output }, options.version))
  const version = choice?.version ?? versionOfFolder(context, current, options.version)
  const module = choice?.commit.module ?? current
  checkModuleId(module, version)
  const scratch = await mkdtemp(join(tmpdir(), 'ggen-market-go-'))
  try {
    await using tree = choice && (await checkout?.tree(choice.commit.hash, scratch))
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

/** Returns the version for a folder that is in no commit. @throws INVALID_ARGUMENT, INVALID_VERSION */
function versionOfFolder({ output }: CommandContext, module: string, wanted: string | undefined): Version {
  if (wanted === undefined)
    throw invalid(
      '--version',
      `${module} needs a version, and the folder is in no git commit`,
      'name one, such as --version v1.2.3',
    )
  const version = GO_VERSIONS.parse(wanted, '--version')
  if (isPseudoVersion(version))
    output.note(`warning: ${version} names a commit, but the folder is in none. It is packed as it is`)
  return version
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
