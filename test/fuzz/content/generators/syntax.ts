// What XML and JSON allow in any document.
import { type Generators, within } from '../filler.js'

/** Children of any element. */
export const XML_NODES: Generators<string> = {
  'depth: elements': (fill) => fill.nest('<a>', 'x', '</a>'),
  'width: elements': (fill) => fill.repeat('<a/>'),
  'width: attributes': (fill) => `<a${fill.join((name) => ` ${name}=""`)}/>`,
  'length: the name of an element': (fill) => `<${fill.repeat('a')}/>`,
  'length: an attribute': (fill) => `<a b="${fill.pattern(['a', '\r\n', '\t', '&lt;', '😀'])}"/>`,
  'length: a text': (fill) => `<a>${fill.pattern(['a', ' ', ']', 'é', '😀'])}</a>`,
  'repetition: line ends of Windows': (fill) => `<a>${fill.repeat('\r\n')}</a>`,
  'repetition: comments and CDATA': (fill) => fill.repeat('😀<!--a--><![CDATA[a]]><?a?>'),
  'references: entities': (fill) => `<a>${fill.repeat('&amp;&#65;&oslash;')}</a>`,
}

/** The text of any value. */
const JSON_VALUES: Generators<string> = {
  'depth: values': (fill) => fill.nest('{"a":[', '0', ']}'),
  'width: keys': (fill) => JSON.stringify(fill.table(0)),
  'length: a text': (fill) => `"${fill.pattern(['a', '\\\\', '\\"', '\\u00e9', '[', '😀'])}"`,
  'repetition: objects': (fill) => `[${fill.repeat('{},')}{}]`,
}

/**
 * Returns generators of a JSON document: those of its own fields, and those of a field that no reader knows.
 * @param documentOf returns a valid document with these fields
 */
export function jsonDocuments(
  fields: Generators<object>,
  documentOf: (fields: object) => unknown,
): Generators<string> {
  const textOf = (given: object) => JSON.stringify(documentOf(given))
  // Deep values are put in as text, because `JSON.stringify` would overflow the stack.
  const withValue = (value: string) => textOf({ other: 'VALUE' }).replace('"VALUE"', () => value)
  return { ...within('an unknown field', JSON_VALUES, withValue), ...within('JSON', fields, textOf) }
}
