import type { QualityAnswer, UsedTogetherAnswer } from '../../client/marketplace-client.js'
import { packageKey } from '../../model/package-id.js'

/** Most pieces of advice in the text. `--json` has all. */
const ADVICE_MAX = 3

/** Returns the quality of a package and what it is used with, as `info --json` shows them. What the registry does not know is left out. */
export function formatMerit(
  quality: QualityAnswer | undefined,
  together: UsedTogetherAnswer | undefined,
): Record<string, unknown> {
  return {
    ...(quality !== undefined && { quality: { score: quality.score, parts: quality.parts } }),
    ...(together !== undefined && {
      usedTogether: together.packages.map(({ summary }) => packageKey(summary.id)),
    }),
  }
}

/** Returns the same as lines of text. The advice that raises the score most comes first. */
export function describeMerit(
  quality: QualityAnswer | undefined,
  together: UsedTogetherAnswer | undefined,
): string[] {
  const lines: string[] = []
  if (quality !== undefined) {
    lines.push(`quality:      ${Math.round(quality.score * 100)} of 100`)
    const advice = quality.parts
      .toSorted((a, b) => b.weight * (1 - b.score) - a.weight * (1 - a.score))
      .flatMap((part) => part.advice ?? [])
    const more = advice.length - ADVICE_MAX
    if (more > 0) advice.splice(ADVICE_MAX, more, `${more} more with --json`)
    if (advice.length > 0) lines.push(`to raise it:  ${advice.join('; ')}`)
  }
  if (together !== undefined && together.packages.length > 0)
    lines.push(`used with:    ${together.packages.map(({ summary }) => packageKey(summary.id)).join(', ')}`)
  return lines
}
