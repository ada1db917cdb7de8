import { defined } from '../model/assert.js'
import { inWords } from '../model/duration.js'
import { MarketplaceError } from '../model/error.js'
import { quietly } from '../model/quietly.js'
import { parseRequirement, type Requirement, requirementMatches } from '../model/requirement.js'
import { compareVersions, parseVersion, type Version, versionIdentity } from '../model/version.js'
import type { Clock } from '../runtime/clock.js'
import { cancelled } from '../runtime/semaphore.js'
import { type InstallOrder, installOrder } from './install-order.js'
import type {
  DependencySolver,
  Fed,
  FedDependency,
  FedPackage,
  SolveConflict,
  SolvedEdge,
  SolvedGraph,
  SolveRequest,
  Solving,
  Step,
} from './solver.js'

/**
 * Rounds after which the solver gives up. Each round chooses versions again, for the dependencies of the last choice.
 */
const ROUNDS_MAX = 1_000
/** Most requirements that a reason lists. */
const NAMED_MAX = 3

/**
 * A solver for platforms without the native module. It takes the locked version of each package, or the highest one
 * that meets all requirements. If these versions do not fit together, it refuses, because only the native module can
 * search for others. So both solvers give the same results.
 */
export class PlainSolver implements DependencySolver {
  constructor(private readonly clock: Clock) {}

  begin(): Solving {
    return new PlainSolving(this.clock)
  }
}

interface KnownPackage {
  readonly name: string
  /** Highest first. */
  readonly versions: readonly { readonly version: Version; readonly yanked: boolean }[]
}

/** A requirement on one package. `by` is the package that has the requirement, or undefined if the request has it. */
interface Demand {
  readonly by: string | undefined
  readonly on: string
  readonly text: string
  readonly requirement: Requirement
  readonly kind: FedDependency['kind'] | null
}

class PlainSolving implements Solving {
  #request: SolveRequest | undefined
  /** By the keys in the solver's questions. Several keys may be spellings of one package. */
  readonly #packages = new Map<string, KnownPackage | undefined>()
  readonly #releases = new Map<string, readonly FedDependency[]>()
  #asked: Extract<Step, { ask: unknown }>['ask'] = { packages: [], releases: [] }
  #dependencies = 0
  #endMs = 0
  #isCancelled = false

  constructor(private readonly clock: Clock) {}

  async start(request: SolveRequest): Promise<Step> {
    this.#request = request
    this.#endMs = this.clock.monotonicMs() + request.limits.deadlineMs
    return this.#advance()
  }

  async feed({ packages, releases }: Fed): Promise<Step> {
    // The answer may cover only the first part of the question.
    for (const [at, each] of packages.entries()) this.#learn(defined(this.#asked.packages[at], 'key'), each)
    for (const [at, dependencies] of releases.entries()) {
      const { package: name, version } = defined(this.#asked.releases[at], 'release')
      this.#releases.set(`${name}@${version}`, dependencies)
      this.#dependencies += dependencies.length
    }
    const { releasesMax, dependenciesMax } = this.#limits
    if (this.#releases.size > releasesMax) throw tooMany(`${releasesMax} versions`)
    if (this.#dependencies > dependenciesMax) throw tooMany(`${dependenciesMax} dependencies`)
    return this.#advance()
  }

  /** Takes effect at the next step, because a step is synchronous. */
  cancel(): void {
    this.#isCancelled = true
  }

  /** @throws CANCELLED, DEADLINE */
  #checkGoing(): void {
    if (this.#isCancelled) throw cancelled('resolution')
    if (this.clock.monotonicMs() >= this.#endMs) throw tooLong(this.#limits.deadlineMs)
  }

  #learn(key: string, { package: name, versions = [] }: FedPackage): void {
    if (name === undefined) return void this.#packages.set(key, undefined)
    const sorted = versions
      .map(({ version, yanked }) => ({ version: parseVersion(version), yanked }))
      .sort((a, b) => compareVersions(b.version, a.version))
    this.#packages.set(key, { name, versions: sorted })
  }

  #advance(): Step {
    this.#checkGoing()
    const unmet = this.#unmetRoot()
    if (unmet !== undefined) return { conflict: unmet }
    const packages = new Set<string>()
    const releases = new Map<string, { package: string; version: string }>()
    let chosen = new Map<string, Version>()
    for (let round = 0; round < ROUNDS_MAX; round++) {
      this.#checkGoing()
      const demands = this.#demands(chosen, packages, releases)
      const next = new Map<string, Version>()
      for (const [name, those] of demands) next.set(name, this.#choose(name, those))
      if (packages.size + releases.size === 0 && isSame(chosen, next))
        return { solved: this.#graph(chosen, demands) }
      if (isSame(chosen, next)) break
      chosen = next
    }
    if (packages.size + releases.size === 0) throw needsSearch('each choice of versions leads to another one')
    const { askMax } = this.#limits
    this.#asked = {
      packages: [...packages].slice(0, askMax),
      releases: [...releases.values()].slice(0, askMax),
    }
    if (this.#packages.size + packages.size > this.#limits.packagesMax)
      throw tooMany(`${this.#limits.packagesMax} packages`)
    return { ask: this.#asked }
  }

  /** Returns a conflict for the first root that no version meets, even without the other roots. */
  #unmetRoot(): SolveConflict | undefined {
    const { roots } = defined(this.#request, 'request')
    const at = roots.findIndex(({ package: key, requirement: text }) => {
      if (!this.#packages.has(key)) return false
      const known = this.#packages.get(key)
      const requirement = parseRequirement(text)
      return !known?.versions.some(
        ({ version, yanked }) =>
          (!yanked || this.#isLocked(known.name, version)) && requirementMatches(requirement, version),
      )
    })
    const root = roots[at]
    if (root === undefined) return undefined
    const message = `no version of ${root.package} meets ${root.requirement}`
    const help = 'request another version'
    return { message, explanation: [message], help, roots: [at], unmetRoot: at }
  }

  get #limits(): SolveRequest['limits'] {
    return defined(this.#request, 'request').limits
  }

  /**
   * Returns the requirements of the request and of the chosen versions, by package. Adds missing data to `packages` and
   * `releases`.
   */
  #demands(
    chosen: ReadonlyMap<string, Version>,
    packages: Set<string>,
    releases: Map<string, { package: string; version: string }>,
  ): Map<string, Demand[]> {
    packages.clear()
    releases.clear()
    const { roots, optional } = defined(this.#request, 'request')
    const demands = new Map<string, Demand[]>()
    const add = (
      by: string | undefined,
      each: Pick<FedDependency, 'package' | 'requirement'>,
      kind: Demand['kind'],
    ) => {
      if (!this.#packages.has(each.package)) return void packages.add(each.package)
      const known = this.#packages.get(each.package)
      // Some imported packages have requirements that are not valid.
      const requirement = quietly(() => parseRequirement(each.requirement))
      const meets = known?.versions.some(
        ({ version, yanked }) =>
          (!yanked || this.#isLocked(known.name, version)) &&
          requirement !== undefined &&
          requirementMatches(requirement, version),
      )
      if (kind === 'optional' && meets !== true) return
      if (known === undefined || requirement === undefined)
        throw needsSearch(
          `${by ?? 'the request'} needs ${each.package} ${each.requirement}, which is not available`,
        )
      if (known.name === by) {
        if (requirementMatches(requirement, defined(chosen.get(by), 'version'))) return
        throw needsSearch(`${by} needs another version of itself, ${each.requirement}`)
      }
      const those = demands.get(known.name) ?? []
      those.push({ by, on: known.name, text: each.requirement, requirement, kind })
      demands.set(known.name, those)
    }
    for (const root of roots) add(undefined, root, null)
    for (const [name, version] of chosen) {
      const dependencies = this.#releases.get(`${name}@${version}`)
      if (dependencies === undefined) {
        releases.set(name, { package: name, version })
        continue
      }
      for (const each of dependencies) {
        const follows =
          each.kind === 'normal' || each.kind === 'peer' || (each.kind === 'optional' && optional)
        if (follows) add(name, each, each.kind)
      }
    }
    return demands
  }

  #choose(name: string, demands: readonly Demand[]): Version {
    const { versions } = defined(this.#packages.get(demands[0]?.on ?? name), 'package')
    const fits = ({ version }: { version: Version }) =>
      demands.every(({ requirement }) => requirementMatches(requirement, version))
    const found = versions.find((each) => this.#isLocked(name, each.version) && fits(each))
    const best = found ?? versions.find((each) => !each.yanked && fits(each))
    if (best !== undefined) return best.version
    const wanted = demands.map(({ by, text }) => `${text} (${by ?? 'the request'})`).join(' and ')
    throw needsSearch(`${versions.some(fits) ? 'only a yanked' : 'no'} version of ${name} meets ${wanted}`)
  }

  #isLocked(name: string, version: Version): boolean {
    return defined(this.#request, 'request').locked.some(
      (each) =>
        each.package === name && versionIdentity(parseVersion(each.version)) === versionIdentity(version),
    )
  }

  #graph(chosen: ReadonlyMap<string, Version>, demands: ReadonlyMap<string, readonly Demand[]>): SolvedGraph {
    const needs = new Map<string | undefined, Demand[]>()
    for (const demand of [...demands.values()].flat()) {
      const those = needs.get(demand.by) ?? []
      those.push(demand)
      needs.set(demand.by, those)
    }
    const targets = (by: string | undefined) => (needs.get(by) ?? []).map(({ on }) => on)
    const order: InstallOrder = installOrder(targets)
    const places = new Map(order.names.map((name, place) => [name, place]))
    const placeOf = (name: string | undefined) =>
      name === undefined ? null : defined(places.get(name), name)
    const edge = (at: number | null, { text, kind }: Demand): SolvedEdge => ({ at, requirement: text, kind })
    return {
      packages: order.names.map((name) => {
        const those = defined(demands.get(name), name)
        return {
          package: name,
          version: defined(chosen.get(name), name),
          requiredBy: those.map((demand) => edge(placeOf(demand.by), demand)),
          dependencies: (needs.get(name) ?? []).map((demand) => edge(placeOf(demand.on), demand)),
          ...this.#reason(name, those, chosen),
          circular: order.circular.has(name),
        }
      }),
    }
  }

  /** Explains the choice of a version, in the same words as the native solver. */
  #reason(name: string, those: readonly Demand[], chosen: ReadonlyMap<string, Version>) {
    const version = defined(chosen.get(name), name)
    const { versions } = defined(this.#packages.get(name), name)
    const whose = (by: string | undefined) => (by === undefined ? 'the request' : `${by}@${chosen.get(by)}`)
    const named = those.slice(0, NAMED_MAX).map(({ text, by }) => `${text} (${whose(by)})`)
    if (those.length > NAMED_MAX) named.push(`${those.length - NAMED_MAX} more`)
    const wants = named.join(', ')
    if (this.#isLocked(name, version)) {
      const yanked = versions.some((each) => each.version === version && each.yanked)
      return {
        choice: 'locked' as const,
        reason: `the lock names it${yanked ? ', though it is yanked' : ''}; it meets ${wants}`,
      }
    }
    const fit = versions.filter(
      (each) =>
        !each.yanked && those.every(({ requirement }) => requirementMatches(requirement, each.version)),
    ).length
    const reason = fit === 1 ? `the only one that meets ${wants}` : `the highest of ${fit} that meet ${wants}`
    return { choice: 'highest' as const, reason }
  }
}

function isSame(a: ReadonlyMap<string, Version>, b: ReadonlyMap<string, Version>): boolean {
  return a.size === b.size && [...a].every(([name, version]) => b.get(name) === version)
}

function needsSearch(why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'NATIVE_MODULE_MISSING',
    message: `the highest versions do not fit together (${why}); to search for other versions, the registry needs the native module, which is missing for this platform`,
    help: 'request exact versions that fit, use a cluster that has the module (--endpoint), or run "make build" in a checkout to build the module',
  })
}

function tooMany(what: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    message: `the resolution needs more than ${what}`,
    help: 'request fewer packages at once, or narrow the requirements',
  })
}

function tooLong(deadlineMs: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'DEADLINE',
    message: `the resolution took longer than ${inWords(deadlineMs)}`,
    help: 'narrow the requirements, because exact ones are resolved faster, or set a longer deadline',
  })
}
