import { stat } from 'node:fs/promises'
import { resolve } from 'node:path'
import { toMetadata } from '../../archive/manifest.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { formatPackageId } from '../../model/package-id.js'
import { sha256Hex } from '../../trust/sha256.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatId } from '../packages/format-version.js'
import { addManifestFlags, type ManifestFlags, manifestOptionsOf } from '../packages/manifest-flags.js'
import { parseNameAndVersion } from '../packages/package-argument.js'
import { prepare } from '../packages/publish.js'

/** `ggen-market policy test [WHAT]` */
export const addPolicyTestCommand: AddCommand = (parent, context) => {
  const command = parent
    .command('test')
    .summary('Check whether the rules allow a package')
    .description(
      'Check whether the rules allow to publish a package. Publishes nothing. Fails with the same message as a publish.',
    )
    .argument('[what]', 'Folder or packed .tar.gz, or else NAME[@VERSION] of a package that exists', '.')
    .addHelpText('after', example('policy test', 'policy test acme/web@1.2.0'))
    .action((what, flags) => test(context(command), what, flags))
  addManifestFlags(command)
}

async function test(context: CommandContext, what: string, flags: ManifestFlags): Promise<void> {
  const path = resolve(context.shell.workFolder, what)
  const isFile = await stat(path).then(
    () => true,
    () => false,
  )
  const { metadata, index } = await context.withCluster(async (client) => {
    const found = isFile ? await metadataIn(path, flags, context) : await publishedMetadata(client, what)
    return { metadata: found, ...(await client.policies.check(found)) }
  })
  context.output.result({ id: formatId(metadata.id), allowed: true, index }, [
    `the rules allow ${formatPackageId(metadata.id)}`,
  ])
}

async function metadataIn(
  path: string,
  flags: ManifestFlags,
  { output }: CommandContext,
): Promise<PackageMetadata> {
  await using prepared = await prepare(path, manifestOptionsOf(flags), output)
  return toMetadata(prepared.manifest, prepared.readme && sha256Hex(prepared.readme))
}

async function publishedMetadata(client: MarketplaceClient, name: string): Promise<PackageMetadata> {
  const { version } = await client.get(parseNameAndVersion(name))
  return version.metadata
}
