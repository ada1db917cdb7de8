import cvss from 'ae-cvss-calculator'
import type { Severity } from '../model/advisory.js'

const STANDARDS = new Map<string, typeof cvss.Cvss3P1 | typeof cvss.Cvss3P0 | typeof cvss.Cvss4P0>([
  ['CVSS:3.0', cvss.Cvss3P0],
  ['CVSS:3.1', cvss.Cvss3P1],
  ['CVSS:4.0', cvss.Cvss4P0],
])

/** Lowest scores of the severities. Everything below is low. */
const SCORES = [
  ['critical', 9],
  ['high', 7],
  ['moderate', 4],
] as const

/** Returns the severity of a CVSS vector of version 3 or 4, by its base metrics; undefined for other texts, and for a score of 0. */
export function severityOfVector(text: string): Severity | undefined {
  const score = baseScore(text.trim())
  if (score === undefined || score === 0) return undefined
  return SCORES.find(([, least]) => score >= least)?.[0] ?? 'low'
}

function baseScore(text: string): number | undefined {
  const Standard = STANDARDS.get(text.split('/', 1)[0] ?? '')
  if (Standard === undefined) return undefined
  try {
    const vector = new Standard(text)
    if (!vector.isBaseFullyDefined()) return undefined
    const scores = vector.calculateScores()
    return 'baseMetricsOnly' in scores ? scores.baseMetricsOnly : scores.base
  } catch {
    // A metric or a value that the standard does not have.
    return undefined
  }
}
