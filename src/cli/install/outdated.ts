import type { MarketplaceClient, UpdateState } from '../../client/marketplace-client.js'
import { EMPTY_LOCK, type Lock, readLock } from '../../install/lock-file.js'
import { LockHistory } from '../../install/lock-history.js'
import { type Need, neededInLock } from '../../install/need.js'
import { hasReason } from '../../model/error.js'
import { foldedKey, formatPackageId, type PackageId, packageKey } from '../../model/package-id.js'
import { compareVersions } from '../../model/version.js'
import { type AddCommand, example, GLOBAL, staleOption } from '../add-command.js'
import { type CommandContext, readDemand, type StaleOption } from '../command-context.js'
import { formatId } from '../packages/format-version.js'
import { findInstallation, type InstallOptions } from './installation-place.js'

/** `ggen-market outdated` shows installed packages that have a newer version, or are yanked or deprecated. */
export const outdatedCommand: AddCommand = (parent, context) => {
  parent
    .command('outdated')
    .description('Show installed packages that have a newer version, or are yanked or deprecated')
    .option('--global', GLOBAL)
    .addOption(staleOption())
    .addHelpText('after', example('outdated', 'outdated --json'))
    .action((options, command) => outdated(context(command), options))
}

async function outdated(context: CommandContext, options: InstallOptions & StaleOption): Promise<void> {
  const { output, shell } = context
  const place = findInstallation(shell, options)
  const lock = (await readLock(place.folder)) ?? EMPTY_LOCK
  if (lock.packages.length === 0) {
    output.result({ outdated: [], project: place.folder }, [`nothing is installed in ${place.folder}`])
    return
  }
  const needed = neededInLock(lock)
  const installed = lock.packages.map(({ id }) => ({ id, requirement: requirementOf(lock, needed, id) }))
  const { answer, distrusted } = await context.withClient(async (client) => {
    const answer = await client.checkUpdates(installed, readDemand(options))
    return { answer, distrusted: await whyDistrusted(client, answer.updates) }
  })
  if (options.stale !== true) new LockHistory(lock, output).met(answer)
  const found = answer.updates.filter(isOutdated)
  output.result(
    {
      outdated: found.map((each) => shown(lock, each, distrusted.get(each))),
      project: place.folder,
      index: answer.index,
    },
    found.length === 0
      ? ['all packages are up to date']
      : found.map((each) => describe(each, distrusted.get(each))),
  )
}

/** Says for each version that the registry does not show whether this is because a stolen key signed it. */
export async function whyDistrusted(
  client: MarketplaceClient,
  updates: readonly UpdateState[],
): Promise<ReadonlyMap<UpdateState, string>> {
  const found = new Map<UpdateState, string>()
  for (const each of updates) {
    if (each.installed !== undefined) continue
    const error: unknown = await client.get(each.id).catch((thrown: unknown) => thrown)
    if (hasReason(error, 'VERSION_DISTRUSTED')) found.set(each, `${error.message}. ${error.help}`)
  }
  return found
}

/** Returns the requirements of the project and its packages for one package, joined into one. */
function requirementOf(lock: Lock, needed: ReadonlyMap<string, Need>, id: PackageId): string {
  const key = foldedKey(id)
  const all = [
    ...lock.requirements.filter((each) => foldedKey(each) === key),
    ...lock.packages.flatMap(({ id: by, dependencies }) => {
      const follows = needed.get(foldedKey(by))?.optional === true
      return dependencies.filter((each) => foldedKey(each) === key && (each.kind !== 'optional' || follows))
    }),
  ].map(({ requirement }) => requirement)
  const distinct = [...new Set(all)].filter((each) => each !== '' && each !== '*')
  // A requirement with alternatives (`||`) cannot be joined with another. Then only the installed version counts as allowed.
  return distinct.length > 1 && distinct.some((each) => each.includes('||'))
    ? `=${id.version}`
    : distinct.join(', ')
}

function isOutdated({ id, installed, wanted, latest }: UpdateState): boolean {
  if (installed === undefined || installed.yanked || installed.deprecated !== undefined) return true
  return [wanted, latest].some(
    (each) => each !== undefined && compareVersions(each.id.version, id.version) > 0,
  )
}

function shown(
  lock: Lock,
  { id, installed, wanted, latest }: UpdateState,
  distrusted: string | undefined,
): Record<string, unknown> {
  const direct = lock.requirements.find((each) => foldedKey(each) === foldedKey(id))
  return {
    id: formatId(id),
    ...(direct !== undefined && { requirement: direct.requirement }),
    ...(wanted !== undefined && { wanted: wanted.id.version }),
    ...(latest !== undefined && { latest: latest.id.version }),
    known: installed !== undefined,
    ...(distrusted !== undefined && { distrusted }),
    yanked: installed?.yanked ?? false,
    ...(installed?.yankReason !== undefined && { yankReason: installed.yankReason }),
    ...(installed?.deprecated !== undefined && { deprecated: installed.deprecated }),
  }
}

function describe({ id, installed, wanted, latest }: UpdateState, distrusted: string | undefined): string {
  const parts: string[] = []
  const newer = (version: string | undefined) =>
    version !== undefined && compareVersions(version as PackageId['version'], id.version) > 0
  if (newer(wanted?.id.version))
    parts.push(`${wanted?.id.version} is available: run \`ggen-market update ${packageKey(id)}\``)
  if (newer(latest?.id.version) && latest?.id.version !== wanted?.id.version)
    parts.push(`${latest?.id.version} is available, but your requirements do not allow it`)
  if (installed === undefined) parts.push(distrusted ?? 'this registry does not have the installed version')
  if (installed?.yanked) parts.push(`yanked: ${installed.yankReason ?? 'no reason given'}`)
  if (installed?.deprecated !== undefined) parts.push(`deprecated: ${installed.deprecated}`)
  return `${formatPackageId(id)}  ${parts.join('; ')}`
}
