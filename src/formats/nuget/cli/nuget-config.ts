// Changes a `nuget.config`, and leaves every other byte of it as it is.
import { childrenOf, elementAt, type XmlElement } from '../../../archive/xml-tree.js'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import type { FileFormat } from '../../../cli/setup/settings-file.js'
import { rootOf, withChild, XML_ENCODINGS } from '../../../cli/setup/xml-settings.js'

const EMPTY = '<?xml version="1.0" encoding="utf-8"?>\n<configuration>\n</configuration>\n'
const CLEAR = '<clear />'

/** The keys of a setting are those of its sections, and then the `key` of an `<add>`. With `isEntry`, it is a source, and the only one. */
export const NUGET_CONFIG: FileFormat = {
  edit,
  read: (text, at) => entryAt(rootOf(text), at)?.attributes.value,
  otherEncodings: XML_ENCODINGS,
}

/** Returns the entries of a section that count: those after its first `<clear />`. NuGet ignores a second one. */
export function entriesIn(section: XmlElement | undefined): XmlElement[] {
  const children = childrenOf(section)
  const afterClear = children.slice(children.findIndex(({ name }) => name === 'clear') + 1)
  return afterClear.filter(({ name }) => name === 'add')
}

/** Returns the sources of a file that stop counting when an edit makes this one the only source. */
export function sourcesDroppedFor(text: string, key: string): XmlElement[] {
  const sources = (of: string) => entriesIn(elementAt(rootOf(of), 'packageSources'))
  const edited = edit(text, { at: ['packageSources', key], value: '', isEntry: true }) ?? text
  const remaining = new Set(sources(edited).map(({ attributes }) => attributes.key))
  return sources(text).filter(({ attributes }) => !remaining.has(attributes.key))
}

function entryAt(root: XmlElement | undefined, at: readonly string[]): XmlElement | undefined {
  const key = at.at(-1)?.toLowerCase()
  const entries = entriesIn(elementAt(root, ...at.slice(0, -1)))
  return entries.findLast(({ attributes }) => attributes.key?.toLowerCase() === key)
}

function edit(given: string, setting: FileSetting): string | undefined {
  const text = given.trim() === '' ? EMPTY : given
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

function withEntry(text: string, { at, value, isEntry: isSource }: FileSetting): string | undefined {
  const root = rootOf(text)
  if (root?.name !== 'configuration') return undefined
  const sections = at.slice(0, -1)
  const content = String(value).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;')
  const isPlain = isSource && String(value).startsWith('http:')
  const entry = `<add key="${at.at(-1)}" value="${content}"${isPlain ? ' allowInsecureConnections="true"' : ''} />`
  const old = entryAt(root, at)
  if (
    old?.attributes.value === String(value) &&
    (!isPlain || old.attributes.allowInsecureConnections === 'true')
  )
    return text
  if (old !== undefined) return text.slice(0, old.start) + entry + text.slice(old.end)

  const depth =
    sections.findLastIndex((_, last) => elementAt(root, ...sections.slice(0, last + 1)) !== undefined) + 1
  const lines = sections
    .slice(depth)
    .reduceRight(
      (inner, name) => [`<${name}>`, ...inner.map((line) => `  ${line}`), `</${name}>`],
      isSource ? [CLEAR, entry] : [entry],
    )
  return withChild(
    text,
    elementAt(root, ...sections.slice(0, depth)) as XmlElement,
    lines,
    '  '.repeat(depth),
  )
}
