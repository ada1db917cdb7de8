import { LRUCache } from 'lru-cache'
import type { ForwardedProof } from '../../client/transport/rpc-client.js'
import { MarketplaceError } from '../../model/error.js'
import type { Clock } from '../../runtime/clock.js'
import { entriesAtMost } from '../../runtime/lru-limit.js'
import type { GatewayCaller } from '../callers.js'
import { GRANT_MS, type Grant, grantOf } from './authorizer.js'

const PROOFS_MAX = 10_000

/**
 * What a node has said about those who sent a proof. It only lifts the throttle and selects the memory for a body. It admits nobody: a node
 * checks the proof of each call.
 */
export class ProofGrants {
  readonly #grants = new LRUCache<string, { readonly grant: Grant; readonly staleMs: number }>(
    entriesAtMost(PROOFS_MAX),
  )

  constructor(
    private readonly anonymous: GatewayCaller,
    private readonly clock: Clock,
  ) {}

  /** Returns the grant of a proof that could read a moment ago. */
  find(authorization = ''): Grant | undefined {
    const known = this.#grants.get(authorization)
    return known !== undefined && this.clock.monotonicMs() < known.staleMs ? known.grant : undefined
  }

  /** Asks a node. @throws CALLER_UNKNOWN, KEY_REVOKED, NOT_ALLOWED if the proof cannot read */
  async ask(proof: ForwardedProof): Promise<Grant> {
    this.#grants.delete(proof.authorization)
    const me = await this.anonymous.client.withProof(proof).access.whoAmI()
    if (me.mode === 'private' && me.account === undefined)
      throw new MarketplaceError({
        reason: 'NOT_ALLOWED',
        message: `this registry is private, and does not know key ${me.keyId}`,
        help: '`ggen-market login` shows how an admin adds your key. A token works only in the registry that made it',
      })
    const grant = grantOf(me, this.clock.wallMs())
    this.#grants.set(proof.authorization, { grant, staleMs: this.clock.monotonicMs() + GRANT_MS })
    return grant
  }
}
