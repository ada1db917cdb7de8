import { isLicenseExpression, licenseIdOf, VAGUE_LICENSE } from '../../../archive/license-names.js'

/** A longer first line of the field `License` is a sentence of the license, and not its name. */
const NAME_LENGTH_MAX = 100

/**
 * Returns a short license, in SPDX's terms where they are certain, for metadata without `License-Expression`.
 * @param field `License`: a name, a sentence, or the whole text
 */
export function licenseOf(field: string, classifiers: readonly string[]): string | undefined {
  const [first = '', second] = field.split('\n', 2)
  const line = first.length > NAME_LENGTH_MAX ? '' : first.replace(/[\s\p{Cc}]+/gu, ' ').trim()
  const stated = licenseIdOf(line) ?? (isLicenseExpression(line) ? line : undefined)
  if (stated !== undefined && !VAGUE_LICENSE.test(stated)) return stated
  const classified = classifiers
    .filter((each) => each.startsWith('License :: ') && each !== 'License :: OSI Approved')
    .map((each) => (each.split('::').at(-1) as string).trim().slice(0, NAME_LENGTH_MAX))
    .map((name) => licenseIdOf(name) ?? name)
  if (stated !== undefined && !classified.some((id) => id.startsWith(stated))) classified.unshift(stated)
  // Classifiers do not say whether one license is enough. Rules are safe if all apply.
  const joined = [...new Set(classified)].join(
    /^dual\b| or (?!later|any|lesser)/i.test(line) ? ' OR ' : ' AND ',
  )
  const isName = second === undefined && !/^(?:unknown$|copyright\b|see\b|licen[sc]e(?:\.\w+)?$)/i.test(line)
  return joined || (isName && line) || undefined
}
