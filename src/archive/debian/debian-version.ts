import { createHash } from 'node:crypto'
import { MarketplaceError } from '../../model/error.js'
import { quoted } from '../../model/quoted.js'
import { parseVersion, type Version } from '../../model/version.js'

const VERSION = /^(?:\d{1,10}:)?[A-Za-z0-9.+~-][A-Za-z0-9.+~:-]*$/
/** The code for the end of the text. */
const END = '0200'
const UPSTREAM_DIGITS = 110
const REVISION_DIGITS = 90
/** Among a billion long versions, two have the same digest with a probability below one in a million. */
const DIGEST_DIGITS = 24

/**
 * Translates a Debian version into a version of this registry with the same order (deb-version(7)).
 * `EPOCH:UPSTREAM-REVISION` becomes `EPOCH.UPSTREAM.REVISION`, with upstream version and revision each encoded as one
 * number. A missing revision is 0. The number consists of:
 *
 * - the digit 1
 * - for each part without digits: two digits for each character, then 02. `~` is 01; letters and then all other
 *   characters follow in the order of ASCII.
 * - for each part of digits: its length in two digits, then the digits without leading zeros
 * - the code for the end of the text, repeated up to a fixed length
 *
 * A longer number is cut to the fixed length. The last digits of the revision's number are then a digest of the whole
 * version, so different versions stay different. Versions that differ only in what was cut have no particular order.
 * @throws INVALID_VERSION
 */
export function debianVersion(text: string): Version {
  if (!VERSION.test(text))
    throw new MarketplaceError({
      reason: 'INVALID_VERSION',
      field: 'Version',
      message: `version ${quoted(text)} is not a Debian version`,
      help: 'write a version such as 1:2.4.0-1 (see deb-version(7))',
    })
  const colon = text.indexOf(':')
  const epoch = colon < 0 ? '0' : text.slice(0, colon)
  const rest = text.slice(colon + 1)
  const dash = rest.lastIndexOf('-')
  const upstream = dash < 0 ? rest : rest.slice(0, dash)
  const revision = dash < 0 ? '0' : rest.slice(dash + 1)
  const [upstreamNumber, revisionNumber] = [ordered(upstream), ordered(revision)]
  const fits = lengthOf(upstreamNumber) <= UPSTREAM_DIGITS && lengthOf(revisionNumber) <= REVISION_DIGITS
  const last = fits
    ? fixed(revisionNumber, REVISION_DIGITS)
    : fixed(revisionNumber, REVISION_DIGITS - DIGEST_DIGITS) +
      digest(`${Number(epoch)}:${plain(upstream)}-${plain(revision)}`)
  return parseVersion(`${Number(epoch)}.${fixed(upstreamNumber, UPSTREAM_DIGITS)}.${last}`)
}

/** Whether {@link debianVersion} made this version. No other has a second number of this length. */
export function isDebianVersion(version: Version): boolean {
  return version.split('.', 2)[1]?.length === UPSTREAM_DIGITS
}

/**
 * Compares two results of {@link debianVersion}. This is deliberately separate from the registry's comparison: numbers
 * of the same length can be compared as text.
 */
export function compareMapped(a: Version, b: Version): number {
  const [epochA = '', ...restA] = a.split('.')
  const [epochB = '', ...restB] = b.split('.')
  return (
    Number(epochA) - Number(epochB) ||
    (restA.join() < restB.join() ? -1 : restA.join() > restB.join() ? 1 : 0)
  )
}

function ordered(text: string): string {
  let written = '1'
  for (const [, words = '', number = ''] of text.matchAll(/([^0-9]*)([0-9]*)/g)) {
    const value = number.replace(/^0+/, '')
    const codes = [...words].map((each) => characterCode(each)).join('')
    written += `${codes}02${String(value.length).padStart(2, '0')}${value}`
  }
  return written
}

function fixed(number: string, digits: number): string {
  return number.padEnd(digits, END).slice(0, digits)
}

/** Returns the length without the codes for the end, which {@link fixed} adds again. */
function lengthOf(number: string): number {
  let length = number.length
  while (number.endsWith(END, length)) length -= END.length
  return length
}

/** Returns the same text for all spellings that Debian takes for one version: no leading zeros, and no 0 at the end. */
function plain(text: string): string {
  return text.replace(/(?<!\d)0+(?=\d)/g, '').replace(/(?<!\d)0$/, '')
}

function digest(text: string): string {
  const number = BigInt(`0x${createHash('sha256').update(text).digest('hex')}`)
  return String(number % 10n ** BigInt(DIGEST_DIGITS)).padStart(DIGEST_DIGITS, '0')
}

function characterCode(character: string): string {
  if (character === '~') return '01'
  const ascii = character.charCodeAt(0)
  // A to Z and a to z begin at 03. The other characters of a version follow: + - . :
  const letter = /[A-Z]/.test(character) ? ascii - 65 : /[a-z]/.test(character) ? ascii - 97 + 26 : undefined
  return String(letter === undefined ? 55 + (ascii - 43) : letter + 3).padStart(2, '0')
}
