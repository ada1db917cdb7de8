import DataLoader from 'dataloader'
import type { Reflected } from '../../interface/answer.js'
import { MarketplaceError } from '../../model/error.js'
import { type PackageRef, packageKey } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { VersionSummary } from '../../model/summary.js'
import type { Version } from '../../model/version.js'
import { Semaphore } from '../../runtime/semaphore.js'
import type { GatewayCaller } from '../callers.js'
import type { Parameters, ReadParameters } from '../rest/parameter.js'
import type { ReadCall, Reading } from '../rest/route.js'
import { GRAPHQL_LIMITS } from './query-limits.js'

interface Wanted {
  readonly reading: Reading<unknown>
  readonly path: ReadCall<unknown>['path']
  readonly query: ReadParameters<Parameters>
}

/** Stands for any version in a question that is about the package only. */
const ANY_VERSION = '0.0.0' as Version

/** The reads of one GraphQL request. All have the same demand, and none is made twice. */
export class RequestReads {
  #reflected: Reflected | undefined
  #calls = 0
  readonly #semaphore = new Semaphore(GRAPHQL_LIMITS.callsAtOnceMax)
  readonly #answers = new DataLoader<Wanted, unknown, string>(
    (wanted) => Promise.all(wanted.map((each) => this.#read(each))),
    {
      batch: false,
      cacheKeyFn: ({ reading, path, query }) => JSON.stringify([reading.operation, path, query]),
    },
  )
  readonly #latest = new DataLoader<PackageRef, VersionSummary | undefined, string>(
    (refs) => this.#findLatest(refs),
    {
      cacheKeyFn: packageKey,
    },
  )

  constructor(
    private readonly caller: GatewayCaller,
    private readonly demand: ReadDemand,
    /** Whether the client has left. Then nothing more is read for it. */
    private readonly isGone: () => boolean = () => false,
    /** Why the caller may not read. Then it learns only who it is. */
    private readonly refusal?: MarketplaceError | undefined,
  ) {}

  /** The oldest state that a part of the answer reflects. Undefined if nothing was read. */
  get reflected(): Reflected | undefined {
    return this.#reflected
  }

  /** Returns what REST would answer. @throws what the reading throws; LIMIT_EXCEEDED */
  read(reading: Reading<unknown>, path: Wanted['path'], query: Wanted['query']): Promise<unknown> {
    return this.#answers.load({ reading, path, query })
  }

  /** Returns the latest version of a package, or undefined if there is none. All packages of a list share one call. */
  latest(ref: PackageRef): Promise<VersionSummary | undefined> {
    return this.#latest.load(ref)
  }

  async #read({ reading, path, query }: Wanted): Promise<unknown> {
    const { caller, demand, refusal } = this
    if (refusal !== undefined && reading.operation !== 'getCaller') throw refusal
    const { body } = await this.#call(() => reading.read({ caller, path, query, demand }))
    return body
  }

  async #findLatest(refs: readonly PackageRef[]): Promise<(VersionSummary | undefined)[]> {
    const installed = refs.map((ref) => ({ id: { ...ref, version: ANY_VERSION }, requirement: '' }))
    const { updates } = await this.#call(() => this.caller.client.checkUpdates(installed, this.demand))
    return updates.map(({ latest }) => latest)
  }

  async #call<T extends Reflected>(call: () => Promise<T>): Promise<T> {
    if (++this.#calls > GRAPHQL_LIMITS.callsMax) throw tooManyCalls()
    return this.#semaphore.run(async () => {
      if (this.isGone()) throw clientGone()
      const answer = await call()
      const { index, historyId } = answer
      if (this.#reflected === undefined || index < this.#reflected.index)
        this.#reflected = { index, historyId }
      return answer
    })
  }
}

function clientGone(): MarketplaceError {
  return new MarketplaceError({
    reason: 'CANCELLED',
    message: 'the client has left',
    help: 'send the query again',
  })
}

function tooManyCalls(): MarketplaceError {
  const { callsMax } = GRAPHQL_LIMITS
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'query',
    message: `the query needs more than ${callsMax} questions to the registry`,
    help: 'ask for less at once: a lower `limit` of the lists, or several requests',
    details: { limit: 'callsMax', max: String(callsMax) },
  })
}
