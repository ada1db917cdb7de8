/** Longest part of an invalid value that an error quotes, in UTF-16 units. */
export const QUOTED_LENGTH_MAX = 200

/**
 * Returns a value for use in an error message: in quotes, and truncated if it is long. Stored refusals contain the
 * result, so it never changes.
 */
export function quoted(value: string): string {
  if (value.length <= QUOTED_LENGTH_MAX) return JSON.stringify(value)
  return `${JSON.stringify(`${startOfText(value, QUOTED_LENGTH_MAX)}…`)} (${value.length} characters)`
}

/** Returns the start of a text: at most `lengthMax` UTF-16 units, and never half a surrogate pair at the end. */
export function startOfText(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text
  const last = text.charCodeAt(lengthMax - 1)
  const isHighSurrogate = last >= 0xd800 && last <= 0xdbff
  return text.slice(0, isHighSurrogate ? lengthMax - 1 : lengthMax)
}

/** Quotes a word for a command line, if a shell would read it as something else. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}
