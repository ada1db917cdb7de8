import { type Command, Option } from 'commander'
import type { CommandContext } from './command-context.js'

/**
 * Adds one command to the program or to its parent command. Each command defines one next to its code. `commands.ts` lists them, and loads
 * only the one that runs. A slow import that not all its uses need (a server, a storage engine) is loaded by the use that does.
 */
export type AddCommand = (parent: Command, context: (command: Command) => CommandContext) => void

/** The `--stale` option of commands that read; see `readDemand`. */
export function staleOption(): Option {
  return new Option(
    '--stale',
    'Read from one node only. Works without a majority, but may miss recent changes',
  )
}

/** `--dry-run` for a command that has had another flag for that, which it then sets. */
export function dryRunOption(olderFlag: 'preview' | 'check'): Option {
  return new Option('--dry-run', `The same as --${olderFlag}`).implies({ [olderFlag]: true })
}

export interface KeyOption {
  readonly key?: string
}

/** The `--key` option of commands that sign. */
export function keyOption(): Option {
  return new Option(
    '--key <key>',
    'Signing key: a key id or a PEM file (default: GGEN_MARKET_KEY, or your default key)',
  )
}

/** Help of an argument that names a package and perhaps a range of versions. */
export const REQUESTED = 'NAME or NAME@REQUIREMENT; zlib@1.2 means zlib@^1.2'

/** Help of `--global` in commands that work on installed packages. */
export const GLOBAL = 'Use the packages installed with `add --global`'

/** Returns the examples at the end of a command's help. */
export function example(...lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  $ ggen-market ${line}`).join('\n')}`
}

/** Collects the values of an option that can be repeated. */
export function repeated(value: string, before: readonly string[] = []): string[] {
  return [...before, value]
}
