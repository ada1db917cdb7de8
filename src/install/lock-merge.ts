import { foldedKey } from '../model/package-id.js'
import { parseRequirement, requirementMatches } from '../model/requirement.js'
import { compareVersions } from '../model/version.js'
import type { DirectRequirement, Lock, LockedPackage } from './lock-file.js'

/** The versions of a file on both sides of a merge, read from the conflict marks of git. */
export interface ConflictSides {
  readonly ours: string
  readonly theirs: string
  /** The common ancestor; undefined unless git is configured to write it (`merge.conflictStyle`). */
  readonly base: string | undefined
}

const MARK = /^(<{7}|\|{7}|={7}|>{7})(?: .*)?$/

/** @returns undefined if the text has no conflict marks */
export function conflictSides(text: string): ConflictSides | undefined {
  const sides = { ours: [] as string[], base: [] as string[], theirs: [] as string[] }
  const all = Object.values(sides)
  let open = all
  let isMarked = false
  let hasBase = false
  for (const line of text.split(/\r?\n/)) {
    const mark = MARK.exec(line)?.[1]?.charAt(0)
    if (mark === undefined) for (const side of open) side.push(line)
    else if (mark === '<') open = [sides.ours]
    else if (mark === '|') open = [sides.base]
    else if (mark === '=') open = [sides.theirs]
    else open = all
    isMarked ||= mark !== undefined
    hasBase ||= mark === '|'
  }
  if (!isMarked) return undefined
  const [ours, base, theirs] = all.map((lines) => lines.join('\n')) as [string, string, string]
  return { ours, theirs, base: hasBase ? base : undefined }
}

/**
 * Merges the requirements and the versions of both sides. It contains everything that either side added. A requirement that one side removed
 * stays out only if the base shows it. The result may be incomplete, because neither side knew the requirements of the other.
 */
export function mergeLocks(ours: Lock, theirs: Lock, base: Lock | undefined): Lock {
  const keys = ({ requirements }: Lock) => new Set(requirements.map(foldedKey))
  const [inOurs, inTheirs, inBase] = [keys(ours), keys(theirs), keys(base ?? { ...ours, requirements: [] })]
  const isRemoved = (key: string) => inBase.has(key) && !(inOurs.has(key) && inTheirs.has(key))
  const isAsBefore = (each: DirectRequirement) =>
    base?.requirements.some((before) => JSON.stringify(before) === JSON.stringify(each)) === true
  const packages = [...ours.packages, ...theirs.packages]
  const lacksHighest = (each: DirectRequirement) => {
    const versions = packages
      .filter(({ id }) => foldedKey(id) === foldedKey(each))
      .map(({ id }) => id.version)
    const highest = versions.sort(compareVersions).at(-1)
    return highest !== undefined && !requirementMatches(parseRequirement(each.requirement), highest)
  }
  // If two requirements differ, the one that changed since the base wins, then the one that allows the higher version, then ours. So an
  // update survives the merge even without a base, in both directions.
  const rank = (each: DirectRequirement) => 2 * Number(isAsBefore(each)) + Number(lacksHighest(each))
  const requirements = [...ours.requirements, ...theirs.requirements]
    .filter((each) => !isRemoved(foldedKey(each)))
    .sort((a, b) => rank(a) - rank(b))
  const isOneHistory = ours.historyId === theirs.historyId
  return onePerPackage({
    ...theirs,
    ...ours,
    index: isOneHistory ? Math.max(ours.index, theirs.index) : ours.index,
    requirements,
    packages,
    isMerged: true,
  })
}

/** Keeps one entry for each package: its first requirement, and the highest version that this requirement allows. */
export function onePerPackage(lock: Lock): Lock {
  const requirements = new Map<string, DirectRequirement>()
  for (const each of lock.requirements)
    if (!requirements.has(foldedKey(each))) requirements.set(foldedKey(each), each)
  const packages = new Map<string, LockedPackage>()
  for (const each of lock.packages) {
    const key = foldedKey(each.id)
    const other = packages.get(key)
    const wanted = parseRequirement(requirements.get(key)?.requirement ?? '*')
    const rank = ({ id }: LockedPackage) => Number(requirementMatches(wanted, id.version))
    const isBetter = (a: LockedPackage, b: LockedPackage) =>
      rank(a) > rank(b) || (rank(a) === rank(b) && compareVersions(a.id.version, b.id.version) > 0)
    if (other === undefined || isBetter(each, other)) packages.set(key, each)
  }
  return { ...lock, requirements: [...requirements.values()], packages: [...packages.values()] }
}
