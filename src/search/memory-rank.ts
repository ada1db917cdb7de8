/** Orders hits. Parts, weights and values are those of native/core/src/rank.rs. */
import type { IndexedPackage } from './memory-texts.js'
import { nameOf } from './memory-texts.js'
import type { PopularPackage, ScoreParts, SearchCursor, SearchHit } from './search-index.js'

const WEIGHTS = { relevance: 0.5, popularity: 0.2, quality: 0.2, recency: 0.1 } as const
/** A sum of BM25 has no upper limit; s / (s + this) has. */
const BM25_HALF = 40
/** A package that is so much older than the newest one is half as recent. */
const RECENCY_HALF_MS = 365 * 86_400_000
/** What a name of one word adds to a text score, as a share of it; half of that with two words. */
const SHORT_NAME_SHARE = 0.3
const EXACT_NAME_POINTS = 1
const EXACT_KEY_POINTS = 2

/** What the merit of a package is measured by. */
export interface Merits {
  /** From 0 to 1, by package number. Packages that are not listed have none. */
  readonly popularity: ReadonlyMap<number, number>
  /** Log time at which the newest package was published. */
  readonly newestMs: number
}

/** Returns the popularity of packages from 0 to 1. Only the order of magnitude of the points counts. */
export function popularityOf(packages: readonly PopularPackage[]): ReadonlyMap<number, number> {
  const most = packages.reduce((max, [, points]) => Math.max(max, points), 0)
  const popular = packages.filter(([, points]) => points > 0)
  return new Map(popular.map(([number, points]) => [number, Math.log1p(points) / Math.log1p(most)]))
}

/** Returns a hit for a text that would be `name` as a package name. */
export function rankedHit(
  { document, foldedKey, foldedName, nameWords }: IndexedPackage,
  textScore: number,
  name: string,
  { popularity, newestMs }: Merits,
): Required<SearchHit> {
  const raised = textScore * (1 + SHORT_NAME_SHARE / Math.max(nameWords.length, 1))
  // It scales all parts, so that popularity cannot lift a package that hardly fits. Without a text, all fit.
  const fit = textScore === 0 ? 1 : raised / (raised + 1)
  const parts: ScoreParts = {
    relevance: textScore === 0 ? 0 : fit * WEIGHTS.relevance,
    popularity: fit * WEIGHTS.popularity * (popularity.get(document.packageNumber) ?? 0),
    quality: fit * WEIGHTS.quality * document.quality,
    recency:
      (fit * WEIGHTS.recency * RECENCY_HALF_MS) / (RECENCY_HALF_MS + newestMs - document.publishedAtMs),
  }
  const points = foldedKey === name ? EXACT_KEY_POINTS : foldedName === name ? EXACT_NAME_POINTS : 0
  const score = points + parts.relevance + parts.popularity + parts.quality + parts.recency
  return { key: document.key, score, parts }
}

/** Returns a hit that only its text ranks. */
export function relevantHit({ document }: IndexedPackage, textScore: number): Required<SearchHit> {
  const score = textScore / (textScore + BM25_HALF)
  return { key: document.key, score, parts: { relevance: score, popularity: 0, quality: 0, recency: 0 } }
}

/** Best first, then by name, then by key. */
export function compareHits(a: SearchCursor, b: SearchCursor): number {
  return b.score - a.score || compareText(nameOf(a.key), nameOf(b.key)) || compareText(a.key, b.key)
}

export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0
}
