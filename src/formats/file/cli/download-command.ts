import { randomBytes } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { lstat, mkdir, rename, rm } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { AddCommand } from '../../../cli/add-command.js'
import { example } from '../../../cli/add-command.js'
import type { CommandContext } from '../../../cli/command-context.js'
import { parseNameAndVersion } from '../../../cli/packages/package-argument.js'
import type { MarketplaceClient } from '../../../client/marketplace-client.js'
import { allEntries } from '../../../client/pages.js'
import type { Digest } from '../../../model/content-hash.js'
import { counted } from '../../../model/count.js'
import { MarketplaceError, undefinedOn } from '../../../model/error.js'
import type { PackageId } from '../../../model/package-id.js'
import { totalBytes } from '../../../model/release-file.js'
import { formatBytes } from '../../../model/size.js'
import { listFolder, normalFolder } from '../client/folder-entries.js'
import { FILE } from '../model/file-format.js'
import { normalPath } from '../model/file-path.js'
import { contentOfFile, pathIn, transferAll } from './transfers.js'

/** A file of the registry, and its place on this machine. */
interface WantedFile {
  readonly id: PackageId
  /** Below the folder that is downloaded, in its stored spelling. */
  readonly path: string
  readonly sha256: Digest
  readonly sizeBytes: number
}

/** `ggen-market download NAME [FOLDER]` */
export const downloadCommand: AddCommand = (parent, context) => {
  parent
    .command('download')
    .description(
      'Download a plain file, or all that a folder contains, and check each hash. A file that is there already with the same content is skipped, and one with another content is replaced.',
    )
    .argument('<name>', 'file:PATH, file:PATH@VERSION, or file:FOLDER/')
    .argument('[folder]', 'Where to put the files', '.')
    .addHelpText('after', example('download file:tools/1.2/setup.exe', 'download file:tools/1.2/ tools'))
    .action((name, folder, _, command) => download(context(command), name, folder))
}

async function download(context: CommandContext, name: string, given: string): Promise<void> {
  const { output, shell } = context
  const folder = resolve(shell.workFolder, given)
  const path = pathIn(name, 'NAME')
  const done = await context.withClient(async (client) => {
    const files =
      path === '' || path.endsWith('/') ? await filesIn(client, path) : await fileOrFolder(client, name)
    refuseFileAsFolder(files)
    return transferAll(output, files, (file, onProgress) => save(client, file, folder, onProgress))
  })
  const fetched = done.filter(({ changed }) => changed)
  const skipped = done.length - fetched.length
  output.result({ files: done }, [
    `downloaded ${counted(fetched.length, 'file')} (${formatBytes(totalBytes(fetched))}) to ${folder}${skipped === 0 ? '' : `; ${skipped} had the same content already`}`,
  ])
}

/** A name without a slash at its end means a folder if no file has it. */
async function fileOrFolder(client: MarketplaceClient, name: string): Promise<WantedFile[]> {
  const query = parseNameAndVersion(name)
  const found = await client.getVerified(query).catch(undefinedOn('PACKAGE_NOT_FOUND'))
  if (found === undefined) return filesIn(client, `${FILE.nativeName(query)}/`)
  const { id } = found.version.metadata
  const path = id.name.replace(/^.*[/:]/, '')
  return (found.files ?? []).map(({ sha256, sizeBytes }) => ({ id, path, sha256, sizeBytes }))
}

/** @throws PACKAGE_NOT_FOUND if it has none */
async function filesIn(client: MarketplaceClient, text: string): Promise<WantedFile[]> {
  const top = normalFolder(text, 'NAME')
  const files: WantedFile[] = []
  // The list grows while it is read.
  const folders = [top]
  for (const folder of folders)
    for (const { path, file } of await allEntries((page) => listFolder(client, folder, page))) {
      // The path becomes one on this machine, so the registry is not trusted with it.
      if (file === undefined) folders.push(normalFolder(path, 'path'))
      else files.push({ ...file, path: normalPath(path.slice(top.length), 'path') })
    }
  if (files.length > 0) return files
  throw new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'NAME',
    message: `there is no file or folder ${FILE.qualifiedName(top.slice(0, -1))}`,
    help: 'check the path. Files of upstreams come only over HTTP, such as with curl',
  })
}

/** The registry can have both `a` and `a/b`, and a disk cannot. @throws FILE_INVALID */
function refuseFileAsFolder(files: readonly WantedFile[]): void {
  const folders = new Set(
    files.flatMap(({ path }) => [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index))),
  )
  const both = files.find(({ path }) => folders.has(path))
  if (both === undefined) return
  throw new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'NAME',
    message: `${both.id.name} is both a file and a folder`,
    help: `download ${both.id.name} and ${both.id.name}/ to two places, or delete one`,
  })
}

/** The file gets its name only once its hash is right. */
async function save(
  client: MarketplaceClient,
  file: WantedFile,
  folder: string,
  onProgress: (bytes: number) => void,
) {
  const { id, sha256, sizeBytes } = file
  const target = join(folder, decodeURIComponent(file.path))
  const result = { name: id.name, version: id.version, path: target, sha256, sizeBytes }
  const present = await lstat(target).catch(() => undefined)
  const isSameSize = present?.isFile() === true && present.size === sizeBytes
  if (isSameSize && (await contentOfFile(target)).sha256 === sha256) return { ...result, changed: false }

  await mkdir(dirname(target), { recursive: true })
  const partial = join(dirname(target), `.download-${randomBytes(8).toString('hex')}`)
  try {
    const chunks = sizeBytes === 0 ? [] : client.download({ id, sha256 }, { onProgress })
    await pipeline(chunks, createWriteStream(partial, { flags: 'wx' }))
    await rename(partial, target)
  } finally {
    await rm(partial, { force: true })
  }
  return { ...result, changed: true }
}
