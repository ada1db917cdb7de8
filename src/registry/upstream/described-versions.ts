import { highestFirst, type UpstreamVersion } from '../../model/upstream-description.js'
import { type Version, versionIdentity } from '../../model/version.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import type { OfferedVersion } from '../../upstream/npm-document.js'
import type { Verdict } from '../../upstream/upstream-rules.js'

const DAY_MS = 86_400_000

/** What a node knows of the versions of a package. */
interface KnownVersions {
  readonly kept: readonly StoredVersion[]
  readonly offered: ReadonlyMap<string, OfferedVersion>
  /** Whether a version that is not offered is known to be withdrawn. */
  readonly isFresh: boolean
  /** Without build metadata. */
  readonly takenDown: readonly string[]
}

/** Says of each version whether it is cached, and what holds it back. @param judge applies the rules, by default now */
export function describeVersions(
  { kept, offered, isFresh, takenDown }: KnownVersions,
  judge: (version: OfferedVersion, isKept: boolean, atMs?: number) => Verdict,
): UpstreamVersion[] {
  const stored = new Map(kept.map((each) => [each.version, each]))
  const described = [...new Set([...offered.keys(), ...stored.keys()])].map((version): UpstreamVersion => {
    const [there, here] = [offered.get(version), stored.get(version)]
    const publishedAtMs = there?.publishedAtMs ?? here?.publishedAtMs
    const facts = {
      version,
      publishedAtMs,
      tags: there?.tags ?? [],
      isDeprecated: there?.isDeprecated === true,
    }
    if (takenDown.includes(versionIdentity(version as Version))) return { ...facts, hold: 'takedown' }
    const judgeAt = (atMs?: number) =>
      judge({ version, publishedAtMs, license: there?.license ?? here?.license }, here !== undefined, atMs)
    const { malware, refusedBy, isAllowed } = judgeAt()
    const { sizeBytes, sha256 } = here === undefined || here.evicted ? ({} as Partial<StoredVersion>) : here
    if (malware !== undefined) return { ...facts, sizeBytes, hold: 'malware', heldBy: malware.id }
    if (refusedBy !== undefined)
      return { ...facts, sizeBytes, hold: 'rule', ...lastRule(refusedBy, publishedAtMs, judgeAt) }
    const isWithdrawn = there === undefined && (isFresh || here?.withdrawn === true) && !isAllowed
    return { ...facts, sizeBytes, sha256, hold: isWithdrawn ? 'withdrawn' : there?.isYanked && 'yanked' }
  })
  return highestFirst(described)
}

/** Finds the rule that holds a version longest. */
function lastRule(
  { rule, demand }: NonNullable<Verdict['refusedBy']>,
  publishedAtMs: number | undefined,
  judgeAt: (atMs: number) => Verdict,
): Pick<UpstreamVersion, 'heldBy' | 'freeAtMs'> {
  if (demand.kind !== 'minimumAge' || publishedAtMs === undefined) return { heldBy: rule }
  const freeAtMs = publishedAtMs + demand.days * DAY_MS
  const next = judgeAt(freeAtMs).refusedBy
  return next === undefined ? { heldBy: rule, freeAtMs } : lastRule(next, publishedAtMs, judgeAt)
}
