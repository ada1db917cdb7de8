/** Reads the field `deprecated` of a version. Some have `true` instead of a message, and npm prints that as one. */
export function deprecationOf(field: unknown): string | undefined {
  if (field === true) return 'true'
  return typeof field === 'string' && field !== '' ? field : undefined
}
