// Syntax colours and the shortest diff can take quadratic time, and both give up after a fixed processor time. No generator aims at those two.
import type { Generators } from '../filler.js'

export const READMES: Generators<string> = {
  'depth: quotes': (fill) => `${fill.repeat('> ')}a`,
  'depth: elements': (fill) => fill.nest('<div>', 'a', '</div>'),
  'depth: empty elements': (fill) => fill.repeat('<div>'.repeat(50) + '</div>'.repeat(50)),
  'width: a table': (fill) => `|a|b|\n|-|-|\n${fill.join((name) => `|${name}|a cell with some words|\n`)}`,
  'width: badges': (fill) => `<a href="a">${fill.join((name) => `<img src="http://a/${name}"> `)}a</a>`,
  'length: a paragraph': (fill) =>
    fill.pattern(['*word ', '_word ', '[word ', '](word ', '`word ', '<word ', '&word ']),
  'length: blanks': (fill) => `<p>${fill.repeat(' ')}a</p>`,
  'repetition: one heading': (fill) => fill.repeat('# The same heading\n'),
  'references: one address': (fill) => `[a]: docs/${'a'.repeat(100)}\n\n${fill.repeat('[some words][a] ')}`,
}

/** Of JavaScript. */
export const SOURCES: Generators<string> = {
  'depth: blocks': (fill) => fill.nest('{       \n', '', '}       \n'),
  'width: lines': (fill) => fill.join((name) => `const ${name} = 'a text with some words'\n`),
  'length: a line': (fill) => `'${fill.pattern(['a', '<', '\u202e', '😀'])}'`,
  'repetition: one line': (fill) => fill.repeat('callSomething()\r\n'),
}
