import { FORMATS } from '../../model/format.js'
import { highestFirst, type UpstreamVersion } from '../../model/upstream-description.js'
import {
  containerOf,
  releaseIdentity,
  releaseOf,
  type UpstreamVersionId,
} from '../../model/upstream-package.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import type { OfferedVersion } from '../../upstream/upstream-document.js'
import type { Verdict } from '../../upstream/upstream-rules.js'

const DAY_MS = 86_400_000

/** What a node knows of the versions of a package. */
interface KnownVersions {
  readonly of: Omit<UpstreamVersionId, 'version'>
  readonly kept: readonly StoredVersion[]
  readonly offered: ReadonlyMap<string, OfferedVersion>
  /** Whether a version that is not offered is known to be withdrawn. */
  readonly isFresh: boolean
  /** Each is a `releaseIdentity`. */
  readonly takenDown: readonly string[]
}

/** Says of each version whether it is cached, and what holds it back. @param judge applies the rules, by default now */
export function describeVersions(
  { of, kept, offered, isFresh, takenDown }: KnownVersions,
  judge: (version: OfferedVersion, isKept: boolean, atMs?: number) => Verdict,
): UpstreamVersion[] {
  const stored = new Map(kept.map((each) => [each.version, each]))
  const described = [...new Set([...offered.keys(), ...stored.keys()])].map((version): UpstreamVersion => {
    const [there, here] = [offered.get(version), stored.get(version)]
    const publishedAtMs = there?.publishedAtMs || (here?.publishedAtMs ?? there?.publishedAtMs)
    const facts = {
      version,
      publishedAtMs,
      tags: there?.tags ?? [],
      isDeprecated: there?.isDeprecated === true,
    }
    if (takenDown.length > 0 && takenDown.includes(releaseIdentity({ ...of, version })))
      return { ...facts, hold: 'takedown' }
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

/**
 * Joins the files of each version, if versions have files. A version is held if all its files are, and has the size of the cached ones.
 * @returns the versions, the highest first, and the names under which each is offered or cached, the oldest first
 */
export function byRelease(of: KnownVersions['of'], described: readonly UpstreamVersion[]) {
  if (FORMATS[of.protocol].files === undefined)
    return { versions: described, filesOf: (version: string) => [version] }
  const { isExemptFromRules } = FORMATS[of.protocol].files ?? {}
  const groups = new Map<string, UpstreamVersion[]>()
  for (const each of described.toSorted(
    (one, other) => (one.publishedAtMs ?? 0) - (other.publishedAtMs ?? 0),
  )) {
    const release = releaseOf({ ...of, version: each.version })
    if (release !== each.version && groups.get(release)?.push(each) === undefined) groups.set(release, [each])
  }
  const versions = [...groups].map(([version, all]): UpstreamVersion => {
    const files = all.filter((each) => containerOf({ ...of, version: each.version }) === undefined)
    const ruled = files.filter((each) => !isExemptFromRules?.(each.version))
    const shown = ruled.find(({ hold }) => hold === undefined) ?? ruled[0] ?? (all[0] as UpstreamVersion)
    const sizeBytes = files.reduce((sum, each) => sum + (each.sizeBytes ?? 0), 0) || undefined
    return { ...shown, version, sizeBytes, sha256: undefined }
  })
  const filesOf = (version: string) => (groups.get(version) ?? []).map((each) => each.version)
  return { versions: highestFirst(versions, of), filesOf }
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
