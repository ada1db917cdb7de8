import { gzipSync } from 'node:zlib'
import { cycloneDxOf, spdxOf } from '../../../integration/sbom-fixture.js'
import { type Generators, within } from '../filler.js'
import { jsonDocuments } from './syntax.js'

const purlOf = (name: string) => `pkg:deb/debian/${name}@1`
const PURL = purlOf('a')

const CYCLONEDX_FIELDS: Generators<object> = {
  'width: components': (fill) => cycloneDxOf(fill.list(purlOf, 30)),
  'width: properties': (fill) => ({
    components: [{ purl: PURL, properties: fill.list((name) => ({ name, value: 'a' })) }],
  }),
  'length: a package URL': (fill) => cycloneDxOf([`pkg:golang/${fill.repeat('a/')}a@v1`]),
  'repetition: one component': (fill) => cycloneDxOf(fill.list(() => PURL, 30)),
}

const SPDX_FIELDS: Generators<object> = {
  'width: packages': (fill) => spdxOf(fill.list(purlOf, 100)),
  'references: a long source': (fill) => {
    const externalRefs = fill.half.list((name) => ({ referenceType: 'purl', referenceLocator: purlOf(name) }))
    return { packages: [{ sourceInfo: `built package from: ${fill.half.repeat('é')} 1`, externalRefs }] }
  },
}

const referenceLine = (name: string) => `ExternalRef: PACKAGE-MANAGER purl ${purlOf(name)}\n`

const TAG_VALUE_LINES: Generators<string> = {
  'width: packages': (fill) => fill.join((name) => `PackageName: ${name}\n${referenceLine(name)}`),
  'repetition: blanks': (fill) => fill.pattern([' ', '\n', '\r\n']),
  'references: a long source': (fill) =>
    `PackageName: a\nPackageSourceInfo: built package from: ${fill.half.repeat('a')} 1\n${fill.half.join(referenceLine)}`,
}

const XML_COMPONENTS: Generators<string> = {
  'depth: components': (fill) => fill.nest('<components><component>', '', '</component></components>'),
  'width: components': (fill) => fill.join((name) => `<component><purl>${purlOf(name)}</purl></component>`),
  'length: blanks': (fill) => `<purl>${fill.repeat(' ')}${PURL}</purl>`,
}

export function xmlSbomOf(components: string): string {
  return `<bom xmlns="http://cyclonedx.org/schema/bom/1.5">${components}</bom>`
}

function bundleOf(document: string): Buffer {
  const payload = Buffer.from(`{"predicate":${document}}`).toString('base64')
  return gzipSync(JSON.stringify({ dsseEnvelope: { payload } }))
}

const CYCLONEDX = jsonDocuments(CYCLONEDX_FIELDS, (fields) => ({ ...cycloneDxOf([PURL]), ...fields }))
const SPDX = jsonDocuments(SPDX_FIELDS, (fields) => ({ ...spdxOf([PURL]), ...fields }))

export const SBOMS: Generators<string | Buffer> = {
  ...within('CycloneDX', CYCLONEDX, (text) => text),
  ...within('SPDX in a packed bundle', SPDX, bundleOf),
  ...within('tag-value', TAG_VALUE_LINES, (text) => `SPDXVersion: SPDX-2.3\n${referenceLine('a')}${text}`),
  ...within('XML', XML_COMPONENTS, xmlSbomOf),
  'depth: components in CycloneDX': (fill) =>
    `{"bomFormat":"CycloneDX",${fill.nest('"components":[{', `"purl":"${PURL}"`, '}]')}}`,
}
