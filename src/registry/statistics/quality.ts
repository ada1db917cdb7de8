import { isDebianVersion } from '../../archive/debian/debian-version.js'
import type { PackageVersion } from '../../model/metadata.js'
import { hasFiles, versionsOf } from '../../model/name-prefix.js'
import type { PackageId } from '../../model/package-id.js'
import type { PackageQuality, QualityPart } from '../../model/package-quality.js'

/** What the state knows about a package. All of it is replicated, so every node computes the same quality. */
export interface QualitySignals {
  readonly latest: Pick<PackageVersion, 'metadata' | 'deprecated'>
  /** Log times of its versions that are not yanked. */
  readonly publishedAtMs: readonly number[]
  /** Time of the newest log entry. Ages are measured against it, because clocks differ. */
  readonly logTimeMs: number
  /** Whether a key that signed the latest version may still change the package. */
  readonly isSignedByOwner: boolean
  /** Dependencies of the latest version that are deprecated, or whose own latest version it does not accept. */
  readonly outdated: readonly string[]
  /** How many packages depend on it. Counts above {@link DEPENDENTS_COUNTED} make no difference. */
  readonly dependents: number
}

/** A score that a plugin gives to the latest version. */
export interface GivenScore {
  readonly plugin: string
  readonly score: number
  readonly advice?: string | undefined
}

interface PartRule<Facts> {
  readonly name: string
  /** Weight in hundredths. */
  readonly points: number
  /** From 0 to 1. */
  readonly score: (facts: Facts) => number
  readonly advice: (facts: Facts) => string
}

/** Weight of the score of each plugin. The other parts have 100 together. */
const PLUGIN_POINTS = 10
const DAY_MS = 24 * 60 * 60_000
/** Bytes, not letters: Chinese says as much in fewer of them. */
const DESCRIPTION_BYTES_MIN = 20
/** What remains of the score of a deprecated package, whose owner advises against it. */
const DEPRECATED_SHARE = 0.5
/** A package this old counts as fully maintained, even if it has not changed since. */
const FRESH_DAYS = 365
/** A package this old counts as not maintained. */
const STALE_DAYS = 4 * 365
/** Versions in this many quarters of {@link REGULAR_DAYS} count as regular. */
const REGULAR_QUARTERS = 4
const QUARTER_DAYS = 91
const REGULAR_DAYS = 8 * QUARTER_DAYS
/** How many dependents it takes for each fifth of that part. */
const DEPENDENTS_STEPS = [1, 3, 10, 30, 100]
export const DEPENDENTS_COUNTED = 100

/** What the latest version says of itself. Nothing but a change of the package changes these parts. */
const OWN_PARTS: readonly PartRule<QualitySignals['latest']>[] = [
  {
    name: 'readme',
    points: 15,
    score: ({ metadata }) => share(metadata.readmeSha256 !== undefined),
    advice: () => 'add a README.md',
  },
  {
    name: 'description',
    points: 8,
    score: ({ metadata }) => share(Buffer.byteLength(metadata.description ?? '') >= DESCRIPTION_BYTES_MIN),
    advice: ({ metadata }) =>
      metadata.description === undefined ? 'add a description' : 'say more in the description',
  },
  {
    name: 'license',
    points: 10,
    score: ({ metadata }) => share(metadata.license !== undefined),
    advice: () => 'name the license',
  },
  {
    name: 'repository',
    points: 10,
    score: ({ metadata }) => share(metadata.repository !== undefined || metadata.homepage !== undefined),
    advice: () => 'name the repository or a homepage',
  },
  {
    name: 'keywords',
    points: 5,
    score: ({ metadata }) => share(metadata.keywords.length > 0 || metadata.categories.length > 0),
    advice: () => 'add keywords or categories',
  },
  {
    name: 'stable',
    points: 7,
    score: ({ metadata: { id } }) => share(isStable(id)),
    advice: () => 'publish 1.0.0 or higher once users can rely on it',
  },
  {
    name: 'supported',
    points: 10,
    score: ({ deprecated }) => share(deprecated === undefined),
    advice: () => 'publish a version that is not deprecated',
  },
]

/** What changes with time, with owners and with other packages. */
const OTHER_PARTS: readonly PartRule<QualitySignals>[] = [
  {
    name: 'signature',
    points: 5,
    score: ({ isSignedByOwner }) => share(isSignedByOwner),
    advice: () => 'publish a version that a present owner signs',
  },
  {
    name: 'maintenance',
    points: 15,
    score: maintenance,
    advice: (facts) =>
      recency(facts) < 1
        ? 'publish a version: the newest is over a year old'
        : `keep publishing: versions in ${REGULAR_QUARTERS} quarters of the last two years count in full`,
  },
  {
    name: 'dependencies',
    points: 5,
    score: ({ outdated }) => share(outdated.length === 0),
    advice: ({ outdated }) => `use current versions of ${shortList(outdated)}`,
  },
  {
    name: 'dependents',
    points: 10,
    score: ({ dependents }) =>
      DEPENDENTS_STEPS.filter((step) => dependents >= step).length / DEPENDENTS_STEPS.length,
    advice: ({ dependents }) =>
      `have more packages use it: ${dependents} ${dependents === 1 ? 'does' : 'do'} now, the next step is ${DEPENDENTS_STEPS.find((step) => dependents < step)}`,
  },
]

/** Returns the quality of a package, with what its owner can do to raise it. */
export function qualityOf(facts: QualitySignals, given: readonly GivenScore[] = []): PackageQuality {
  const all = 1 + (given.length * PLUGIN_POINTS) / 100
  const parts = [
    ...OWN_PARTS.map((rule) => partOf(rule, facts.latest)),
    ...OTHER_PARTS.map((rule) => partOf(rule, facts)),
    ...given.map(({ plugin: name, score, advice }) => ({
      name,
      score: hundredths(score),
      weight: PLUGIN_POINTS / 100,
      ...(score < 1 && advice !== undefined && { advice }),
    })),
  ].map((part) => ({ ...part, weight: part.weight / all }))
  const sum = parts.reduce((total, { weight, score }) => total + weight * score, 0)
  return { id: facts.latest.metadata.id, score: hundredths(sum * remainder(facts.latest)), parts }
}

/**
 * Returns the quality that the search index stores, from 0 to 1: only what the latest version says of itself. So it never becomes
 * outdated while the package stays as it is. Searches rank by age and popularity apart from it.
 */
export function ownQuality(latest: QualitySignals['latest']): number {
  let [reached, all] = [0, 0]
  for (const { points, score } of OWN_PARTS) {
    reached += points * score(latest)
    all += points
  }
  return (reached / all) * remainder(latest)
}

/** Debian's first number is an epoch, which says nothing about stability. */
function isStable(id: PackageId): boolean {
  const { version } = id
  if (!hasFiles(id) && isDebianVersion(version)) return true
  return !(version.startsWith('0.') || versionsOf(id).isPrerelease(version))
}

function remainder({ deprecated }: QualitySignals['latest']): number {
  return deprecated === undefined ? 1 : DEPRECATED_SHARE
}

function partOf<Facts>({ name, points, score, advice }: PartRule<Facts>, facts: Facts): QualityPart {
  const reached = hundredths(score(facts))
  const weight = points / 100
  return { name, score: reached, weight, ...(reached < 1 && { advice: advice(facts) }) }
}

/** Two thirds for a recent version, one third for regular ones. */
function maintenance(facts: QualitySignals): number {
  return (2 * recency(facts) + regularity(facts)) / 3
}

function recency(facts: QualitySignals): number {
  const days = Math.min(...agesInDays(facts), STALE_DAYS)
  return Math.min(1, (STALE_DAYS - days) / (STALE_DAYS - FRESH_DAYS))
}

function regularity(facts: QualitySignals): number {
  const recent = agesInDays(facts).filter((days) => days < REGULAR_DAYS)
  return Math.min(1, new Set(recent.map((days) => Math.floor(days / QUARTER_DAYS))).size / REGULAR_QUARTERS)
}

function agesInDays({ publishedAtMs, logTimeMs }: QualitySignals): number[] {
  return publishedAtMs.map((atMs) => Math.max(0, logTimeMs - atMs) / DAY_MS)
}

function share(isReached: boolean): number {
  return isReached ? 1 : 0
}

function hundredths(value: number): number {
  return Math.round(value * 100) / 100
}

function shortList(names: readonly string[]): string {
  const more = names.length - 3
  return more > 0 ? `${names.slice(0, 3).join(', ')} and ${more} more` : names.join(', ')
}
