import { type ParseErrorCode, printParseErrorCode, visit } from 'jsonc-parser'
import { parse, TomlError } from 'smol-toml'
import { decodeFileText, markedEncoding } from '../model/file-text.js'
import { exceededJsonLimit, type JsonLimits } from '../model/json-limits.js'
import { LIMITS } from '../model/limit.js'
import { quietly } from '../model/quietly.js'
import { strayCharacterHelp } from '../model/stray-character.js'
import { isWithinDepth, type Table } from './plain-value.js'
import { manifestInvalid, manifestTooLarge } from './raw-manifest.js'

export const PACKAGE_JSON_LIMITS: JsonLimits = {
  depthMax: LIMITS.nestingLevelsMax,
  valuesMax: LIMITS.jsonValuesMax,
}

/**
 * Returns the text of a manifest, which must be UTF-8. The manifest is part of the package, and npm, cargo and other
 * tools read it as UTF-8.
 * @throws FILE_INVALID with the encoding or the line
 */
export function decodeManifest(file: string, bytes: Uint8Array): string {
  const refuse = (why: string, cause?: unknown) =>
    manifestInvalid(file, why, cause, undefined, `save ${file} as UTF-8, which other tools expect`)
  // Manifests begin with an ASCII character, and in UTF-16 one of its two bytes is zero.
  const isUtf16 = markedEncoding(bytes) !== undefined || bytes.subarray(0, 2).includes(0)
  if (isUtf16) throw refuse('it is UTF-16 instead of UTF-8')
  // What is left to refuse is a line that is not UTF-8 text.
  return decodeFileText(bytes, (why, cause) =>
    refuse(`${why} but another encoding, such as Windows-1252`, cause),
  )
}

/** @throws FILE_INVALID with the line */
export function parseToml(file: string, text: string): Table {
  // Every key, table and list item needs one of these characters. Counting those in strings too needs no second parser.
  const separator = /[.,=[]/g
  for (let count = 1; separator.test(text); count++)
    if (count > LIMITS.tomlValuesMax)
      throw manifestTooLarge(file, `it has more than ${LIMITS.tomlValuesMax} of the characters . , = [`)
  const root = parseTomlSyntax(file, text)
  if (isWithinDepth(root, LIMITS.nestingLevelsMax)) return root
  throw manifestTooLarge(file, `it is nested more than ${LIMITS.nestingLevelsMax} levels deep`)
}

function parseTomlSyntax(file: string, text: string): Table {
  try {
    return parse(text)
  } catch (cause) {
    if (!(cause instanceof TomlError)) throw cause
    const { line, column, message } = cause
    const why = message.split('\n', 1)[0]?.replace(/^Invalid TOML document: /, '')
    throw notParsed(file, text, { line, column, why: `is not TOML: ${why}` }, cause)
  }
}

/** @throws FILE_INVALID with the line */
export function parseJson(file: string, text: string): unknown {
  const exceeded = exceededJsonLimit(Buffer.from(text), PACKAGE_JSON_LIMITS)
  if (exceeded !== undefined)
    throw manifestTooLarge(file, `it is not JSON that the registry reads: it ${exceeded}`)
  try {
    return JSON.parse(text)
  } catch (cause) {
    const fault = jsonFault(text)
    throw fault === undefined
      ? manifestInvalid(file, 'it is not JSON', cause)
      : notParsed(file, text, fault, cause)
  }
}

/** The place at which a parser stopped, counted from 1, and the reason. */
interface Fault {
  readonly line: number
  readonly column: number
  readonly why: string
}

function notParsed(file: string, text: string, { line, column, why }: Fault, cause: unknown) {
  const help = strayCharacterHelp(text.split('\n')[line - 1] ?? '', column)
  return manifestInvalid(file, `line ${line}, column ${column} ${why}`, cause, undefined, help)
}

/** Returns the first syntax error. The errors of JSON.parse do not always have the place. */
function jsonFault(text: string): Fault | undefined {
  let first: Fault | undefined
  const onError = (code: ParseErrorCode, _at: number, _length: number, line: number, column: number) => {
    const words = printParseErrorCode(code).replace(/\B[A-Z]/g, (letter) => ` ${letter}`)
    first = { line: line + 1, column: column + 1, why: `is not JSON: ${words.toLowerCase()}` }
    // The parser would go on, and report each of a million further errors.
    throw new SyntaxError(first.why)
  }
  quietly(() => visit(text, { onError }, { disallowComments: true, allowTrailingComma: false }))
  return first
}
