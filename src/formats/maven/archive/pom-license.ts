import { isLicenseExpression, licenseIdOf, VAGUE_LICENSE } from '../../../archive/license-names.js'

const NAME_LENGTH_MAX = 100
const LICENSES_MAX = 8

/** Licenses that are common in POMs, by a part of their name or their address. */
const KNOWN: readonly (readonly [RegExp, string])[] = [
  [/apache\.org\/licenses\/LICENSE-2\.0|\b(apache|asf|asl)\b.*2\.0|^al ?2\.0$/i, 'Apache-2.0'],
  [/eclipse distribution|\bedl\b/i, 'BSD-3-Clause'],
  [/\bepl[- ]?v?2|eclipse public.*2\.0/i, 'EPL-2.0'],
  [/\bepl[- ]?v?1|eclipse public.*1\.0/i, 'EPL-1.0'],
  [/\bcddl.*gpl|\bcddl.*1\.1/i, 'CDDL-1.1'],
  [/\bcddl|common development and distribution/i, 'CDDL-1.0'],
  [/gpl.*(cpe|classpath)|general public.*classpath/i, 'GPL-2.0-only WITH Classpath-exception-2.0'],
  [/licenses?\/mit(-license)?(\.\w+)?\/?$|^bouncy castle/i, 'MIT'],
  [/licenses?\/bsd-3-clause/i, 'BSD-3-Clause'],
  [/licenses?\/bsd-2-clause/i, 'BSD-2-Clause'],
  [/publicdomain\/zero\/1\.0/i, 'CC0-1.0'],
]

/** One `<license>` of a POM. */
export interface StatedLicense {
  readonly name: string | undefined
  readonly url: string | undefined
}

/** Returns an SPDX expression where that is certain, and else the names. The POM reference says that users may choose among several. */
export function licenseOf(licenses: readonly StatedLicense[]): string | undefined {
  const ids = licenses.slice(0, LICENSES_MAX).flatMap((each) => idOf(each) ?? [])
  return [...new Set(ids)].join(' OR ') || undefined
}

function idOf({ name: stated = '', url = '' }: StatedLicense): string | undefined {
  const name = stated.slice(0, NAME_LENGTH_MAX)
  const known = (text: string) => KNOWN.find(([pattern]) => pattern.test(text))?.[1]
  const byName = licenseIdOf(name) ?? (isLicenseExpression(name) ? name : known(name))
  if (byName !== undefined && !VAGUE_LICENSE.test(byName)) return byName
  // A name that nobody knows must not pass for the license at its address, such as one with a further clause.
  const byUrl = byName !== undefined || name === '' ? known(url.slice(0, 2 * NAME_LENGTH_MAX)) : undefined
  return byUrl ?? byName ?? (name || undefined)
}
