import { realpath, stat } from 'node:fs/promises'
import { basename, join, relative, resolve } from 'node:path'
import { toMetadata } from '../../archive/manifest.js'
import { packArchive, readPackageFolder } from '../../archive/package-folder.js'
import { warningsBeforePublish } from '../../client/hidden-names.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { formatPackageId, type PackageId } from '../../model/package-id.js'
import { sha256Hex } from '../../trust/sha256.js'
import type { Signer } from '../../trust/signer.js'
import type { CommandContext } from '../command-context.js'
import { exitCodeOf, ToldInResult } from '../exit-code.js'
import { asMarketplaceError, type Output } from '../output.js'
import { startProgress } from '../progress.js'
import { installedPackages } from './installed-packages.js'
import { refusePrivate } from './kept-private.js'
import type { Prepared } from './publish.js'

export interface ImportOptions {
  readonly key?: string
  readonly concurrency?: string
}

/** Packages that are published in parallel. */
export const CONCURRENCY_DEFAULT = 8
const CONCURRENCY_MAX = 64
/** Most different pieces of advice that follow the refusals. */
const HELPS_MAX = 10

interface Refused {
  /** Folder of the package, relative to the imported folder. */
  readonly folder: string
  readonly error: MarketplaceError
}

/**
 * `ggen-market import node_modules [DIR]` publishes every installed npm package below a folder. It reports refused packages and
 * continues. Running it again continues an interrupted import, because an existing package is a success.
 */
export async function importNodeModules(
  context: CommandContext,
  folder: string,
  options: ImportOptions,
): Promise<void> {
  const { output, shell } = context
  const root = await nodeModulesFolder(resolve(shell.workFolder, folder))
  const folders = await installedPackages(root)
  output.note(`${folders.length} installed packages in ${root}`)
  await importFolders(context, { root, folders, pack: packInstalled }, options)
}

async function packInstalled(folder: string): Promise<PackedFolder> {
  const { manifest, readme, files } = await readPackageFolder(folder, {
    foreign: 'keep',
    ignoreFiles: false,
    manifest: 'package.json',
  })
  // A private package was installed from a folder, an archive or a repository. npm's registry has none.
  refusePrivate(manifest)
  const content = await packArchive(files)
  return {
    manifest,
    readme: readme?.bytes,
    content,
    [Symbol.asyncDispose]: () => content[Symbol.asyncDispose](),
  }
}

type PackedFolder = Omit<Prepared, 'files' | 'ignored'>

/** Folders below `root` that are packages. */
interface FolderSource {
  readonly root: string
  readonly folders: readonly string[]
  readonly pack: (folder: string) => Promise<PackedFolder>
}

/** Publishes each folder. It reports refused packages and continues. */
export async function importFolders(
  context: CommandContext,
  source: FolderSource,
  options: ImportOptions,
): Promise<void> {
  const { output } = context
  const { root, folders } = source
  const concurrency = concurrencyOf(options.concurrency)
  const tally = new Tally()
  await context.findKey(options.key)
  const index = await context.withClient(async (client) => {
    const { signer } = await context.signingKey(options.key, { make: true })
    const progress = startProgress(output, 'importing', folders.length, 'packages')
    const waiting = folders.values()
    const worker = async () => {
      for (const each of waiting) {
        progress.update(tally.done, relative(root, each))
        await importOne({ client, signer, output }, source, each, tally)
        if (!output.interactive && tally.done % 100 === 0) output.note(`${tally.done} of ${folders.length}`)
      }
    }
    try {
      await Promise.all(Array.from({ length: concurrency }, worker))
    } finally {
      progress.stop()
    }
    return client.written.index
  })
  const { published, unchanged, leftOut } = tally
  const refused = tally.refused.map(({ folder, error: { reason, message, help } }) => ({
    folder,
    reason,
    message,
    help,
  }))
  output.result({ published, unchanged, refused, dependenciesLeftOut: leftOut, index }, [
    ...refused.map((each) => `refused ${each.folder}: ${each.message}`),
    ...[...new Set(refused.map(({ help }) => help))].slice(0, HELPS_MAX).map((help) => `help: ${help}`),
    ...(leftOut > 0
      ? [`${leftOut} dependencies were skipped: invalid names, or packages that depend on themselves`]
      : []),
    `${published} published, ${unchanged} already existed, ${refused.length} refused`,
  ])
  endAllRefused(tally)
}

class Tally {
  published = 0
  unchanged = 0
  leftOut = 0
  /** Further copies of packages that are in several folders. Each package is imported once. */
  copies = 0
  readonly #begun = new Set<string>()
  readonly refused: Refused[] = []

  get done(): number {
    return this.published + this.unchanged + this.refused.length + this.copies
  }

  /** Returns whether the same version with the same content was started before. */
  isCopy(id: PackageId, content: Digest): boolean {
    const key = `${formatPackageId(id)} ${content}`
    if (!this.#begun.has(key)) {
      this.#begun.add(key)
      return false
    }
    this.copies++
    return true
  }
}

async function importOne(
  {
    client,
    signer,
    output,
  }: { readonly client: MarketplaceClient; readonly signer: Signer; readonly output: Output },
  { root, pack }: FolderSource,
  folder: string,
  tally: Tally,
): Promise<void> {
  try {
    await using packed = await pack(folder)
    const { manifest, readme, content } = packed
    const metadata = toMetadata(manifest, readme && sha256Hex(readme))
    if (tally.isCopy(metadata.id, content.sha256)) return
    for (const each of await warningsBeforePublish(client, metadata.id)) output.note(`warning: ${each}`)
    const receipt = await client.publish({ metadata, readme, signers: [signer] }, content)
    tally.leftOut += manifest.dropped.length
    if (receipt.created) tally.published++
    else tally.unchanged++
  } catch (error) {
    const trouble = asMarketplaceError(error)
    // An unreachable registry is not a refusal. The import stops, and the user runs it again later.
    if (isOutage(trouble)) throw trouble
    // The same bytes were published before, with metadata that an older release read differently from the manifest.
    const { storedSha256, offeredSha256 } = trouble.details
    if (trouble.reason === 'VERSION_EXISTS' && storedSha256 === offeredSha256) tally.unchanged++
    else tally.refused.push({ folder: relative(root, folder) || '.', error: trouble })
  }
}

/**
 * Ends an import. It is a success if at least one package is in the registry.
 * @throws ToldInResult if all packages were refused, with the exit code of the first refusal
 */
export function endAllRefused(tally: {
  readonly published: number
  readonly unchanged: number
  readonly refused: readonly { readonly error: MarketplaceError }[]
}): void {
  const [first] = tally.refused
  if (first !== undefined && tally.published + tally.unchanged === 0)
    throw new ToldInResult(exitCodeOf(first.error))
}

/** Returns whether the error comes from the registry or the network, not from the package. */
export function isOutage(error: MarketplaceError): boolean {
  return ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'ABORTED', 'RESOURCE_EXHAUSTED', 'INTERNAL'].includes(
    error.code,
  )
}

/** Returns the real path of the folder if it is a node_modules, else of the node_modules in it. */
async function nodeModulesFolder(folder: string): Promise<string> {
  for (const path of basename(folder) === 'node_modules' ? [folder] : [join(folder, 'node_modules')])
    if ((await stat(path).catch(() => undefined))?.isDirectory()) return realpath(path)
  throw new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'DIR',
    message: `there is no node_modules folder in ${folder}`,
    help: 'name a project folder with packages installed by npm, pnpm, Yarn (without Plug’n’Play) or Bun',
  })
}

/** Reads `--concurrency`. @throws INVALID_ARGUMENT */
export function concurrencyOf(text: string | undefined): number {
  if (text === undefined) return CONCURRENCY_DEFAULT
  if (/^[0-9]{1,2}$/.test(text) && Number(text) >= 1 && Number(text) <= CONCURRENCY_MAX) return Number(text)
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--concurrency',
    message: `invalid --concurrency ${JSON.stringify(text)}`,
    help: `use a number from 1 to ${CONCURRENCY_MAX}`,
  })
}
