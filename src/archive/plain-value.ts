/**
 * An untrusted object from a JSON or TOML parser. The functions of this file treat a value of an unexpected type as
 * absent.
 */
export type Table = Readonly<Record<string, unknown>>

export function asTable(value: unknown): Table | undefined {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Table) : undefined
}

/** Returns an entry of a table. Ignores inherited properties such as `constructor`. */
export function entryOf(table: Table | undefined, name: string): unknown {
  return table !== undefined && Object.hasOwn(table, name) ? table[name] : undefined
}

export function textOf(table: Table | undefined, name: string): string | undefined {
  return asText(entryOf(table, name))
}

export function tableOf(table: Table | undefined, name: string): Table | undefined {
  return asTable(entryOf(table, name))
}

/** Returns the texts in a list, without duplicates and values of other types. A single text counts as a list of one. */
export function textsOf(table: Table | undefined, name: string): readonly string[] {
  const value = entryOf(table, name)
  const values = Array.isArray(value) ? value : [value]
  return [...new Set(values.map(asText).filter((text) => text !== undefined))]
}

export function asText(value: unknown): string | undefined {
  if (typeof value !== 'string') return undefined
  const trimmed = value.trim()
  return trimmed === '' ? undefined : trimmed
}

/** Whether tables and lists are nested at most `depth` levels deep. */
export function isWithinDepth(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return true
  return depth > 0 && Object.values(value).every((each) => isWithinDepth(each, depth - 1))
}
