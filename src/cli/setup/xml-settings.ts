// Changes a settings file in XML, and leaves every other byte of it as it is.
import { childrenOf, textAt, type XmlElement, XmlProblem, xmlRoot } from '../../archive/xml-tree.js'
import type { FileSetting } from './file-setting.js'
import type { FileFormat } from './settings-file.js'

const EMPTY = '<settings>\n</settings>\n'

export const XML_ENCODINGS = ['utf-16le', 'utf-16be', 'latin1'] as const

/** A key is the name of an element, or `NAME#ID` for the one with that `<id>`. */
export const XML_SETTINGS: FileFormat = {
  edit,
  read: (text, at) => textAt(find(rootOf(text), at)),
  otherEncodings: XML_ENCODINGS,
}

/** Returns undefined if the text is no XML. */
export function rootOf(text: string): XmlElement | undefined {
  try {
    return xmlRoot(text)
  } catch (error) {
    if (error instanceof XmlProblem) return undefined
    throw error
  }
}

function find(root: XmlElement | undefined, keys: readonly string[]): XmlElement | undefined {
  return keys.reduce((parent, key) => {
    const [name, id] = key.split('#')
    return childrenOf(parent, name).find((each) => id === undefined || textAt(each, 'id') === id)
  }, root)
}

function edit(given: string, { at, value, isEntry }: FileSetting): string | undefined {
  const text = given.trim() === '' ? EMPTY : given
  const root = rootOf(text)
  if (root?.name !== 'settings') return undefined
  const content = String(value).replaceAll('&', '&amp;').replaceAll('<', '&lt;')
  const siblings = childrenOf(find(root, at.slice(0, -1)), at.at(-1))
  if (siblings.slice(0, isEntry ? undefined : 1).some((each) => textAt(each) === String(value))) return text
  const [old] = isEntry ? [] : siblings
  if (old !== undefined)
    return `${text.slice(0, old.start)}<${old.name}>${content}</${old.name}>${text.slice(old.end)}`
  const depth =
    at.slice(0, -1).findLastIndex((_, last) => find(root, at.slice(0, last + 1)) !== undefined) + 1
  const parent = find(root, at.slice(0, depth)) as XmlElement
  return withChild(text, parent, linesOf(at.slice(depth), content), '  '.repeat(depth))
}

function linesOf([key = '', ...inner]: readonly string[], content: string): string[] {
  const [name, id] = key.split('#')
  if (inner.length === 0) return [`<${name}>${content}</${name}>`]
  const children = [...(id === undefined ? [] : [`<id>${id}</id>`]), ...linesOf(inner, content)]
  return [`<${name}>`, ...children.map((line) => `  ${line}`), `</${name}>`]
}

/** Adds lines at the end of an element. @param indent of that element */
export function withChild(
  text: string,
  { name, start, end }: XmlElement,
  lines: readonly string[],
  indent: string,
): string {
  const lineEnd = text.includes('\r\n') ? '\r\n' : '\n'
  const whole = text.slice(start, end)
  const open = whole.endsWith('/>')
    ? `${whole.slice(0, -2)}>`
    : whole.slice(0, whole.lastIndexOf('</')).trimEnd()
  const element = [open, ...lines.map((line) => `${indent}  ${line}`), `${indent}</${name}>`].join(lineEnd)
  return text.slice(0, start) + element + text.slice(end)
}
