/** A parser needs time and memory for each value, so the size of a text alone does not bound them. */
export interface JsonLimits {
  readonly depthMax: number
  readonly valuesMax: number
}

/**
 * Counts the depth and the values of JSON without parsing it, in one pass and without memory.
 * @returns the end of a sentence, such as `has more than 100 values`; undefined if the text is within the limits
 */
export function exceededJsonLimit(text: Uint8Array, { depthMax, valuesMax }: JsonLimits): string | undefined {
  const QUOTE = 0x22
  const COMMA = 0x2c
  const BACKSLASH = 0x5c
  // `[` and `{`, and `]` and `}`, differ in one bit.
  const BRACE_BIT = 0x20
  const OPEN = 0x7b
  const CLOSE = 0x7d
  let depth = 0
  let values = 1
  for (let at = 0; at < text.length; at++) {
    const byte = text[at] as number
    if (byte === QUOTE) {
      // Most strings have no escapes, and one search skips them.
      const quote = text.indexOf(QUOTE, ++at)
      if (quote === -1) break
      if (text[quote - 1] !== BACKSLASH) at = quote
      while (at < text.length && text[at] !== QUOTE) at += text[at] === BACKSLASH ? 2 : 1
    } else if ((byte | BRACE_BIT) === CLOSE) depth--
    else if (byte === COMMA || (byte | BRACE_BIT) === OPEN) {
      if (byte !== COMMA && ++depth > depthMax) return `is nested more than ${depthMax} levels deep`
      if (++values > valuesMax) return `has more than ${valuesMax} values`
    }
  }
  return undefined
}
