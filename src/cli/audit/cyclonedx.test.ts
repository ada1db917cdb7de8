import { expect, test } from 'vitest'
import { isCycloneDx, readCycloneDx } from './cyclonedx.js'

const [MAVEN, NPM, PYTHON] = [
  'pkg:maven/com.acme/web@1.0?type=jar',
  'pkg:npm/%40acme/web@1.0.0',
  'pkg:pypi/Acme_Web@2',
]

const JSON_TEXT = JSON.stringify({
  bomFormat: 'CycloneDX',
  components: [
    { purl: MAVEN, components: [{ purl: NPM }] },
    { purl: PYTHON },
    { purl: 'pkg:deb/debian/curl@8' },
  ],
})

const component = (purl: string, inner = '') => `<component><purl>${purl}</purl>${inner}</component>`
const XML_TEXT = `<bom xmlns="http://cyclonedx.org/schema/bom/1.5"><components>
${component(MAVEN, `<components>${component(NPM)}</components>`)}${component(PYTHON)}<component/></components></bom>`

test.each([JSON_TEXT, XML_TEXT])(
  'reads the components of every format, also those inside others: %#',
  (text) => {
    expect(isCycloneDx(text)).toBe(true)
    expect(readCycloneDx(text)).toEqual({
      used: [
        { ecosystem: 'Maven', name: 'com.acme:web', version: '1.0' },
        { ecosystem: 'npm', name: '@acme/web', version: '1.0.0' },
        { ecosystem: 'PyPI', name: 'acme-web', version: '2' },
      ],
      leftOut: 1,
    })
  },
)
