import { hash } from 'node:crypto'
import { hasReason } from '../../model/error.js'
import { newRequestId } from '../../model/request-id.js'
import { LATEST_TAG } from '../../model/tag-name.js'
import {
  type DescriptionQuery,
  latestOf,
  type UpstreamDescription,
} from '../../model/upstream-description.js'
import { containerOf, EVICTED, releaseIdentity, releaseOf } from '../../model/upstream-package.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import { looksUpFiles, UPSTREAM_ADAPTERS } from '../../upstream/upstream-adapters.js'
import type { ReachedUpstream } from '../../upstream/upstream-client.js'
import type { OfferedVersion } from '../../upstream/upstream-document.js'
import type { UpstreamResponse } from '../../upstream/upstream-documents.js'
import { UpstreamFailure } from '../../upstream/upstream-failure.js'
import { type Verdict, verdictOn } from '../../upstream/upstream-rules.js'
import { byRelease, describeVersions } from './described-versions.js'
import {
  isQuarantined,
  type LookupContext,
  PackageLookup,
  type PackageSettings,
  staleBecause,
  supplyOf,
  type UpstreamPackageId,
  versionsOf,
} from './package-lookup.js'
import { packageMissing, packageQuarantined, versionMissing } from './upstream-refusals.js'
import { routeOfFile } from './upstream-route.js'

/** Versions of one package whose times are asked for one by one. */
const AGES_ASKED_MAX = 20

/** Of a compressed document. */
const PARSED_BYTES_MAX = 256 * 1024

/** What this registry tells about a package of an upstream. */
export interface FoundUpstreamPackage {
  /** Changes with everything else here. */
  readonly revision: string
  /** Compressed with gzip. Absent if the upstream did not answer. */
  readonly document?: Uint8Array | undefined
  readonly hidden: readonly { readonly version: string; readonly rule: string }[]
  /** Versions that are cached here and are not in the document. */
  readonly kept: readonly StoredVersion[]
  /** Versions that the upstream has withdrawn, and that are cached here for lock files. */
  readonly withdrawn: readonly string[]
  /** Those of them that no rule holds back or allows. Formats that know yanks list them so. */
  readonly yanked: readonly StoredVersion[]
  /** Such as `archived` (PEP 792). */
  readonly status?: string | undefined
  /** Set if the upstream failed. Then the document is its last one. Without a document, versions may be missing. */
  readonly failure?: string | undefined
}

/** Lists the versions of other registries' packages, as far as the rules allow them. */
export class UpstreamPackages {
  readonly #lookup: PackageLookup

  constructor(private readonly context: LookupContext) {
    this.#lookup = new PackageLookup(context)
  }

  /** @throws PACKAGE_NOT_FOUND, UPSTREAM_REFUSED if it is quarantined; UPSTREAM_FAILED, INDEX_NOT_REACHED */
  async find(of: UpstreamPackageId, minIndex = 0): Promise<FoundUpstreamPackage> {
    const { settings: asked, kept: stored } = await this.#lookup.look(
      of,
      (view) => view.upstreams.versions(of),
      minIndex,
    )
    const isTakenDown = ({ version }: { readonly version: string }) =>
      asked.takenDown.length > 0 && asked.takenDown.includes(releaseIdentity({ ...of, version }))
    const isListed = ({ version }: { readonly version: string }) =>
      containerOf({ ...of, version }) === undefined
    const known = stored.filter((each) => !isTakenDown(each))
    const [kept, evicted] = [known.filter((each) => !each.evicted), known.filter((each) => each.evicted)]
    const { settings: current, outcome } = await this.#askWithNews(asked, of, kept)
    const offered = await this.#withAges(current, of, versionsOf(outcome), stored)
    const settings = await this.#lookup.withSpellings(current, of, [...known, ...offered.values()])
    const judge = (version: Parameters<typeof verdictOn>[2]) =>
      verdictOn(settings.rules, of, version, this.context.clock.wallMs(), settings.malware)
    const isFree = (each: OfferedVersion) => {
      const { refusedBy, malware } = judge(each)
      return refusedBy === undefined && malware === undefined
    }
    if (isQuarantined(settings) && ![...kept, ...offered.values()].some(isFree)) throw packageQuarantined(of)
    const isYanked = (each: StoredVersion) => isListed(each) && isFree(each) && !judge(each).isAllowed
    if (outcome.kind === 'away') {
      const yanked = kept.filter((each) => each.withdrawn && isYanked(each))
      const shown = kept.filter((each) => isListed(each) && isShown(each, judge(each)))
      if (!hasAny(of, shown, yanked) || !mayListCached(of, outcome.error)) throw outcome.error
      const withdrawn = kept.filter((each) => each.withdrawn).map(({ version }) => version)
      const failure = outcome.error instanceof UpstreamFailure ? outcome.error.message : undefined
      // Cargo needs the line of a locked version, also if it has the archive itself. It sees a hidden one as yanked.
      const hidden = evicted.map(({ version }) => ({ version, rule: EVICTED }))
      return withRevision({ hidden, kept: [...shown, ...evicted], withdrawn, yanked, failure })
    }
    const failure = staleBecause(outcome)?.message
    const isComplete = isCertain(outcome) && !looksUpFiles(of.protocol)
    if (isComplete) this.#noteWithdrawn(kept, offered)
    const isGone = (each: StoredVersion) => !offered.has(each.version) && (isComplete || each.withdrawn)
    const shown = known.filter((each) => {
      const now = offered.get(each.version)
      // A version never changes, so the first content counts, also if the upstream has published another one since.
      if (looksUpFiles(of.protocol))
        return failure !== undefined && !each.evicted && isShown(each, judge(each))
      if (now !== undefined) return now.hash !== UPSTREAM_ADAPTERS[of.protocol].hashIn(each.manifest)
      if (each.evicted) return false
      // Another node may have fetched a version that is newer than a stale document.
      return failure === undefined ? judge(each).isAllowed : isShown(each, judge(each))
    })
    const yanked = kept.filter((each) => isGone(each) && isYanked(each))
    if (outcome.kind === 'absent' && !hasAny(of, shown, yanked)) throw packageMissing(of, settings.route)
    const withdrawn = kept.filter(isGone).map(({ version }) => version)
    const hasLicenseRule = settings.rules.some(({ demand }) => demand.kind === 'licenses')
    const licenseOf = knownLicenses(of, hasLicenseRule ? known : [])
    const unavailable = new Set(failure === undefined ? [] : evicted.map(({ version }) => version))
    // Each install asks, and a package may have ten thousand files.
    const mayHide =
      settings.rules.length + settings.malware.length + asked.takenDown.length + unavailable.size > 0
    const hidden = (mayHide ? [...offered.values()] : []).filter(isListed).flatMap((each) => {
      const found = licenseOf(each.version)
      const licensed = { ...each, license: each.license ?? found?.license }
      const { refusedBy, malware } = this.#lookup.evaluateOffer(settings, of, licensed, found !== undefined)
      const rule = isTakenDown(each)
        ? 'takedown'
        : (malware?.id ?? refusedBy?.rule ?? (unavailable.has(each.version) ? EVICTED : undefined))
      return rule === undefined ? [] : [{ version: each.version, rule }]
    })
    const document = outcome.kind === 'document' ? outcome.document : undefined
    return withRevision({ document, hidden, kept: shown, withdrawn, yanked, failure, status: outcome.status })
  }

  /** Fetches no archive. @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, PURGED, INDEX_NOT_REACHED */
  async describe(of: UpstreamPackageId, query: DescriptionQuery): Promise<UpstreamDescription> {
    const documents = this.context.upstreamDocuments
    const { minIndex = 0 } = query
    const lookup = this.#lookup
    const { settings: stored, kept } = await lookup.look(of, (view) => view.upstreams.versions(of), minIndex)
    const { settings: asked, outcome } = query.mayAsk
      ? await lookup.ask(stored, of, { hasFallback: true, isForPage: true })
      : { settings: stored, outcome: lookup.peek(stored.route, of) }
    const upstream = outcome?.supplies[0]?.upstream ?? routeOfFile(asked.route, kept[0]?.source).upstreams[0]
    const listed = outcome === undefined ? new Map<string, OfferedVersion>() : versionsOf(outcome)
    const offered = await this.#withAges(asked, of, listed, kept, query.mayAsk)
    const settings = await lookup.withSpellings(asked, of, [...kept, ...offered.values()])
    // An answer that was only remembered may be older than a cached version.
    const isFresh = query.mayAsk && outcome !== undefined && isCertain(outcome) && !looksUpFiles(of.protocol)
    const described = describeVersions({ ...settings, of, kept, offered, isFresh }, (version, isKept, atMs) =>
      lookup.evaluateOffer(settings, of, version, isKept, atMs),
    )
    const { versions, filesOf } = byRelease(of, described)
    if (versions.length === 0 && (upstream === undefined || outcome?.kind === 'absent'))
      throw isQuarantined(settings) ? packageQuarantined(of) : packageMissing(of)
    const error = outcome?.kind === 'away' ? outcome.error : outcome && staleBecause(outcome)
    const failure = upstream && (error as Error | undefined)?.message
    const found = { upstream: upstream?.upstream, failure, isComplete: offered.size > 0, versions }
    const version = query.version === LATEST_TAG ? latestOf(versions)?.version : query.version
    if (version === undefined) return found
    // It refuses a version that was taken down.
    await lookup.look({ ...of, version }, async () => {}, minIndex)
    const files = filesOf(version)
    const [first = version] = files
    // The file that says most.
    const [cached] = kept
      .filter((each) => files.includes(each.version))
      .sort((one, other) => other.manifest.length - one.manifest.length)
    const manifest =
      cached?.manifest ??
      (upstream && outcome?.kind === 'document' && mayParse(outcome.document, query)
        ? await documents.manifestIn(upstream, outcome.document, first)
        : undefined)
    if (manifest !== undefined) return { ...found, shown: { version, manifest } }
    if (found.isComplete && !offered.has(first)) throw versionMissing({ ...of, version })
    return found
  }

  /** Returns the upstream that supplies a version. @throws as {@link find} */
  async supplierOf(of: UpstreamPackageId, version: string): Promise<ReachedUpstream | undefined> {
    const { settings } = await this.#lookup.look(of, async () => {}, 0)
    const { outcome } = await this.#lookup.ask(settings, of)
    if (outcome.kind === 'away') throw outcome.error
    if (outcome.kind === 'absent') throw packageMissing(of, settings.route)
    return supplyOf(outcome, version)?.upstream
  }

  /**
   * If a document has no times and a rule needs them, asks for those of the versions that were added last, back to the first that is old
   * enough. The others count as old here. Each download is checked by its own time.
   */
  async #withAges(
    settings: PackageSettings,
    of: UpstreamPackageId,
    offered: ReadonlyMap<string, OfferedVersion>,
    stored: readonly StoredVersion[],
    mayAsk = true,
  ): Promise<ReadonlyMap<string, OfferedVersion>> {
    const ageRules = settings.rules.filter(({ demand }) => demand.kind === 'minimumAge')
    if (ageRules.length === 0 || !looksUpFiles(of.protocol)) return offered
    const { datingFileOf } = UPSTREAM_ADAPTERS[of.protocol]
    const nowMs = this.context.clock.wallMs()
    const storedTimes = new Map(stored.map(({ version, publishedAtMs }) => [version, publishedAtMs]))
    const firstSeenAtMs = (version: string) => storedTimes.get(datingFileOf?.(version) ?? '')
    const askForTime = async (file: string) => {
      const { outcome } = await this.#lookup.ask(settings, { ...of, version: file }, { hasFallback: true })
      return versionsOf(outcome).get(file)?.publishedAtMs
    }

    const isFile = (version: string) => releaseOf({ ...of, version }) !== version
    const newest = mayAsk ? [...offered.keys()].filter(isFile).slice(-AGES_ASKED_MAX) : []
    const times = new Map<string, number>()
    // An upstream that names no times makes each version new that this registry has not seen.
    let othersAtMs = datingFileOf === undefined ? 0 : nowMs
    for (const version of newest.toReversed()) {
      const seenAtMs = firstSeenAtMs(version)
      const publishedAtMs = seenAtMs ?? (await askForTime(datingFileOf?.(version) ?? version))
      if (publishedAtMs === undefined) break
      times.set(version, publishedAtMs)
      if (verdictOn(ageRules, of, { version, publishedAtMs }, nowMs).refusedBy !== undefined) continue
      if (seenAtMs === undefined) othersAtMs = 0
      break
    }
    const timeOf = (version: string) => times.get(version) ?? firstSeenAtMs(version) ?? othersAtMs
    return new Map(
      [...offered.keys()].map((version) => [version, { version, publishedAtMs: timeOf(version) }]),
    )
  }

  /** Asks again if what is cached does not fit what other nodes have cached or noted since. */
  async #askWithNews(
    settings: PackageSettings,
    of: UpstreamPackageId,
    kept: readonly StoredVersion[],
  ): ReturnType<PackageLookup['ask']> {
    const asked = await this.#lookup.ask(settings, of, { hasFallback: kept.length > 0 })
    if (looksUpFiles(of.protocol)) return asked
    if (!isCertain(asked.outcome) || changedSince(kept, versionsOf(asked.outcome)).length === 0) return asked
    return this.#lookup.ask(asked.settings, of, { isNew: true })
  }

  /** Notes on all nodes which cached versions the upstream no longer has, so that they also know while it is down. */
  #noteWithdrawn(kept: readonly StoredVersion[], offered: ReadonlyMap<string, unknown>): void {
    const withdrawn = changedSince(kept, offered).map(({ protocol, name, version }) => ({
      protocol,
      name,
      version,
      withdrawn: !offered.has(version),
    }))
    if (withdrawn.length === 0) return
    const { state, random, logger } = this.context
    state
      .propose({ type: 'upstream', requestId: newRequestId(random), withdrawn })
      .catch((error: unknown) =>
        logger.warn({ error: String(error) }, 'could not note which versions an upstream withdrew'),
      )
  }
}

/** Installs wait for the thread that parses a document. So a crawler gets only the latest of the uncached versions in a large one. */
function mayParse(document: Uint8Array, { mayAsk, version }: DescriptionQuery): boolean {
  return mayAsk || version === LATEST_TAG || document.length <= PARSED_BYTES_MAX
}

/** Returns a look-up for what cached archives say about licenses. A file that is not cached counts as the others of its version. */
function knownLicenses(of: UpstreamPackageId, known: readonly StoredVersion[]) {
  const found = new Map<string, StoredVersion>()
  for (const each of known) {
    const release = releaseOf(each)
    if (found.get(release)?.license === undefined) found.set(release, each)
    found.set(each.version, each)
  }
  return (version: string) =>
    found.size === 0 ? undefined : (found.get(version) ?? found.get(releaseOf({ ...of, version })))
}

/** Whether a version that the answer lacks is known to be withdrawn. */
function isCertain(outcome: UpstreamResponse): boolean {
  if (outcome.kind === 'absent') return outcome.isDoubtful !== true
  return outcome.kind === 'document' && outcome.staleBecause === undefined
}

/** Whether a list without a document has a version. npm knows no yanks, and its lock files need no list. */
function hasAny(
  { protocol }: UpstreamPackageId,
  shown: readonly StoredVersion[],
  yanked: readonly StoredVersion[],
): boolean {
  return shown.length > 0 || (yanked.length > 0 && UPSTREAM_ADAPTERS[protocol].listsYanked)
}

/** Whether the cached versions may be listed in place of a document. */
function mayListCached({ protocol }: UpstreamPackageId, error: unknown): boolean {
  // No upstream is for the name any more.
  if (hasReason(error, 'PACKAGE_NOT_FOUND')) return true
  return error instanceof UpstreamFailure && UPSTREAM_ADAPTERS[protocol].listsCachedAfter(error.kind)
}

/** The kept versions that the upstream has withdrawn, or offers again, since that was noted last. */
function changedSince(
  kept: readonly StoredVersion[],
  offered: ReadonlyMap<string, unknown>,
): readonly StoredVersion[] {
  return kept.filter((each) => each.withdrawn === offered.has(each.version))
}

/** Without its upstream, a version can be chosen unless it was withdrawn. */
function isShown({ withdrawn }: StoredVersion, { refusedBy, malware, isAllowed }: Verdict): boolean {
  return isAllowed || (refusedBy === undefined && malware === undefined && !withdrawn)
}

/** Digests of documents, which stay in memory for a while. */
const digests = new WeakMap<Uint8Array, string>()

function withRevision(found: Omit<FoundUpstreamPackage, 'revision'>): FoundUpstreamPackage {
  const { document, hidden, kept, withdrawn, yanked, failure, status } = found
  const digest = document && (digests.get(document) ?? hash('sha256', document, 'base64url'))
  if (document !== undefined && digest !== undefined) digests.set(document, digest)
  const lists = [hidden, kept, yanked].map((list) => list.map(({ version }) => version))
  const parts = [digest, ...lists, withdrawn, status, failure === undefined]
  return { ...found, revision: hash('sha256', JSON.stringify(parts), 'base64url').slice(0, 27) }
}
