import { dependingOn, elementsOf, MIT, parentOf, pomOf } from '../../../integration/pom-fixture.js'
import { zipOf } from '../../../integration/wheel-fixture.js'
import { type Generators, within } from '../filler.js'
import { type Files, ZIP_FILES } from './archive.js'
import { XML_NODES } from './syntax.js'

const element = (name: string, content: string) => `<${name}>${content}</${name}>`
const reference = (name: string) => `\${${name}}`

/** Each of its fields names the property `a`. */
export const DEPENDENCY_ON_PROPERTY = element(
  'dependency',
  ['groupId', 'artifactId', 'version', 'scope', 'optional']
    .map((name) => element(name, reference('a')))
    .join(''),
)
export const PROPERTY_LOOP = element('properties', element('a', reference('a').repeat(75)))

/** Each property names the next one. */
function chainOf(names: readonly string[], times: number): string {
  const textAfter = (at: number) =>
    at + 1 < names.length ? reference(names[at + 1] as string).repeat(times) : 'x'
  return element('properties', names.map((name, at) => element(name, textAfter(at))).join(''))
}

const ELEMENTS: Generators<string> = {
  ...XML_NODES,
  'depth: properties': (fill) =>
    chainOf(['a', ...fill.list((name) => name, 18)], 1) + element('name', reference('a')),
  'width: dependencies': (fill) => dependingOn(...fill.list((name) => `g:${name}:1`, 85)),
  'width: developers': (fill) =>
    element(
      'developers',
      fill.join((name) => element('developer', element('name', name))),
    ),
  'width: licenses': (fill) =>
    element(
      'licenses',
      fill.join((name) => element('license', element('name', `gpl ${name}`))),
    ),
  'length: the description': (fill) => element('description', fill.pattern(['a', ' ', '$', '{', '}', '\n'])),
  'repetition: parents': (fill) => fill.repeat(parentOf('g:a:1')),
  'references: a long property': (fill) =>
    element('properties', element('a', fill.half.repeat('a '))) +
    element('dependencies', fill.half.repeat(DEPENDENCY_ON_PROPERTY)),
  'references: a property that names itself': (fill) =>
    PROPERTY_LOOP + element('dependencies', fill.repeat(DEPENDENCY_ON_PROPERTY)),
  'references: properties that multiply': (fill) =>
    chainOf([...'abcde'], 75) + element('dependencies', fill.repeat(DEPENDENCY_ON_PROPERTY)),
  'references: a chain for each letter': (fill) => {
    const properties = chainOf([...'abcde'], 1).replace(reference('b'), reference('b').repeat(75))
    const dependency = DEPENDENCY_ON_PROPERTY.replaceAll(reference('a'), reference('a').repeat(4))
    return properties + element('dependencies', fill.repeat(dependency))
  },
}

export const POMS = within('a POM', ELEMENTS, (text) => Buffer.from(pomOf('g:a:1', text, MIT)))

function jarOf(nodes: string, files: Files = {}): Buffer {
  const descriptor = element('plugin', element('goalPrefix', 'tidy') + nodes)
  return zipOf([...Object.entries(files), ['META-INF/maven/plugin.xml', descriptor]])
}

export const PLUGIN_JARS: Generators<Buffer> = {
  ...within('plugin.xml', XML_NODES, jarOf),
  ...within('a jar', ZIP_FILES, (files) => jarOf('', files)),
}

const IVY_INFO: Generators<string> = {
  ...XML_NODES,
  'width: licenses': (fill) => fill.join((name) => `<license name="gpl ${name}"/>`),
  'length: the description': (fill) => element('description', fill.repeat('a ')),
}

export const IVY_FILES = within('an ivy.xml', IVY_INFO, (info) =>
  Buffer.from(element('ivy-module', element('info', `<license name="MIT"/>${info}`))),
)

const archetype = (name: string, more = '') => element('archetype', elementsOf(`g:${name}:1`) + more)

const ARCHETYPES: Generators<string> = {
  ...XML_NODES,
  'width: archetypes': (fill) => fill.join((name) => archetype(name)),
  'length: a description': (fill) => archetype('b', element('description', fill.repeat('&lt;'))),
  'repetition: one archetype': (fill) => fill.repeat(archetype('b')),
}

export const ARCHETYPE_CATALOGS = within('a catalog', ARCHETYPES, (entries) =>
  Buffer.from(element('archetype-catalog', element('archetypes', archetype('a') + entries))),
)
