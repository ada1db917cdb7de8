import { displayName } from '../../access/display-name.js'
import { affects, ECOSYSTEM_RULES, type Ecosystem, type PackageAdvisory } from '../../model/advisory.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import { FORMATS, PACKAGE_MANAGERS, type PackageManager } from '../../model/format.js'
import { formatDigest, OCI_PREFIX, repositoryName } from '../../model/image-name.js'
import type { AffectedPage, AffectedVersion } from '../../model/inventory.js'
import { LIMITS } from '../../model/limit.js'
import { type PackageRef, parsePackageRef } from '../../model/package-id.js'
import type { Component } from '../../model/package-url.js'
import { quoted } from '../../model/quoted.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { releaseOf } from '../../model/upstream-package.js'
import type { AdvisedPackage } from '../../state/policy/advisories.js'
import type { StateView } from '../../state/state-view.js'
import { dayOf, formatDay } from '../../state/statistics/download-days.js'
import { Names } from '../access/names.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { findManifest } from '../image/find-image.js'
import { manifestRefusal } from '../image/refused-image.js'
import { LongWork } from '../long-work.js'
import { openView } from '../read-view.js'
import { type AffectedQuery, isNamedPackage, readAffectedQuery } from './affected-query.js'
import { append } from './attachments.js'
import { componentsIn, type NameFilter, nameFilterOf } from './component-lists.js'
import { downloadersOf } from './downloaders.js'
import { acceptancesFor, type Finding, findingOf, withoutCopies } from './findings.js'
import { ImageChecks, isScanned } from './image-checks.js'
import { isNamedBy, sbomsThatCount, vulnerabilityOf } from './image-reports.js'
import type { KnownImage } from './inventory.js'

/** Of one answer: its versions, the matches of each, and the downloaders of all. */
export const AFFECTED_LIMITS = { versionsMax: 500, matchesMax: 8, downloadersMax: 2_000 } as const

type Match = Pick<Finding, 'component'> & Partial<Finding>

/** A version or an image that is, or contains, what was asked for. */
export interface Hit extends Pick<AffectedVersion, 'package' | 'version' | 'tags' | 'source'> {
  /** Absent for what comes from an upstream. */
  readonly ref: PackageRef | undefined
  readonly matches: readonly Match[]
  /** Its files, or its manifest. */
  digests(): readonly Digest[]
}

export interface Hits {
  readonly hits: readonly Hit[]
  readonly unscannedImages: number
  readonly pendingRepositories: number
}

export interface AffectedQuestion extends ReadDemand {
  readonly query: string
  /** The number of versions on earlier pages. */
  readonly offset: number
  readonly withDownloaders: boolean
}

/** @throws INVALID_ARGUMENT, INVALID_NAME, ADVISORIES_MISSING, DEADLINE */
export async function findAffected(
  context: RegistryContext,
  question: AffectedQuestion,
  options: CallOptions = {},
): Promise<AffectedPage> {
  await using view = await openView(context, question, options)
  const work = new LongWork(context.clock, 'the search for affected versions', LIMITS.advisoriesMs, options)
  const query = await readAffectedQuery(view, question.query)
  const { hits: found, ...rest } = await findHits(context, view, query, work)
  const isAbsentImage = query.kind === 'image' && found.length === 0 && rest.pendingRepositories === 0
  const hits = isAbsentImage ? [absentImageHit(query, question)] : found
  const nowMs = Math.max(view.logTimeMs, context.clock.wallMs())
  const { history } = view.downloads
  const showsHistory = question.withDownloaders && history.isOn
  const names = new Names(view)
  const affected: AffectedVersion[] = []
  let downloaderCount = 0
  for (const { ref, matches, digests, ...hit } of hits.slice(
    question.offset,
    question.offset + AFFECTED_LIMITS.versionsMax,
  )) {
    if (downloaderCount >= AFFECTED_LIMITS.downloadersMax) break
    const acceptanceOf = acceptancesFor(view, ref, nowMs)
    const all = showsHistory ? await downloadersOf(view, digests(), dayOf(nowMs), work) : []
    const downloaders = all.slice(0, LIMITS.pageEntriesMax)
    downloaderCount += downloaders.length
    affected.push({
      ...hit,
      matches: matches
        .slice(0, AFFECTED_LIMITS.matchesMax)
        .map((match) => vulnerabilityOf(match, acceptanceOf, names)),
      downloaders,
      moreDownloaders: all.length - downloaders.length,
    })
  }
  const historySince = showsHistory ? formatDay(history.completeSinceDay(dayOf(nowMs))) : ''
  return { ...rest, index: view.appliedIndex, affected, total: hits.length, historySince }
}

/** The history outlives an image, so an admin can ask by its digest who has pulled one that was deleted or taken down. @throws VERSION_NOT_FOUND */
function absentImageHit(
  { ref, reference }: AffectedQuery & { kind: 'image' },
  question: AffectedQuestion,
): Hit {
  if (question.withDownloaders && reference !== undefined && 'digest' in reference)
    return imageHit({ repository: repositoryName(ref), ref, digest: reference.digest, tags: [] }, [])
  throw new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'query',
    message: `the registry has no image ${quoted(question.query)}`,
    help: 'check the name. For one that was deleted or taken down, ask with --who for oci:NAME@sha256:DIGEST',
  })
}

/** Returns the versions of packages first, and then the images. @throws DEADLINE */
export async function findHits(
  context: Pick<RegistryContext, 'inventory' | 'blobs' | 'clock'>,
  view: StateView,
  query: AffectedQuery,
  work: LongWork,
): Promise<Hits> {
  const checks = new ImageChecks(context, view, work)
  if (query.kind === 'image') {
    const { ref, reference } = query
    const { images, pending } = await context.inventory.all(view, (name) => name === repositoryName(ref))
    const named = images.filter(
      (image) => image.repository === repositoryName(ref) && isNamedBy(image, reference),
    )
    // Charts and other artifacts are not in the inventory.
    const other =
      reference && named.length === 0 ? unlessRefused(() => findManifest(view, ref, reference)) : undefined
    const tags = other && view.images.in(ref).tagsOf(other, 1)
    const all = other && tags ? [{ repository: repositoryName(ref), ref, digest: other.digest, tags }] : named
    return { hits: all.map((image) => imageHit(image, [])), unscannedImages: 0, pendingRepositories: pending }
  }
  const matcher = query.kind === 'advisory' ? advisoryMatcher(query.packages) : packageMatcher(query)
  const hits: Hit[] = []
  for (const each of matcher.packages) hits.push(...(await versionHits(view, each, matcher, work)))
  const { images, pending } = await context.inventory.all(view)
  let unscannedImages = 0
  for (const image of images) {
    await work.step()
    const sboms = sbomsThatCount(checks, image)
    if (!isScanned(sboms)) unscannedImages++
    const matches = await matchesIn(componentsIn(sboms, matcher.filter), matcher, work)
    if (matches.length > 0 && isStillHere(view, image)) hits.push(imageHit(image, matches))
  }
  return { hits, unscannedImages, pendingRepositories: pending }
}

interface NamedPackage {
  readonly format: PackageManager
  readonly name: string
}

interface Matcher {
  /** The packages of this registry's formats that may match. */
  readonly packages: readonly NamedPackage[]
  /** A question looks at millions of components, so their names decide first. */
  readonly filter: NameFilter
  match(component: Component): readonly Match[]
}

function advisoryMatcher(advised: readonly AdvisedPackage[]): Matcher {
  const byName = new Map<string, AdvisedPackage[]>()
  for (const each of advised) append(byName, each.name, each)
  const formatOf = (ecosystem: Ecosystem) =>
    PACKAGE_MANAGERS.filter((id) => FORMATS[id].osvEcosystem === ecosystem)
  const packages = advised.flatMap(({ ecosystem, name }) =>
    formatOf(ecosystem).map((format) => ({ format, name })),
  )
  const known = new Map<Component, readonly Match[]>()
  const match = (component: Component): readonly Match[] => {
    const { advised: of } = component
    if (of === undefined) return []
    const isAffected = ({ ecosystem, advisory }: AdvisedPackage) =>
      ecosystem === of.ecosystem && affects(advisory, of.version, ecosystem)
    const all: PackageAdvisory[] = (byName.get(of.name) ?? [])
      .filter(isAffected)
      .map(({ advisory }) => advisory)
    return withoutCopies(all, of.ecosystem).map((advisory) => findingOf(component, of, advisory))
  }
  return {
    packages: [...new Map(packages.map((each) => [`${each.format}:${each.name}`, each])).values()],
    filter: nameFilterOf(byName.keys()),
    match(component) {
      const found = known.get(component) ?? match(component)
      known.set(component, found)
      return found
    },
  }
}

function packageMatcher(query: AffectedQuery & { kind: 'package' }): Matcher {
  return {
    packages: query.packages,
    filter: nameFilterOf([query.name, ...query.packages.map(({ name }) => name)]),
    match: (component) => (isNamedPackage(query, component) ? [{ component }] : []),
  }
}

async function matchesIn(
  components: Iterable<Component>,
  matcher: Matcher,
  work: LongWork,
): Promise<Match[]> {
  const found = new Map<string, Match>()
  await work.forEach(components, (component) => {
    for (const match of matcher.match(component))
      found.set(`${match.advisory?.id} ${component.type} ${component.name} ${component.version}`, match)
  })
  return [...found.values()]
}

/** The versions of one package that are hosted here, and those that came from an upstream. */
async function versionHits(
  view: StateView,
  { format, name }: NamedPackage,
  matcher: Matcher,
  work: LongWork,
): Promise<Hit[]> {
  const { qualifiedName, osvEcosystem: ecosystem } = FORMATS[format]
  if (!view.visibility.seesNamed(qualifiedName(name))) return []
  const matchesOf = (version: string) => {
    const advised = ecosystem && { ecosystem, name: ECOSYSTEM_RULES[ecosystem].storedName(name), version }
    return matcher.match({ type: format, name, version, advised })
  }
  const hits: Hit[] = []
  const named = unlessRefused(() => parsePackageRef(qualifiedName(name)))
  const record = named && view.package(named)
  // Names such as `a-b` and `a_b` share a record, and may be two packages elsewhere.
  const { canonicalName, nativeName } = FORMATS[format]
  if (record !== undefined && canonicalName(nativeName(record.ref)) === canonicalName(name))
    for (const { version } of record.versions) {
      await work.step()
      const { ref } = record
      const id = { ...ref, version }
      const digests = () =>
        [view.version(id)?.content ?? [], view.storedFiles(id)].flat().map(({ sha256 }) => sha256)
      hits.push({
        package: displayName(ref),
        version,
        tags: [],
        source: 'hosted',
        ref,
        matches: matchesOf(version),
        digests,
      })
    }
  const releases = new Map<string, { readonly sha256: Digest; readonly evicted?: true | undefined }[]>()
  for (const file of await view.upstreams.versions({ protocol: format, name })) {
    await work.step()
    // Tools fetch such a file also for versions that they do not install.
    if (!FORMATS[format].files?.isExemptFromRules?.(file.version)) append(releases, releaseOf(file), file)
  }
  for (const [version, files] of releases) {
    const source = files.every(({ evicted }) => evicted) ? 'evicted' : 'cached'
    const digests = () => files.map(({ sha256 }) => sha256)
    hits.push({
      package: `${format}:${name}`,
      version,
      tags: [],
      source,
      ref: undefined,
      matches: matchesOf(version),
      digests,
    })
  }
  return hits.filter(({ matches }) => matches.length > 0)
}

/** The takedown of a layer, or the theft of a key, does not change the repository. So the inventory may still have such an image. */
function isStillHere(view: StateView, { ref, digest }: KnownImage): boolean {
  if (ref === undefined) return true
  const manifest = view.images.in(ref).manifest(digest)
  return manifest !== undefined && manifestRefusal(view, ref, manifest) === undefined
}

function imageHit(
  { repository, ref, digest, tags }: Omit<KnownImage, 'sboms' | 'indexes'>,
  matches: readonly Match[],
): Hit {
  const source = ref === undefined ? 'cached' : 'hosted'
  return {
    package: OCI_PREFIX + repository,
    version: formatDigest(digest),
    tags,
    source,
    ref,
    matches,
    digests: () => [digest],
  }
}
