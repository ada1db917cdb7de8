import { describe, expect, it } from 'vitest'
import { parsePackageRef } from '../../model/package-id.js'
import { isConfusable } from './confusable-names.js'

it('Python names are compared with each other, without their prefix', () => {
  const confusable = (a: string, b: string) => isConfusable(parsePackageRef(a), parsePackageRef(b))
  expect(confusable('pypi:reqeusts', 'pypi:requests')).toBe(true)
  expect(confusable('pypi:oauth-requests', 'pypi:requests-oauth')).toBe(true)
  expect(confusable('pypi:six', 'pypi:sip')).toBe(false)
  expect(confusable('pypi:lodash', 'pypilodash')).toBe(false)
})

describe('a confusable name', () => {
  it.each([
    ['lodahs', 'lodash', 'two neighbouring letters swapped'],
    ['lodas', 'lodash', 'a letter missing'],
    ['loddash', 'lodash', 'an extra letter'],
    ['lodasj', 'lodash', 'a neighbouring key'],
    ['Lodasj', 'lodash', 'case is ignored'],
    ['web-frarnework', 'web-framework', 'rn for m'],
    ['g00gle', 'google', 'digits for letters'],
    ['expIess', 'express', 'a letter that reads alike'],
    ['webframework', 'web-framework', 'without its hyphen'],
    ['web.framework', 'web-framework', 'another separator'],
    ['framework-web', 'web-framework', 'words swapped'],
    ['acrne/web', 'acme/web', 'a namespace that reads alike'],
    ['acmee/web', 'acme/web', undefined],
  ])('%s and %s: %s', (name, popular, why) => {
    const found = isConfusable(parsePackageRef(name), parsePackageRef(popular))
    // Names of four letters are too short to compare for typing errors.
    expect(found).toBe(why !== undefined)
    expect(isConfusable(parsePackageRef(popular), parsePackageRef(name))).toBe(found)
  })

  it.each([
    ['lodash', 'lodash'],
    ['lodash', 'LODASH'],
    ['react', 'preact-x'],
    ['zlib', 'glib'],
    ['web-framework', 'web-frameworks-2'],
    ['acme/web', 'acme/wed'],
    ['acme/lodash', 'lodash'],
    ['acme/lodash', 'other/lodash'],
    ['acme/lodash', 'other/lodahs'],
  ])('%s is not a near miss of %s', (name, popular) => {
    expect(isConfusable(parsePackageRef(name), parsePackageRef(popular))).toBe(false)
  })
})
