import { readFileSync } from 'node:fs'
import { Command, CommanderError } from 'commander'
import { MarketplaceError } from '../model/error.js'
import type { GlobalOptions, Shell } from './command-context.js'
import type { ListedCommand } from './commands.js'
import { COMMANDS } from './commands.js'
import { EXIT, type ExitCode, exitCodeOf, ToldInResult } from './exit-code.js'
import { COMMANDS_ELSEWHERE, FIRST_HELP } from './help/first-help.js'
import { asMarketplaceError, Output } from './output.js'
import { refuseRepeatedFlags } from './repeated-flags.js'
import { CHANGE_SECONDS_DEFAULT, TIMEOUT_SECONDS_DEFAULT } from './time-limit.js'
import { visibleLines } from './visible-text.js'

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

const COMMAND_NAMES = Object.values(COMMANDS).flatMap((commands) => Object.keys(commands))

/** Returns the program with its commands. The ones that `args` do not name have only a name and a summary. */
export async function buildProgram(shell: Shell, json: boolean, args: readonly string[]): Promise<Command> {
  // commander would read the exclusion in `search -Vue` as the flags -V, -u and -e.
  const short = args.some((arg) => /^-V./.test(arg)) ? [] : ['-V']
  // After a command, `--version` is an option of that command, or a mistake.
  const long = args.some((arg) => COMMAND_NAMES.includes(arg) && arg !== 'help') ? [] : ['--version']
  const program = new Command('ggen-market')
    .description("Publish, find and install signed packages in your team's own registry")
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
  const versionFlags = [...short, ...long].join(', ')
  if (versionFlags !== '') program.version(packageVersion(), versionFlags, 'Show the version')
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
  const end = args.findIndex(
    (arg, at) => COMMAND_NAMES.includes(arg) && arg !== 'help' && !args[at - 1]?.startsWith('-'),
  )
  return end === -1 ? args : args.slice(0, end + 1)
}

async function addCommand(program: Command, shell: Shell, load: ListedCommand['load']): Promise<void> {
  const [add, { CommandContext }] = await Promise.all([
    load((args) => buildProgram(shell, false, args)),
    import('./command-context.js'),
  ])
  add(program, (command) => new CommandContext(shell, command.optsWithGlobals<GlobalOptions>()))
}

/** Returns the version of the package that this file belongs to, compiled or not. */
function packageVersion(): string {
  const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
    version: string
  }
  return version
}
