import { Argument, type Command, Option } from 'commander'
import { type AddCommand, example } from '../add-command.js'

/**
 * Each script asks this program at every Tab, so it stays right after an upgrade. Without a candidate, the shell completes file names.
 * Those that people append to a file begin with a line break, because the file may not end with one.
 */
const SCRIPTS = {
  bash: `
_ggen_market() {
  local IFS=$'\\n'
  COMPREPLY=($(ggen-market completion bash --complete -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
}
complete -o default -F _ggen_market ggen-market`,
  zsh: `
_ggen_market() {
  local -a found
  found=(\${(f)"$(ggen-market completion zsh --complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  if (( $#found )); then compadd -a found; else _files; fi
}
compdef _ggen_market ggen-market`,
  fish: `function __ggen_market
  set -l current (commandline -ct)
  ggen-market completion fish --complete -- (commandline -opc)[2..] "$current" 2>/dev/null
  or return
end
complete -c ggen-market -f -n 'count (__ggen_market) >/dev/null' -a '(__ggen_market)'`,
} as const

/**
 * `ggen-market completion SHELL`
 * @param programFor returns the program with the commands that some arguments name
 */
export function completionCommand(programFor: (args: readonly string[]) => Promise<Command>): AddCommand {
  return (parent, context) => {
    parent
      .command('completion')
      .description(
        'Print a script that completes commands and flags with Tab. Load it when your shell starts.',
      )
      .addArgument(new Argument('<shell>', 'The shell').choices(Object.keys(SCRIPTS)))
      .addOption(
        new Option('--complete', 'List the candidates for the last of the words that follow').hideHelp(),
      )
      .allowExcessArguments()
      .addHelpText(
        'after',
        example(
          'completion bash >> ~/.bashrc',
          'completion zsh >> ~/.zshrc',
          'completion fish > ~/.config/fish/completions/ggen-market.fish',
        ),
      )
      .action(
        async (shell: keyof typeof SCRIPTS, options: { readonly complete?: true }, command: Command) => {
          const { output } = context(command)
          if (!options.complete) return output.result({ script: SCRIPTS[shell] }, SCRIPTS[shell].split('\n'))
          const before = command.args.slice(1, -1)
          const candidates = candidatesFor(await programFor(before), before, command.args.at(-1) ?? '')
          output.result({ candidates }, candidates)
        },
      )
  }
}

/** Returns the commands, flags or choices that can stand after some words, and begin with what was typed. */
function candidatesFor(program: Command, before: readonly string[], typed: string): string[] {
  let command = program
  for (const word of before) command = command.commands.find((each) => each.name() === word) ?? command
  const options = [...command.options, ...program.options].filter(({ hidden }) => !hidden)
  const open = options.find((each) => each.required && each.long === before.at(-1))
  const words = () => {
    if (open !== undefined) return open.argChoices ?? []
    if (typed.startsWith('-')) return ['--help', ...options.flatMap(({ long }) => long ?? [])]
    const commands = command.name() === 'help' ? program.commands : command.commands
    return [...commands.map((each) => each.name()), ...(command.registeredArguments[0]?.argChoices ?? [])]
  }
  return [...new Set(words())].filter((word) => word.startsWith(typed))
}
