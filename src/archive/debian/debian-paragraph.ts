import type { FileLine } from '../../model/file-text.js'

/** A paragraph of a Debian control file. In an index, each paragraph describes one package. */
export interface DebianParagraph {
  /** Number of its first line in the file, from 1. */
  readonly line: number
  /** Fields by their names in lower case. The further lines of a value keep their line ends and leading spaces. */
  readonly fields: ReadonlyMap<string, string>
  /** Why the paragraph cannot be read. `fields` then has only the readable ones. Undefined if there is no error. */
  readonly fault: string | undefined
}

const NAME = /^[!-~]+$/

interface Begun extends DebianParagraph {
  readonly fields: Map<string, string>
  fault: string | undefined
  /** The field that the next line continues if it begins with white space. */
  last: string | undefined
}

/**
 * Splits a control file into paragraphs, like Debian Policy 5.1 and apt's tagfile.cc. The case of field names does not
 * matter. Comments and carriage returns at line ends are ignored. An empty line, or one with only white space,
 * separates paragraphs.
 * @param wanted names of the fields to read, in lower case. The values of other fields are not checked.
 */
export function* debianParagraphs(
  lines: Iterable<FileLine>,
  wanted: ReadonlySet<string>,
): Generator<DebianParagraph> {
  let number = 0
  let begun: Begun | undefined
  for (const line of lines) {
    number++
    if (line?.startsWith('#')) continue
    if (line?.trim() === '') {
      if (begun !== undefined) yield begun
      begun = undefined
    } else {
      begun ??= { line: number, fields: new Map(), fault: undefined, last: undefined }
      const fault = line === undefined ? 'is not UTF-8 text' : addLine(begun, line, wanted)
      if (fault !== undefined) begun.fault ??= `line ${number} ${fault}`
    }
  }
  if (begun !== undefined) yield begun
}

/** Adds a line to a paragraph. Returns why the line cannot be read, or undefined. */
function addLine(begun: Begun, line: string, wanted: ReadonlySet<string>): string | undefined {
  const { fields, last } = begun
  if (line.startsWith(' ') || line.startsWith('\t')) {
    if (last === undefined) return 'begins with white space, but there is no field to continue'
    if (wanted.has(last)) fields.set(last, `${fields.get(last)}\n${line.trimEnd()}`)
    return undefined
  }
  const colon = line.indexOf(':')
  const name = line.slice(0, Math.max(colon, 0)).trimEnd().toLowerCase()
  if (!NAME.test(name)) return 'is not a field, because it does not begin with a name and a colon'
  begun.last = name
  if (!wanted.has(name)) return undefined
  if (fields.has(name)) return `repeats the field ${name}; packages must be separated by an empty line`
  fields.set(name, line.slice(colon + 1).trim())
  return undefined
}
