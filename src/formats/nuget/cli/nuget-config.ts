// Changes a `nuget.config`, and leaves every other byte of it as it is.
import { childrenOf, elementAt, type XmlElement } from '../../../archive/xml-tree.js'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import type { FileFormat } from '../../../cli/setup/settings-file.js'
import { rootOf, withChild } from '../../../cli/setup/xml-settings.js'

const EMPTY = '<?xml version="1.0" encoding="utf-8"?>\n<configuration>\n</configuration>\n'
const CLEAR = '<clear />'

/** The keys of a setting are those of its sections, and then the `key` of an `<add>`. With `isEntry`, it is a source, and the only one. */
export const NUGET_CONFIG: FileFormat = {
  edit,
  read: (text, at) => entryAt(rootOf(text), at)?.attributes.value,
}

/** Returns the entries of a section that count: those after its last `<clear />`. */
export function entriesIn(section: XmlElement | undefined): XmlElement[] {
  const children = childrenOf(section)
  return children.slice(children.findLastIndex(({ name }) => name === 'clear') + 1)
}

function entryAt(root: XmlElement | undefined, at: readonly string[]): XmlElement | undefined {
  const key = at.at(-1)?.toLowerCase()
  const entries = entriesIn(elementAt(root, ...at.slice(0, -1)))
  return entries.findLast(({ name, attributes }) => name === 'add' && attributes.key?.toLowerCase() === key)
}

function edit(given: string, { at, value, isEntry: isSource }: FileSetting): string | undefined {
  const text = given.trim() === '' ? EMPTY : given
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
