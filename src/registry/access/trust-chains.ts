import type { DatedChange } from '../../access/distrust.js'
import { CHAIN_KINDS, RoleHistory } from '../../access/role-history.js'
import { readSignedChange } from '../../access/signed-change.js'
import type { ChainLink, SigningClaim } from '../../interface/trust-chain.js'
import { bytesEqual } from '../../model/codec.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId, PackageVersion } from '../../model/metadata.js'
import type { ClusterId } from '../../model/node-id.js'
import { formatPackageId } from '../../model/package-id.js'
import type { PackageQuery, ReadDemand } from '../../model/read-demand.js'
import type { RecordedChange } from '../../state/access/recorded-change.js'
import type { StateView } from '../../state/state-view.js'
import { verifyChain } from '../../trust/chain.js'
import { keyIdOf } from '../../trust/public-key.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { findVersion, signersOf } from '../package/lookup.js'
import { openView } from '../read-view.js'
import { isVisibleChange } from './visible-access.js'

/** Changes read from the state at once. */
const BATCH = 1_000

/** Who allowed the signers of a version to publish it. */
export interface FoundChain {
  /** Log index that the answer reflects. */
  readonly index: number
  /** Signed changes from the claim of the registry to the role of a signer, oldest first. */
  readonly changes: readonly RecordedChange[]
  /** The signers, if no signed change proves that one of them could publish. */
  readonly ownerKeyIds: readonly KeyId[]
}

/** Finds the chains of trust of published versions. */
export class TrustChains {
  readonly #history = new RoleHistory(keyIdOf)
  /** Log index of the newest change in the history. */
  #readIndex = 0

  /** @param linksMax signed changes in one answer */
  constructor(
    private readonly context: Pick<RegistryContext, 'state'>,
    private readonly linksMax: number = LIMITS.trustChainSentMax,
  ) {}

  /** @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, ALL_YANKED, LIMIT_EXCEEDED */
  async find(query: PackageQuery, demand: ReadDemand, options: CallOptions = {}): Promise<FoundChain> {
    await using view = await openView(this.context, demand, options)
    const version = findVersion(view, query)
    await this.#readUpTo(view)
    const signers = signersOf(view, version)
    const keyIds = signers.map(({ keyId }) => keyId)
    const { publishedIndex, publishedAtMs, metadata } = version
    const signing = { clusterId: this.#clusterId, package: metadata.id, publishedIndex, publishedAtMs }
    const { appliedIndex: index } = view
    for (const kind of CHAIN_KINDS) {
      const indexes = this.#history.deciding(metadata.id, keyIds, publishedIndex, kind)
      if (indexes.length > this.linksMax) throw tooLong(version, indexes.length, this.linksMax)
      const found = await Promise.all(indexes.map((at) => view.access.listAccessChanges(at - 1, 1)))
      const all = found.flat()
      const hidden = all.filter((change) => !isVisibleChange(view.visibility, change))
      const changes = leastRevealingProof(all, hidden, (some) =>
        signers.some(({ publicKey }) => proves(some, { ...signing, publicKey })),
      )
      if (changes !== undefined) return { index, changes, ownerKeyIds: [] }
    }
    return { index, changes: [], ownerKeyIds: keyIds }
  }

  get #clusterId(): ClusterId {
    return this.context.state.clusterId
  }

  /** Calls may do this at the same time: each adds only what comes after the newest known change. */
  async #readUpTo(view: StateView): Promise<void> {
    for (;;) {
      const batch = await view.access.listAccessChanges(this.#readIndex, BATCH)
      for (const recorded of batch) {
        if (recorded.index <= this.#readIndex) continue
        this.#readIndex = recorded.index
        const past = this.#parse(recorded)
        if (past !== undefined) this.#history.add(past)
      }
      if (batch.length < BATCH) return
    }
  }

  /** Returns undefined for a change from before a restore into a cluster with another id, which proves nothing here. */
  #parse({ index, changedAtMs, statement }: RecordedChange): DatedChange | undefined {
    const signed = unlessRefused(() => readSignedChange(statement.text, this.#clusterId))
    return signed && { index, changedAtMs, signer: keyIdOf(statement.publicKey), change: signed.change }
  }
}

/**
 * Leaves out each change that names a hidden scope, unless the proof needs it, as it needs the invitation of the signer. It tries halves, so
 * that a long chain is replayed only a few times.
 * @returns undefined if the changes prove nothing
 */
function leastRevealingProof(
  all: readonly RecordedChange[],
  hidden: readonly RecordedChange[],
  isProof: (changes: readonly RecordedChange[]) => boolean,
): readonly RecordedChange[] | undefined {
  const without = (changes: readonly RecordedChange[], some: readonly RecordedChange[]) => {
    const omitted = new Set(some)
    return changes.filter((each) => !omitted.has(each))
  }
  const reduce = (proof: readonly RecordedChange[], candidates: readonly RecordedChange[]): typeof proof => {
    const shorter = without(proof, candidates)
    if (isProof(shorter)) return shorter
    if (candidates.length <= 1) return proof
    const middle = candidates.length >> 1
    return reduce(reduce(proof, candidates.slice(0, middle)), candidates.slice(middle))
  }
  const visible = without(all, hidden)
  if (isProof(visible)) return visible
  return hidden.length > 0 && isProof(all) ? reduce(all, hidden) : undefined
}

/**
 * Whether an installer will accept these changes. An owner by key has no signed change, and what such an owner grants cannot be proven. The signatures
 * were verified when the changes were applied.
 */
function proves(changes: readonly ChainLink[], claim: SigningClaim): boolean {
  const [first] = changes
  if (first === undefined) return false
  const verdict = verifyChain(changes, claim, {
    verify: () => true,
    isRoot: (publicKey) => bytesEqual(publicKey, first.statement.publicKey),
    isRevokedAt: () => false,
  })
  return verdict.trusted
}

function tooLong({ metadata }: PackageVersion, count: number, limit: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'id',
    message: `${count} signed changes led to the role of the signer of ${formatPackageId(metadata.id)}, the limit is ${limit}`,
    help: 'let an admin grant the role directly, and publish a new version',
  })
}
