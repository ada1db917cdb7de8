import * as zlib from 'node:zlib'
import { expect, test } from 'vitest'
import { cycloneDxOf, spdxOf } from '../../../../test/integration/sbom-fixture.js'
import { readSbom, SBOM_LIMITS } from './sbom.js'

const URL = 'pkg:deb/debian/bash@5.2?arch=amd64&distro=debian-12'
const read = (content: object | string, limits = {}) => {
  const text = typeof content === 'string' ? content : JSON.stringify(content)
  const bytes = Buffer.isBuffer(content) ? content : Buffer.from(text)
  return readSbom(bytes, { ...SBOM_LIMITS, ...limits })
}
const base64 = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64')

test.each<[string, object | string]>([
  ['SPDX', spdxOf([URL, URL])],
  ['a byte order mark', `\ufeff${JSON.stringify(spdxOf([URL]))}`],
  ['nested components', { bomFormat: 'CycloneDX', components: [null, cycloneDxOf([URL])] }],
  ['a bundle', { dsseEnvelope: { payload: base64({ predicate: spdxOf([URL]) }) } }],
  ['an old attestation', { payload: base64({ predicate: { Data: cycloneDxOf([URL]) } }) }],
  ['tag-value', `SPDXVersion: SPDX-2.3\r\nExternalRef: PACKAGE-MANAGER purl ${URL}\r\n`],
  ['XML', `<bom xmlns="http://cyclonedx.org/schema/bom/1.6"><purl>${URL.replace('&', '&amp;')}</purl></bom>`],
  ['CDATA', `<bom xmlns="http://cyclonedx.org/schema/bom/1.6"><purl><![CDATA[${URL}]]></purl></bom>`],
  ['gzip', zlib.gzipSync(JSON.stringify(cycloneDxOf([URL])))],
])('%s is read', (_, content) => {
  expect(read(content)).toEqual({ packageUrls: [URL] })
})

test.each<[string, object | string, object]>([
  ['is not JSON', '{"spdxVersion"', {}],
  [
    'is neither SPDX 2 nor CycloneDX',
    'a log line\n{"$schema":"http://cyclonedx.org/schema/bom-1.6.schema.json"}',
    {},
  ],
  ['ends before its </bom>', `<bom xmlns="http://cyclonedx.org/schema/bom/1.6"><purl>${URL}</purl>`, {}],
  ['is neither SPDX 2 nor CycloneDX', { '@context': 'https://spdx.org/rdf/3.0.1/spdx-context.jsonld' }, {}],
  ['64', `{"a":${'['.repeat(64)}`, {}],
  ['has more than 5 values', cycloneDxOf([URL, URL, URL]), { valuesMax: 5 }],
  ['has more than 1 components', cycloneDxOf([URL, 'pkg:npm/a@1']), { componentsMax: 1 }],
  ['more than 1024 characters', cycloneDxOf([URL.padEnd(1_025, 'a')]), {}],
  ['unpacks to more than 1000 bytes', zlib.gzipSync(' '.repeat(1_001)), { bytesMax: 1_000 }],
])('a problem says: %s', (words, content, limits) => {
  expect(read(content, limits)).toEqual({ problem: expect.stringContaining(words) })
})

const FORMS: Record<string, (name: string, purl: string) => object | string> = {
  CycloneDX: (name, purl) => ({ bomFormat: 'CycloneDX', components: [{ name, purl }] }),
  SPDX: (name, purl) => ({ spdxVersion: 'SPDX-2.3', packages: [{ name, ...spdxOf([purl]).packages[0] }] }),
  'tag-value': (name, purl) =>
    `SPDXVersion: SPDX-2.3\nPackageName: ${name}\nExternalRef: PACKAGE-MANAGER purl ${purl}\n`,
}

test.each([
  [
    'example.com/Acme/web',
    'pkg:golang/example.com/acme/web@v1.0.0',
    'pkg:golang/example.com/Acme/web@v1.0.0',
  ],
  [
    'example.com/a/web/v2',
    'pkg:golang/example.com/a/web@v2.0.0#v2',
    'pkg:golang/example.com/a/web/v2@v2.0.0',
  ],
  ['example.com/a/web', 'pkg:golang/example.com/a/web@v1.0.0#cmd', 'pkg:golang/example.com/a/web@v1.0.0#cmd'],
  ['Something else', 'pkg:golang/example.com/web@v1.0.0', 'pkg:golang/example.com/web@v1.0.0'],
])('the name %s restores what %s has lost of it', (name, purl, expected) => {
  for (const [form, write] of Object.entries(FORMS))
    expect(read(write(name, purl)), form).toEqual({ packageUrls: [expected] })
})

test('in tag-value, a source package belongs to its own package only', () => {
  const lines = [
    'SPDXVersion: SPDX-2.3',
    'PackageName: libc6',
    'ExternalRef: PACKAGE-MANAGER purl pkg:deb/debian/libc6@2.36-9',
    'PackageSourceInfo: built package from: glibc 2.36-9',
    'PackageName: bash',
    `ExternalRef: PACKAGE-MANAGER purl ${URL}`,
  ]
  expect(read(lines.join('\r\n'))).toEqual({
    packageUrls: ['pkg:deb/debian/libc6@2.36-9?upstream=glibc%402.36-9', URL],
  })
})
