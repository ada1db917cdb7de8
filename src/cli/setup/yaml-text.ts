import { isMap, isScalar, isSeq, parseDocument, stringify, type YAMLMap, type YAMLSeq } from 'yaml'
import { quietly } from '../../model/quietly.js'
import { isTable } from '../../model/table.js'
import { type EditSetting, type FileSetting, insertLines, isOnlyChange, isSet } from './file-setting.js'

/** Sets a value in a YAML file, such as `.yarnrc.yml`. */
export const editYaml: EditSetting = (text, setting) => {
  const document = parseDocument(text)
  if (document.errors.length > 0) return undefined
  const before: unknown = document.toJS()
  if (isSet(before, setting)) return text
  const edited = put(text, document.contents, setting)
  if (edited === undefined) return undefined
  const after = parseDocument(edited)
  return after.errors.length === 0 && isOnlyChange(before, after.toJS(), setting) ? edited : undefined
}

/** Returns the value at these keys; undefined if there is none. */
export function readYaml(text: string, at: readonly string[]): unknown {
  const document = parseDocument(text)
  if (document.errors.length > 0) return undefined
  return at.reduce<unknown>(
    (table, key) => (isTable(table) ? table[key] : undefined),
    quietly(() => document.toJS()),
  )
}

function put(text: string, contents: unknown, { at, value, isEntry }: FileSetting): string | undefined {
  const missing: string[] = [...at]
  let found = contents
  while (isMap(found) && missing[0] !== undefined && found.has(missing[0]))
    found = found.get(missing.shift(), true)
  const start = missing.reduceRight<unknown>((inner, key) => ({ [key]: inner }), isEntry ? [value] : value)
  const lines = stringify(start, { lineWidth: 0 }).trimEnd().split('\n')
  if (missing.length === at.length) return insertLines(text, text.length, lines)
  if (isMap(found) || (isSeq(found) && isEntry)) return insertInto(text, found, lines)
  if (!isScalar(found) || !found.range || missing.length > 0 || isEntry) return undefined
  const [from, to] = found.range
  return `${text.slice(0, from)}${lines.join('\n')}${text.slice(to)}`
}

/** Inserts lines before the first entry, as deep as that one. */
function insertInto(text: string, { range, flow }: YAMLMap | YAMLSeq, lines: string[]): string | undefined {
  if (!range || flow) return undefined
  const offset = text.lastIndexOf('\n', range[0] - 1) + 1
  const depth = text.slice(offset, range[0])
  return insertLines(
    text,
    offset,
    lines.map((line) => `${depth}${line}`),
  )
}
