import { expect, test } from 'vitest'
import { licenseOf } from '../formats/pypi/archive/license.js'
import { checkedLicense } from './typed-policy.js'

test.each(['BSD License', 'GNU General Public License (GPL)', 'Zope Public License', 'Public Domain'])(
  'a rule can list the license that the classifier %s gives',
  (classifier) => {
    const license = licenseOf('', [`License :: ${classifier}`]) as string
    expect(checkedLicense(license)).toBe(license)
  },
)
