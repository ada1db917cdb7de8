import { isPath, prefixOf, withoutPrefix } from '../../model/name-prefix.js'
import { foldName, type PackageRef } from '../../model/package-id.js'

/**
 * Shorter names often differ in one letter by chance, so they are not compared for typing errors.
 */
const LENGTH_MIN = 5

/**
 * Whether one name is easily mistaken for the other: they are one typing error apart, look alike,
 * or have the same words. Compares the names of two packages without a namespace. If both have one,
 * compares the namespaces, and only if the names are equal. Packages in the same namespace have the
 * same owners, so they are never confusable. Nor are those of two formats, or paths.
 */
export function isConfusable(a: PackageRef, b: PackageRef): boolean {
  if (prefixOf(a.name) !== prefixOf(b.name) || isPath(a)) return false
  const [name, other] = [foldName(withoutPrefix(a.name)), foldName(withoutPrefix(b.name))]
  if (a.namespace === b.namespace) return a.namespace === undefined && isConfusableText(name, other)
  if (a.namespace === undefined || b.namespace === undefined) return false
  const [one, another] = [foldName(a.namespace), foldName(b.namespace)]
  return name === other && (one === another || isConfusableText(one, another))
}

/** The same check for two texts. Both must be folded. */
export function isConfusableText(a: string, b: string): boolean {
  if (a === b) return false
  if (Math.min(a.length, b.length) >= LENGTH_MIN && isOneTypoApart(a, b)) return true
  return looksOf(a) === looksOf(b) || wordsOf(a) === wordsOf(b)
}

/** Whether one letter was added, left out or replaced, or two neighbouring letters were swapped. */
function isOneTypoApart(a: string, b: string): boolean {
  if (Math.abs(a.length - b.length) > 1) return false
  let start = 0
  while (start < a.length && start < b.length && a[start] === b[start]) start++
  const restA = a.slice(start)
  const restB = b.slice(start)
  if (restA.length !== restB.length)
    return restA.length > restB.length ? restA.slice(1) === restB : restB.slice(1) === restA
  if (restA.slice(1) === restB.slice(1)) return true
  return restA[0] === restB[1] && restA[1] === restB[0] && restA.slice(2) === restB.slice(2)
}

/** Pairs of letters that look like one letter, then letters and digits that look alike. */
const LOOKS: readonly (readonly [string, string])[] = [
  ['rn', 'm'],
  ['vv', 'w'],
  ['cl', 'd'],
  ['0', 'o'],
  ['1', 'l'],
  ['i', 'l'],
  ['5', 's'],
]

/** Removes separators from a name, and replaces letters that look alike with one of them. */
function looksOf(name: string): string {
  let looks = name.replaceAll(/[-.+]/g, '')
  for (const [from, to] of LOOKS) looks = looks.replaceAll(from, to)
  return looks
}

/** Returns the words of a name, sorted. */
function wordsOf(name: string): string {
  return name.split(/[-.+]/).sort().join('-')
}
