import { parseXml, XmlDocumentType, XmlElement } from '@rgrove/parse-xml'

export type { XmlElement }

/** Says why a text is no XML that can be read, in words that follow the name of its file. */
export class XmlProblem extends Error {
  override readonly name = 'XmlProblem'
}

const PROBLEM_LENGTH_MAX = 200

/**
 * Decodes XML as its byte order mark or its declaration says. Default: UTF-8. Line ends become LF (XML 1.0 §2.11), because the parser
 * would copy a whole text for each CR in it.
 * @throws XmlProblem
 */
export function xmlText(bytes: Uint8Array): string {
  const head = Buffer.from(bytes.subarray(0, 200)).toString('latin1')
  const declared = /^\s*<\?xml[^>]*\sencoding\s*=\s*["']([^"']*)/.exec(head)?.[1]
  const encoding = utf16Of(head) ?? declared ?? 'utf-8'
  try {
    return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n')
  } catch (cause) {
    throw new XmlProblem(`has the unknown encoding ${JSON.stringify(encoding)}`, { cause })
  }
}

function utf16Of(head: string): string | undefined {
  if (head.startsWith('\xff\xfe') || head.startsWith('<\0')) return 'utf-16le'
  return head.startsWith('\xfe\xff') || head.startsWith('\0<') ? 'utf-16be' : undefined
}

/**
 * Returns the root of a document, with the offsets of all elements in the text. Nothing is fetched, and no entity is expanded but those of
 * XML itself. One of HTML, such as `&oslash;`, stays as it is written.
 * @throws XmlProblem
 */
export function xmlRoot(text: string): XmlElement {
  const options = { ignoreUndefinedEntities: true, preserveDocumentType: true, includeOffsets: true }
  let document: ReturnType<typeof parseXml>
  try {
    document = parseXml(text, options)
  } catch (cause) {
    const why =
      cause instanceof RangeError ? 'it is nested too deeply' : (cause as Error).message.split('\n', 1)[0]
    throw new XmlProblem(`is no valid XML: ${why?.slice(0, PROBLEM_LENGTH_MAX)}`, { cause })
  }
  const declares = (node: unknown) =>
    node instanceof XmlDocumentType && node.internalSubset?.includes('<!ENTITY')
  if (document.children.some(declares)) throw new XmlProblem('declares entities')
  return document.root as XmlElement
}

/** Returns the children of an element, or those with a name. */
export function childrenOf(parent: XmlElement | undefined, name?: string): XmlElement[] {
  return (parent?.children ?? []).filter(
    (child): child is XmlElement => child instanceof XmlElement && child.name === (name ?? child.name),
  )
}

/** Follows the first child with each name. */
export function elementAt(parent: XmlElement | undefined, ...names: string[]): XmlElement | undefined {
  return names.reduce((element, name) => childrenOf(element, name)[0], parent)
}

/** Returns the text there without blanks around it; undefined if it is missing or empty, or if the element has others in it. */
export function textAt(parent: XmlElement | undefined, ...names: string[]): string | undefined {
  const element = elementAt(parent, ...names)
  return childrenOf(element).length > 0 ? undefined : element?.text.trim() || undefined
}
