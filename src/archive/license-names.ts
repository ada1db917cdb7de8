/** The usual ways to name a license, in lower case and without the words that say nothing. */
const NAMES: readonly (readonly [RegExp, string])[] = [
  [/^(?:mit|expat)$/, 'MIT'],
  [/^mit no attribution$/, 'MIT-0'],
  [/^(?:apache|asl)(?: 2(?:\.0)?)?$/, 'Apache-2.0'],
  [/^(?:bsd 3(?: clause)?|3 clause bsd|(?:new|modified|revised) bsd|bsd new)$/, 'BSD-3-Clause'],
  [/^(?:bsd 2(?: clause)?|2 clause bsd|simplified bsd|freebsd)$/, 'BSD-2-Clause'],
  [/^zero clause bsd$/, '0BSD'],
  [/^bsd$/, 'BSD'],
  [/^iscl?$/, 'ISC'],
  [/^(?:psfl?|python foundation)$/, 'PSF-2.0'],
  [/^unlicense$/, 'Unlicense'],
  [/^cc0(?: 1\.0.*)?$/, 'CC0-1.0'],
  [/^boost(?: 1\.0)?$/, 'BSL-1.0'],
  [/^zlib(?:\/libpng)?$/, 'Zlib'],
  [/^historical permission notice and disclaimer$/, 'HPND'],
  [/^(?:other\/)?proprietary$/, 'LicenseRef-Proprietary'],
  [/^public domain$/, 'LicenseRef-Public-Domain'],
]

/** Licenses whose name is followed by their version. */
const FAMILIES: readonly (readonly [RegExp, string])[] = [
  [/^(?:agpl|affero (?:general public|gpl))/, 'AGPL'],
  [/^(?:lgpl|(?:library or )?lesser (?:general public|gpl))/, 'LGPL'],
  [/^(?:gpl|general public)/, 'GPL'],
  [/^(?:mpl|mozilla public)/, 'MPL'],
  [/^(?:epl|eclipse public)/, 'EPL'],
  [/^(?:eupl|european union public)/, 'EUPL'],
  [/^(?:zpl|zope public)/, 'ZPL'],
]

/** Names that leave open which license of a family it is. */
export const VAGUE_LICENSE = /^(?:BSD|[AL]?GPL|[EMZ]PL|EUPL)$/
const SPDX_ID = /^(?:[\w.]+-[\w.+-]+|MIT|ISC|0BSD|Zlib|Unlicense|HPND)$/

/** Returns the SPDX identifier of a license that people name in words, or its family. Undefined if it is not known. */
export function licenseIdOf(text: string): string | undefined {
  const name = text
    .toLowerCase()
    .replace(/\([^)]*\)$|\b(?:the|gnu|licen[sc]e|software|version)\b|v(?=\d)|-(?:like|style)$|[-_,"]/g, ' ')
    .replace(/ +/g, ' ')
    .trim()
  const known = NAMES.find(([pattern]) => pattern.test(name))?.[1]
  if (known !== undefined) return known
  const [pattern, family] = FAMILIES.find(([each]) => each.test(name)) ?? []
  const version = pattern && /^ ?(?:(\d)(\.\d)?(\+| or later| only)?)?$/.exec(name.replace(pattern, ''))
  if (!family || !version) return undefined
  const [, major, minor = '.0', scope = ' only'] = version
  if (major === undefined) return family
  return `${family}-${major}${minor}${family.endsWith('GPL') ? (scope === ' only' ? '-only' : '-or-later') : ''}`
}

export function isLicenseExpression(text: string): boolean {
  return text
    .replace(/[()]/g, '')
    .split(/ (?:AND|OR|WITH) /)
    .every((id) => SPDX_ID.test(id))
}
