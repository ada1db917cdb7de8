/** Largest first. A unit is used for spans of at least two of it. */
const UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1_000],
] as const

/** Formats a time span for messages: `15 minutes`, `1.5 seconds`, `300 ms`. */
export function inWords(spanMs: number): string {
  const [unit, unitMs] = UNITS.find(([, ms]) => spanMs >= 2 * ms) ?? ['second', 1_000]
  if (spanMs < 1_000) return `${Math.round(spanMs)} ms`
  const count = unit === 'second' ? Math.round(spanMs / 100) / 10 : Math.round(spanMs / unitMs)
  return `${count} ${unit}${count === 1 ? '' : 's'}`
}

/** Formats a time in UTC, such as `2026-01-31T12:00:00.000Z`. Stored refusals contain the result, so it never changes. */
export function isoTime(ms: number): string {
  return new Date(ms).toISOString()
}
