import { covers, isUpstreamPackageName } from '../../access/upstream/upstream-names.js'
import { UPSTREAM_GROUPS_CLUSTER_VERSION } from '../../access/upstream/upstream-routing.js'
import type { PackageAdvisory } from '../../model/advisory.js'
import { MarketplaceError } from '../../model/error.js'
import { FORMATS, type PackageManager } from '../../model/format.js'
import { newRequestId } from '../../model/request-id.js'
import { QUARANTINED, releaseOf, type UpstreamVersionId } from '../../model/upstream-package.js'
import type { StateView } from '../../state/state-view.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import type { StoredRule } from '../../state/upstream/upstream-settings.js'
import type { GroupQuestion } from '../../upstream/group-documents.js'
import {
  type CachedSource,
  findInGroup,
  type GroupResponse,
  type QuarantineStatus,
} from '../../upstream/group-documents.js'
import { documentNameOf, looksUpFiles, UPSTREAM_ADAPTERS } from '../../upstream/upstream-adapters.js'
import type { OfferedVersion } from '../../upstream/upstream-document.js'
import type { FindOptions, UpstreamResponse } from '../../upstream/upstream-documents.js'
import { isMalware, type Verdict, verdictOn } from '../../upstream/upstream-rules.js'
import type { RegistryContext } from '../context.js'
import { cachedParentOf, hasPrivateNamesBelow, isProbe, wasCached } from './nested-names.js'
import { privateNameIn } from './private-names.js'
import {
  nameIsAbovePrivate,
  nameIsInCached,
  nameIsOwn,
  nameIsReserved,
  packageMissing,
} from './upstream-refusals.js'
import { routeIn, routeOfFile, type StoredRoute, sourcesIn } from './upstream-route.js'

export type LookupContext = Pick<
  RegistryContext,
  'state' | 'upstreamDocuments' | 'clock' | 'random' | 'logger'
>

export type UpstreamPackageId = Omit<UpstreamVersionId, 'version'>

/** What decides about the versions of one package. */
export interface PackageSettings {
  /** The log index at which they were read. */
  readonly index: number
  readonly route: StoredRoute<PackageManager>
  readonly rules: readonly StoredRule[]
  /** Those that are not among `rules`, because the license of a file is in other files. */
  readonly licenseRules: readonly StoredRule[]
  /** Includes {@link QUARANTINE} if the package is quarantined. */
  readonly malware: readonly PackageAdvisory[]
  /** Addresses of the upstreams that have quarantined it. */
  readonly quarantines: readonly string[]
  /** Each is a `releaseIdentity`. */
  readonly takenDown: readonly string[]
}

/** A quarantine counts as an advisory about malware in all versions. */
const QUARANTINE: PackageAdvisory = {
  id: QUARANTINED,
  modifiedMs: 0,
  aliases: [],
  summary: '',
  severity: 'critical',
  url: '',
  cwes: [],
  ranges: [{}],
  versions: [],
}

export function isQuarantined({ quarantines }: PackageSettings): boolean {
  return quarantines.length > 0
}

function withQuarantines(
  settings: Omit<PackageSettings, 'quarantines'>,
  quarantines: readonly string[],
): PackageSettings {
  const advisories = settings.malware.filter((each) => each !== QUARANTINE)
  return {
    ...settings,
    quarantines,
    malware: quarantines.length > 0 ? [...advisories, QUARANTINE] : advisories,
  }
}

/** Finds out what the state and the upstreams say about a package. */
export class PackageLookup {
  /** Whether the state had any takedown at a log index. */
  #takedowns = { index: -1, isEmpty: false }

  constructor(private readonly context: LookupContext) {}

  /**
   * Reads the state once.
   * @param minIndex 0 for a linearizable read
   * @throws PACKAGE_NOT_FOUND if the name belongs to this registry
   */
  async look<T>(
    of: UpstreamPackageId | UpstreamVersionId,
    read: (view: StateView) => Promise<T>,
    minIndex: number,
  ): Promise<{ readonly settings: PackageSettings; readonly kept: T }> {
    if (!isUpstreamPackageName(of.protocol, of.name)) throw packageMissing(of)
    await using view = await this.context.state.view(minIndex === 0 ? {} : { consistency: 'stale', minIndex })
    const { settings } = view.upstreams
    const own = privateNameIn(view, of, settings)
    if (own?.why === 'restricted') throw packageMissing(of)
    if (own?.why === 'reserved') throw nameIsReserved({ ...of, name: own.name })
    if (own !== undefined) throw nameIsOwn({ ...of, name: own.name })
    const refusal = 'version' in of ? view.takedowns.refusal({ ...of, version: releaseOf(of) }) : undefined
    if (refusal !== undefined) throw refusal
    const [takenDown, kept] = await Promise.all([
      'version' in of ? [] : this.#takenDown(view, of),
      read(view),
    ])
    const covering = settings.rules.filter(({ packages }) => covers(packages, of))
    const isBeside = UPSTREAM_ADAPTERS[of.protocol].contents?.licenseBeside !== undefined
    const licenseRules = covering.filter(({ demand }) => isBeside && demand.kind === 'licenses')
    const rules = covering.filter((rule) => !licenseRules.includes(rule))
    const route = routeIn(view, of, settings.upstreams)
    const quarantines = this.#recordsQuarantines
      ? view.upstreams.quarantines(of)
      : this.#rememberedQuarantines(route, of)
    const unmarked = {
      index: view.appliedIndex,
      route,
      rules,
      licenseRules,
      malware: malwareOf(view, of),
      takenDown,
    }
    return { settings: withQuarantines(unmarked, quarantines), kept }
  }

  /** Asks the upstreams, and records a quarantine that begins or ends. @returns the settings with that quarantine */
  async ask(
    settings: PackageSettings,
    of: UpstreamPackageId | UpstreamVersionId,
    options: FindOptions = {},
  ): Promise<{ readonly settings: PackageSettings; readonly outcome: GroupResponse }> {
    const { route } = settings
    // What was kept while there was one can still be installed.
    if (route.upstreams.length === 0)
      return { settings, outcome: { kind: 'away', error: packageMissing(of), supplies: [] } }
    const finding = isProbe(of) ? this.#probe(of, settings, options) : this.#find(of, route, options)
    const { statuses, ...outcome } = await finding
    const changed = statuses.filter(
      ({ url, isQuarantined }) => isQuarantined !== settings.quarantines.includes(url),
    )
    if (changed.length === 0) return { settings, outcome }
    // The cached answer may be older than what another node has recorded.
    if (options.isNew !== true) return this.ask(settings, of, { ...options, isNew: true })
    const quarantines = new Set(settings.quarantines)
    for (const status of changed) {
      await this.#recordQuarantine(of, status)
      if (status.isQuarantined) quarantines.add(status.url)
      else quarantines.delete(status.url)
    }
    return { settings: withQuarantines(settings, [...quarantines]), outcome }
  }

  /** Returns the last answer of the first upstream that had the name, however old, and asks nobody. */
  peek({ upstreams }: StoredRoute<PackageManager>, { name }: UpstreamPackageId): GroupResponse | undefined {
    for (const upstream of upstreams) {
      const answer = this.context.upstreamDocuments.peek(upstream, name)
      if (answer?.kind === 'document') return { ...answer, supplies: [{ ...answer, upstream }] }
      if (answer === undefined || saysQuarantined(answer) || upstream === upstreams.at(-1))
        return answer && { ...answer, supplies: [] }
    }
    return undefined
  }

  /** A crate says its license only in its archive. Until that is here, no rule for licenses holds it back. */
  evaluateOffer(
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

  /** Advisories spell a name as the upstream does, while cargo asks for `Inflector` as `inflector`. Adds the malware under those spellings. */
  async withSpellings(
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

  get #recordsQuarantines(): boolean {
    return this.context.state.applied.clusterVersion >= UPSTREAM_GROUPS_CLUSTER_VERSION
  }

  /** A range read costs more than all point reads of a request. An install has thousands of requests, and most registries no takedown. */
  async #takenDown({ takedowns, appliedIndex: index }: StateView, of: UpstreamPackageId): Promise<string[]> {
    const known =
      this.#takedowns.index === index ? this.#takedowns : { index, isEmpty: await takedowns.isEmpty() }
    this.#takedowns = known
    return known.isEmpty ? [] : takedowns.upstreamVersions(of)
  }

  #rememberedQuarantines({ upstreams }: StoredRoute<PackageManager>, { name }: UpstreamPackageId): string[] {
    const { upstreamDocuments } = this.context
    return upstreams
      .filter((each) => saysQuarantined(upstreamDocuments.peek(each, name)))
      .map(({ url }) => url)
  }

  /** As `#find`, for a name that may be only a part of a path. @throws PACKAGE_NOT_FOUND */
  async #probe(
    of: UpstreamPackageId | UpstreamVersionId,
    { index, route }: PackageSettings,
    options: FindOptions,
  ): ReturnType<typeof findInGroup> {
    const openView = () => this.context.state.view({ consistency: 'stale', minIndex: index })
    {
      await using view = await openView()
      const isPublic = async () => this.#hasDatingFile(of, route) || (await wasCached(view, of))
      if ((await hasPrivateNamesBelow(view, of)) && !(await isPublic())) throw nameIsAbovePrivate(of)
    }
    const found = await this.#find(of, route, { ...options, hasFallback: true })
    if (found.kind !== 'away') return found
    await using view = await openView()
    const parent = await cachedParentOf(view, of)
    if (parent !== undefined) throw nameIsInCached(of, parent)
    return found
  }

  /** Whether an upstream has just sent the file that dates another one. It is stored only a moment later. */
  #hasDatingFile(of: UpstreamPackageId | UpstreamVersionId, route: StoredRoute<PackageManager>): boolean {
    const version = 'version' in of ? UPSTREAM_ADAPTERS[of.protocol].datingFileOf?.(of.version) : undefined
    if (version === undefined) return false
    return this.peek(route, { ...of, name: documentNameOf({ ...of, version }) })?.kind === 'document'
  }

  /** Asks for the document of a package, or for that of one file. All files of a version come from the same upstream. */
  async #find(
    of: UpstreamPackageId | UpstreamVersionId,
    route: StoredRoute<PackageManager>,
    options: FindOptions,
  ): ReturnType<typeof findInGroup> {
    const documents = this.context.upstreamDocuments
    const ofPackage = { name: of.name, route, sources: await this.#sources(route, of) }
    if (!('version' in of) || !looksUpFiles(of.protocol)) return this.#findPackage(of, ofPackage, options)
    const findFile = (upstreams: GroupQuestion['route']['upstreams'], sources: readonly CachedSource[]) =>
      findInGroup(
        documents,
        { name: documentNameOf(of), route: { upstreams, isMerged: false }, sources },
        options,
      )
    if (route.isByVersion || route.isMerged || route.upstreams.length === 1) {
      const sources = ofPackage.sources.filter(
        ({ version }) => releaseOf({ ...of, version }) === releaseOf(of),
      )
      return findFile(routeOfFile(route, sources[0]?.source).upstreams, sources)
    }
    // In a group, the first upstream that lists a package supplies all its versions.
    const listing = await findInGroup(documents, ofPackage, options)
    if (listing.kind === 'away') return listing
    const suppliers = listing.supplies.map(({ upstream }) => upstream)
    return findFile(suppliers.length > 0 ? suppliers : route.upstreams, ofPackage.sources)
  }

  async #findPackage(
    { protocol }: UpstreamPackageId,
    question: GroupQuestion,
    options: FindOptions,
  ): ReturnType<typeof findInGroup> {
    const { name, route } = question
    const documents = this.context.upstreamDocuments
    const first = await findInGroup(documents, question, options)
    const hasMore = first.kind === 'document' && route.isByVersion && route.upstreams.length > 1
    if (!hasMore || !UPSTREAM_ADAPTERS[protocol].isAlwaysMerged?.(name, first.versions)) return first
    const all = await findInGroup(documents, { ...question, route: { ...route, isMerged: true } }, options)
    return all.kind === 'document' ? all : first
  }

  async #sources(
    route: StoredRoute<PackageManager>,
    of: UpstreamPackageId,
  ): Promise<readonly CachedSource[]> {
    if (route.upstreams.length === 1) return []
    await using view = await this.context.state.view({ consistency: 'stale' })
    return await sourcesIn(view, of, route)
  }

  /** If this fails, the next question about the package tries again. */
  async #recordQuarantine(
    { protocol, name }: UpstreamPackageId,
    { url, isQuarantined }: QuarantineStatus,
  ): Promise<void> {
    const { state, random, logger } = this.context
    if (isQuarantined)
      logger.warn({ package: name }, 'an upstream has quarantined a package, so it is blocked')
    if (!this.#recordsQuarantines) return
    try {
      const quarantine = { protocol, name, url, isQuarantined }
      const { index } = await state.propose({ type: 'upstream', requestId: newRequestId(random), quarantine })
      await using _ = await state.view({ consistency: 'stale', minIndex: index })
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      logger.warn({ package: name, error: String(error) }, 'could not record the quarantine of a package')
    }
  }
}

function saysQuarantined(answer: UpstreamResponse | undefined): boolean {
  return answer !== undefined && answer.kind !== 'away' && answer.status === 'quarantined'
}

function malwareOf(view: StateView, { protocol, name }: UpstreamPackageId): PackageAdvisory[] {
  const ecosystem = FORMATS[protocol].osvEcosystem
  return ecosystem === undefined ? [] : view.advisories.of({ ecosystem, name }).filter(isMalware)
}

const versionMaps = new WeakMap<object, ReadonlyMap<string, OfferedVersion>>()

export function versionsOf(outcome: UpstreamResponse): ReadonlyMap<string, OfferedVersion> {
  if (outcome.kind !== 'document') return new Map()
  const { versions } = outcome
  const map = versionMaps.get(versions) ?? new Map(versions.map((each) => [each.version, each]))
  versionMaps.set(versions, map)
  return map
}

export function staleBecause(outcome: UpstreamResponse): Error | undefined {
  return outcome.kind === 'document' ? (outcome.staleBecause as Error | undefined) : undefined
}

/** Returns the upstream of a document that supplies a version. */
export function supplyOf({ supplies }: GroupResponse, version: string) {
  if (supplies.length === 1) return supplies[0]
  return supplies.find(({ versions }) => versions.some((each) => each.version === version))
}
