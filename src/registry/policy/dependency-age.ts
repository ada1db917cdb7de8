import { isUpstreamPackageName } from '../../access/upstream/upstream-names.js'
import { counted } from '../../model/count.js'
import { fileFormatNamed } from '../../model/format.js'
import { quoted } from '../../model/quoted.js'
import { parseRequirement, requirementMatcher } from '../../model/requirement.js'
import { releaseOf } from '../../model/upstream-package.js'
import { splitVersion, type Version } from '../../model/version.js'
import type { StateView } from '../../state/state-view.js'
import { findInGroup, type GroupQuestion } from '../../upstream/group-documents.js'
import type { RegistryContext } from '../context.js'
import { mayAskFor } from '../upstream/private-names.js'
import { ownPackageNamed, unhidingFor } from '../upstream/upstream-names.js'
import { routeIn, sourcesIn } from '../upstream/upstream-route.js'
import type { WantedPackage } from '../upstream/wanted-packages.js'

const DAY_MS = 86_400_000
/** Packages that upstream registries are asked about at once. */
const QUESTIONS_MAX = 16

/** An upstream may list texts that are no versions. They meet no requirement. */
function matcherOf({ protocol, requirement = '*' }: WantedPackage): (version: string) => boolean {
  const format = fileFormatNamed(protocol)
  if (format !== undefined) return format.ranges.parse(requirement) ?? (() => false)
  const fits = requirementMatcher(parseRequirement(requirement))
  return (version) => splitVersion(version) !== undefined && fits(version as Version)
}

/** A package that only an upstream registry can have. */
export interface UpstreamQuestion {
  readonly wanted: WantedPackage
  readonly question: GroupQuestion
}

export interface AgeFindings {
  /** One text for each dependency that is too young, such as `@acme/kit ^1.2.0: no version …`. */
  readonly young: readonly string[]
  readonly questions: readonly UpstreamQuestion[]
}

/** Looks for a version of each package that is old enough, in this registry and among what it keeps of others. */
export async function findYoung(
  view: StateView,
  all: readonly WantedPackage[],
  days: number,
  nowMs: number,
): Promise<AgeFindings> {
  const young: string[] = []
  const questions: UpstreamQuestion[] = []
  const { upstreams } = view.upstreams.settings
  for (const wanted of all) {
    if (wanted.requirement === undefined) {
      young.push(`${quoted(wanted.name)} comes from an address, and nobody knows its age`)
      continue
    }
    const own = ownPackageNamed(view, wanted)
    if (own !== undefined) {
      const offered = own.versions.filter(({ yanked, unpublished }) => !yanked && !unpublished)
      if (hasOldEnough(offered, wanted, days, nowMs)) continue
    }
    if (own !== undefined && unhidingFor(view, wanted) !== 'merged') {
      young.push(tooYoung(wanted, days))
      continue
    }
    if (!isUpstreamPackageName(wanted.protocol, wanted.name) || !mayAskFor(view, wanted)) {
      young.push(notHere(wanted))
      continue
    }
    const kept = await view.upstreams.versions(wanted)
    const offered = released(
      wanted,
      kept.filter(({ withdrawn }) => !withdrawn),
    )
    if (hasOldEnough(offered, wanted, days, nowMs)) continue
    const route = routeIn(view, wanted, upstreams)
    const question = { name: wanted.name, route, sources: await sourcesIn(view, wanted, route) }
    if (route.upstreams.length > 0) questions.push({ wanted, question })
    else young.push(notHere(wanted))
  }
  return { young, questions }
}

/** Asks upstream registries for the rest. @throws UPSTREAM_FAILED if one does not answer */
export async function askForAges(
  { upstreamDocuments }: Pick<RegistryContext, 'upstreamDocuments'>,
  questions: readonly UpstreamQuestion[],
  days: number,
  nowMs: number,
): Promise<readonly string[]> {
  const young: string[] = []
  const ask = async ({ wanted, question }: UpstreamQuestion) => {
    const heard = await findInGroup(upstreamDocuments, question)
    if (heard.kind === 'away') throw heard.error
    const offered = heard.kind === 'document' ? released(wanted, heard.versions) : []
    if (!hasOldEnough(offered, wanted, days, nowMs)) young.push(tooYoung(wanted, days))
  }
  for (let at = 0; at < questions.length; at += QUESTIONS_MAX)
    await Promise.all(questions.slice(at, at + QUESTIONS_MAX).map(ask))
  return young
}

/** A version whose time nobody knows may be from today. */
function hasOldEnough(
  offered: readonly { readonly version: string; readonly publishedAtMs?: number | undefined }[],
  wanted: WantedPackage,
  days: number,
  nowMs: number,
): boolean {
  const fits = matcherOf(wanted)
  return offered.some(
    ({ version, publishedAtMs = nowMs }) => nowMs - publishedAtMs >= days * DAY_MS && fits(version),
  )
}

/** An upstream may list files in place of versions. */
function released<T extends { readonly version: string }>(of: WantedPackage, offered: readonly T[]): T[] {
  return offered.map((each) => ({ ...each, version: releaseOf({ ...of, version: each.version }) }))
}

export function notHere({ name }: WantedPackage): string {
  return `${quoted(name)} is not in this registry, so nobody knows its age`
}

function tooYoung({ name, requirement }: WantedPackage, days: number): string {
  return `no version of ${quoted(name)} that fits ${requirement} is ${counted(days, 'day')} old`
}
