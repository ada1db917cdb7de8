import { readFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { counted } from '../../model/count.js'
import { isoTime } from '../../model/duration.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { formatBytes } from '../../model/size.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { EXIT, ToldInResult } from '../exit-code.js'
import { numberOption } from '../number-option.js'
import { startCount } from '../progress.js'

interface BackupCommandOptions {
  readonly check?: boolean
  readonly stale?: boolean
  readonly data?: string
  readonly keep?: string
  readonly keepWeekly?: string
  readonly yes?: boolean
}

const KEPT_GENERATIONS_MAX = 10_000
const EXPIRY_WARNING_MS = 14 * 86_400_000

/** `ggen-market cluster backup DIR` takes a backup, or checks one with `--check`. */
export const clusterBackupCommand: AddCommand = (parent, context) => {
  parent
    .command('backup')
    .summary('Back up the registry to a folder')
    .description(
      'Back up the registry to a folder on this machine, while it keeps serving. ' +
        'Each backup adds a generation to the folder, and fetches only what is new.',
    )
    .argument('<folder>', 'Folder of the backup')
    .option('--check', 'Check every byte of the newest generation, or of FOLDER/TIME; needs no cluster')
    .option('--stale', 'Back up what one node has; works without a majority')
    .option('--data <folder>', 'Data folder of a node. Its claim secret allows the backup, without a login')
    .option('--keep <count>', 'Keep this many newest generations, and the last of as many days (default: 7)')
    .option('--keep-weekly <count>', 'Also keep the last generation of this many weeks (default: 4)')
    .option('--yes', 'Back up a registry that lacks what the folder has; the earlier generations stay')
    .addHelpText(
      'after',
      example('cluster backup /mnt/backup/registry', 'cluster backup --check /mnt/backup/registry'),
    )
    .action((folder, options, command) => clusterBackup(context(command), folder, options))
}

async function clusterBackup(
  context: CommandContext,
  folder: string,
  options: BackupCommandOptions,
): Promise<void> {
  const path = resolve(context.shell.workFolder, folder)
  await (options.check === true ? check(context, path) : take(context, path, options))
}

async function take(context: CommandContext, path: string, options: BackupCommandOptions): Promise<void> {
  const { KEEP_DEFAULTS } = await import('../../disaster/generations.js')
  const { takeBackup } = await import('../../disaster/take-backup.js')
  const { output } = context
  const tell = startCount(output)
  const keep = {
    daily: numberOption(options.keep, '--keep', KEPT_GENERATIONS_MAX, KEEP_DEFAULTS.daily),
    weekly:
      options.keepWeekly === '0'
        ? 0
        : numberOption(options.keepWeekly, '--keep-weekly', KEPT_GENERATIONS_MAX, KEEP_DEFAULTS.weekly),
  }
  const backup = await withRight(context, options.data, async (client) => {
    const taken = await takeBackup(client, path, {
      keep,
      acceptsOther: options.yes === true,
      stale: options.stale === true,
      onProgress: ({ phase, bytes, blobs }) =>
        tell(() =>
          phase === 'state'
            ? `state: ${formatBytes(bytes)}`
            : `packages: ${blobs} files, ${formatBytes(bytes)}`,
        ),
    })
    if (taken.lost === undefined)
      await client
        .reportBackup()
        .catch((error: Error) =>
          output.note(`the backup is whole, but no node could be told: ${error.message}`),
        )
    if (options.data === undefined && options.stale !== true) await warnOfExpiry(context, client)
    return taken
  })
  const { lostPackages } = await import('../../disaster/lost-files.js')
  const lost = backup.lost === undefined ? [] : await lostPackages(path)
  const { generations, diverged, damaged } = backup
  const { clusterId, historyId, index, term, logTimeMs, state, blobs, fetched } = backup
  output.result(
    {
      path,
      clusterId,
      historyId,
      index,
      term,
      logTime: new Date(logTimeMs).toISOString(),
      stateBytes: state.sizeBytes,
      blobs,
      fetched,
      generations,
      diverged,
      damaged,
      lost,
    },
    [
      `backup of cluster ${clusterId}, history ${historyId}, as of log index ${index} (log time ${new Date(logTimeMs).toISOString()})`,
      `state ${formatBytes(state.sizeBytes)}; ${blobs.count} package files, ${formatBytes(blobs.bytes)}, of which ${fetched.count} are new (${formatBytes(fetched.bytes)})`,
      `all hashes were checked; the backup is in ${path}`,
      `kept as ${generations.at(-1)}; the folder has ${counted(generations.length, 'generation')}`,
      ...diverged.map(
        (name) => `${name} has changes that this registry lacks, and stays until you delete ${name}.manifest`,
      ),
      ...damaged.map((name) => `${name} is damaged, and its files stay until you delete it`),
      ...lostLines(lost),
    ],
  )
  if (backup.lost !== undefined) throw new ToldInResult(EXIT.verification)
}

/** A nightly job runs unattended, so each run says in time that its token will expire. */
async function warnOfExpiry({ output }: CommandContext, client: MarketplaceClient): Promise<void> {
  // The backup is done, whatever becomes of this call.
  const caller = await client.access.whoAmI().catch(() => undefined)
  const untilMs = caller?.keyUntilMs
  if (untilMs === undefined || untilMs - Date.now() > EXPIRY_WARNING_MS) return
  output.note(
    `the token or key of this backup expires at ${isoTime(untilMs)}: replace it with \`ggen-market token create NAME --service --backup\``,
  )
}

function lostLines(packages: readonly string[]): string[] {
  if (packages.length === 0) return []
  return [
    'THE BACKUP IS NOT WHOLE. No node has the files of:',
    ...packages.map((name) => `  ${name}`),
    'Everything else can be restored. Publish or push the same bytes again, or take these versions down.',
  ]
}

/** Runs an action as the user, or by the claim secret in a data folder. That counts only at its own node, so each node is asked. */
async function withRight<T>(
  context: CommandContext,
  data: string | undefined,
  action: (client: MarketplaceClient) => Promise<T>,
): Promise<T> {
  if (data === undefined) return context.withCluster(action)
  const path = join(resolve(context.shell.workFolder, data), 'claim-secret')
  const refusal = (reason: 'FILE_INVALID' | 'NOT_ALLOWED', message: string, cause?: unknown) => {
    const help = 'run this as the user of a running node, with its data folder and its address as --endpoint'
    return new MarketplaceError({ reason, field: '--data', message, help, cause })
  }
  const secret = await readFile(path, 'utf8').catch((cause: NodeJS.ErrnoException) => {
    throw refusal('FILE_INVALID', `cannot read ${path}: ${cause.code}`, cause)
  })
  const { backupKeyOf } = await import('../../trust/backup-key.js')
  const identity = { signer: backupKeyOf(secret.trim()), clusterId: undefined }
  const endpoints = context.endpoints()
  let trouble = refusal('NOT_ALLOWED', `${path} is not the secret of ${endpoints.join(' or ')}`)
  for (const endpoint of endpoints) {
    try {
      return await context.withIdentity(identity, action, [endpoint])
    } catch (error) {
      // An unreachable node may be the right one. One without a majority cannot say that it is the wrong one.
      if (hasReason(error, 'UNREACHABLE', 'NO_QUORUM')) trouble = error
      else if (!hasReason(error, 'NOT_ALLOWED')) throw error
    }
  }
  throw trouble
}

async function check(context: CommandContext, path: string): Promise<void> {
  const { checkBackup } = await import('../../disaster/check-backup.js')
  const { output } = context
  const tell = startCount(output)
  const { manifest, blobs, generations, damaged } = await checkBackup(path, ({ count, bytes }) =>
    tell(() => `${count} files, ${formatBytes(bytes)}`),
  )
  const { clusterId, historyId, index, term, logTimeMs } = manifest
  const ok = damaged.length === 0
  output.result(
    {
      ok,
      path,
      clusterId,
      historyId,
      index,
      term,
      logTime: new Date(logTimeMs).toISOString(),
      blobs,
      generations,
      damaged,
    },
    ok
      ? [
          `the backup is intact: cluster ${clusterId}, history ${historyId}, log index ${index}, ${blobs.count} package files, ${formatBytes(blobs.bytes)}`,
          ...(generations.length > 1 ? [`generations in this folder: ${generations.join(' ')}`] : []),
        ]
      : [
          `THE BACKUP IS DAMAGED (cluster ${clusterId}, log index ${index}):`,
          ...damaged.map(({ file, what }) => `  ${file}: ${what}`),
          'Use another copy, or run `ggen-market cluster backup` with this folder again to replace the damaged files.',
        ],
  )
  if (!ok) throw new ToldInResult(EXIT.verification)
}
