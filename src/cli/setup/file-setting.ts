import { isDeepStrictEqual } from 'node:util'
import { isTable } from '../../model/table.js'

/** One setting in a file of another tool. */
export interface FileSetting {
  /** Keys from the top of the file down to the setting. */
  readonly at: readonly [string, ...string[]]
  readonly value: string | number | boolean
  /** The setting is a list, and the value is one of its entries. */
  readonly isEntry?: true
  /** The first keys of `at`, if they lead to a list of tables. The next key is the `name` of one of them. */
  readonly listAt?: readonly string[]
  /** A value that the file has already stays. */
  readonly isDefault?: true
}

/**
 * Returns the text with a setting, and every other line as it was. Returns undefined if that is not certain. An empty text is a new file.
 * @param text without a byte-order mark
 */
export type EditSetting = (text: string, setting: FileSetting) => string | undefined

export function isSet(data: unknown, { at, value, isEntry }: FileSetting): boolean {
  const found = at.reduce<unknown>((table, key) => (isTable(table) ? table[key] : undefined), data)
  return isEntry ? Array.isArray(found) && found.includes(value) : found === value
}

/** Whether an edit changed this setting and nothing else. */
export function isOnlyChange(before: unknown, after: unknown, setting: FileSetting): boolean {
  return isDeepStrictEqual(after, withSetting(before, setting.at, setting))
}

function withSetting(data: unknown, [key, ...rest]: readonly string[], setting: FileSetting): unknown {
  const { value, isEntry } = setting
  if (key === undefined) return isEntry ? [value, ...(Array.isArray(data) ? data : [])] : value
  const table = isTable(data) ? data : {}
  return { ...table, [key]: withSetting(table[key], rest, setting) }
}

/** Inserts whole lines before the line that begins at `offset`, with the line ends of the text. */
export function insertLines(text: string, offset: number, lines: readonly string[]): string {
  const end = lineEndOf(text)
  const before = text.slice(0, offset)
  const isOpen = before !== '' && !before.endsWith('\n')
  return `${before}${isOpen ? end : ''}${lines.map((line) => `${line}${end}`).join('')}${text.slice(offset)}`
}

function lineEndOf(text: string): string {
  return /\r?\n/.exec(text)?.[0] ?? '\n'
}
