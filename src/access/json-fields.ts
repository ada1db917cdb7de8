import { MarketplaceError } from '../model/error.js'
import type { NamespaceRule } from '../model/package-id.js'
import { quoted } from '../model/quoted.js'

/** Latest time that RFC 3339 can express. */
const TIME_MS_MAX = 253_402_300_799_999

/**
 * Reads the fields of a JSON object that somebody else wrote. Every refusal names the field. Apply stores these refusals with the
 * request, so their texts never change.
 */
export class JsonFields {
  readonly #fields: ReadonlyMap<string, unknown>
  readonly #read = new Set<string>()

  /**
   * @param unknown optional texts, and choices as `name=value`, that are refused as an earlier release refuses them
   * @param namespaceRule for the fields that name a namespace. Default: that of this build
   * @throws INVALID_ARGUMENT
   */
  constructor(
    value: unknown,
    private readonly path: string,
    private readonly unknown: readonly string[] = [],
    readonly namespaceRule?: NamespaceRule,
  ) {
    if (typeof value !== 'object' || value === null || Array.isArray(value))
      throw new MarketplaceError({
        reason: 'INVALID_ARGUMENT',
        field: path,
        message: `${path} is not a JSON object`,
        help: HELP,
      })
    this.#fields = new Map(Object.entries(value))
  }

  /** @throws INVALID_ARGUMENT */
  text(name: string): string {
    const value = this.#take(name)
    if (typeof value === 'string') return value
    throw this.refused(name, value === undefined ? 'is missing' : 'is not a text')
  }

  optionalText(name: string): string | undefined {
    return this.#fields.has(name) && !this.unknown.includes(name) ? this.text(name) : undefined
  }

  /** Returns the choices for a field that the cluster version has. */
  known<Choice extends string>(name: string, all: readonly Choice[]): readonly Choice[] {
    return all.filter((choice) => !this.unknown.includes(`${name}=${choice}`))
  }

  /** A text that is not empty. @throws INVALID_ARGUMENT */
  shortText(name: string, lengthMax: number): string {
    const value = this.text(name)
    if (value !== '' && value.length <= lengthMax && !value.includes('\0')) return value
    throw this.refused(name, `does not have 1 to ${lengthMax} characters`)
  }

  /** A list of texts that are not empty. @throws INVALID_ARGUMENT */
  texts(name: string, countMax: number): string[] {
    const value = this.#take(name)
    const isText = (each: unknown) => typeof each === 'string' && each !== '' && !each.includes('\0')
    if (Array.isArray(value) && value.length <= countMax && value.every(isText)) return value
    throw this.refused(name, `is not a list of at most ${countMax} texts`)
  }

  optionalTexts(name: string, countMax: number): string[] {
    return this.#fields.has(name) && !this.unknown.includes(name) ? this.texts(name, countMax) : []
  }

  /** A field that is `true` or left out. @throws INVALID_ARGUMENT */
  flag(name: string): true | undefined {
    const value = this.unknown.includes(name) ? undefined : this.#take(name)
    if (value === undefined || value === true) return value
    throw this.refused(name, 'is not true')
  }

  /** A whole number from 0. @throws INVALID_ARGUMENT */
  optionalCount(name: string): number | undefined {
    const value = this.#take(name)
    if (value === undefined) return undefined
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value
    throw this.refused(name, 'is not a whole number from 0')
  }

  /** A time as `2026-01-31T12:00:00.000Z`, in milliseconds since the epoch. @throws INVALID_ARGUMENT */
  time(name: string): number {
    const text = this.text(name)
    const ms = Date.parse(text)
    if (ms > 0 && ms <= TIME_MS_MAX && new Date(ms).toISOString() === text) return ms
    throw this.refused(name, `is ${quoted(text)}, not a time such as 2026-01-31T12:00:00.000Z`)
  }

  optionalTime(name: string): number | undefined {
    return this.#fields.has(name) ? this.time(name) : undefined
  }

  /** Bytes as lower-case hex digits. @throws INVALID_ARGUMENT */
  bytes(name: string, length: number): Uint8Array {
    const text = this.text(name)
    if (text.length === length * 2 && /^[0-9a-f]*$/.test(text))
      return Uint8Array.from({ length }, (_, at) => Number.parseInt(text.slice(at * 2, at * 2 + 2), 16))
    throw this.refused(name, `does not have ${length * 2} lower-case hex digits`)
  }

  optionalBytes(name: string, length: number): Uint8Array | undefined {
    return this.#fields.has(name) && !this.unknown.includes(name) ? this.bytes(name, length) : undefined
  }

  /** @throws INVALID_ARGUMENT */
  object(name: string): unknown {
    const value = this.#take(name)
    if (value === undefined) throw this.refused(name, 'is missing')
    return value
  }

  /** @throws INVALID_ARGUMENT */
  optionalObject(name: string): object | undefined {
    const value = this.#take(name)
    if (value === undefined || (typeof value === 'object' && value !== null && !Array.isArray(value)))
      return value
    throw this.refused(name, 'is not a JSON object')
  }

  /** One of a few texts. @throws INVALID_ARGUMENT */
  oneOf<Choice extends string>(name: string, all: readonly Choice[]): Choice {
    const text = this.text(name)
    const choices = this.known(name, all)
    const found = choices.find((choice) => choice === text)
    if (found !== undefined) return found
    throw this.refused(name, `is ${quoted(text)}, not ${choices.join(', ')}`)
  }

  /** Refuses fields that nobody read: they may change the meaning in a later release. @throws INVALID_ARGUMENT */
  end(): void {
    for (const name of this.#fields.keys())
      if (!this.#read.has(name)) throw this.refused(name, 'is not known to this release')
  }

  /** Returns the refusal of a field. */
  refused(name: string, what: string): MarketplaceError {
    const field = `${this.path}.${/^[A-Za-z]{1,64}$/.test(name) ? name : quoted(name)}`
    return new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field,
      message: `${field} ${what}`,
      help: HELP,
    })
  }

  #take(name: string): unknown {
    this.#read.add(name)
    return this.#fields.get(name)
  }
}

const HELP = 'compare it with proto/test-vectors/README.md, which describes what is signed'
