import type { AccessMode } from '../../access/mode.js'
import { includesRole } from '../../access/role.js'
import type { WhoAmI } from '../../client/calls/access-answers.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import type { PackageRef } from '../../model/package-id.js'
import type { Consistency } from '../../model/read-demand.js'
import type { Clock } from '../../runtime/clock.js'
import type { ChangeFeed } from '../cache/change-feed.js'
import type { GatewayCaller } from '../callers.js'
import { isAccessRefusal } from '../gateway-error.js'
import type { RouteRole } from './route-rule.js'

/** A node decides again after this long, even if nothing has changed. Its clock may be ahead, or it may have been cut off for too long. */
export const GRANT_MS = 30_000

/** What a node has said about a caller who may read. */
export interface Grant {
  readonly mode: AccessMode
  /** Absent for a caller without an account. */
  readonly account?: string | undefined
  /** Whether it can publish somewhere without owning a package by key. */
  readonly isPublisher: boolean
  /** Whether its token can change no package at all. */
  readonly isReadOnly: boolean
  /** Set for a token that has the right to scan. */
  readonly scans?: true
  /** What it reads in restricted scopes. Callers with equal lists see the same packages. Absent: nothing. */
  readonly restrictedScopes?: ReadonlySet<string> | undefined
  /** Why its token does not count. In a registry that everybody may read, it then reads as everybody. */
  readonly refusal?: MarketplaceError | undefined
}

interface CachedGrant {
  readonly grant: Grant
  /** Of the feed. Undefined if the grant was outdated when it arrived. */
  readonly accessGeneration: number | undefined
  /** On the wall clock: when its key or one of its roles expires. */
  readonly expiresMs: number
  /** On the monotonic clock. */
  readonly staleMs: number
}

/** Decides for each request whether its caller may read. A decision of a node is cached until access changes, or something in it expires. */
export class Authorizer {
  readonly #grants = new WeakMap<GatewayCaller, CachedGrant>()

  constructor(
    private readonly feed: ChangeFeed,
    private readonly clock: Clock,
  ) {}

  /** Whether the caller was allowed to read when it last asked. That says nothing about now. */
  knows(caller: GatewayCaller): boolean {
    return this.#grants.has(caller)
  }

  /**
   * Lets the feed catch up, and decides by what is known then.
   * @throws CALLER_UNKNOWN, KEY_REVOKED, NOT_ALLOWED; the errors of a registry that does not answer
   */
  async authorize(caller: GatewayCaller, consistency: Consistency | undefined): Promise<Grant> {
    try {
      if (this.current(caller) !== undefined) await this.feed.catchUp(caller, consistency)
      return this.current(caller) ?? (await this.#decide(caller, consistency))
    } catch (error) {
      if (isAccessRefusal(error)) this.#grants.delete(caller)
      throw error
    }
  }

  /** Returns the grant of a caller, unless access has changed since, or something in it has expired. */
  current(caller: GatewayCaller): Grant | undefined {
    const cached = this.#grants.get(caller)
    if (cached?.accessGeneration !== this.feed.accessGeneration) return undefined
    const { clock } = this
    return clock.wallMs() < cached.expiresMs && clock.monotonicMs() < cached.staleMs
      ? cached.grant
      : undefined
  }

  async #decide(caller: GatewayCaller, consistency: Consistency | undefined): Promise<Grant> {
    const [askedMs, staleMs] = [this.clock.wallMs(), this.clock.monotonicMs() + GRANT_MS]
    const generation = await this.feed.ask(caller, consistency)
    const me = await caller.client.access.whoAmI().catch(asRefusal)
    const isAnswer = me !== undefined && !(me instanceof MarketplaceError)
    // A registry without accounts does not know the question. One that let a refused token read is not private.
    const grant: Grant = isAnswer
      ? grantOf(me, askedMs)
      : { mode: me ? 'guarded' : 'open', isPublisher: !me, isReadOnly: false, refusal: me }
    const ends = isAnswer ? [me.keyUntilMs, me.accountUntilMs, ...me.roles.map(({ untilMs }) => untilMs)] : []
    const expiresMs = Math.min(...ends.flatMap((ms) => (ms !== undefined && ms > askedMs ? [ms] : [])))
    // The second answer may come from another node, which is behind.
    const isBehind = isAnswer && me.index < this.feed.accessIndex
    this.#grants.set(caller, {
      grant,
      accessGeneration: isBehind ? undefined : generation,
      expiresMs,
      staleMs,
    })
    return grant
  }
}

function asRefusal(error: unknown): MarketplaceError | undefined {
  if (isAccessRefusal(error)) return error
  if (hasReason(error, 'UNSUPPORTED')) return undefined
  throw error
}

export function grantOf({ mode, account, roles, token, restrictedScopes }: WhoAmI, nowMs: number): Grant {
  const isReadOnly = token !== undefined && !includesRole(token.role, 'publisher')
  const hasRole = roles.some(
    ({ role, untilMs }) => includesRole(role, 'publisher') && (untilMs === undefined || untilMs > nowMs),
  )
  const isPublisher = !isReadOnly && (hasRole || mode === 'open')
  return {
    mode,
    account,
    isReadOnly,
    isPublisher,
    ...(token?.abilities?.includes('scan') && { scans: true }),
    restrictedScopes: restrictedScopes && new Set(restrictedScopes),
  }
}

/**
 * Refuses a reader who certainly lacks the role of a route. Whether it may change one package is decided where the change is applied.
 * @param ref the package that the path names
 * @throws KEY_REVOKED, NOT_ALLOWED
 */
export async function checkRole(
  role: RouteRole,
  { client, keyId }: GatewayCaller,
  { mode, account, isReadOnly, refusal }: Grant,
  ref: () => PackageRef | undefined,
): Promise<void> {
  if (role === 'anyone' || role === 'reader') return
  if (refusal !== undefined) throw refusal
  if (role === 'token') return
  if (isReadOnly)
    throw notAllowed(
      `token ${keyId} can only read`,
      'make one that can publish: ggen-market token create NAME --role publisher',
    )
  if (mode === 'open' || account !== undefined) return
  // A key keeps the packages that it owned before the registry had accounts.
  const named = ref()
  const found = named && (await client.listOwners(named).catch(asNoOwners))
  if (found?.owners.some((owner) => owner.keyId === keyId)) return
  throw notAllowed(
    `this registry does not know key ${keyId}, and this needs the role publisher`,
    'a token works only in the registry that made it: make one here with `ggen-market token create`',
  )
}

function asNoOwners(error: unknown): undefined {
  if (error instanceof MarketplaceError && error.code === 'NOT_FOUND') return undefined
  throw error
}

function notAllowed(message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'NOT_ALLOWED', message, help, details: { role: 'publisher' } })
}
