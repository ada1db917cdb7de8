import { expect, test } from 'vitest'
import { licenseOf } from './pom-license.js'

const APACHE_URL = 'https://www.apache.org/licenses/LICENSE-2.0.txt'

test.each([
  ['The Apache Software License, Version 2.0', undefined, 'Apache-2.0'],
  [undefined, APACHE_URL, 'Apache-2.0'],
  ['Eclipse Public License - v 1.0', undefined, 'EPL-1.0'],
  ['Eclipse Distribution License - v 1.0', undefined, 'BSD-3-Clause'],
  ['GPL2 w/ CPE', undefined, 'GPL-2.0-only WITH Classpath-exception-2.0'],
  ['BSD License', 'https://opensource.org/licenses/BSD-3-Clause', 'BSD-3-Clause'],
  ['Acme Community License', APACHE_URL, 'Acme Community License'],
])('%s at %s is %s', (name, url, expected) => {
  expect(licenseOf([{ name, url }])).toBe(expected)
})
