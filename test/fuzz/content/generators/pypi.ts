import { type Distribution, sdistOf, wheelOf } from '../../../integration/wheel-fixture.js'
import { type Generators, within } from '../filler.js'
import { TAR_FILES, ZIP_FILES } from './archive.js'

const RST: Generators<string> = {
  'depth: indents': (fill) => `a::\n\n${fill.half.repeat(' ')}a\n${fill.half.repeat(' a\n')}`,
  'depth: lines below an indented note': (fill) =>
    `a\n${fill.half.repeat(' ')}.. note:: a\n${fill.half.repeat('\n')}a`,
  'width: titles': (fill) => fill.join((name) => `${name}\n=====\n\n`),
  'width: link targets': (fill) => fill.join((name) => `.. _${name}: http://a\n${name}_\n`),
  'length: a line': (fill) => `a${fill.pattern(['`', '``', ':', '|', '_', 'a', ' ', '<', '.'])}a_`,
  'length: a word with dots': (fill) => `${fill.repeat('a.')} a_`,
  'length: the border of a table': (fill) => `= ${fill.repeat('= ')}a`,
  'length: blanks': (fill) => `a\n${fill.repeat(' ')}a`,
  'repetition: lines': (fill) =>
    `a${fill.pattern(['\n', ' \n', '`\n', 'a::\n', '..\n', '>>> a\n', '===\n', '```\n'])}a`,
  'repetition: empty lines': (fill) => `a${fill.repeat('\n')}a`,
  'repetition: open links': (fill) => fill.repeat(`\`\n${'``\n'.repeat(100)}`),
  'references: a long address': (fill) =>
    `.. _a: http://${fill.half.repeat('a')}\n\n${fill.half.repeat('a_ ')}`,
}

const FIELDS: Generators<string> = {
  ...within('reStructuredText', RST, (text) => `\n${text}`),
  'depth: brackets of a license': (fill) => `License-Expression: ${fill.nest('(', 'MIT', ')')}\n`,
  'width: fields': (fill) => fill.join((name) => `${name}: a\r\n`),
  'width: requirements': (fill) => fill.join((name) => `Requires-Dist: ${name}\n`),
  'width: classifiers': (fill) => fill.join((name) => `Classifier: License :: ${name}\n`),
  'width: links': (fill) => fill.join((name) => `Project-URL: ${name}, https://github.com/${name}\n`),
  'width: keywords': (fill) => `Keywords: ${fill.join((name) => `${name},`)}\n`,
  'length: requirements': (fill) =>
    fill.join((name) => `Requires-Dist: ${name}${'-'.repeat(900)}a[b] (>1); extra == "a"\n`),
  'length: authors': (fill) => `Author-email: ${fill.pattern(['"', 'a', ',', '<a@b>', ' '])}\n`,
  'length: plain text': (fill) => `Description-Content-Type: text/plain\n\n${fill.repeat('`\n')}`,
  'repetition: folded lines': (fill) => `Description: a${fill.repeat('\n        a')}\n`,
  'repetition: the name': (fill) => fill.repeat('Name: web\n'),
}

const RELEASE = { name: 'web', version: '1.0' }

function wheelWith(fields: string): Distribution {
  const metadata = `Metadata-Version: 2.4\nName: web\nVersion: 1.0\n${fields}`
  return wheelOf({ ...RELEASE, files: { 'web-1.0.dist-info/METADATA': metadata } })
}

export const DISTRIBUTIONS: Generators<Distribution> = {
  ...within('METADATA', FIELDS, wheelWith),
  ...within('a wheel', ZIP_FILES, (files) => wheelOf({ ...RELEASE, files })),
  ...within('an sdist', TAR_FILES, (files) => sdistOf({ ...RELEASE, files })),
}
