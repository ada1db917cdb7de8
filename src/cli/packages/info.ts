import { toolsOf } from '../../client/file-formats.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { sidesText } from '../../client/upstream-text.js'
import { hintAtPypi, releaseOfFile } from '../../formats/pypi/cli/release.js'
import { hasReason, MarketplaceError, undefinedOn } from '../../model/error.js'
import { namesImage, OCI_PREFIX, toRepository } from '../../model/image-name.js'
import type { PackageVersion } from '../../model/metadata.js'
import { hasFiles } from '../../model/name-prefix.js'
import { type PackageRef, packageKey } from '../../model/package-id.js'
import { quietly } from '../../model/quietly.js'
import { qualifiedNameOf } from '../../model/typed-namespace.js'
import { isPrerelease } from '../../model/version.js'
import { type AddCommand, example, staleOption } from '../add-command.js'
import { type CommandContext, readDemand, type StaleOption } from '../command-context.js'
import { describeMerit, formatMerit } from './format-quality.js'
import {
  describeFiles,
  describeVersion,
  formatFiles,
  formatHash,
  formatVersionJson,
} from './format-version.js'
import {
  isGgenPackage,
  namesInOtherFormats,
  parseNameAndVersion,
  refuseBareImage,
} from './package-argument.js'
import { formatResemblance, noteResemblance } from './resemblance.js'

/** Number of packages that are shown as used together with this one. */
const TOGETHER_SHOWN = 5

interface InfoOptions extends StaleOption {
  readonly versions?: boolean
}

/** `ggen-market info NAME[@VERSION]`, `ggen-market info NAME --versions` */
export const infoCommand: AddCommand = (parent, context) => {
  parent
    .command('info')
    .description('Show details of the latest version of a package, or of the version that you name')
    .argument(
      '<name>',
      'FORMAT:NAME, optionally with @VERSION. Or a wheel, a source archive, or oci:REPOSITORY[:TAG]. A name that only one format has needs no FORMAT',
    )
    .option('--versions', 'List all versions instead')
    .addOption(staleOption())
    .addHelpText(
      'after',
      example(
        'info npm:@acme/web',
        'info cargo:serde',
        'info npm:@acme/web@1.2.0',
        'info zlib --versions',
        'info zlib --stale',
        'info pypi:requests',
        'info oci:acme/web:1.0',
      ),
    )
    .action((name, options, command) => infoInAnyFormat(context(command), name, options))
}

/** Throws an error again. If it is about a missing package, its help names a repository or a Python package of that name. */
async function hintAtOthers(client: MarketplaceClient, ref: PackageRef, error: unknown): Promise<never> {
  const name = ref.namespace === undefined ? ref.name : `${ref.namespace}/${ref.name}`
  const meant = quietly(() => toRepository(name))
  if (meant === undefined || !hasReason(error, 'PACKAGE_NOT_FOUND')) return hintAtPypi(client, ref, error)
  // The hint is no reason for another error.
  await client.images
    .listTags(meant, { consistency: 'stale', limit: 1 })
    .catch(() => hintAtPypi(client, ref, error))
  const { reason, field, message } = error
  const help = `there is a repository of images of that name: ggen-market info ${OCI_PREFIX}${name}`
  throw new MarketplaceError({ reason, field, message, help, cause: error })
}

/** A name without a format means that of npm or ggen. If there is none, people get the package of another format, unless several have it. */
async function infoInAnyFormat(context: CommandContext, name: string, options: InfoOptions): Promise<void> {
  try {
    await info(context, name, options)
  } catch (error) {
    // A script must not take the package of another format for the one that it asked for.
    if (context.output.json || /[:@]/.test(name) || !hasReason(error, 'PACKAGE_NOT_FOUND')) throw error
    const found = await context.withClient((client) => namesInOtherFormats(client, name))
    const [only] = found
    if (only === undefined) throw error
    if (found.length === 1) return info(context, only, options)
    const help = `name its format: ${found.map((each) => `\`ggen-market info ${each}\``).join(' or ')}`
    throw new MarketplaceError({ reason: error.reason, field: error.field, message: error.message, help })
  }
}

async function info(context: CommandContext, name: string, options: InfoOptions): Promise<void> {
  if (namesImage(name)) return (await import('./image-info.js')).imageInfo(context, name, options)
  refuseBareImage(name)
  const query = parseNameAndVersion(await releaseOfFile(context.shell, name))
  const withClient = <T>(read: (client: MarketplaceClient) => Promise<T>) =>
    context.withClient(async (client) => {
      const noted = noteUpstreamSide(context, client, query)
      return read(client).finally(() => noted)
    })
  if (options.versions === true) {
    const { versions, index } = await withClient((client) =>
      client.listVersions(query, readDemand(options)).catch((error) => hintAtOthers(client, query, error)),
    )
    context.output.result(
      {
        versions: versions.map(({ id, contentHash, yanked }) => ({
          version: id.version,
          ...formatHash(contentHash),
          yanked,
        })),
        index,
      },
      versions.map(({ id, contentHash, yanked, yankReason }) =>
        [
          id.version.padEnd(16),
          ...(hasFiles(id)
            ? []
            : [contentHash === undefined ? 'metadata only' : `sha256 ${contentHash.digest}`]),
          yanked ? `yanked${yankReason === undefined ? '' : `: ${yankReason}`}` : '',
        ]
          .join('  ')
          .trimEnd(),
      ),
    )
    return
  }
  const { answer, quality, together, isGgen } = await withClient(async (client) => {
    const demand = readDemand(options)
    // Both are about the latest version.
    const isLatest = query.version === undefined
    const [answer, quality, together] = await Promise.all([
      client.get(query, demand),
      isLatest ? ifOffered(client.quality(query, demand)) : undefined,
      isLatest ? ifOffered(client.usedTogether(query, { ...demand, limit: TOGETHER_SHOWN })) : undefined,
    ]).catch((error) => hintAtOthers(client, query, error))
    return { answer, quality, together, isGgen: await isGgenPackage(client, query) }
  })
  noteResemblance(context.output, answer.version.metadata.id, answer.resembles)
  const resembles = formatResemblance(answer.resembles)
  const merit = formatMerit(quality, together)
  context.output.result(
    {
      ...formatVersionJson(answer.version),
      ...(answer.files && { files: formatFiles(answer.files) }),
      accounts: answer.accounts,
      ...resembles,
      ...merit,
      index: answer.index,
    },
    [
      ...describeVersion(answer.version, answer.accounts, isGgen),
      ...describeFiles(answer.files ?? []),
      ...describeMerit(quality, together),
      ...howToInstall(answer.version, query.version !== undefined),
    ],
  )
}

/** Tells people if installers get other versions than those that `info` knows. */
async function noteUpstreamSide(
  context: CommandContext,
  client: MarketplaceClient,
  ref: PackageRef,
): Promise<void> {
  if (context.output.json) return
  // The note is no reason to fail.
  const found = await client.getPackage(ref, { consistency: 'stale' }).catch(() => undefined)
  if (!found?.isMerged && !found?.isUnhidden) return
  context.output.note(
    `installers get versions from ${sidesText(found)}: \`ggen-market upstream show ${qualifiedNameOf(found.ref)}\` lists them`,
  )
}

/** Nodes of earlier releases do not have every call. */
function ifOffered<T>(answer: Promise<T>): Promise<T | undefined> {
  return answer.catch(undefinedOn('UNSUPPORTED'))
}

/**
 * Returns the command that installs this version, or nothing if `add` would refuse it. It names the exact version if the user did,
 * because a name alone means the latest release. It also names a pre-release, because `add` never chooses one by itself.
 */
function howToInstall(version: PackageVersion, named: boolean): string[] {
  const { id } = version.metadata
  if (version.yanked) return []
  const tools = toolsOf(id)
  if (tools !== undefined) return tools.advice(id, named)
  if (version.content === undefined) return []
  const requirement = named ? `@=${id.version}` : isPrerelease(id.version) ? `@${id.version}` : ''
  return [`(install it with \`ggen-market add ${packageKey(id)}${requirement}\`)`]
}
