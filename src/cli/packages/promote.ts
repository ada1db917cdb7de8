import { resolve } from 'node:path'
import type { KnownSigner, Promotable } from '../../client/promotion.js'
import { toEndpoint } from '../../model/address.js'
import { sha256Hash } from '../../model/content-hash.js'
import { counted } from '../../model/count.js'
import { formatPackageId } from '../../model/package-id.js'
import { formatBytes } from '../../model/size.js'
import { toTagName } from '../../model/tag-name.js'
import type { Ed25519Signer } from '../../trust/signer.js'
import { type AddCommand, example, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { startProgress } from '../progress.js'
import type { ClusterPlace } from '../registry-place.js'
import { TIMEOUT_SECONDS_DEFAULT } from '../time-limit.js'
import { formatHash, formatId } from './format-version.js'
import { parseExactId } from './package-argument.js'

interface PromoteOptions {
  readonly from: string
  readonly fromCa?: string
  readonly tag?: string
  readonly key?: string
}

/** `ggen-market promote NAME@VERSION --from HOST:PORT` */
export const promoteCommand: AddCommand = (parent, context) => {
  parent
    .command('promote')
    .summary('Publish a version of another registry here, with your signature too')
    .description(
      'Publish a version of another registry here, for example from staging to production. The bytes and all signatures stay the same, and yours is added.',
    )
    .argument('<id>', 'FORMAT:NAME@VERSION')
    .requiredOption('--from <list>', 'Registry that has the version: client addresses as host:port,host:port')
    .option(
      '--from-ca <file>',
      'CA certificate of that registry, `system`, or `off` for plain text (default: as for this one)',
    )
    .option('--tag <tag>', 'Tag that stands for the version from now on, such as next')
    .addOption(keyOption())
    .addHelpText(
      'after',
      example(
        'promote npm:@acme/web@1.2.0 --from staging.example:7401',
        'promote npm:@acme/web@1.2.0-rc.1 --from staging.example:7401 --from-ca staging.pem --tag next',
      ),
    )
    .action((id, options, command) => promote(context(command), id, options))
}

async function promote(context: CommandContext, name: string, options: PromoteOptions): Promise<void> {
  const { output } = context
  const id = parseExactId(name)
  const tag = options.tag === undefined ? undefined : toTagName(options.tag, '--tag')
  const endpoints = options.from.split(',').map((each) => toEndpoint(each, '--from'))
  const { signer } = await context.signingKey(options.key, { make: false })
  const place = await placeOf(context, endpoints, options.fromCa, signer)
  const { clientOf } = await import('../registry-place.js')
  await using from = clientOf(place, context.timeoutMs(TIMEOUT_SECONDS_DEFAULT), {}, output)
  let found: Promotable | undefined
  let progress = startProgress(output, '', 0, 'bytes')
  const onFound = (each: Promotable) => {
    found = each
    if (!output.json) for (const line of foundLines(each, options.from)) output.note(line)
    progress = startProgress(output, formatPackageId(each.id), each.sizeBytes, 'bytes')
  }
  const onProgress = (sent: number) => progress.update(sent)
  const receipt = await context
    .withClient((client) => client.promote({ from, id, signer, tag, onFound, onProgress }))
    .finally(() => progress.stop())
  const sha256 = found?.sha256
  const shown = formatPackageId(receipt.id)
  output.result(
    {
      id: formatId(receipt.id),
      ...formatHash(sha256 && sha256Hash(sha256)),
      files: found?.files?.map(({ name, sha256, sizeBytes }) => ({ name, sha256, sizeBytes })),
      signers: receipt.signers,
      created: receipt.created,
      index: receipt.index,
    },
    [
      receipt.created
        ? `promoted ${shown}, signed by ${receipt.signers.map(formatSigner).join(', ')}`
        : `${shown} is already published with the same content; nothing changed`,
    ],
  )
}

/** Where the version comes from. The key that signs also proves who asks. */
async function placeOf(
  context: CommandContext,
  endpoints: readonly string[],
  fromCa: string | undefined,
  signer: Ed25519Signer,
): Promise<ClusterPlace> {
  const identity = { signer, clusterId: undefined }
  if (fromCa === 'off') return { endpoints, authority: undefined, identity }
  if (fromCa !== undefined) {
    const authority = fromCa === 'system' ? fromCa : resolve(context.shell.workFolder, fromCa)
    return { endpoints, authority, identity }
  }
  const authority = context.hasCluster ? (await context.clusterPlace()).authority : undefined
  return { endpoints, authority, identity }
}

function foundLines({ id, sha256, files, sizeBytes, signers }: Promotable, from: string): string[] {
  const withoutArchive = files
    ? `${formatBytes(sizeBytes)} in ${counted(files.length, 'file')}`
    : 'metadata only'
  const what = sha256 === undefined ? withoutArchive : `${formatBytes(sizeBytes)}, sha256 ${sha256}`
  return [
    `${formatPackageId(id)} from ${from}: ${what}`,
    ...(files ?? []).map(({ name, sha256 }) => `  ${name}, sha256 ${sha256}`),
    `signed there by ${signers.map(formatSigner).join(', ')}`,
  ]
}

function formatSigner({ keyId, account }: KnownSigner): string {
  return account === undefined ? `key ${keyId}` : `${account} (key ${keyId})`
}
