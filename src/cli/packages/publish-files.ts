import { warningsBeforePublish } from '../../client/hidden-names.js'
import type { MarketplaceClient, PublishReceipt } from '../../client/marketplace-client.js'
import { sha256Hash } from '../../model/content-hash.js'
import { checkMetadata } from '../../model/metadata-rules.js'
import { formatPackageId } from '../../model/package-id.js'
import { formatBytes } from '../../model/size.js'
import type { Signer } from '../../trust/signer.js'
import { warnOfEnd } from '../access/ending-key.js'
import type { CommandContext } from '../command-context.js'
import type { Output } from '../output.js'
import { startProgress } from '../progress.js'
import { formatHash, formatId } from './format-version.js'
import { noteResemblance } from './resemblance.js'
import type { VersionFile } from './version-file.js'

/** Checks all files, and then adds each to its release. After a failure, the same command goes on where it was. */
export async function publishFiles(
  context: CommandContext,
  files: readonly VersionFile[],
  options: { readonly key?: string; readonly dryRun?: boolean },
): Promise<void> {
  const { output } = context
  for (const { metadata } of files) checkMetadata(metadata)
  if (options.dryRun === true) {
    await context.findKey(options.key)
    const lines = files.map((file) => `dry run: would publish ${describe(file)}`)
    return output.result({ files: files.map(formatFile), dryRun: true }, lines)
  }
  // A build signs in first: the calls that follow say who it is.
  await context.findKey(options.key, files[0]?.metadata.id)
  const done: (readonly [VersionFile, PublishReceipt])[] = []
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
  { name, metadata, readme, content }: VersionFile,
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

function lineOf([file, { created }]: readonly [VersionFile, PublishReceipt], account?: string): string {
  return created
    ? `published ${describe(file)}${account === undefined ? '' : ` as ${account}`}`
    : `${file.name} is already published with the same content; nothing changed`
}

function describe({ name, metadata, content }: VersionFile): string {
  return `${name} (${formatBytes(content.sizeBytes)}) in ${formatPackageId(metadata.id)}`
}

function formatFile({ name, metadata, content: { sha256, sizeBytes } }: VersionFile) {
  return { id: formatId(metadata.id), name, ...formatHash(sha256Hash(sha256)), sizeBytes }
}
