// Changes a `nuget.config`, and leaves every other byte of it as it is.
import { childrenOf, elementAt, type XmlElement } from '../../../archive/xml-tree.js'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import type { FileFormat } from '../../../cli/setup/settings-file.js'
import { rootOf, withChild, XML_ENCODINGS } from '../../../cli/setup/xml-settings.js'

const EMPTY = '<?xml version="1.0" encoding="utf-8"?>\n<configuration>\n</configuration>\n'
const CLEAR = '<clear />'

/**
 * The keys of a setting are those of its sections, and then the `key` of an `<add>`. A source with `isEntry` becomes the only one.
 * In `packageSourceMapping`, the last key names a source, and the value is one of its patterns.
 */
export const NUGET_CONFIG: FileFormat = {
  edit,
  read: (text, at) => entryAt(rootOf(text), at)?.attributes.value,
  otherEncodings: XML_ENCODINGS,
}

/** Returns the entries of a section that count: those after its first `<clear />`. NuGet ignores a second one. */
export function entriesIn(section: XmlElement | undefined, entryName = 'add'): XmlElement[] {
  const children = childrenOf(section)
  const afterClear = children.slice(children.findIndex(({ name }) => name === 'clear') + 1)
  return afterClear.filter(({ name }) => name === entryName)
}

/** Returns the patterns of a `<packageSource>`. */
export function patternsIn(source: XmlElement | undefined): string[] {
  return childrenOf(source, 'package').flatMap(({ attributes }) => attributes.pattern ?? [])
}

function entryAt(root: XmlElement | undefined, at: readonly string[], name = 'add'): XmlElement | undefined {
  const key = at.at(-1)?.toLowerCase()
  const entries = entriesIn(elementAt(root, ...at.slice(0, -1)), name)
  return entries.findLast(({ attributes }) => attributes.key?.toLowerCase() === key)
}

function edit(given: string, setting: FileSetting): string | undefined {
  const text = given.trim() === '' ? EMPTY : given
  if (rootOf(text)?.name !== 'configuration') return undefined
  if (setting.at[0] === 'packageSourceMapping') return withPattern(text, setting)
  return withEntry(setting.isEntry ? withClearArranged(text, setting.at) : text, setting)
}

/** A new source brings its own `<clear />`, so older ones go. A source that is there already gets one if its section has none. */
function withClearArranged(text: string, at: readonly string[]): string {
  const root = rootOf(text)
  const clears = childrenOf(elementAt(root, ...at.slice(0, -1)), 'clear')
  const source = entryAt(root, at)
  if (source === undefined)
    return clears.reduceRight(
      (rest, { start, end }) => rest.slice(0, start).trimEnd() + rest.slice(end),
      text,
    )
  if (clears.length > 0) return text
  const before = text.slice(0, source.start)
  const blanks = before.slice(before.trimEnd().length)
  return before + CLEAR + blanks + text.slice(source.start)
}

function withEntry(text: string, { at, value, isEntry: isOnlySource }: FileSetting): string {
  const isPlain = at[0] === 'packageSources' && String(value).startsWith('http:')
  const insecure = isPlain ? ' allowInsecureConnections="true"' : ''
  const entry = `<add key="${escaped(at.at(-1))}" value="${escaped(value)}"${insecure} />`
  const old = entryAt(rootOf(text), at)
  if (old === undefined) return withLines(text, at.slice(0, -1), isOnlySource ? [CLEAR, entry] : [entry])
  const isSame =
    old.attributes.value === String(value) && (!isPlain || old.attributes.allowInsecureConnections === 'true')
  return isSame ? text : text.slice(0, old.start) + entry + text.slice(old.end)
}

function withPattern(text: string, { at, value }: FileSetting): string {
  const source = entryAt(rootOf(text), at, 'packageSource')
  if (patternsIn(source).includes(String(value))) return text
  const line = `<package pattern="${escaped(value)}" />`
  if (source !== undefined) return withChild(text, source, [line], '    ')
  const lines = [`<packageSource key="${escaped(at.at(-1))}">`, `  ${line}`, '</packageSource>']
  return withLines(text, at.slice(0, -1), lines)
}

/** Adds lines at the end of a section, and makes the sections that are missing. */
function withLines(text: string, sections: readonly string[], lines: readonly string[]): string {
  const root = rootOf(text)
  const depth =
    sections.findLastIndex((_, last) => elementAt(root, ...sections.slice(0, last + 1)) !== undefined) + 1
  const wrapped = sections
    .slice(depth)
    .reduceRight((inner, name) => [`<${name}>`, ...inner.map((line) => `  ${line}`), `</${name}>`], lines)
  const parent = elementAt(root, ...sections.slice(0, depth)) as XmlElement
  return withChild(text, parent, wrapped, '  '.repeat(depth))
}

function escaped(value: FileSetting['value'] | undefined): string {
  return String(value).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;')
}
