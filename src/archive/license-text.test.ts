import { expect, test } from 'vitest'
import { isLicenseName, licenseInTexts } from './license-text.js'

const BSD =
  'Redistribution and use in source\n * and binary forms are permitted. Redistributions in binary form must reproduce this notice.'

test.each([
  [[BSD], 'BSD-2-Clause'],
  [[`${BSD} No name may be used to endorse or promote products.`], 'BSD-3-Clause'],
  [['   Apache License\n Version 2.0, January 2004', BSD], 'Apache-2.0 AND BSD-2-Clause'],
  [['Mozilla Public License Version 2.0 … the GNU General Public License, Version 2.0'], 'MPL-2.0'],
  [['All rights reserved. This is not the MIT license.'], undefined],
])('%j is %s', (texts, license) => {
  expect(licenseInTexts(texts)).toBe(license)
})

test('code and notices about others are no license files', () => {
  const names = [
    'LICENSE',
    'licence.md',
    'COPYING',
    'LICENSE-APACHE',
    'license.go',
    'LICENSE-3RD-PARTY',
    'docs/LICENSE',
  ]
  expect(names.filter(isLicenseName)).toEqual(names.slice(0, 4))
})
