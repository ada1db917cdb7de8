import { type ConfigSources, type ReadSetting, readSettings, redacted } from '../config/server-config.js'
import { CLIENT_SETTINGS, SERVER_SETTINGS, type ServerKey, variableOf } from '../config/server-settings.js'
import type { Setting } from '../config/setting.js'
import { COMMAND_VARIABLES, SECRET_VARIABLES } from '../config/unknown-variable.js'
import { withoutCredentials } from '../model/address.js'
import { LIMITS } from '../model/limit.js'
import { type AddCommand, example } from './add-command.js'
import type { CommandContext, GlobalOptions } from './command-context.js'
import { CLIENT_SOURCES, type ClientKey, type ClientSources, readClientSetting } from './endpoints.js'
import { userConfigFile } from './user-folder.js'

/** One key as the command shows it. */
interface ShownSetting {
  readonly key: string
  readonly variable: string
  readonly value?: unknown
  readonly source: ShownSource
  readonly default?: unknown
  readonly help: string
}

/** Where a value comes from. A default has no name. */
interface ShownSource {
  readonly kind: 'flag' | 'environment' | 'project file' | 'user file' | 'default'
  readonly name?: string
}

/**
 * `ggen-market config` shows every key of ggen-market.toml with its current value, the source of that value, its variable and its
 * default. It also shows the fixed limits.
 */
export const configCommand: AddCommand = (parent, context) => {
  parent
    .command('config')
    .description('Show every setting with its value, source and variable, and the fixed limits')
    .addHelpText('after', example('config', 'config --json'))
    .action((_, command) => config(context(command), command.optsWithGlobals()))
}

function config(context: CommandContext, options: GlobalOptions): void {
  const { env, workFolder } = context.shell
  const userFile = userConfigFile(env)
  const settings = settingsOf(
    { 'client.endpoints': options.endpoint, 'client.ca': options.ca },
    { configFile: options.config, env, workFolder },
    { env, configFile: options.config, workFolder, userConfigFile: userFile },
  )
  const others = Object.entries(COMMAND_VARIABLES)
    .filter(([variable]) => settings.every((each) => each.variable !== variable))
    .map(([variable, help]) => {
      const { [variable]: value = '' } = env
      const shown = SECRET_VARIABLES.includes(variable) ? '[redacted]' : withoutCredentials(value)
      return { variable, ...(value !== '' && { value: shown }), help }
    })
  context.output.result({ settings, variables: others, limits: LIMITS, userFile }, [
    `Settings. The first of these that is set wins: flag, variable, nearest ggen-market.toml, ${userFile === undefined ? '' : `${userFile}, `}default`,
    ...settings.flatMap((each) => [
      `  ${each.key} = ${each.value === undefined ? 'not set' : JSON.stringify(each.value)} (${describe(each)})`,
      `      ${each.variable}: ${each.help}`,
    ]),
    '',
    'Variables that cannot be set in a file',
    ...others.map(
      ({ variable, value, help }) => `  ${variable}${value === undefined ? '' : ` = ${value}`}: ${help}`,
    ),
    '',
    'Fixed limits',
    ...Object.entries(LIMITS).map(([name, value]) => `  ${name} ${value}`),
  ])
}

function settingsOf(
  flags: Readonly<Partial<Record<ClientKey, string | undefined>>>,
  client: Omit<ClientSources, 'flag'>,
  sources: ConfigSources,
): ShownSetting[] {
  const { userConfigFile: userFile } = sources
  const server = readSettings(sources)
  return Object.entries<Setting<unknown>>({ ...CLIENT_SETTINGS, ...SERVER_SETTINGS }).map(
    ([key, setting]) => {
      const found = isClientKey(key)
        ? readClientSetting(key, { ...client, flag: flags[key] })
        : server.get(key as ServerKey)
      const read: ReadSetting = found ?? {
        value: setting.default,
        source: { kind: 'default', name: '' },
      }
      const { value, source } = redacted(read, setting.secret)
      return {
        key,
        variable: isClientKey(key) ? CLIENT_SOURCES[key].variable : variableOf(key),
        ...(value !== undefined && { value }),
        source: formatSource(source, userFile),
        ...(setting.default !== undefined && { default: setting.default }),
        help: setting.help,
      }
    },
  )
}

function isClientKey(key: string): key is ClientKey {
  return key in CLIENT_SETTINGS
}

function formatSource({ kind, name }: ReadSetting['source'], userFile: string | undefined): ShownSource {
  if (kind === 'default') return { kind }
  return { kind: kind !== 'file' ? kind : name === userFile ? 'user file' : 'project file', name }
}

function describe({ source: { kind, name }, value, default: byDefault }: ShownSetting): string {
  if (kind === 'default') return 'default'
  const from = kind === 'environment' ? `variable ${name}` : `${kind} ${name}`
  const other = byDefault === undefined || JSON.stringify(byDefault) === JSON.stringify(value)
  return other ? from : `${from}; default ${JSON.stringify(byDefault)}`
}
