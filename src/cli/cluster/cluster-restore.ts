import { resolve } from 'node:path'
import { MarketplaceError } from '../../model/error.js'
import type { HistoryId } from '../../model/node-id.js'
import { formatBytes } from '../../model/size.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { startCount } from '../progress.js'
import { type ServeOptions, serverConfigOf, settingOption } from '../server-options.js'
import { LOG_REFUSED, restoreNotes, TOKENS_SUSPENDED } from './restore-notes.js'

/** `ggen-market cluster restore BACKUP` creates the data folder of one member. */
export const clusterRestoreCommand: AddCommand = (parent, context) => {
  const added = parent
    .command('restore')
    .summary('Create a new cluster from a backup')
    .description(
      'Create the data folder of one node of a new cluster from a backup.\n\n' +
        'Run this once for each member, with the same backup and the settings that the node gets in `ggen-market serve`.',
    )
    .argument('<folder>', 'Folder of the backup, or FOLDER/TIME for an earlier generation')
    .option('--history <id>', 'History id that the first restore printed; required for all other members')
    .option(
      '--without-admin',
      'Start without admins, if their keys are lost: then claim it again with `access claim`. Use it for all members or none',
    )
    .addHelpText(
      'after',
      example(
        'cluster restore /mnt/backup/registry --config node-1.toml',
        'cluster restore /mnt/backup/registry --config node-2.toml --history 5f0c…',
      ),
    )
    .action((folder, options, command) =>
      clusterRestore(context(command), folder, { ...options, config: command.optsWithGlobals().config }),
    )
  for (const flag of ['--node-id', '--data', '--cluster-token', '--member'] as const)
    added.addOption(settingOption(flag))
}

async function clusterRestore(context: CommandContext, folder: string, options: ServeOptions): Promise<void> {
  const { restore } = await import('../../disaster/restore.js')
  const { drawHistoryId } = await import('../../disaster/survivor.js')
  const { output, shell } = context
  const backup = resolve(shell.workFolder, folder)
  const config = serverConfigOf(context, options)
  const { nodeId, dataFolder, members, clusterToken } = config
  if (members.length === 0) throw noMembers()
  const given = toHistoryId(options.history)
  const tell = startCount(output)
  const restored = await restore(
    backup,
    {
      nodeId,
      dataFolder,
      seed: { clusterToken, members: members.map(({ id, peerAddress }) => ({ id, address: peerAddress })) },
      historyId: given ?? drawHistoryId(),
      withoutAdmin: options.withoutAdmin === true,
    },
    ({ count, bytes }) => tell(() => `${count} files, ${formatBytes(bytes)}`),
  )
  const { historyId, clusterId, index, blobs, repeated, notRepeated, lost } = restored
  const others = members.filter(({ id }) => id !== nodeId).map(({ id }) => id)
  output.result(
    {
      nodeId,
      dataFolder,
      clusterId,
      historyId,
      index,
      blobs,
      repeated,
      notRepeated,
      lost,
      members: members.map(({ id }) => id),
    },
    [
      `${dataFolder} contains node ${nodeId} of cluster ${clusterId}: ${blobs.count} package files, ${formatBytes(blobs.bytes)}, log index ${index}`,
      ...restoreNotes(restored),
      ...(given !== undefined || others.length === 0
        ? []
        : [
            `Now restore ${others.join(' and ')} from the same backup, each with its own settings and this history id:`,
            `  ggen-market cluster restore ${folder} --history ${historyId}${options.withoutAdmin === true ? ' --without-admin' : ''} …`,
          ]),
      others.length === 0
        ? 'Then start it: `ggen-market serve` with the same settings.'
        : 'Then start all members: `ggen-market serve` with the same settings. The first start needs all of them at once.',
      TOKENS_SUSPENDED,
      LOG_REFUSED,
    ],
  )
}

function toHistoryId(value: ServeOptions[string]): HistoryId | undefined {
  if (value === undefined) return undefined
  if (typeof value === 'string' && /^[0-9a-f]{32}$/.test(value)) return value as HistoryId
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--history',
    message: `--history ${JSON.stringify(value)} is not a history id`,
    help: 'use the 32 hex digits that the restore of the first member printed',
  })
}

function noMembers(): MarketplaceError {
  return new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: 'cluster.members',
    message: 'the members of the new cluster are missing',
    help: 'list all of them, as for `serve`: --member node-1=HOST:PORT,HOST:PORT …, or members under [cluster] in the settings file',
  })
}
