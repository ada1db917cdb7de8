import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { basename, dirname, join, resolve } from 'node:path'
import { displayId } from '../../access/display-name.js'
import { inspectArchive, readmeOf } from '../../archive/inspect.js'
import { inspectPackage } from '../../archive/inspect-package.js'
import { MANIFEST_NAMES, type Manifest, type ManifestOptions, toMetadata } from '../../archive/manifest.js'
import { manifestsOfFolder, packArchive, readPackageFolder } from '../../archive/package-folder.js'
import type { Content } from '../../client/calls/publish-call.js'
import { warningsBeforePublish } from '../../client/hidden-names.js'
import type { MarketplaceClient, PublishReceipt } from '../../client/marketplace-client.js'
import { sha256Hash } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { checkBlobSize, checkMetadata } from '../../model/metadata-rules.js'
import { formatPackageId } from '../../model/package-id.js'
import { formatBytes } from '../../model/size.js'
import { pluginIn } from '../../plugin/plugin-file.js'
import { PluginHost } from '../../plugin/plugin-host.js'
import { silentLogger } from '../../runtime/logger.js'
import { sha256Hex } from '../../trust/sha256.js'
import { publishForm } from '../../trust/signed-form.js'
import type { Signer } from '../../trust/signer.js'
import { warnOfEnd } from '../access/ending-key.js'
import { type AddCommand, example, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatsWith } from '../file-formats.js'
import type { Output } from '../output.js'
import { startProgress } from '../progress.js'
import { looksLikeCredentials } from './credential-name.js'
import { fileLines, type ListedFile } from './file-list.js'
import { formatHash, formatId } from './format-version.js'
import { refusePrivate } from './kept-private.js'
import { addManifestFlags, type ManifestFlags, manifestOptionsOf } from './manifest-flags.js'
import { formatResemblance, noteResemblance } from './resemblance.js'

export interface PublishOptions extends ManifestFlags {
  readonly key?: string
  readonly dryRun?: boolean
  readonly plugin?: string
}

/** A package that is ready to be published. */
export interface Prepared extends AsyncDisposable {
  readonly manifest: Manifest
  readonly readme: Uint8Array | undefined
  readonly content: Content
  readonly files: readonly ListedFile[]
  /** Paths that are missing in a pack of ggen, because of ignore rules. */
  readonly ignored: readonly string[]
}

/** Reads an archive as if cargo had sent it. */
const AS_CRATE: ManifestOptions = { manager: 'cargo', foreign: 'keep' }

/** If several would take the same paths, the last one does. */
const PUBLISHERS = Object.values(formatsWith('publisher'))

/** Most files that a warning lists. */
const FILES_NAMED_MAX = 10

/** `ggen-market publish [PATH]` */
export const publishCommand: AddCommand = (parent, context) => {
  const command = parent
    .command('publish')
    .description(
      'Pack, sign and publish a package. A published version can never be changed.\n\n' +
        'Your first publish also creates your signing key.',
    )
    .argument(
      '[path...]',
      'Folder with package.toml, package.json, Cargo.toml, pack.toml or gpack.toml, or a packed .tar.gz. ' +
        'For Python: wheels and source archives, or a folder of them (default: .)',
    )
    .addOption(keyOption())
    .option('--plugin <file>', 'Plugin that reads the manifest, if the folder has none of these')
    .option('--dry-run', 'Check the package and list its files, but publish nothing')
    .addHelpText(
      'after',
      example(
        'publish',
        'publish ./web-framework --key 21fe31dfa154a261',
        'publish --dry-run',
        'publish dist/*',
      ),
    )
    .action((paths, options) => publish(context(command), paths, options))
  for (const publisher of PUBLISHERS) publisher.addOptions?.(command)
  addManifestFlags(command)
}

async function publish(
  context: CommandContext,
  paths: readonly string[],
  options: PublishOptions,
): Promise<void> {
  const { output, shell } = context
  const [absolute = shell.workFolder, ...others] = paths.map((path) => resolve(shell.workFolder, path))
  for (const publisher of PUBLISHERS.toReversed())
    if (await publisher.publish(context, [absolute, ...others], options)) return
  await using prepared = await prepare(
    absolute,
    manifestOptionsOf(options),
    output,
    options.plugin && resolve(shell.workFolder, options.plugin),
  )
  refusePrivate(prepared.manifest)
  if (options.ignoreDependencies === true) refuseDependencies(prepared.manifest)
  for (const each of warningsOf(prepared)) output.note(`warning: ${each}`)
  if (options.dryRun === true) {
    await context.findKey(options.key)
    // Awaited here, because the packed archive is deleted when this function ends.
    return await tellWhatWouldBe(prepared, output)
  }
  // A build signs in first: the calls that follow say who it is.
  await context.findKey(options.key, toMetadata(prepared.manifest, undefined).id)
  const { receipt, account } = await context.withClient(async (client) => {
    const key = await context.signingKey(options.key, { make: true })
    for (const each of await warningsBeforePublish(client, prepared.manifest.metadata.id))
      output.note(`warning: ${each}`)
    // Whether the key ends soon is no reason to fail, or to wait.
    const me = client.access.whoAmI().catch(() => undefined)
    const published = await publishPrepared(client, prepared, key.signer, output)
    warnOfEnd(context, await me)
    const known = await me
    // `--key` can name another key than the one that is logged in.
    return { receipt: published, account: known?.keyId === key.signer.keyId ? known.account : undefined }
  })
  const id = displayId(receipt.id, hasOwnFormat(prepared.manifest))
  noteResemblance(output, receipt.id, receipt.resembles)
  const size = formatBytes(prepared.content.sizeBytes)
  output.result(
    {
      id: formatId(receipt.id),
      ...formatHash(receipt.contentHash),
      index: receipt.index,
      created: receipt.created,
      account,
      ...formatResemblance(receipt.resembles),
    },
    [
      receipt.created
        ? `published ${id} (${size})${account === undefined ? '' : ` as ${account}`}`
        : `${id} is already published with the same content; nothing changed`,
      `sha256 ${prepared.content.sha256}, log index ${receipt.index}`,
    ],
  )
}

/** Checks the package as the registry would, and shows it. @throws the same errors, except those that need the registry */
async function tellWhatWouldBe(
  { manifest, readme, content, files }: Prepared,
  output: Output,
): Promise<void> {
  const metadata = toMetadata(manifest, readme && sha256Hex(readme))
  checkBlobSize(content.sizeBytes)
  checkMetadata(metadata)
  publishForm(metadata, sha256Hash(content.sha256))
  const { digests } = await inspectPackage(content.read(), metadata, content.sha256)
  output.result(
    {
      id: formatId(metadata.id),
      ...formatHash({ algorithm: 'sha256', digest: digests.sha256 }),
      sizeBytes: content.sizeBytes,
      manifest: manifest.file,
      files,
      dryRun: true,
    },
    [
      `dry run: would publish ${displayId(metadata.id, hasOwnFormat(manifest))} (${formatBytes(content.sizeBytes)}), read from ${manifest.file}`,
      `sha256 ${digests.sha256}`,
      ...fileLines(files),
    ],
  )
}

/** Returns what the publisher should know before the version becomes final. */
export function warningsOf({ manifest, files, ignored }: Prepared): readonly string[] {
  const warnings = [...manifest.warnings]
  if (ignored.length > 0)
    warnings.push(
      `git or .ggenignore ignores ${pathList(ignored)}; they are left out, so ggen's hash of the installed pack differs from that of this folder`,
    )
  const credentials = files.map(({ path }) => path).filter(looksLikeCredentials)
  if (credentials.length > 0)
    warnings.push(
      `these files look like credentials: ${pathList(credentials)}; a published version cannot be deleted, so list them in .ggenignore to leave them out`,
    )
  return warnings
}

function pathList(paths: readonly string[]): string {
  const more = paths.length > FILES_NAMED_MAX ? ` and ${paths.length - FILES_NAMED_MAX} more` : ''
  return `${paths.slice(0, FILES_NAMED_MAX).join(', ')}${more}`
}

async function publishPrepared(
  client: MarketplaceClient,
  { manifest, readme, content }: Prepared,
  signer: Signer,
  output: Output,
): Promise<PublishReceipt> {
  const metadata = toMetadata(manifest, readme && sha256Hex(readme))
  const progress = startProgress(output, formatPackageId(metadata.id), content.sizeBytes, 'bytes')
  try {
    return await client.publish({ metadata, readme, signers: [signer] }, content, {
      onProgress: (sent) => progress.update(sent),
    })
  } finally {
    progress.stop()
  }
}

/** Packs a folder, or reads a packed archive. @throws FILE_INVALID, … */
export async function prepare(
  path: string,
  options: ManifestOptions,
  output: Output,
  plugin?: string,
): Promise<Prepared> {
  const found = await stat(path).catch((cause: unknown) => {
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      field: path,
      message: `${path} does not exist`,
      help: `name a folder that contains one of ${MANIFEST_NAMES.join(', ')}, or a packed .tar.gz`,
      cause,
    })
  })
  if (found.isFile()) {
    if (MANIFEST_NAMES.some((name) => name === basename(path))) throw manifestNamed(path)
    return prepareArchive(path, found.size, options)
  }
  if (options.manifest === undefined && plugin === undefined) await refuseSeveralManifests(path)
  await using plugins = new PluginHost({ logger: silentLogger })
  if (plugin !== undefined) await plugins.take(await pluginIn(plugin))
  const folder = await readPackageFolder(path, {
    ...options,
    ...(plugin !== undefined && { readForeign: (file) => plugins.readManifest(file) }),
  })
  // Notes are printed after packing. They may go to a log in this folder, which would change while it is packed.
  const archive = await packArchive(folder.files)
  for (const each of folder.skipped)
    output.note(`skipped ${join(path, each)}: packages can only contain regular files`)
  if (folder.readme?.cut)
    output.note(
      `the registry shows only the first ${formatBytes(LIMITS.readmeBytesMax)} of the readme; the archive contains all of it`,
    )
  return {
    manifest: folder.manifest,
    readme: folder.readme?.bytes,
    content: archive,
    ignored: folder.ignored,
    files: folder.files.map(({ path: inside, sizeBytes }) => ({
      path: inside.slice(inside.indexOf('/') + 1),
      sizeBytes,
    })),
    [Symbol.asyncDispose]: () => archive[Symbol.asyncDispose](),
  }
}

/** A pack may carry the manifest of the project that it generates, and a project may carry a pack. */
async function refuseSeveralManifests(folder: string): Promise<void> {
  const { all, ggen } = await manifestsOfFolder(folder)
  if (ggen.length === 0 || all.length === 1) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--manifest',
    message: `${folder} has several manifests: ${all.join(', ')}`,
    help: `choose one with --manifest, such as \`--manifest ${ggen[0]}\` for the pack of ggen`,
  })
}

/** Nodes demand the dependencies of every other manifest, so the flag would be ignored silently. */
function refuseDependencies({ file, metadata }: Manifest): void {
  if (metadata.dependencies.length === 0) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--ignore-dependencies',
    message: `--ignore-dependencies is for manifests of ggen, and this ${file} is not one`,
    help: `publish without the flag, or remove the dependencies from ${file}`,
  })
}

function manifestNamed(path: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'PATH',
    message: `${path} is a manifest, but \`publish\` needs its folder`,
    help: `run \`ggen-market publish ${dirname(path)} --manifest ${basename(path)}\``,
  })
}

/** Prepares a packed archive, which is published unchanged, byte for byte. */
async function prepareArchive(
  path: string,
  sizeBytes: number,
  { manifest, ggenDependencies }: ManifestOptions,
): Promise<Prepared> {
  const read = () => createReadStream(path, { highWaterMark: LIMITS.chunkBytesMin })
  if (sizeBytes > LIMITS.blobBytesMax) throw archiveTooLarge(path, sizeBytes)
  const files: ListedFile[] = []
  const onFile = (inside: string, size: number) => files.push({ path: inside, sizeBytes: size })
  const report = await inspectArchive(read(), undefined, {
    foreign: 'refuse',
    onFile,
    ggenDependencies,
    // An archive cannot omit manifests, so nodes read only those of a pack out of their order.
    manifest: manifest === 'pack.toml' || manifest === 'gpack.toml' ? manifest : undefined,
    ...(path.endsWith('.crate') && manifest === undefined && AS_CRATE),
  })
  return {
    manifest: report.manifest,
    readme: await readmeOf(report, read),
    ignored: [],
    content: { sha256: report.digests.sha256, sizeBytes, read },
    files,
    [Symbol.asyncDispose]: async () => {},
  }
}

function archiveTooLarge(path: string, sizeBytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'content',
    message: `${path} has ${formatBytes(sizeBytes)}; the limit for a package is ${formatBytes(LIMITS.blobBytesMax)}`,
    help: 'pack it again without files that its users do not need',
  })
}

/** Whether only `ggen-market` installs the package, because its manifest is that of no other tool. */
function hasOwnFormat({ file }: Manifest): boolean {
  return file !== 'package.json' && file !== 'Cargo.toml'
}
