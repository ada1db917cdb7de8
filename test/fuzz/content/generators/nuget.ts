import { fileKeysAt } from '../../../../src/formats/nuget/model/symbol-keys.js'
import { portablePdbOf, snupkgOf, symbolPathOf } from '../../../integration/pdb-fixture.js'
import { MIT_ELEMENT, MIT_TEXT, nupkgOf } from '../../../integration/zip-fixtures.js'
import { type Filler, type Generators, within } from '../filler.js'
import { ZIP_FILES } from './archive.js'
import { XML_NODES } from './syntax.js'

const dependency = (id: string) => `<dependency id="${id}" version="1.0"/>`
const group = (framework: string, content: string) =>
  `<group targetFramework="${framework}">${content}</group>`
const dependencies = (content: string) => `<dependencies>${content}</dependencies>`

export const NUSPEC_ELEMENTS: Generators<string> = {
  ...XML_NODES,
  'width: dependencies': (fill) => dependencies(fill.join(dependency)),
  'width: tags': (fill) => `<tags>${fill.join((name) => `${name} `)}</tags>`,
  'width: types': (fill) =>
    `<packageTypes>${fill.join((name) => `<packageType name="${name}"/>`)}</packageTypes>`,
  'length: the id of a dependency': (fill) => dependencies(dependency(`${fill.repeat('a.')}a`)),
  'repetition: one dependency in all groups': (fill) =>
    dependencies(fill.join((name) => group(name, dependency('a')))),
  'references: a long framework': (fill) =>
    dependencies(group(fill.half.repeat('net'), fill.half.join(dependency))),
}

const NAMED_FILES = '<license type="file">LICENSE</license><readme>LICENSE</readme>'

const PDB = portablePdbOf('')

/** The key of the last PDB in each of {@link SNUPKGS}. */
export const PDB_KEY = fileKeysAt(symbolPathOf('web.pdb', PDB))[0] as string

/** Each of its streams has a name that fills a header. */
function withManyStreams(fill: Filler): Buffer {
  const pdb = Buffer.concat([PDB.subarray(0, 32), Buffer.from(fill.repeat('a'))])
  pdb.writeUInt16LE(0xffff, 30)
  return pdb
}

const PDB_FILES: Generators<Record<string, Uint8Array>> = {
  'length: a PDB': (fill) => ({ 'a/web.pdb': portablePdbOf(fill.repeat('a')) }),
  'width: streams': (fill) => ({ 'a/web.pdb': withManyStreams(fill) }),
  'repetition: PDBs of one name': (fill) =>
    Object.fromEntries(
      fill
        .list((name) => name, 200)
        .map((name, at) => [`${name}/web.${at < 400 ? 'pdb' : 'dll'}`, portablePdbOf(name)]),
    ),
}

export const SNUPKGS: Generators<Buffer> = within('a snupkg', PDB_FILES, (files) =>
  snupkgOf('Web', '1.0.0', { ...files, 'web.pdb': PDB }),
)

const ADVISORY = { severity: 1, url: 'https://advisories.example/1', versions: '[1.0, 2.0)' }

export const VULNERABILITY_INDEXES: Generators<object[]> = {
  'length: an address': (fill) => [{ '@id': `https://feed.example/${fill.repeat('a/')}` }],
  'width: fields': (fill) => [{ ...fill.table(1), '@id': 'https://feed.example/a' }],
}

export const VULNERABILITY_PAGES: Generators<object> = {
  'width: packages': (fill) => Object.fromEntries(fill.list((name) => [name, [ADVISORY]])),
  'repetition: advisories': (fill) => ({ web: fill.list(() => ADVISORY) }),
  'length: a range': (fill) => ({ web: [ADVISORY, { ...ADVISORY, versions: `[${fill.repeat('1.')}*` }] }),
}

export const NUGET_IDS: Generators<string[]> = { 'width: ids': (fill) => fill.list((name) => name) }

export const NUPKGS: Generators<Buffer> = {
  ...within('a nuspec', NUSPEC_ELEMENTS, (text) => nupkgOf('Web', '1.0.0', MIT_ELEMENT + text)),
  ...within('a nupkg', ZIP_FILES, (files) =>
    nupkgOf('Web', '1.0.0', NAMED_FILES, { ...files, LICENSE: MIT_TEXT }),
  ),
  'length: the address of the license': (fill) =>
    nupkgOf('Web', '1.0.0', `<licenseUrl>https://licenses.nuget.org/A${fill.repeat('-a.')}a</licenseUrl>`),
  'references: one file as license and readme': (fill) =>
    nupkgOf('Web', '1.0.0', NAMED_FILES, { LICENSE: fill.half.repeat(MIT_TEXT) }),
}
