// Tells from its text which license a file has, for formats whose manifests name none.

/** Longer files are collections of notices. Only their beginning counts. */
const TEXT_LENGTH_MAX = 128 * 1024

const BSD = 'redistribution and use in source and binary forms'
const BSD_ENDORSEMENT = 'be used to endorse or promote products'
const ISC =
  /permission to use copy modify and (or )?distribute this software for any purpose with or without fee/

/** Each license has all the phrases in `has`, and none in `lacks`. They are in lower case, without punctuation. */
const LICENSES: readonly { id: string; has: readonly (string | RegExp)[]; lacks?: readonly string[] }[] = [
  {
    id: 'MIT',
    has: [
      'permission is hereby granted free of charge to any person obtaining a copy of this software',
      'shall be included in all',
    ],
    lacks: ['shall be used for good not evil'],
  },
  { id: 'Apache-2.0', has: [/apache license version 2 0/] },
  { id: 'BSD-4-Clause', has: [BSD, 'all advertising materials mentioning'] },
  { id: 'BSD-3-Clause', has: [BSD, BSD_ENDORSEMENT], lacks: ['all advertising materials mentioning'] },
  {
    id: 'BSD-2-Clause',
    has: [BSD, 'redistributions in binary form must reproduce'],
    lacks: [BSD_ENDORSEMENT],
  },
  { id: 'ISC', has: [ISC, 'provided that the above copyright notice'] },
  { id: '0BSD', has: [ISC], lacks: ['provided that the above copyright notice'] },
  { id: 'MPL-2.0', has: [/mozilla public license (version|v) 2 0/] },
  { id: 'EPL-2.0', has: ['eclipse public license v 2 0'] },
  { id: 'EPL-1.0', has: ['eclipse public license v 1 0'] },
  { id: 'AGPL-3.0-only', has: ['gnu affero general public license version 3 19 november 2007'] },
  { id: 'GPL-3.0-only', has: ['gnu general public license version 3 29 june 2007'] },
  { id: 'GPL-2.0-only', has: ['gnu general public license version 2 june 1991'] },
  { id: 'LGPL-3.0-only', has: ['gnu lesser general public license version 3 29 june 2007'] },
  { id: 'LGPL-2.1-only', has: ['gnu lesser general public license version 2 1 february 1999'] },
  { id: 'BUSL-1.1', has: ['business source license 1 1'] },
  { id: 'SSPL-1.0', has: ['server side public license version 1'] },
  { id: 'Elastic-2.0', has: [/elastic license (2 0|version 2 0)/] },
  { id: 'LicenseRef-Commons-Clause', has: ['commons clause license condition'] },
  { id: 'BSL-1.0', has: ['boost software license version 1 0'] },
  { id: 'Zlib', has: ['altered source versions must be plainly marked as such'] },
  { id: 'Unlicense', has: ['this is free and unencumbered software released into the public domain'] },
  { id: 'CC0-1.0', has: ['cc0 1 0 universal'] },
]

/** Whether a file in the top folder of a package is named like a license. */
export function isLicenseName(name: string): boolean {
  return /^(licen[sc]e|copying|unlicense)([-_.](mit|apache|bsd|isc|mpl|l?gpl|lesser)[\w-]*(\.\d)?)?(\.(md|markdown|txt|rst))?$/i.test(
    name,
  )
}

/**
 * Returns the licenses in some texts as an SPDX expression; undefined if it knows none. A text does not say reliably whether one of several
 * may be chosen, so all count.
 */
export function licenseInTexts(texts: readonly string[]): string | undefined {
  const plain = texts.map((text) =>
    text
      .slice(0, TEXT_LENGTH_MAX)
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, ' '),
  )
  const isIn = (text: string) => (phrase: string | RegExp) =>
    typeof phrase === 'string' ? text.includes(phrase) : phrase.test(text)
  const found = LICENSES.filter(({ has, lacks = [] }) =>
    plain.some((text) => has.every(isIn(text)) && !lacks.some(isIn(text))),
  )
  return found.map(({ id }) => id).join(' AND ') || undefined
}
