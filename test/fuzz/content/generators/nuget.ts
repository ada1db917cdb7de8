import { MIT_ELEMENT, MIT_TEXT, nupkgOf } from '../../../integration/zip-fixtures.js'
import { type Generators, within } from '../filler.js'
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
