import { MarketplaceError } from './error.js'

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'] as const

/**
 * Parses `10GiB`, `1.5MiB` or a plain number of bytes.
 * @throws INVALID_ARGUMENT
 */
export function parseByteSize(text: string, field: string): number {
  const [, number, unit = 'B'] = /^(\d{1,15}(?:\.\d{1,3})?) ?(B|KiB|MiB|GiB|TiB)?$/.exec(text) ?? []
  const bytes = Math.round(Number(number) * 1024 ** UNITS.indexOf(unit as (typeof UNITS)[number]))
  if (number !== undefined && Number.isSafeInteger(bytes)) return bytes
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${JSON.stringify(text.slice(0, 40))} is not a size`,
    help: `use a number of bytes, or a number with ${UNITS.slice(1).join(', ')}, such as 10GiB`,
  })
}

/** The reverse, without rounding: a form must keep a limit that its reader does not change. */
export function exactSize(bytes: number | undefined): string | undefined {
  if (bytes === undefined) return undefined
  const power = UNITS.findLastIndex((_, at) => at === 0 || (bytes > 0 && bytes % 1024 ** at === 0))
  return `${bytes / 1024 ** power}${UNITS[power]}`
}
