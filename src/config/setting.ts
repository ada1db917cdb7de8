import { toAddress, withoutCredentials } from '../model/address.js'
import { MarketplaceError } from '../model/error.js'

/** The source of a value, which the user has to edit to change it. */
export interface Source {
  readonly kind: 'flag' | 'environment' | 'file' | 'default'
  /** Name of the flag, variable or file; empty for defaults. */
  readonly name: string
}

/** One setting: its type, limits, default and help. */
export interface Setting<Value> {
  /** The meaning in one sentence, with the unit. `ggen-market config` and `serve --help` show it. */
  readonly help: string
  readonly default: Value
  /** Converts a value from a file, or a text. Throws a {@link Refusal} if it is invalid. */
  readonly parse: (given: unknown) => Value
  /** Whether the value must never be printed. */
  readonly secret?: boolean
  /** A variable that many programs share. It counts if the setting's own variable is not set. */
  readonly sharedVariable?: string
}

/** Why a value is invalid, and what to use instead. `what` follows the name of the setting. */
export class Refusal extends Error {
  constructor(
    readonly what: string,
    readonly help: string,
  ) {
    super(what)
  }
}

/** A whole number from `min` to `max`. Text from flags and variables is parsed as decimal. */
export function wholeNumber(options: {
  readonly default: number
  readonly min: number
  readonly max: number
  readonly help: string
}): Setting<number> {
  const { min, max } = options
  return {
    ...options,
    parse: (given) => {
      const value = typeof given === 'string' && /^\d{1,16}$/.test(given) ? Number(given) : given
      if (typeof value === 'number' && Number.isSafeInteger(value) && value >= min && value <= max)
        return value
      throw new Refusal(`is ${show(given)}`, `use a whole number from ${min} to ${max}`)
    },
  }
}

/** A part of a whole, from 0 to 1. */
export function fraction(options: {
  readonly default: number
  readonly help: string
  readonly sharedVariable?: string
}): Setting<number> {
  return {
    ...options,
    parse: (given) => {
      const value = typeof given === 'string' && /^\d*\.?\d+$/.test(given) ? Number(given) : given
      if (typeof value === 'number' && value >= 0 && value <= 1) return value
      throw new Refusal(`is ${show(given)}`, 'use a number from 0 to 1, such as 0.01')
    },
  }
}

/** Text that is not empty. `check` returns the value to use, or throws a {@link Refusal}. */
export function text<Default extends string | undefined>(options: {
  readonly default: Default
  readonly help: string
  readonly secret?: boolean
  readonly sharedVariable?: string
  readonly check?: (text: string) => string
}): Setting<string | Default> {
  return {
    ...options,
    parse: (given) => {
      // The value is not shown, because it may be a secret.
      if (typeof given !== 'string') throw new Refusal('is not text', 'write the value in quotes')
      if (given === '') throw new Refusal('is empty', 'use text that is not empty')
      return options.check === undefined ? given : options.check(given)
    },
  }
}

/** One word of a fixed list. */
export function oneOf<Word extends string>(options: {
  readonly words: readonly Word[]
  readonly default: Word
  readonly help: string
}): Setting<Word> {
  return {
    ...options,
    parse: (given) => {
      const word = options.words.find((one) => one === given)
      if (word === undefined) throw new Refusal(`is ${show(given)}`, `use one of ${options.words.join(', ')}`)
      return word
    },
  }
}

/** An address to listen on, as host:port. Port 0 picks a free port. */
export function address<Default extends string | undefined>(options: {
  readonly default: Default
  readonly help: string
}): Setting<string | Default> {
  return {
    ...options,
    parse: (given) => readAddress(given, `is ${show(given)}`, { portMin: 0 }),
  }
}

/** Several addresses as host:port: a list, or one text separated by commas. */
export function addresses(options: { readonly help: string }): Setting<readonly string[]> {
  return {
    ...options,
    default: [],
    parse: (given) => {
      const list = typeof given === 'string' ? given.split(',') : given
      if (!Array.isArray(list))
        throw new Refusal(`is ${show(given)}`, 'use host:port, several separated by commas')
      return list.map((each) => readAddress(each, `has the address ${show(each)}`))
    },
  }
}

/** Parses host:port. @param refused the message of the {@link Refusal} if the address is invalid */
export function readAddress(given: unknown, refused: string, options?: { readonly portMin: 0 | 1 }): string {
  const read = () => toAddress(typeof given === 'string' ? given : '', undefined, options)
  return orRefusal(read, () => refused)
}

/** Returns a value as JSON for an error message, without the credentials of a URL, cut to 80 characters. */
export function show(given: unknown): string {
  const shown = withoutCredentials(JSON.stringify(given) ?? String(given))
  return shown.length <= 80 ? shown : `${shown.slice(0, 77)}…`
}

/** Always throws. @throws CONFIG_INVALID with the key, the value and its source */
export function refuse(key: string, source: Source, refusal: Refusal): never {
  throw new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: key,
    message: `${key} (${describeSource(source)}) ${refusal.what}`,
    help: refusal.help,
    details: { source: describeSource(source) },
  })
}

export function describeSource({ kind, name }: Source): string {
  return kind === 'default' ? kind : `${kind === 'environment' ? 'variable' : kind} ${name}`
}

/** Runs a parser of the model. @throws Refusal with the parser's help, and `what` of its message */
export function orRefusal<T>(read: () => T, what: (message: string) => string): T {
  try {
    return read()
  } catch (error) {
    throw error instanceof MarketplaceError ? new Refusal(what(error.message), error.help) : error
  }
}
