import { resolve } from 'node:path'
import type { Migration, MigrationSource, MigrationTarget } from '../../disaster/migration.js'
import { isSocketFile, isUrl, toEndpoint } from '../../model/address.js'
import { formatBytes } from '../../model/size.js'
import { Closers } from '../../runtime/closers.js'
import { silentLogger } from '../../runtime/logger.js'
import { type AddCommand, example } from '../add-command.js'
import { LOG_REFUSED, TOKENS_SUSPENDED } from '../cluster/restore-notes.js'
import type { CommandContext } from '../command-context.js'
import { startCount } from '../progress.js'

/** `ggen-market migrate FROM TO` */
export const migrateCommand: AddCommand = (parent, context) => {
  parent
    .command('migrate')
    .summary('Move a registry to another cluster or store')
    .description(
      [
        'Copy a whole registry, as it is at one moment, to a place that is empty: packages, owners, accounts and history.',
        '',
        'A place is a cluster (host:port, several separated by commas), stores that nodes share (their addresses, separated by commas), or the',
        'folder of a registry on this machine (a path with a slash, such as ./registry).',
        'The hash of every package is checked. Run it again to continue after an interruption.',
      ].join('\n'),
    )
    .argument('<from>', 'Where the registry is')
    .argument(
      '<to>',
      'Where it goes: shared stores, a new folder, or a running node that is alone and has no packages',
    )
    .addHelpText(
      'after',
      example(
        'migrate 10.0.0.1:7401 postgres://registry@db/market,s3://packages',
        'migrate postgres://registry@db/market,s3://packages 10.0.0.9:7401',
        'migrate ~/.ggen/registry 10.0.0.9:7401',
      ),
    )
    .action((from, to, _, command) => migratePlaces(context(command), from, to))
}

async function migratePlaces(context: CommandContext, from: string, to: string): Promise<void> {
  const moved = await withSource(context, from, (source) => moveTo(context, source, to))
  const { index, packages, copied } = moved
  const { output } = context
  output.result({ ...moved }, [
    `moved the registry as of log index ${index}: ${packages.count} package files, ${formatBytes(packages.bytes)}`,
    `copied ${copied.count} of them now (${formatBytes(copied.bytes)}); every hash was checked`,
    TOKENS_SUSPENDED,
    LOG_REFUSED,
  ])
}

async function withSource<T>(
  context: CommandContext,
  from: string,
  use: (source: MigrationSource) => Promise<T>,
): Promise<T> {
  if (isCluster(from)) return context.withCluster(use, undefined, endpointsOf(from))
  return withClosers(async (closers) => {
    const { backendSource, folderSource } = await import('../../compose/backend-migration.js')
    return use(
      isStores(from)
        ? await backendSource(await backendsOf(from, 'from'), closers)
        : await folderSource(resolve(context.shell.workFolder, from), closers),
    )
  })
}

async function moveTo(context: CommandContext, source: MigrationSource, to: string): Promise<Migration> {
  const { migrate, migrateToNode } = await import('../../disaster/migration.js')
  if (isCluster(to))
    return context.withCluster((node) => migrateToNode(source, node), undefined, endpointsOf(to))
  const tell = startCount(context.output)
  return withClosers(async (closers) => {
    const target = await targetAt(context, to, closers)
    return migrate(source, target, ({ count, bytes }) => tell(() => `${count} files, ${formatBytes(bytes)}`))
  })
}

async function targetAt(context: CommandContext, to: string, closers: Closers): Promise<MigrationTarget> {
  if (isStores(to)) {
    const { backendTarget } = await import('../../compose/backend-migration.js')
    return backendTarget(await backendsOf(to, 'to'), closers)
  }
  const { folderTarget } = await import('../../disaster/folder-target.js')
  return folderTarget(resolve(context.shell.workFolder, to), closers)
}

async function withClosers<T>(use: (closers: Closers) => Promise<T>): Promise<T> {
  const closers = new Closers()
  try {
    return await use(closers)
  } finally {
    await closers.close(silentLogger)
  }
}

function isStores(place: string): boolean {
  return place.includes('://') && !isUrl(place)
}

function isCluster(place: string): boolean {
  const isPath = place.includes('/') && !isSocketFile(place) && !isUrl(place)
  return !isStores(place) && !isPath
}

function endpointsOf(place: string): readonly string[] {
  return place.split(',').map((each) => toEndpoint(each, 'endpoints'))
}

/** The addresses may contain commas themselves. */
async function backendsOf(place: string, field: string) {
  const { loadBackend } = await import('../../server/load-backend.js')
  return Promise.all(place.split(/,(?=[a-z0-9]+:\/\/)/).map((address) => loadBackend(address, field)))
}
