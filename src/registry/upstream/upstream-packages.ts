import { hash } from 'node:crypto'
import { covers, isReserved, isUpstreamPackageName, upstreamFor } from '../../access/upstream-names.js'
import { FORMATS } from '../../format/format.js'
import type { PackageAdvisory } from '../../model/advisory.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { newRequestId } from '../../model/request-id.js'
import { LATEST_TAG } from '../../model/tag-name.js'
import {
  type DescriptionQuery,
  latestOf,
  type UpstreamDescription,
} from '../../model/upstream-description.js'
import {
  type CachedVersion,
  containerOf,
  EVICTED,
  releaseIdentity,
  releaseOf,
  type UpstreamVersionId,
} from '../../model/upstream-package.js'
import type { StateView } from '../../state/state-view.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import type { UpstreamSettings } from '../../state/upstream/upstream-settings.js'
import type { OfferedVersion } from '../../upstream/npm-document.js'
import { UPSTREAM_ADAPTERS } from '../../upstream/upstream-adapter.js'
import type { FindOptions, UpstreamResponse } from '../../upstream/upstream-documents.js'
import { UpstreamFailure } from '../../upstream/upstream-failure.js'
import { isMalware, type Verdict, verdictOn } from '../../upstream/upstream-rules.js'
import type { RegistryContext } from '../context.js'
import { CACHED_CONTENTS, storedFileOf } from './cached-contents.js'
import { byRelease, describeVersions } from './described-versions.js'
import { UpstreamFetches } from './upstream-fetches.js'
import { ownPackageNamed } from './upstream-names.js'
import {
  nameIsOwn,
  nameIsReserved,
  noticeOf,
  packageMissing,
  refuseIfBlocked,
  versionMissing,
} from './upstream-refusals.js'

export type UpstreamContext = Pick<
  RegistryContext,
  | 'state'
  | 'blobs'
  | 'upstreamClient'
  | 'upstreamDocuments'
  | 'upstreamUses'
  | 'clock'
  | 'random'
  | 'logger'
  | 'isMirror'
>

/** Of a compressed document. */
const PARSED_BYTES_MAX = 256 * 1024

type UpstreamPackageId = Omit<UpstreamVersionId, 'version'>

/** What decides about the versions of one package. */
interface PackageSettings extends UpstreamSettings {
  readonly malware: readonly PackageAdvisory[]
  /** Each is a `releaseIdentity`. */
  readonly takenDown: readonly string[]
}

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
  /** Set if the upstream failed. Then the document is its last one. Without a document, versions may be missing. */
  readonly failure?: string | undefined
}

/** A version whose archive is here. */
export interface FetchedVersion extends Pick<CachedVersion, 'sha256' | 'sizeBytes'> {
  readonly notice?: string | undefined
  /** Set if it is small and was just fetched. It is stored a moment later. */
  readonly archive?: Uint8Array | undefined
}

/** Packages of other registries, as far as the rules allow them. What is cached can be installed with the upstream gone. */
export class UpstreamPackages {
  readonly #fetches: UpstreamFetches

  constructor(private readonly context: UpstreamContext) {
    this.#fetches = new UpstreamFetches(context)
  }

  /** @throws PACKAGE_NOT_FOUND, UPSTREAM_FAILED, INDEX_NOT_REACHED */
  async find(of: UpstreamPackageId, minIndex = 0): Promise<FoundUpstreamPackage> {
    const { settings: asked, kept: stored } = await this.#look(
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
    const outcome = await this.#askWithNews(asked, of, kept)
    const offered = versionsOf(outcome)
    const settings = await this.#withSpellings(asked, of, [...known, ...offered.values()])
    const judge = (version: Parameters<typeof verdictOn>[2]) =>
      verdictOn(settings.rules, of, version, this.context.clock.wallMs(), settings.malware)
    if (outcome.kind === 'away') {
      const shown = kept.filter((each) => isListed(each) && isShown(each, judge(each)))
      if (shown.length === 0 || !mayListCached(of, outcome.error)) throw outcome.error
      const withdrawn = kept.filter((each) => each.withdrawn).map(({ version }) => version)
      const failure = outcome.error instanceof UpstreamFailure ? outcome.error.message : undefined
      // Cargo needs the line of a locked version, also if it has the archive itself. It sees a hidden one as yanked.
      const hidden = evicted.map(({ version }) => ({ version, rule: EVICTED }))
      return withRevision({ hidden, kept: [...shown, ...evicted], withdrawn, failure })
    }
    const failure = staleBecause(outcome)?.message
    if (isCertain(outcome)) this.#noteWithdrawn(kept, offered)
    const isGone = (each: StoredVersion) =>
      !offered.has(each.version) && (isCertain(outcome) || each.withdrawn)
    const shown = known.filter((each) => {
      const now = offered.get(each.version)
      // A version never changes, so the first content counts, also if the upstream has published another one since.
      if (now !== undefined) return now.hash !== UPSTREAM_ADAPTERS[of.protocol].hashIn(each.manifest)
      if (each.evicted) return false
      // Another node may have fetched a version that is newer than a stale document.
      return failure === undefined ? judge(each).isAllowed : isShown(each, judge(each))
    })
    if (outcome.kind === 'absent' && shown.length === 0) throw packageMissing(of, settings)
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
      const { refusedBy, malware } = this.#evaluateOffer(settings, of, licensed, found !== undefined)
      const rule = isTakenDown(each)
        ? 'takedown'
        : (malware?.id ?? refusedBy?.rule ?? (unavailable.has(each.version) ? EVICTED : undefined))
      return rule === undefined ? [] : [{ version: each.version, rule }]
    })
    const document = outcome.kind === 'document' ? outcome.document : undefined
    return withRevision({ document, hidden, kept: shown, withdrawn, failure })
  }

  /** @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, UPSTREAM_REFUSED, UPSTREAM_FAILED, HASH_MISMATCH, NO_QUORUM, DISK_FULL, INDEX_NOT_REACHED */
  async fetch(id: UpstreamVersionId, minIndex = 0): Promise<FetchedVersion> {
    const container = containerOf(id)
    if (container === undefined) return this.#fetch(id, minIndex)
    // A metadata file that was announced must exist, also if the upstream is gone, has lost it or fails on it.
    const read = async (view: StateView) => [id, container].map((each) => view.upstreams.version(each))
    const [own, around] = (await this.#look(id, read, minIndex)).kept.map((each) => !each?.evicted && each)
    const copied = !own && around ? await this.#copyOut(container, minIndex, around.manifest) : undefined
    if (copied !== undefined) return copied
    return this.#fetch(id, minIndex).catch(async (error: unknown) => {
      const isLost = error instanceof UpstreamFailure && ['unusable', 'serverError'].includes(error.kind)
      return (isLost && (await this.#copyOut(container, minIndex))) || Promise.reject(error)
    })
  }

  /** Reads a metadata file out of its wheel, and stores no copy. */
  async #copyOut(
    id: UpstreamVersionId,
    minIndex: number,
    manifest?: string,
  ): Promise<FetchedVersion | undefined> {
    const file = storedFileOf(this.context.blobs, await this.#fetch(id, minIndex))
    const archive = await CACHED_CONTENTS[id.protocol].copyOut?.(id.version, file, manifest)
    return archive && { sha256: hash('sha256', archive) as Digest, sizeBytes: archive.length, archive }
  }

  async #fetch(id: UpstreamVersionId, minIndex: number): Promise<FetchedVersion> {
    const { settings, kept } = await this.#look(id, async (view) => view.upstreams.version(id), minIndex)
    if (kept !== undefined && !kept.evicted) {
      // A gateway names an index for each download, and asks again without one if the file was not found.
      const isLost = minIndex === 0 && (await this.context.blobs.isLost(kept.sha256))
      if (!isLost) return this.#use(settings, kept)
    }
    // No rule or takedown could tell the version of such a file.
    if (FORMATS[id.protocol].files !== undefined && releaseOf(id) === id.version) throw versionMissing(id)
    let outcome = await this.#ask(settings, id)
    // It may have been published after the answer that is remembered.
    if (outcome.kind !== 'away' && !versionsOf(outcome).has(id.version))
      outcome = await this.#ask(settings, id, { isNew: true })
    const offered = versionsOf(outcome).get(id.version)
    if (outcome.kind !== 'document' || offered === undefined) {
      const newest = await this.#newest(id)
      if (newest !== undefined && !newest.evicted) return this.#use(settings, newest)
      if (outcome.kind === 'away') throw outcome.error
      throw outcome.kind === 'absent'
        ? packageMissing(id, settings)
        : (staleBecause(outcome) ?? versionMissing(id))
    }
    const spelled = await this.#withSpellings(settings, id, [offered])
    refuseIfBlocked({ ...offered, ...id }, this.#evaluateOffer(spelled, id, offered, false))
    const upstream = upstreamFor(settings.upstreams, id.protocol, id.name)
    if (upstream === undefined) throw packageMissing(id)
    const { kept: fetched, archive } = await this.#fetches.fetch(
      upstream,
      id,
      outcome.document,
      offered,
      kept?.sha256,
    )
    return { ...(await this.#allowed(settings, { ...fetched, withdrawn: false })), archive }
  }

  /** Fetches no archive, and writes nothing. @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, PURGED, INDEX_NOT_REACHED */
  async describe(of: UpstreamPackageId, query: DescriptionQuery): Promise<UpstreamDescription> {
    const documents = this.context.upstreamDocuments
    const { minIndex = 0 } = query
    const { settings: asked, kept } = await this.#look(of, (view) => view.upstreams.versions(of), minIndex)
    const upstream = upstreamFor(asked.upstreams, of.protocol, of.name)
    const outcome = query.mayAsk
      ? await this.#ask(asked, of, { hasFallback: true, isForPage: true })
      : upstream && documents.peek(upstream, of.name)
    const offered = outcome === undefined ? new Map<string, OfferedVersion>() : versionsOf(outcome)
    const settings = await this.#withSpellings(asked, of, [...kept, ...offered.values()])
    // An answer that was only remembered may be older than a cached version.
    const isFresh = query.mayAsk && outcome !== undefined && isCertain(outcome)
    const described = describeVersions({ ...settings, of, kept, offered, isFresh }, (version, isKept, atMs) =>
      this.#evaluateOffer(settings, of, version, isKept, atMs),
    )
    const { versions, filesOf } = byRelease(of, described)
    if (versions.length === 0 && (upstream === undefined || outcome?.kind === 'absent'))
      throw packageMissing(of)
    const error = outcome?.kind === 'away' ? outcome.error : outcome && staleBecause(outcome)
    const failure = upstream && (error as Error | undefined)?.message
    const found = { upstream: upstream?.upstream, failure, isComplete: offered.size > 0, versions }
    const version = query.version === LATEST_TAG ? latestOf(versions)?.version : query.version
    if (version === undefined) return found
    // It refuses a version that was taken down.
    await this.#look({ ...of, version }, async () => {}, minIndex)
    const files = filesOf(version)
    const [first = version] = files
    const manifest =
      kept.find((each) => files.includes(each.version))?.manifest ??
      (upstream && outcome?.kind === 'document' && mayParse(outcome.document, query)
        ? await documents.manifestIn(upstream, outcome.document, first)
        : undefined)
    if (manifest !== undefined) return { ...found, shown: { version, manifest } }
    if (found.isComplete && !offered.has(first)) throw versionMissing({ ...of, version })
    return found
  }

  /** Gateways ask for each download, wherever they take the bytes from. So this sees every use. */
  async #use(settings: PackageSettings, version: StoredVersion): Promise<FetchedVersion> {
    const allowed = await this.#allowed(settings, version)
    this.context.upstreamUses.note(version)
    return allowed
  }

  /** A crate says its license only in its archive. Until that is here, no rule for licenses holds it back. */
  #evaluateOffer(
    { rules, malware }: PackageSettings,
    of: UpstreamPackageId,
    offered: OfferedVersion,
    isKept: boolean,
    atMs = this.context.clock.wallMs(),
  ): Verdict {
    const isKnown =
      UPSTREAM_ADAPTERS[of.protocol].licenseIn === 'document' || isKept || offered.license !== undefined
    const applying = isKnown ? rules : rules.filter(({ demand }) => demand.kind !== 'licenses')
    return verdictOn(applying, of, offered, atMs, malware)
  }

  async #allowed(settings: PackageSettings, version: StoredVersion): Promise<FetchedVersion> {
    const { rules, malware } = await this.#withSpellings(settings, version, [version])
    const verdict = verdictOn(rules, version, version, this.context.clock.wallMs(), malware)
    refuseIfBlocked(version, verdict)
    const notice = version.withdrawn && !verdict.isAllowed ? noticeOf(version) : undefined
    return { sha256: version.sha256, sizeBytes: version.sizeBytes, notice }
  }

  /** Advisories spell a name as the upstream does, while cargo asks for `Inflector` as `inflector`. Adds the malware under those spellings. */
  async #withSpellings(
    settings: PackageSettings,
    { protocol, name }: UpstreamPackageId,
    versions: readonly (StoredVersion | OfferedVersion)[],
  ): Promise<PackageSettings> {
    const { spellingIn } = UPSTREAM_ADAPTERS[protocol]
    if (spellingIn === undefined) return settings
    const spellings = new Set(
      versions.map((each) => ('manifest' in each ? spellingIn(each.manifest) : each.spelling) ?? name),
    )
    spellings.delete(name)
    if (spellings.size === 0) return settings
    await using view = await this.context.state.view({ consistency: 'stale' })
    const more = [...spellings].flatMap((spelling) => malwareOf(view, { protocol, name: spelling }))
    return { ...settings, malware: [...settings.malware, ...more] }
  }

  /**
   * Reads the state once.
   * @param minIndex 0 for a linearizable read
   * @throws PACKAGE_NOT_FOUND if the name belongs to this registry
   */
  async #look<T>(
    of: UpstreamPackageId | UpstreamVersionId,
    read: (view: StateView) => Promise<T>,
    minIndex: number,
  ): Promise<{ readonly settings: PackageSettings; readonly kept: T }> {
    if (!isUpstreamPackageName(of.protocol, of.name)) throw packageMissing(of)
    await using view = await this.context.state.view(minIndex === 0 ? {} : { consistency: 'stale', minIndex })
    const { settings } = view.upstreams
    if (view.upstreams.isRestricted(of)) throw packageMissing(of)
    if (isReserved(settings.reserved, of)) throw nameIsReserved(of)
    if (ownPackageNamed(view, of) !== undefined) throw nameIsOwn(of)
    const refusal = 'version' in of ? view.takedowns.refusal({ ...of, version: releaseOf(of) }) : undefined
    if (refusal !== undefined) throw refusal
    const takenDown = 'version' in of ? [] : await view.takedowns.upstreamVersions(of)
    const rules = settings.rules.filter(({ packages }) => covers(packages, of))
    return {
      settings: { ...settings, rules, malware: malwareOf(view, of), takenDown },
      kept: await read(view),
    }
  }

  /** Reads a version that another node may have fetched a moment ago. */
  async #newest(id: UpstreamVersionId): Promise<StoredVersion | undefined> {
    try {
      await using view = await this.context.state.view()
      return view.upstreams.version(id)
    } catch (error) {
      // Without a majority, this node says what it knows.
      if (error instanceof MarketplaceError) return undefined
      throw error
    }
  }

  /** Asks again if what is cached does not fit what other nodes have cached or noted since. */
  async #askWithNews(
    settings: UpstreamSettings,
    of: UpstreamPackageId,
    kept: readonly StoredVersion[],
  ): Promise<UpstreamResponse> {
    const outcome = await this.#ask(settings, of, { hasFallback: kept.length > 0 })
    if (!isCertain(outcome) || changedSince(kept, versionsOf(outcome)).length === 0) return outcome
    return this.#ask(settings, of, { isNew: true })
  }

  async #ask(
    settings: UpstreamSettings,
    of: UpstreamPackageId,
    options?: FindOptions,
  ): Promise<UpstreamResponse> {
    const upstream = upstreamFor(settings.upstreams, of.protocol, of.name)
    // What was kept while there was one can still be installed.
    if (upstream === undefined) return { kind: 'away', error: packageMissing(of) }
    return this.context.upstreamDocuments.find(upstream, of.name, options)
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

function malwareOf(view: StateView, { protocol, name }: UpstreamPackageId): PackageAdvisory[] {
  return view.advisories.of({ ecosystem: FORMATS[protocol].osvEcosystem, name }).filter(isMalware)
}

const versionMaps = new WeakMap<object, ReadonlyMap<string, OfferedVersion>>()

function versionsOf(outcome: UpstreamResponse): ReadonlyMap<string, OfferedVersion> {
  if (outcome.kind !== 'document') return new Map()
  const { versions } = outcome
  const map = versionMaps.get(versions) ?? new Map(versions.map((each) => [each.version, each]))
  versionMaps.set(versions, map)
  return map
}

function staleBecause(outcome: UpstreamResponse): Error | undefined {
  return outcome.kind === 'document' ? (outcome.staleBecause as Error | undefined) : undefined
}

/** Whether a version that the answer lacks is known to be withdrawn. */
function isCertain(outcome: UpstreamResponse): boolean {
  if (outcome.kind === 'absent') return outcome.isDoubtful !== true
  return outcome.kind === 'document' && outcome.staleBecause === undefined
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
  const { document, hidden, kept, withdrawn, failure } = found
  const digest = document && (digests.get(document) ?? hash('sha256', document, 'base64url'))
  if (document !== undefined && digest !== undefined) digests.set(document, digest)
  const lists = [hidden.map(({ version }) => version), kept.map(({ version }) => version), withdrawn]
  const parts = [digest, ...lists, failure === undefined]
  return { ...found, revision: hash('sha256', JSON.stringify(parts), 'base64url').slice(0, 27) }
}
