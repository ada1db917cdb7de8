import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { MANIFEST_NAMES } from '../../../archive/manifest.js'
import { warnOfEnd } from '../../../cli/access/ending-key.js'
import type { CommandContext } from '../../../cli/command-context.js'
import type { FormatPublisher } from '../../../cli/file-formats.js'
import type { Output } from '../../../cli/output.js'
import { formatHash, formatId } from '../../../cli/packages/format-version.js'
import { noteResemblance } from '../../../cli/packages/resemblance.js'
import { startProgress } from '../../../cli/progress.js'
import { warningsBeforePublish } from '../../../client/hidden-names.js'
import type { MarketplaceClient, PublishReceipt } from '../../../client/marketplace-client.js'
import { sha256Hash } from '../../../model/content-hash.js'
import { MarketplaceError } from '../../../model/error.js'
import { checkMetadata } from '../../../model/metadata-rules.js'
import { formatPackageId } from '../../../model/package-id.js'
import { formatBytes } from '../../../model/size.js'
import type { Signer } from '../../../trust/signer.js'
import { type DistributionFile, distributionsAt, readDistribution, wheelsFirst } from './distribution-file.js'

export const PYPI_PUBLISHER: FormatPublisher = {
  async publish(context, paths, options) {
    const isOther = (options.manifest ?? options.plugin) !== undefined && paths.length === 1
    const distributions = isOther ? [] : await findDistributions(paths)
    if (distributions.length > 0) await publishDistributions(context, distributions, options)
    return distributions.length > 0
  },
}

/** Returns the wheels and source archives to publish; none if the one path is another package. @throws INVALID_ARGUMENT */
export async function findDistributions(paths: readonly string[]): Promise<string[]> {
  const all = new Set<string>()
  for (const path of paths) {
    const found = await distributionsAt(path)
    if (found.length === 0 && paths.length > 1)
      throw refused(
        `${path} ${existsSync(path) ? 'is no wheel or source archive' : 'does not exist'}`,
        'name only wheels and source archives, or one other package',
      )
    const has = (name: string) => existsSync(join(path, name))
    if (has('pyproject.toml') && !MANIFEST_NAMES.some(has))
      throw refused(
        `${path} is a Python project, which must be built first`,
        'run `uv build` or `python -m build`, and then `ggen-market publish dist`',
      )
    for (const each of found) all.add(each)
  }
  return [...all]
}

/** Checks all files, and then adds each to its release. After a failure, the same command goes on where it was. */
export async function publishDistributions(
  context: CommandContext,
  paths: readonly string[],
  options: { readonly key?: string; readonly dryRun?: boolean },
): Promise<void> {
  const { output } = context
  const read: DistributionFile[] = []
  for (const path of paths) read.push(await readDistribution(path))
  for (const { metadata } of read) checkMetadata(metadata)
  const files = wheelsFirst(read)
  if (options.dryRun === true) {
    await context.findKey(options.key)
    const lines = files.map((file) => `dry run: would publish ${describe(file)}`)
    return output.result({ files: files.map(formatFile), dryRun: true }, lines)
  }
  // A build signs in first: the calls that follow say who it is.
  await context.findKey(options.key, files[0]?.metadata.id)
  const done: (readonly [DistributionFile, PublishReceipt])[] = []
  const account = await context
    .withClient(async (client) => {
      const { signer } = await context.signingKey(options.key, { make: true })
      for (const id of new Map(files.map(({ metadata: { id } }) => [id.name, id])).values())
        for (const each of await warningsBeforePublish(client, id)) output.note(`warning: ${each}`)
      for (const file of files) done.push([file, await add(client, signer, file, output)])
      const me = await client.access.whoAmI().catch(() => undefined)
      warnOfEnd(context, me)
      return me?.keyId === signer.keyId ? me.account : undefined
    })
    .catch((error: unknown) => {
      for (const each of done) output.note(lineOf(each))
      throw error
    })
  for (const [, { id, resembles }] of done) noteResemblance(output, id, resembles)
  output.result(
    {
      files: done.map(([file, { created, index }]) => ({ ...formatFile(file), created, index })),
      account,
      index: Math.max(...done.map(([, { index }]) => index)),
    },
    done.map((each) => lineOf(each, account)),
  )
}

async function add(
  client: MarketplaceClient,
  signer: Signer,
  { name, metadata, readme, content }: DistributionFile,
  output: Output,
): Promise<PublishReceipt> {
  const progress = startProgress(output, name, content.sizeBytes, 'bytes')
  async function* read() {
    let sentBytes = 0
    for await (const chunk of content.read()) {
      yield chunk
      sentBytes += chunk.length
      progress.update(sentBytes)
    }
  }
  try {
    return await client.addFile({ metadata, readme, signers: [signer] }, name, { ...content, read })
  } finally {
    progress.stop()
  }
}

function lineOf([file, { created }]: readonly [DistributionFile, PublishReceipt], account?: string): string {
  return created
    ? `published ${describe(file)}${account === undefined ? '' : ` as ${account}`}`
    : `${file.name} is already published with the same content; nothing changed`
}

function describe({ name, metadata, content }: DistributionFile): string {
  return `${name} (${formatBytes(content.sizeBytes)}) in ${formatPackageId(metadata.id)}`
}

function formatFile({ name, metadata, content: { sha256, sizeBytes } }: DistributionFile) {
  return { id: formatId(metadata.id), name, ...formatHash(sha256Hash(sha256)), sizeBytes }
}

function refused(message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field: 'PATH', message, help })
}
