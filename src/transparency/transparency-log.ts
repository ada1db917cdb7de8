import { bytesToHex, Encoder } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import { decodeMemberMessage } from '../model/member-message.js'
import type { NodeId } from '../model/node-id.js'
import type { ReplicatedState } from '../node/replicated-state.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import type { Timer } from '../runtime/clock.js'
import type { Runtime } from '../runtime/runtime.js'
import type { StateView } from '../state/state-view.js'
import { isSameSigners, type SignerSet, type StoredCheckpoint } from '../state/transparency/log-signers.js'
import type { SignatureVerifier } from '../trust/public-key.js'
import type { PublishVerdict } from '../trust/signature-check.js'
import {
  checkpointText,
  formatNote,
  isAgreed,
  type LogSigner,
  originOf,
  parseCheckpoint,
  signatureLine,
  signerName,
  signersAmong,
} from '../trust/transparency/checkpoint.js'
import { TreeAudit } from './tree-audit.js'

const SIGN = 'log.sign'
/** How long a member may take to catch up, verify and sign. */
const SIGN_MS_MAX = 5_000
/** After this long without an answer, the members that were not asked yet are asked too. */
const STEP_IN_MS = 500
/** A checkpoint of so long ago still does for a caller that names no size. */
const FRESH_MS = 1_000

/** The keys with which members prove who they are. */
export interface MemberKeys {
  /** That of this node. */
  readonly publicKey: Uint8Array
  /** Signs with it. Returns 64 bytes. */
  sign(message: Uint8Array): Uint8Array
  /** Returns the key of a member; undefined if none is known yet. */
  peerKey(id: NodeId): Uint8Array | undefined
}

export interface TransparencyLogParts extends Omit<Runtime, 'random'> {
  readonly state: ReplicatedState
  readonly transport: PeerTransport
  readonly keys: MemberKeys
  readonly verifier: SignatureVerifier
}

export interface SignedCheckpoint extends StoredCheckpoint {
  /** Whether a majority of the members before the last change has signed too. */
  readonly isHandedOver: boolean
}

/** What a member is asked to sign. */
interface SignRequest {
  readonly size: number
  readonly root: Uint8Array
  /** Log index at which the tree had this size. */
  readonly index: number
  /** An earlier checkpoint that a majority has signed. What is in it need not be verified again. Empty: there is none. */
  readonly agreed: string
}

/**
 * Has the members sign checkpoints of the transparency tree. A member signs only a tree that it has itself, whose publishes it has verified. So
 * no single member can put a forged publish into a checkpoint, or show somebody another history.
 */
export class TransparencyLog {
  readonly #origin: string
  readonly #audit: TreeAudit
  #newest: SignedCheckpoint = { size: 0, note: '', isHandedOver: false }
  #newestMs = Number.NEGATIVE_INFINITY
  #collecting: Promise<SignedCheckpoint> | undefined
  #lastTrouble = ''
  /** Size of the first checkpoint that the members of this history sign. Undefined until this node has seen them named. */
  #firstSize: number | undefined
  /** How long each member took to sign. */
  readonly #durationsMs = new Map<NodeId, number>()

  constructor(private readonly parts: TransparencyLogParts) {
    this.#origin = originOf(parts.state.clusterId)
    this.#audit = new TreeAudit({
      verifier: parts.verifier,
      // Before a restore or a recovery, there may have been other members. They sign nothing any more.
      knows: ({ historyId, signers }) => historyId !== parts.state.historyId || this.#knows(signers),
    })
  }

  /** Reports a publish whose signatures this node has verified when it took it. */
  admitted(verdict: PublishVerdict): void {
    this.#audit.admitted(verdict)
  }

  /** Signs what other members ask for. */
  serve(): void {
    this.parts.transport.serve(SIGN, async (_from, call) => {
      const request = decodeMemberMessage(SIGN, call.header, (input) => ({
        size: input.uint(),
        root: input.raw(32).slice(),
        index: input.uint(),
        agreed: input.text(),
      }))
      return { header: await this.#sign(request) }
    })
  }

  /**
   * Returns a checkpoint with at least so many leaves, which a majority has signed. By default, it has all that this node had a second ago.
   * @throws UNSUPPORTED if the members have no keys yet; NO_QUORUM
   */
  async checkpoint(sizeMin?: number): Promise<SignedCheckpoint> {
    const { clock } = this.parts
    if (this.#newest.size < (sizeMin ?? 1)) await this.newest()
    const isFresh = clock.monotonicMs() - this.#newestMs < FRESH_MS
    const wanted = sizeMin ?? (isFresh ? 1 : await this.#size())
    const firstSize = this.#firstSize ?? (await this.#readFirstSize())
    while (this.#newest.size < Math.max(wanted, firstSize)) {
      this.#collecting ??= this.#collect().finally(() => {
        this.#collecting = undefined
      })
      this.#newest = await this.#collecting
      this.#newestMs = clock.monotonicMs()
    }
    return this.#newest
  }

  /** Returns these members with the keys that they have shown. Undefined if one has shown none yet. */
  signers(ids: readonly NodeId[]): readonly LogSigner[] | undefined {
    const { state, keys } = this.parts
    const known = ids.flatMap((id) => {
      const publicKey = id === state.nodeId ? keys.publicKey : keys.peerKey(id)
      return publicKey === undefined ? [] : [{ id, publicKey }]
    })
    return known.length === ids.length ? known : undefined
  }

  /** Returns the newest checkpoint that this node knows, without a question to others. Its size is 0 if there is none. */
  async newest(): Promise<StoredCheckpoint> {
    await using view = await this.parts.state.view({ consistency: 'stale' })
    const stored = view.tree.checkpoint
    if (stored !== undefined && parseCheckpoint(stored.note)?.origin === this.#origin) this.take(stored)
    return this.#newest
  }

  /** Takes a checkpoint that was verified, if it is newer. It serves until others can sign. */
  take(checkpoint: StoredCheckpoint): void {
    if (checkpoint.size > this.#newest.size) this.#newest = { ...checkpoint, isHandedOver: false }
  }

  /**
   * After a recovery, the stored checkpoint is that of the lost members. A new client that took it would refuse all later ones.
   * @throws NO_QUORUM if the leader is about to name the new members
   */
  async #readFirstSize(): Promise<number> {
    const { state } = this.parts
    // Stale is enough: this is read again until the members are named.
    await using view = await state.view({ consistency: 'stale' })
    const first = view.tree.signerSets().find(({ historyId }) => historyId === state.historyId)
    if (first !== undefined) {
      this.#firstSize = first.position + 1
      return this.#firstSize
    }
    // The leader cannot name a voter that has never started. Until then, the stored checkpoint keeps installs working.
    const canBeNamed = this.signers(state.voterSets().flat()) !== undefined
    if (this.#newest.size > 0 && canBeNamed) throw signersNotNamed()
    return 1
  }

  /** Returns the number of leaves that this node has flushed. */
  async #size(): Promise<number> {
    await using view = await this.parts.state.view({ consistency: 'stale' })
    return view.tree.size
  }

  async #collect(): Promise<SignedCheckpoint> {
    const { state, transport, verifier, clock } = this.parts
    let request: SignRequest
    let sets: readonly SignerSet[]
    {
      // Stale is enough: callers have seen the size that they want on this node.
      await using view = await state.view({ consistency: 'stale' })
      const { tree } = view
      const agreed = this.#newest.note
      request = { size: tree.size, root: tree.root(), index: view.appliedIndex, agreed }
      sets = signingSets(tree.signerSets())
    }
    const inForce = sets.at(-1)
    if (inForce === undefined) throw noSigners()
    const text = checkpointText(this.#origin, request)
    const lines = new Map<NodeId, string>()
    const hasSigned = ({ signers }: SignerSet) =>
      signers.filter(({ id }) => lines.has(id)).length > signers.length / 2
    const add = ({ id, publicKey }: LogSigner, signature: Uint8Array) => {
      const line = signatureLine(signerName(this.#origin, id), publicKey, signature)
      const checkpoint = parseCheckpoint(formatNote(text, [line]))
      if (checkpoint !== undefined && signersAmong(checkpoint, [{ id, publicKey }], verifier).length > 0)
        lines.set(id, line)
    }
    const header = new Encoder()
      .uint(request.size)
      .raw(request.root)
      .uint(request.index)
      .text(request.agreed)
      .finish()
    const troubles: string[] = []
    const ask = async (signer: LogSigner) => {
      const beganMs = clock.monotonicMs()
      try {
        const own = signer.id === state.nodeId
        const call = () => transport.call(signer.id, SIGN, { header }, { deadlineMs: SIGN_MS_MAX })
        add(signer, own ? await this.#sign(request) : (await call()).header)
      } catch (error) {
        troubles.push(`${signer.id}: ${(error as Error).message}`)
      }
      this.#durationsMs.set(signer.id, clock.monotonicMs() - beganMs)
    }
    const left = this.#order(sets)
    // Each member that signs also verifies, so no more are asked than have to sign.
    const firstCount = sets.length > 1 ? left.length : Math.floor(left.length / 2) + 1
    let stepIn: Timer | undefined
    await new Promise<void>((resolve) => {
      let open = 0
      const askMore = (count: number) => {
        for (const signer of left.splice(0, count)) {
          open++
          void ask(signer).then(() => {
            open--
            const isDone = sets.every(hasSigned)
            if (!isDone) askMore(1)
            if (isDone || open === 0) resolve()
          })
        }
      }
      stepIn = clock.after(STEP_IN_MS, () => askMore(left.length))
      askMore(firstCount)
    })
    stepIn?.cancel()
    if (!hasSigned(inForce)) {
      // After an upgrade or a restore, the members first verify everything that there is.
      if (this.#newest.size === 0) throw noSigners()
      throw noMajority(request.size, troubles)
    }
    const note = formatNote(text, [...lines.values()])
    return { size: request.size, note, isHandedOver: sets.every(hasSigned) }
  }

  /** Signs a checkpoint if this node has the same tree, and everything in it is right. */
  async #sign({ size, root, index, agreed }: SignRequest): Promise<Uint8Array> {
    const { state, logger, metrics } = this.parts
    await using view = await state.view({ consistency: 'stale', minIndex: index, deadlineMs: SIGN_MS_MAX })
    const refuse = (error: MarketplaceError) => {
      metrics.counter(
        'log_refusals_total',
        'Checkpoints of the transparency log that this node did not sign.',
      )
      if (this.#lastTrouble !== error.message)
        logger.error({ error: error.message }, 'a checkpoint was not signed')
      this.#lastTrouble = error.message
      return error
    }
    if (size > view.tree.size || bytesToHex(view.tree.root(size)) !== bytesToHex(root))
      throw refuse(otherTree(size))
    for (const note of [view.tree.checkpoint?.note ?? '', agreed]) this.#trust(view, note)
    try {
      await this.#audit.reach(view, size)
    } catch (error) {
      // A revoked view says nothing about the checkpoint.
      const isRefusal = error instanceof MarketplaceError && error.reason !== 'INDEX_NOT_REACHED'
      throw isRefusal ? refuse(error) : error
    }
    return this.parts.keys.sign(new TextEncoder().encode(checkpointText(this.#origin, { size, root })))
  }

  /** Need not verify what a majority has signed: at least one of them was honest. */
  #trust(view: StateView, note: string): void {
    const checkpoint = parseCheckpoint(note)
    if (checkpoint === undefined || checkpoint.head.size <= this.#audit.size) return
    const { origin, head } = checkpoint
    const signers = view.tree.signerSets().findLast(({ position }) => position < head.size)?.signers ?? []
    if (
      origin === this.#origin &&
      head.size <= view.tree.size &&
      bytesToHex(view.tree.root(head.size)) === bytesToHex(head.root) &&
      this.#knows(signers) &&
      isAgreed(checkpoint, signers, this.parts.verifier)
    )
      this.#audit.skipTo(head.size)
  }

  /** Whether these are the keys that the members have shown to this node. */
  #knows(signers: readonly LogSigner[]): boolean {
    const { state, keys } = this.parts
    return signers.every((signer) => {
      const publicKey = signer.id === state.nodeId ? keys.publicKey : keys.peerKey(signer.id)
      return publicKey !== undefined && isSameSigners([{ id: signer.id, publicKey }], [signer])
    })
  }

  /**
   * Returns everybody who may have to sign: this node, which has the tree at hand, then the others, the quickest first. That one took most
   * publishes itself, and need not verify them again.
   */
  #order(sets: readonly SignerSet[]): LogSigner[] {
    const { nodeId } = this.parts.state
    const all = new Map(sets.flatMap(({ signers }) => signers).map((signer) => [signer.id, signer]))
    const durationOf = ({ id }: LogSigner) => (id === nodeId ? -1 : (this.#durationsMs.get(id) ?? 0))
    const order = [...all.values()].sort((one, other) => durationOf(one) - durationOf(other))
    // Whoever was slow gets another try after a while.
    for (const [id, durationMs] of this.#durationsMs) this.#durationsMs.set(id, durationMs * 0.9)
    return order
  }
}

/**
 * Returns the sets of members of which a majority should sign. The last one is in force. Those before it sign as long as no stored checkpoint
 * hands over to it. After a restore, the old members are no longer there to sign.
 */
function signingSets(sets: readonly SignerSet[]): readonly SignerSet[] {
  const last = sets.at(-1)
  if (last === undefined) return []
  const handedOver = sets.findLastIndex(({ note }) => note !== undefined)
  return sets.slice(Math.max(handedOver, 0)).filter(({ historyId }) => historyId === last.historyId)
}

function noSigners(): MarketplaceError {
  return new MarketplaceError({
    reason: 'UNSUPPORTED',
    message: 'this registry has no signed transparency log',
    help: 'a cluster has one as soon as all its members run this release and have met',
  })
}

function signersNotNamed(): MarketplaceError {
  return new MarketplaceError({
    reason: 'NO_QUORUM',
    message:
      'this registry was recovered or restored, and its members have not signed the transparency log yet',
    help: 'try again in a few seconds',
  })
}

function noMajority(size: number, troubles: readonly string[]): MarketplaceError {
  return new MarketplaceError({
    reason: 'NO_QUORUM',
    message: `no majority has signed the transparency log with ${size} leaves: ${troubles.join('; ')}`,
    help: 'try again when more members are up',
  })
}

function otherTree(size: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    message: `this node has another transparency log than the one with ${size} leaves that it was asked to sign`,
    help: 'compare the members with `ggen-market cluster verify`',
  })
}
