import { expect, test } from 'vitest'
import { licenseForms } from './license-forms.js'

test.each([
  ['MIT', ['MIT']],
  ['MIT OR Apache-2.0', ['MIT OR Apache-2.0', 'MIT', 'Apache-2.0']],
  ['(MIT OR ISC) AND BSD-3-Clause', ['(MIT OR ISC) AND BSD-3-Clause', 'MIT', 'ISC', 'BSD-3-Clause']],
  ['MIT/Apache-2.0', ['MIT/Apache-2.0', 'MIT', 'Apache-2.0']],
  [' ', []],
])('the license %j is found by %j', (license, forms) => {
  expect(licenseForms(license)).toEqual(forms)
})
