import { readFileSync } from 'node:fs'
import { Command, CommanderError } from 'commander'
import { MarketplaceError } from '../model/error.js'
import { nearest } from '../model/nearest.js'
import { type AddCommand, example } from './add-command.js'
import type { GlobalOptions, Shell } from './command-context.js'
import { EXIT, type ExitCode, exitCodeOf, ToldInResult } from './exit-code.js'
import { COMMANDS_ELSEWHERE, FIRST_HELP } from './help/first-help.js'
import { asMarketplaceError, Output } from './output.js'
import { refuseRepeatedFlags } from './repeated-flags.js'
import { CHANGE_SECONDS_DEFAULT, TIMEOUT_SECONDS_DEFAULT } from './time-limit.js'
import { visibleLines } from './visible-text.js'

/** A command as the list in the help shows it. Its own file is loaded only if the command line names it, so that every command starts fast. */
interface ListedCommand {
  readonly summary: string
  readonly load: (shell: Shell) => Promise<AddCommand>
}

/** The commands by their heading in the help, in its order. */
const COMMANDS: Readonly<Record<string, Readonly<Record<string, ListedCommand>>>> = {
  'Run a registry:': {
    start: {
      summary: 'Run a registry on this machine, without any settings',
      load: async () => (await import('./start/start-command.js')).startCommand,
    },
    systemd: {
      summary: 'Print a systemd unit that keeps the registry running',
      load: async () => (await import('./start/systemd-command.js')).systemdCommand,
    },
    plugin: {
      summary: 'Manage the plugins that all nodes run',
      load: async () => (await import('./access/plugin-command.js')).pluginCommand,
    },
    serve: {
      summary: 'Run a node of a cluster',
      load: async () => (await import('./serve.js')).serveCommand,
    },
    gateway: {
      summary: 'Serve npm, cargo and the HTTP API in front of a cluster',
      load: async () => (await import('./gateway.js')).gatewayCommand,
    },
    cluster: {
      summary: 'Manage the nodes of a cluster',
      load: async () => (await import('./cluster/cluster-command.js')).clusterCommand,
    },
    migrate: {
      summary: 'Move a registry to another cluster or store',
      load: async () => (await import('./migrate.js')).migrateCommand,
    },
    doctor: {
      summary: 'Check a machine, its node and the cluster',
      load: async () => (await import('./doctor/doctor-command.js')).doctorCommand,
    },
    upstream: {
      summary: 'Proxy and cache packages of upstream registries',
      load: async () => (await import('./access/upstream-command.js')).upstreamCommand,
    },
  },
  'Manage people:': {
    invite: {
      summary: 'Print a link that gives a person an account',
      load: async () => (await import('./people/invite-command.js')).inviteCommand,
    },
    namespace: {
      summary: 'Give a team its names in every format',
      load: async () => (await import('./people/namespace-command.js')).namespaceCommand,
    },
    team: {
      summary: 'Manage teams, whose roles hold for their members',
      load: async () => (await import('./people/team-command.js')).teamCommand,
    },
    sso: {
      summary: 'Let a company sign in, with teams from its groups',
      load: async () => (await import('./people/sso-command.js')).ssoCommand,
    },
    access: {
      summary: 'Manage who can do what in a cluster',
      load: async () => (await import('./access/access-command.js')).accessCommand,
    },
  },
  'Log in:': {
    login: {
      summary: 'Use your key or a token at this registry',
      load: async () => (await import('./access/login.js')).loginCommand,
    },
    logout: {
      summary: 'Log out of this registry',
      load: async () => (await import('./access/login.js')).logoutCommand,
    },
    whoami: {
      summary: 'Show who you are to this registry, and what you can do',
      load: async () => (await import('./access/login.js')).whoamiCommand,
    },
    token: {
      summary: 'Manage tokens, for CI jobs and other programs',
      load: async () => (await import('./access/token-command.js')).tokenCommand,
    },
  },
  'Use npm, cargo or pip:': {
    setup: {
      summary: 'Point npm, cargo, pip, docker or another tool at a registry',
      load: async () => (await import('./setup/setup-command.js')).setupCommand,
    },
  },
  'Publish packages:': {
    publish: {
      summary: 'Publish a package',
      load: async () => (await import('./packages/publish.js')).publishCommand,
    },
    promote: {
      summary: 'Publish a version of another registry here',
      load: async () => (await import('./packages/promote.js')).promoteCommand,
    },
    yank: {
      summary: 'Withdraw a version',
      load: async () => (await import('./packages/yank.js')).yankCommand,
    },
    unyank: {
      summary: 'Make a yanked version available again',
      load: async () => (await import('./packages/unyank.js')).unyankCommand,
    },
    deprecate: {
      summary: 'Warn those who install a version',
      load: async () => (await import('./packages/deprecate.js')).deprecateCommand,
    },
    tag: {
      summary: 'Set or remove a tag, such as next',
      load: async () => (await import('./packages/tag.js')).tagCommand,
    },
    takedown: {
      summary: 'Remove the files of a version for good',
      load: async () => (await import('./packages/takedown.js')).takedownCommand,
    },
    owner: {
      summary: 'Manage who can publish and change a package',
      load: async () => (await import('./packages/owner.js')).ownerCommand,
    },
    policy: {
      summary: 'Set rules for a namespace',
      load: async () => (await import('./access/policy-command.js')).policyCommand,
    },
    keys: {
      summary: 'Manage your signing keys',
      load: async () => (await import('./keys.js')).keysCommand,
    },
    import: {
      summary: 'Publish many packages at once',
      load: async () => (await import('./packages/import-command.js')).importCommand,
    },
    webhook: {
      summary: 'Manage webhooks, which send changes to other programs over HTTP',
      load: async () => (await import('./access/webhook-command.js')).webhookCommand,
    },
  },
  'Find and install packages:': {
    search: {
      summary: 'Search for packages',
      load: async () => (await import('./packages/search.js')).searchCommand,
    },
    info: {
      summary: 'Show details of a package',
      load: async () => (await import('./packages/info.js')).infoCommand,
    },
    trending: {
      summary: 'List the most downloaded packages',
      load: async () => (await import('./packages/trending.js')).trendingCommand,
    },
    add: {
      summary: 'Install packages into this project',
      load: async () => (await import('./install/add.js')).addCommand,
    },
    download: {
      summary: 'Download plain files',
      load: async () => (await import('../formats/file/cli/download-command.js')).downloadCommand,
    },
    list: {
      summary: 'List installed packages',
      load: async () => (await import('./install/list.js')).listCommand,
    },
    outdated: {
      summary: 'Show packages that have a newer version',
      load: async () => (await import('./install/outdated.js')).outdatedCommand,
    },
    audit: {
      summary: 'Find known vulnerabilities in the packages of this project',
      load: async () => (await import('./audit/audit-command.js')).auditCommand,
    },
    log: {
      summary: 'Check the transparency log',
      load: async () => (await import('./log/log-command.js')).logCommand,
    },
    update: {
      summary: 'Update packages to newer versions',
      load: async () => (await import('./install/update.js')).updateCommand,
    },
    remove: {
      summary: 'Remove packages from this project',
      load: async () => (await import('./install/remove.js')).removeCommand,
    },
    resolve: {
      summary: 'Show which versions `add` would choose',
      load: async () => (await import('./install/resolve.js')).resolveCommand,
    },
  },
  'Other commands:': {
    config: {
      summary: 'Show all settings',
      load: async () => (await import('./config.js')).configCommand,
    },
    completion: {
      summary: 'Print a script for Tab completion in bash, zsh or fish',
      load: async (shell) =>
        (await import('./help/completion.js')).completionCommand((args) => buildProgram(shell, false, args)),
    },
    help: { summary: 'Show help for a command', load: async () => helpCommand },
  },
}

/**
 * Runs one command line.
 * @param args the arguments, without the name of the program
 * @returns the exit code
 */
export async function run(args: readonly string[], shell: Shell): Promise<number> {
  const options = args.includes('--') ? args.slice(0, args.indexOf('--')) : args
  const json = options.includes('--json')
  const output = new Output(shell.stdout, shell.stderr, json)
  const program = await buildProgram(shell, json, args)
  try {
    await program.parseAsync([...args], { from: 'user' })
    return EXIT.ok
  } catch (error) {
    if (error instanceof ToldInResult) return error.exitCode
    if (error instanceof CommanderError) return endOfParsing(error, output, program, args)
    const trouble = asMarketplaceError(error)
    output.error(trouble)
    const debug = shell.env.GGEN_MARKET_DEBUG === '1' ? visibleLines(describe(error)) : []
    for (const line of debug) output.note(line)
    return exitCodeOf(trouble)
  }
}

/** Returns the exit code after commander stopped. Commander prints help itself; its errors are printed here, like all others. */
function endOfParsing(
  error: CommanderError,
  output: Output,
  program: Command,
  args: readonly string[],
): ExitCode {
  if (error.exitCode === 0) return EXIT.ok
  const { command, path } = namedCommand(program, args)
  const incomplete = error.code === 'commander.help'
  if (incomplete && !output.json) return EXIT.usage
  const isUnknown = error.code === 'commander.unknownCommand'
  const elsewhere = isUnknown ? COMMANDS_ELSEWHERE.get(program.args[0] ?? '') : undefined
  if (elsewhere !== undefined) {
    const message = `unknown command '${program.args[0]}'`
    output.error(
      new MarketplaceError({ reason: 'INVALID_ARGUMENT', message, help: `run \`ggen-market ${elsewhere}\`` }),
    )
    return EXIT.usage
  }
  output.error(
    new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      message: incomplete
        ? `${path} needs a command: ${command.commands.map((each) => each.name()).join(', ')}`
        : error.message.replace(/^error: /, '').replace(/\n/g, ' '),
      help: `run \`${path} --help\`${command.commands.length > 0 ? ' for a list of commands' : ''}`,
    }),
  )
  return EXIT.usage
}

/** Returns the most specific command that the arguments name. */
function namedCommand(program: Command, args: readonly string[]): { command: Command; path: string } {
  let command = program
  let path = program.name()
  for (const arg of args) {
    const next = command.commands.find((each) => each.name() === arg)
    if (next === undefined) continue
    command = next
    path = `${path} ${arg}`
  }
  return { command, path }
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  const cause = error.cause === undefined ? '' : `\ncaused by ${describe(error.cause)}`
  return `${error.stack ?? error.message}${cause}`
}

/** Returns the program with its commands. The ones that `args` do not name have only a name and a summary. */
export async function buildProgram(shell: Shell, json: boolean, args: readonly string[]): Promise<Command> {
  // commander would read the exclusion in `search -Vue` as the flags -V, -u and -e.
  const versionFlags = args.some((arg) => /^-V./.test(arg)) ? '--version' : '-V, --version'
  const program = new Command('ggen-market')
    .description("Publish, find and install signed packages in your team's own registry")
    .version(packageVersion(), versionFlags, 'Show the version')
    .helpOption('-h, --help', 'Show this help')
    .helpCommand('help [command]', 'Show help for a command')
    .option('--json', 'Print the result as one JSON object')
    .option('--endpoint <list>', 'Registry to use: its URL, or client addresses as host:port,host:port')
    .option('--ca <file>', 'Encrypt connections; this file has the CA certificate of the nodes')
    .option('--local', 'Use the registry on this machine, not a cluster')
    .option('--config <file>', 'Settings file (default: the nearest ggen-market.toml)')
    .option(
      '--timeout <seconds>',
      `How long to keep trying (default: ${TIMEOUT_SECONDS_DEFAULT}, member changes: ${CHANGE_SECONDS_DEFAULT})`,
    )
    .configureHelp({ showGlobalOptions: true, subcommandTerm: (command) => command.name() })
    .configureOutput({
      writeOut: (text) => shell.stdout.write(text),
      // This is only the help that answers a missing command. Errors are printed by endOfParsing.
      writeErr: (text) => json || shell.stderr.write(text),
      outputError: () => {},
    })
    .exitOverride()
    .showSuggestionAfterError()
  program.helpInformation = () => FIRST_HELP
  const named = mayNameCommand(args)
  for (const [heading, commands] of Object.entries(COMMANDS)) {
    program.commandsGroup(heading)
    for (const [name, { summary, load }] of Object.entries(commands)) {
      if (named.includes(name)) await addCommand(program, shell, load)
      else program.command(name)
      program.commands.at(-1)?.summary(summary)
    }
  }
  refuseRepeatedFlags(program)
  // The help command of commander itself would be a second one.
  return program.helpCommand(false)
}

/**
 * Returns the arguments up to the one that surely names the command. An argument after an option may be that option's value, and `help` is
 * followed by another command.
 */
function mayNameCommand(args: readonly string[]): readonly string[] {
  const names = Object.values(COMMANDS).flatMap((commands) => Object.keys(commands))
  const end = args.findIndex(
    (arg, at) => names.includes(arg) && arg !== 'help' && !args[at - 1]?.startsWith('-'),
  )
  return end === -1 ? args : args.slice(0, end + 1)
}

async function addCommand(program: Command, shell: Shell, load: ListedCommand['load']): Promise<void> {
  const [add, { CommandContext }] = await Promise.all([load(shell), import('./command-context.js')])
  add(program, (command) => new CommandContext(shell, command.optsWithGlobals<GlobalOptions>()))
}

/** Returns the version of the package that this file belongs to, compiled or not. */
function packageVersion(): string {
  const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
    version: string
  }
  return version
}

const AFTER_HELP = `${example('start', 'namespace create acme', 'setup npm', 'help add')}

A command uses the first registry in this list that is set:
  1. --local, or the cluster named by --endpoint
  2. the cluster named by the variable GGEN_MARKET_ENDPOINTS
  3. the cluster named in the nearest ggen-market.toml, or in the --config file
  4. the cluster named in your own file, ~/.config/ggen-market/ggen-market.toml
  5. the registry on this machine, in ~/.ggen/registry
If GGEN_MARKET_HOME is set, your own file and registry/ are in that folder instead.

Exit codes:
  0  success                        4  conflict, or it already exists
  1  internal error                 5  registry unavailable
  2  wrong usage or settings        6  verification failed
  3  not found                      7  permission denied`

function showAllHelp(program: Command): void {
  program.helpInformation = Command.prototype.helpInformation
  program.addHelpText('after', AFTER_HELP).outputHelp()
}

/** `ggen-market help [COMMAND…]` */
function helpCommand(program: Command): void {
  program
    .command('help')
    .description('Show help for a command')
    .argument('[command...]', 'Name of the command')
    .option('--all', 'List all commands, the global options and the exit codes')
    .addHelpText('after', example('help add', 'help keys generate', 'help --all'))
    .action((names: readonly string[], { all }: { readonly all?: true }) => {
      if (all && names.length === 0) return showAllHelp(program)
      let command = program
      for (const name of names) {
        const next = command.commands.find((each) => each.name() === name)
        if (next === undefined) {
          const all = command.commands.map((each) => each.name())
          const near = nearest(name, all)
          program.error(
            `error: there is no command '${name}'${near === undefined ? `; the commands are ${all.join(', ')}` : ` (Did you mean ${near}?)`}`,
          )
        }
        command = next
      }
      command.outputHelp()
    })
}
