import { existsSync, realpathSync } from 'node:fs'
import { userInfo } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { toAccountName } from '../../access/account-name.js'
import { reachableAddress } from '../../config/advertised-address.js'
import { CONFIG_FILE_NAME } from '../../config/config-file.js'
import { loadServerConfig } from '../../config/server-config.js'
import { isUrl } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import { createServiceToken } from '../access/new-token.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { OSV_ARCHIVES } from '../packages/advisory-downloads.js'
import { DATA_OPTION, type StartOptions, startFolder } from './start-options.js'
import { advisoriesScript, backupScript, mountLine, unitWord, VARIABLES_FILE } from './systemd-timers.js'

/** The timer's token expires after this time. The alert for old advisories then says so. */
const TOKEN_DAYS = 5 * 365
const KEPT_VARIABLES = /^((https?|no)_proxy|NODE_EXTRA_CA_CERTS|GGEN_MARKET_GATEWAY_CLIENT_SECRETS)$/i

/** `ggen-market systemd` */
export const systemdCommand: AddCommand = (parent, context) => {
  parent
    .command('systemd')
    .description(
      'Print a systemd unit that runs `ggen-market start` with its remembered settings. With --config, it runs `ggen-market serve` with that file.',
    )
    .option(...DATA_OPTION)
    .option('--user <name>', 'User who runs it (default: you)')
    .option(
      '--backup <folder>',
      'Print a script instead, which installs a timer for nightly backups to this folder',
    )
    .option(
      '--advisories [address]',
      'Print a script instead, which installs a timer that imports advisories (default: from osv.dev). It has a new token. For admins',
    )
    .addHelpText(
      'after',
      example(
        'systemd | sudo tee /etc/systemd/system/ggen-market.service',
        'systemd --backup /mnt/backup/registry | sudo sh',
        'systemd --advisories | sudo sh',
      ),
    )
    .action((options, command) =>
      print(context(command), { ...options, config: command.optsWithGlobals().config }),
    )
}

interface SystemdOptions extends StartOptions {
  readonly user?: string
  readonly backup?: string
  readonly advisories?: string | true
}

async function print(context: CommandContext, options: SystemdOptions): Promise<void> {
  const { shell, output } = context
  const { config, user = userInfo().username } = options
  const folder = startFolder(shell, options)
  const file = config === undefined ? join(folder, CONFIG_FILE_NAME) : resolve(shell.workFolder, config)
  if (!existsSync(file))
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: config === undefined ? '--data' : '--config',
      message: `there is no settings file ${file}`,
      help:
        config === undefined
          ? 'run `ggen-market start` once, as this user and with the same --data'
          : 'check the path',
    })
  const program = [process.execPath, realpathSync(process.argv[1] ?? '')]
  if (options.backup !== undefined) {
    const target = resolve(shell.workFolder, options.backup)
    const script = backupScript([...program, ...backupCommand(file, target)], user, target)
    return output.result({ script: `${script.join('\n')}\n` }, script)
  }
  if (options.advisories !== undefined) {
    const source = options.advisories === true ? OSV_ARCHIVES : options.advisories
    const path = isUrl(source) ? source : resolve(shell.workFolder, source)
    const token = await advisoriesToken(context)
    const script = advisoriesScript(
      [...program, 'import', 'advisories', path, ...nodeFlags(file)],
      user,
      token,
    )
    return output.result({ script: `${script.join('\n')}\n` }, script)
  }
  const command = config === undefined ? ['start', '--data', folder] : ['serve', '--config', file]
  const data = config === undefined ? folder : settingsIn(file).dataFolder
  const lines = unitLines([...program, ...command], user, data)
  const lost = Object.keys(shell.env).filter((name) => KEPT_VARIABLES.test(name) && shell.env[name])
  if (lost.length > 0 && !output.json)
    output.note(
      `warning: a unit gets no variable of this shell. Put these into ${VARIABLES_FILE}: ${lost.join(', ')}`,
    )
  output.result({ unit: `${lines.join('\n')}\n` }, lines)
}

/** @param data its mount comes first. On the bare mount point, `start` would found a new registry */
export function unitLines(command: readonly string[], user: string, data: string): string[] {
  return [
    '[Unit]',
    'Description=ggen-marketplace registry',
    'Wants=network-online.target',
    'After=network-online.target',
    mountLine(data),
    '',
    '[Service]',
    `User=${user}`,
    'Environment=MALLOC_ARENA_MAX=2',
    `EnvironmentFile=-${VARIABLES_FILE}`,
    `ExecStart=${command.map(unitWord).join(' ')}`,
    '# The node stops its gateway itself, once transfers have finished.',
    'KillMode=mixed',
    'Restart=on-failure',
    'RestartSec=5',
    'LimitNOFILE=65536',
    'NoNewPrivileges=yes',
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  ]
}

/** The node's own secret allows this backup, so the job has no token that could expire. */
function backupCommand(file: string, target: string): string[] {
  return ['cluster', 'backup', target, '--data', settingsIn(file).dataFolder, ...nodeFlags(file)]
}

/** Returns the flags that lead a command to the node with these settings. */
function nodeFlags(file: string): string[] {
  const { listen, advertise, tls } = settingsIn(file)
  const endpoint = advertise.client ?? reachableAddress(listen.client, ['127.0.0.1:1']) ?? listen.client
  const authority = tls.mode === 'require' ? (tls.authority ?? 'system') : 'off'
  return ['--endpoint', endpoint, '--ca', authority]
}

/** It reads, imports advisories, and does nothing else. */
async function advisoriesToken(context: CommandContext): Promise<string> {
  const untilMs = Date.now() + TOKEN_DAYS * 86_400_000
  const wish = { role: 'reader', scope: {}, label: 'timer', untilMs, advisories: true } as const
  return (await createServiceToken(context, toAccountName('advisories'), wish)).text
}

function settingsIn(file: string) {
  return loadServerConfig({ configFile: file, workFolder: dirname(file), env: {}, flags: {} }).config
}
