import { datesByFirstSight, datingFileOf, releaseOf } from '../../model/upstream-package.js'
import type { OfferedVersion } from '../../upstream/upstream-document.js'
import { verdictOn } from '../../upstream/upstream-rules.js'
import type { KnownEntries } from './listing.js'

/** Versions of one upstream whose times are asked for one by one. */
const AGES_ASKED_MAX = 20

/**
 * Dates the entries of a list without times. It asks for those of the versions that were added last, back to the first that is old enough.
 * The others count as old here. Each download is checked by its own time.
 * @param askForTime undefined if no upstream may be asked
 */
export async function withAges(
  { of, rules, cached, nowMs }: Pick<KnownEntries, 'of' | 'rules' | 'cached' | 'nowMs'>,
  offered: readonly OfferedVersion[],
  askForTime: ((file: string) => Promise<number | undefined>) | undefined,
): Promise<OfferedVersion[]> {
  const ageRules = rules.filter(({ demand }) => demand.kind === 'minimumAge')
  const cachedTimes = new Map(cached.map(({ version, publishedAtMs }) => [version, publishedAtMs]))
  const firstSeenAtMs = ({ version }: OfferedVersion) =>
    cachedTimes.get(datingFileOf({ ...of, version }) ?? '')
  // The last entry of a list may stand for no file.
  const files = offered
    .slice(-AGES_ASKED_MAX - 1)
    .filter(({ version }) => releaseOf({ ...of, version }) !== version)
  const times = new Map<string, number>()
  // An upstream that names no times makes each version new that this registry has not seen.
  let othersAtMs = datesByFirstSight(of.protocol) ? nowMs : 0
  for (const entry of files.slice(-AGES_ASKED_MAX).toReversed()) {
    const { version } = entry
    const seenAtMs = firstSeenAtMs(entry)
    const publishedAtMs = seenAtMs ?? (await askForTime?.(datingFileOf({ ...of, version }) ?? version))
    if (publishedAtMs === undefined) break
    times.set(version, publishedAtMs)
    if (verdictOn(ageRules, of, { version, publishedAtMs }, nowMs).refusedBy !== undefined) continue
    if (seenAtMs === undefined) othersAtMs = 0
    break
  }
  return offered.map((entry) => ({
    ...entry,
    publishedAtMs: times.get(entry.version) ?? firstSeenAtMs(entry) ?? othersAtMs,
  }))
}
