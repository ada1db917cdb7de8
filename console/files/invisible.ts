/**
 * Characters that show nothing, look like a blank, or turn the direction of text (Unicode TS 55, "Source Code Handling"). Tabs, line feeds
 * and the selector after an emoji are usual.
 */
export const INVISIBLE =
  /((?![\t\n ]|(?<=\p{Extended_Pictographic})\ufe0f)[\p{Cc}\p{Cf}\p{Cs}\p{Z}\p{Default_Ignorable_Code_Point}\u2800])/gu

/** A byte that is not UTF-8 becomes this surrogate plus its value, which no valid text has (PEP 383). */
export const BYTE_BASE = 0xdc00

/** Returns what is shown instead of such a character: `U+202E`, `CR`, or `0xE9` for a byte. */
export function nameOf(character: string): string {
  const code = character.codePointAt(0) ?? 0
  const hex = code.toString(16).toUpperCase()
  if (code >> 8 === BYTE_BASE >> 8) return `0x${hex.slice(2)}`
  return character === '\r' ? 'CR' : `U+${hex.padStart(4, '0')}`
}
