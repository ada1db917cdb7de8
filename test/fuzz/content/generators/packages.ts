// The archives of npm, cargo and ggen, and what their tools send beside them.
import { tarGzOf } from '../../../integration/wheel-fixture.js'
import { type Generators, within } from '../filler.js'
import { type Files, TAR_FILES } from './archive.js'
import { jsonDocuments } from './syntax.js'

export const NPM_RELEASE = { name: 'web', version: '1.0.0' }
const TOML_RELEASE = 'name = "web"\nversion = "1.0.0"\nlicense = "MIT"\n'

export function archiveOf(files: Files): Buffer {
  return tarGzOf(Object.entries(files).map(([path, content]) => [`web-1.0.0/${path}`, content]))
}

const NPM_FIELDS: Generators<object> = {
  'depth: brackets of a license': (fill) => ({ license: fill.nest('(', 'MIT', ')') }),
  'width: dependencies': (fill) => ({ dependencies: fill.table('^1.2.3') }),
  'width: commands': (fill) => ({ bin: fill.table('a.js') }),
  'width: contributors': (fill) => ({ contributors: fill.list((name) => `${name} <a@b> (c)`) }),
  'length: ranges': (fill) => ({ dependencies: fill.table(`${'1 || '.repeat(40)}2`) }),
  'length: keywords': (fill) => ({ keywords: `a${fill.pattern(['a', ',', ' '])}` }),
  'length: a contributor': (fill) => ({ contributors: [`a${fill.pattern(['<', '(', ' ', 'a'])}`] }),
  'length: the address for bugs': (fill) => ({ bugs: `a${fill.pattern(['@', 'a', '/', ':'])}` }),
  'length: the repository': (fill) => ({ repository: `github:a/${fill.pattern(['a', '/', '#', '@', ':'])}` }),
  'references: bundled and optional dependencies': (fill) => {
    const dependencies = fill.half.table('1')
    return { dependencies, optionalDependencies: dependencies, bundleDependencies: true }
  },
}

const PACKAGE_JSONS = jsonDocuments(NPM_FIELDS, (fields) => ({ ...NPM_RELEASE, ...fields }))
const ALL_ARE_COMMANDS = JSON.stringify({ ...NPM_RELEASE, directories: { bin: '.' } })

export const NPM_ARCHIVES: Generators<Buffer> = {
  ...within('package.json', PACKAGE_JSONS, (text) => archiveOf({ 'package.json': text })),
  ...within('an archive', TAR_FILES, (files) => archiveOf({ ...files, 'package.json': ALL_ARE_COMMANDS })),
}

const dependencyLine = (name: string) => `${name} = "1"\n`

const TOML_TABLES: Generators<string> = {
  'depth: keys': (fill) => `[package.metadata]\n${fill.repeat('a.')}a = 1`,
  'depth: lists': (fill) => `[package.metadata]\na = ${fill.nest('[', '1', ']')}`,
  'width: dependencies': (fill) => `[dependencies]\n${fill.join(dependencyLine)}`,
  'width: one line': (fill) => `[package.metadata]\na = [${fill.repeat('"abc", 12345, ')}1]`,
  'length: a text': (fill) =>
    `[package.metadata]\na = """${fill.pattern(['a', '\\\\', '\\"', '\\\n', ' '])}"""`,
  'repetition: tables': (fill) => fill.repeat('[[package.metadata.a]]\n'),
  'repetition: comments': (fill) => fill.repeat('# a\n'),
}

const CARGO_TABLES: Generators<string> = {
  ...TOML_TABLES,
  'references: features': (fill) => `[features]\na = []\n${fill.join((name) => `${name} = ["a"]\n`)}`,
  'references: a long target': (fill) =>
    `[target.${fill.half.repeat('t')}.dependencies]\n${fill.half.join(dependencyLine)}`,
  'references: a long table': (fill) =>
    `[${fill.half.repeat('t')}]\n${fill.half.join((name) => `${name} = {}\n`)}`,
}

function tomlArchives(file: string, tables: Generators<string>): Generators<Buffer> {
  return within(file, tables, (text) => archiveOf({ [file]: `[package]\n${TOML_RELEASE}${text}` }))
}

export const CRATES = tomlArchives('Cargo.toml', CARGO_TABLES)
export const GGEN_ARCHIVES: Generators<Buffer> = {
  ...tomlArchives('package.toml', TOML_TABLES),
  'width: unknown keys of a pack': (fill) =>
    archiveOf({
      'gpack.toml': `[package]\n${TOML_RELEASE}${fill.join((name) => dependencyLine(`own_${name}`))}`,
    }),
}

export const NPM_BODIES: Generators<string> = {
  ...jsonDocuments({}, (fields) => ({
    versions: { '1.0.0': fields },
    _attachments: { 'web.tgz': { data: '' } },
  })),
  'width: deprecations': (fill) => JSON.stringify({ versions: fill.table({ deprecated: 'old' }) }),
  'width: owners': (fill) => JSON.stringify({ maintainers: fill.list((name) => ({ name })) }),
}

export const CRATE_DESCRIPTIONS = jsonDocuments(
  { 'width: dependencies': (fill) => ({ deps: fill.list((name) => ({ name })) }) },
  (fields) => ({ name: 'web', vers: '1.0.0', cksum: 'a'.repeat(64), ...fields }),
)
