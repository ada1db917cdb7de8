import type { Command, Option } from 'commander'
import { MarketplaceError } from '../model/error.js'
import { quoted } from '../model/quoted.js'

/** A flag on the command line, with the value that it set. */
interface FlagUse {
  readonly option: Option
  readonly value: unknown
}

/**
 * Makes a command and all its subcommands refuse a flag that would replace an earlier value: commander keeps only the last one. A flag
 * can be repeated if it collects its values in an array, or with the same value. Parsing throws INVALID_ARGUMENT, before any action runs.
 */
export function refuseRepeatedFlags(command: Command): void {
  // `--admins` and `--no-admins` set the same attribute.
  const usesByAttribute = new Map<string, FlagUse>()
  for (const option of command.options) {
    const attribute = option.attributeName()
    // The listener of commander runs first, and stores the value.
    command.on(`option:${option.name()}`, () => {
      const value: unknown = command.getOptionValue(attribute)
      if (Array.isArray(value)) return refuseRepeatedNames(option, value)
      const earlier = usesByAttribute.get(attribute)
      if (earlier !== undefined && earlier.value !== value) throw repeatedFlag(earlier.option, option)
      usesByAttribute.set(attribute, { option, value })
    })
  }
  for (const subcommand of command.commands) refuseRepeatedFlags(subcommand)
}

/** The values of a flag such as `--set <name=value>` become a map, which has one value for each name. */
function refuseRepeatedNames(option: Option, pairs: readonly string[]): void {
  if (!option.flags.includes('<name=')) return
  // A free value may contain `=`. In `<name=account>`, only the name may.
  const valuePart = option.flags.includes('<name=value') ? /=.*/s : /=[^=]*$/
  const names = [...new Set(pairs)].map((pair) => pair.replace(valuePart, ''))
  const repeated = names.find((name, at) => names.indexOf(name) !== at)
  if (repeated === undefined) return
  const flag = `--${option.name()}`
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: flag,
    message: `${flag} names ${quoted(repeated)} twice, with different values`,
    help: 'remove one of them',
  })
}

/** The error shows no values, because some flags take secrets. */
function repeatedFlag(earlier: Option, later: Option): MarketplaceError {
  const flag = `--${later.name()}`
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: flag,
    message:
      earlier === later
        ? `${flag} is given twice, with different values`
        : `${flag} contradicts --${earlier.name()}`,
    help: later.flags.endsWith('<list>')
      ? `give it once, with commas between the values: ${flag} FIRST,SECOND`
      : 'remove one of them',
  })
}
