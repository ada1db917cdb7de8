import { MIT_TEXT, moduleZipOf } from '../../../integration/zip-fixtures.js'
import { type Generators, within } from '../filler.js'
import { type Files, ZIP_FILES } from './archive.js'

export const MODULE = 'a.io/web'

const DIRECTIVES: Generators<string> = {
  'width: requirements': (fill) => fill.join((name) => `require a.io/${name} v1.0.0 // indirect\n`),
  'length: a comment': (fill) => `// ${fill.pattern(['"', '\\', '`', '/', ' ', '('])}\n`,
  'length: paths': (fill) => fill.join((name) => `require "a.io/${'A/'.repeat(900)}${name}" v1.0.0\n`),
  'repetition: one requirement': (fill) => `require (\n${fill.repeat('a v1\n')})\n`,
  'repetition: blocks': (fill) => fill.repeat('require (\n)\n'),
  'references: replacements': (fill) => fill.join((name) => `replace a.io/${name} => ${MODULE} v1.0.0\n`),
}

export const GO_MODS = within('go.mod', DIRECTIVES, (text) => `module ${MODULE}\n${text}`)

const FILES: Generators<Files> = {
  ...ZIP_FILES,
  ...within('the top folder', GO_MODS, (text) => ({ 'go.mod': text })),
  'width: licenses': (fill) => Object.fromEntries(fill.list((name) => [`LICENSE-MIT-${name}`, 'a'], 120)),
  'length: the name of a license': (fill) => ({ [`LICENSE${fill.half.repeat('-mit')}!`]: '' }),
  'length: the license': (fill) => ({
    LICENSE: MIT_TEXT + fill.pattern([' gnu', ' apache license', ', ', 'É']),
  }),
  'length: the readme': (fill) => ({ 'README.md': fill.repeat('é\n') }),
}

export const MODULE_ZIPS = within('a zip', FILES, (files) =>
  moduleZipOf(MODULE, 'v1.0.0', { 'web.go': '', ...files }),
)
