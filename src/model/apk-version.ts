// The order of versions in Alpine: apk-package(5). Apply uses it, so its results never change.
import { compareDigits } from './dpkg-version.js'

/** From lowest to highest. The empty one stands for no suffix. */
const SUFFIXES = ['alpha', 'beta', 'pre', 'rc', '', 'cvs', 'svn', 'git', 'hg', 'p']
/** Packages and advisories also have forms that the manual lacks: `1.9.5p2-r0`, `1.2A` and `0.8.r2`. */
const VERSION =
  /^(\d+(?:\.\d+)*)([A-Za-z]\d*)?((?:_?(?:alpha|beta|pre|rc|cvs|svn|git|hg|p)\d*)*)(?:~([0-9a-f]+))?(?:[-.]r(\d+))?$/
const SUFFIX = /(?:alpha|beta|pre|rc|cvs|svn|git|hg|p)\d*/g
const VERSION_LENGTH_MAX = 256

export function isApkVersion(text: string): boolean {
  return text.length <= VERSION_LENGTH_MAX && VERSION.test(text)
}

/** Both must be versions. */
export function compareApkVersions(one: string, other: string): number {
  const [, numbers = '', letter = '', suffixes = '', commit = '', build = ''] = VERSION.exec(one) ?? []
  const [, otherNumbers = '', otherLetter = '', otherSuffixes = '', otherCommit = '', otherBuild = ''] =
    VERSION.exec(other) ?? []
  return (
    compareNumbers(numbers.split('.'), otherNumbers.split('.')) ||
    compareAscii(letter.slice(0, 1), otherLetter.slice(0, 1)) ||
    compareDigits(letter.slice(1), otherLetter.slice(1)) ||
    compareSuffixes(suffixes.match(SUFFIX) ?? [], otherSuffixes.match(SUFFIX) ?? []) ||
    compareAscii(commit, otherCommit) ||
    compareDigits(build, otherBuild)
  )
}

function compareNumbers(one: readonly string[], other: readonly string[]): number {
  for (const [at, number] of one.entries()) {
    const otherNumber = other[at]
    if (otherNumber === undefined) return 1
    // After a dot, a leading zero makes a fraction: 1.05 comes before 1.1.
    const isFraction = at > 0 && (number.startsWith('0') || otherNumber.startsWith('0'))
    const order = isFraction ? compareAscii(number, otherNumber) : compareDigits(number, otherNumber)
    if (order !== 0) return order
  }
  return Math.sign(one.length - other.length)
}

function compareSuffixes(one: readonly string[], other: readonly string[]): number {
  for (let at = 0; at < Math.max(one.length, other.length); at++) {
    const [word = '', number = ''] = (one[at] ?? '').split(/(\d+)/)
    const [otherWord = '', otherNumber = ''] = (other[at] ?? '').split(/(\d+)/)
    const order = SUFFIXES.indexOf(word) - SUFFIXES.indexOf(otherWord) || compareDigits(number, otherNumber)
    if (order !== 0) return Math.sign(order)
  }
  return 0
}

function compareAscii(one: string, other: string): number {
  if (one === other) return 0
  return one < other ? -1 : 1
}
