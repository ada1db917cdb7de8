import { createHash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { bytesToHex } from '../../src/model/codec.js'
import type { RegisterCommand, RequestId, VerifiedKey } from '../../src/model/command.js'
import { type Digest, sha256Hash, toDigest } from '../../src/model/content-hash.js'
import { MarketplaceError } from '../../src/model/error.js'
import type { PackageMetadata } from '../../src/model/metadata.js'
import { type PackageId, packageKey, parsePackageId } from '../../src/model/package-id.js'
import type { Applied } from '../../src/node/replicated-state.js'
import type { CommandResult } from '../../src/state/command-result.js'
import { isForGood } from '../../src/state/request-table.js'
import { changeForm, publishForm, signedFormSha256 } from '../../src/trust/signed-form.js'
import { Ed25519Signer, type Signer } from '../../src/trust/signer.js'
import type { Operation } from '../history/operation.js'
import type { Judged } from './access-audit.js'
import type { KeySpace } from './key-space.js'
import { NoAnswer, notUp, within } from './no-answer.js'
import type { SeededRandom } from './seeded-random.js'
import type { SimClock } from './sim-clock.js'
import type { SimNode } from './sim-node.js'
import { simSignature } from './sim-trust.js'
import type { Tally } from './tally.js'

/** One try against one node takes at most so long; a crashed node never answers. */
const TRY_MS = 3_000
const TRIES_MAX = 6
const BLOB_BYTES_MAX = 3_000

export interface SimClientOptions {
  readonly number: number
  readonly nodes: readonly SimNode[]
  readonly clock: SimClock
  readonly random: SeededRandom
  readonly keys: KeySpace
  readonly history: Operation[]
  readonly tally: Tally
  /** The key that it signs with now. Undefined: one that all clients have. */
  readonly key: () => Signer | undefined
  /** Told what became of each request that was answered at once. */
  readonly judged: (answer: Judged) => void
  /** Whether it now and then uploads what it does not publish. */
  readonly leavesGarbage: boolean
  readonly trace: (line: string) => void
  readonly violate: (text: string) => void
  /** Told of every publish at the moment of its acknowledgement. */
  readonly onPublished: (key: string, digest: Digest) => void
  /** Highest index that any node knows to be committed. */
  readonly committed: () => number
}

/** A client with one operation under way at a time; it retries as the real one does, under one request id. */
export class SimClient {
  #stopped = false
  /** Log index of the newest write that this client saw acknowledged. */
  #lastIndex = 0

  constructor(private readonly options: SimClientOptions) {}

  stop(): void {
    this.#stopped = true
  }

  /** Works until it is told to stop. */
  async run(): Promise<void> {
    const { random, keys } = this.options
    while (!this.#stopped) {
      await this.#pause(random.below(100))
      if (this.options.leavesGarbage && random.chance(100)) await this.#leaveGarbage()
      const draw = random.below(100)
      if (draw < 35) await this.#publish(keys.fresh(random))
      else if (draw < 75) await this.#get()
      else await this.#change(draw < 88 ? 'yank' : 'unyank')
    }
  }

  /** Reads again and again, at any node, and waits for no answer before it asks for the next. */
  async watch(): Promise<void> {
    const { random, nodes, violate } = this.options
    while (!this.#stopped) {
      await this.#pause(10 + random.below(50))
      this.#look(random.pick(nodes)).catch((error: unknown) => {
        if (!(error instanceof MarketplaceError)) violate(`a read failed: ${String(error)}`)
      })
    }
  }

  async #look(node: SimNode): Promise<void> {
    const committed = this.options.committed()
    await node.reached()
    if (node.node === undefined) return
    await using view = await node.node.view({ deadlineMs: 1_000 })
    this.#checkFresh(node, view.appliedIndex, committed)
  }

  /** More than a client could notice: what was committed when it asked is there, whoever had been told of it. */
  #checkFresh({ id }: SimNode, index: number, committed: number): void {
    if (index < committed)
      this.options.violate(
        `a read at ${id} shows index ${index}, and ${committed} was committed when it was asked for`,
      )
  }

  /** Publishes what nobody else does, until it works. */
  async publishOwn(name: string, as = this.#key()): Promise<void> {
    for (let patch = 0; (await this.#publish(`${name}@1.0.${patch}`, as)) !== 'ok'; patch++);
  }

  #key(): Signer {
    return this.options.key() ?? ANYBODY
  }

  async #publish(key: string, as = this.#key()): Promise<Operation['result']> {
    const { random, keys, tally } = this.options
    const content = random.bytes(1 + random.below(BLOB_BYTES_MAX))
    const digest = toDigest(createHash('sha256').update(content).digest('hex'))
    const requestId = bytesToHex(random.bytes(16)) as RequestId
    const attempt = async (node: SimNode) => {
      await node.reached()
      const { blobs } = node
      if (blobs === undefined || node.node === undefined) throw notUp(node)
      const held = await blobs.write(once(content), { digest, sizeBytes: content.length })
      return node.node.propose(registerCommand(key, as, requestId, digest, content.length, held))
    }
    const { outcome, result } = await this.#record('publish', key, as, digest, attempt, () => {
      keys.made()
      this.options.onPublished(key, digest)
    })
    if (outcome === 'unknown') tally.unknown('published', key)
    if (outcome !== 'ok') return outcome
    tally.acknowledged.set(key, digest)
    if (result?.type === 'registered' && result.created) tally.done('published', key)
    return outcome
  }

  /** As a client does that gives up between its upload and its publish. */
  async #leaveGarbage(): Promise<void> {
    const { random, nodes, trace, number } = this.options
    const content = random.bytes(1 + random.below(BLOB_BYTES_MAX))
    const node = random.pick(nodes)
    try {
      await within(this.options.clock, TRY_MS, async () => {
        await node.reached()
        if (node.blobs === undefined) throw notUp(node)
        return node.blobs.write(once(content))
      })
      trace(`client ${number}: left a blob unpublished at ${node.id}`)
    } catch (error) {
      if (!(error instanceof MarketplaceError) && !(error instanceof NoAnswer)) throw error
    }
  }

  async #change(op: 'yank' | 'unyank'): Promise<void> {
    const { random, keys, clock, tally } = this.options
    const key = keys.any(random)
    const as = this.#key()
    const change = {
      requestId: bytesToHex(random.bytes(16)) as RequestId,
      id: idOf(key),
      signedAtMs: clock.forNode().wallMs(),
    }
    const { outcome, result } = await this.#record(op, key, as, undefined, async (node) => {
      await node.reached()
      if (node.node === undefined) throw notUp(node)
      // Ed25519 is deterministic, so all tries of one request carry the same bytes.
      const signature = as.sign(changeForm({ ...change, action: op, clusterId: node.node.clusterId })).value
      return node.node.propose({ ...change, type: op, verifiedKey: as, signature })
    })
    if (outcome === 'unknown') tally.unknown(`${op}ed`, key)
    if (result?.type === 'changed' && result.changed) tally.done(`${op}ed`, key)
  }

  async #get(): Promise<void> {
    const { random, keys, history, clock, number } = this.options
    const key = keys.any(random)
    const call = nanoseconds(clock)
    const node = random.pick(this.options.nodes)
    // Read your writes, from a node that may be behind: everything that this client saw done is there.
    const stale = random.chance(200)
    const minIndex = this.#lastIndex
    const committed = this.options.committed()
    try {
      const found = await within(this.options.clock, TRY_MS, async () => {
        await node.reached()
        if (node.node === undefined) throw notUp(node)
        const { fault } = node.node.status()
        await using view = await node.node.view(
          stale ? { consistency: 'stale', minIndex, deadlineMs: 2_000 } : { deadlineMs: 2_000 },
        )
        if (view.appliedIndex < minIndex && stale)
          this.options.violate(`a view of ${node.id} at ${view.appliedIndex}, asked for ${minIndex}`)
        if (!stale) this.#checkFresh(node, view.appliedIndex, committed)
        if (fault?.reason === 'STATE_CORRUPT')
          this.options.violate(`${node.id} serves a state that it knows to be wrong`)
        const version = view.version(idOf(key))
        return version === undefined ? undefined : { value: version.content?.sha256, yanked: version.yanked }
      })
      if (stale) return
      const base = { client: number, op: 'get', key, call, return: nanoseconds(clock) } as const
      if (found === undefined) history.push({ ...base, result: 'notfound' })
      else history.push({ ...base, result: 'ok', value: found.value ?? '', yanked: found.yanked })
    } catch (error) {
      if (!(error instanceof MarketplaceError) && !(error instanceof NoAnswer)) throw error
      this.options.trace(`client ${number}: get ${key} at ${node.id}: ${error.message}`)
    }
  }

  /** Tries until there is an outcome, then writes it to the history. */
  async #record(
    op: 'publish' | 'yank' | 'unyank',
    key: string,
    as: VerifiedKey,
    value: string | undefined,
    attempt: (node: SimNode) => Promise<Applied>,
    onDone: () => void = () => {},
  ): Promise<{ outcome: Operation['result']; result: CommandResult | undefined }> {
    const { history, clock, number, random, nodes, trace } = this.options
    const call = nanoseconds(clock)
    let outcome: Operation['result'] = 'fail'
    let result: CommandResult | undefined
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      const node = random.pick(nodes)
      try {
        const applied = await within(this.options.clock, TRY_MS, () => attempt(node))
        result = applied.result
        if (tries === 0) this.#tellJudged(key, as, applied)
        // A refusal that is not for good says nothing of an earlier try, which may come to something yet.
        if (outcome !== 'unknown' || isForGood(result)) outcome = judge(result)
        if (outcome === 'ok') onDone()
        this.#lastIndex = Math.max(this.#lastIndex, applied.index)
        break
      } catch (error) {
        if (error instanceof NoAnswer) outcome = 'unknown'
        else if (!(error instanceof MarketplaceError)) throw error
        // Surely not proposed this time; an earlier try may still have happened.
        else if (error.reason === 'OUTCOME_UNKNOWN') outcome = 'unknown'
        trace(`client ${number}: ${op} ${key} at ${node.id}: ${error.message}`)
      }
      await this.#pause(20 + random.below(200))
    }
    history.push({
      client: number,
      op,
      key,
      ...(value === undefined ? {} : { value }),
      result: outcome,
      call,
      return: nanoseconds(clock),
    })
    trace(`client ${number}: ${op} ${key}: ${outcome}`)
    if (result !== undefined && random.chance(250)) await this.#again(`${op} ${key}`, result, attempt)
    return { outcome, result }
  }

  #tellJudged(key: string, { keyId }: VerifiedKey, { result, index }: Applied): void {
    const isAllowed = wasAllowed(result)
    if (isAllowed !== undefined) this.options.judged({ index, keyId, ref: packageKey(idOf(key)), isAllowed })
  }

  /** As a client does whose answer was lost: the same request once more has the same answer, and does nothing. */
  async #again(
    what: string,
    first: CommandResult,
    attempt: (node: SimNode) => Promise<Applied>,
  ): Promise<void> {
    const { random, nodes, number, trace, violate } = this.options
    // Such a refusal is no answer to be remembered: the same request is judged anew.
    if (!isForGood(first)) return
    await this.#pause(random.below(400))
    const node = random.pick(nodes)
    try {
      const second = await within(this.options.clock, TRY_MS, () => attempt(node))
      if (!isDeepStrictEqual(second.result, first))
        violate(`${what} was answered ${JSON.stringify(first)}, and again ${JSON.stringify(second.result)}`)
    } catch (error) {
      if (!(error instanceof MarketplaceError) && !(error instanceof NoAnswer)) throw error
      trace(`client ${number}: ${what} again at ${node.id}: ${error.message}`)
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.options.clock.schedule(ms, resolve)
    })
  }
}

/** Of all clients, unless each has a key of its own. */
const ANYBODY: Signer = Ed25519Signer.fromSeed(new Uint8Array(32).fill(7))

function idOf(key: string): PackageId {
  return parsePackageId(key)
}

/** A command as admission would have made it; signature arithmetic is tried elsewhere. */
export function registerCommand(
  key: string,
  as: VerifiedKey,
  requestId: RequestId,
  digest: Digest,
  sizeBytes: number,
  held: { readonly holders: RegisterCommand['holders']; readonly leaseEndMs: number },
  readmeSha256?: Digest,
): RegisterCommand {
  const metadata: PackageMetadata = {
    id: idOf(key),
    kind: 'library',
    authors: ['sim'],
    keywords: [],
    categories: [],
    capabilities: [],
    dependencies: [],
    ...(readmeSha256 && { readmeSha256 }),
  }
  const form = publishForm(metadata, sha256Hash(digest))
  const { keyId, publicKey } = as
  return {
    type: 'register',
    requestId,
    metadata,
    signatures: [{ keyId, algorithm: 'ed25519', value: simSignature(publicKey, form) }],
    verifiedKeys: [{ keyId, publicKey }],
    signedFormSha256: signedFormSha256(form),
    content: { sha256: digest, sizeBytes, sha1: '00'.repeat(20), sha512: '00'.repeat(64), tarSha256: digest },
    holders: held.holders,
    leaseEndMs: held.leaseEndMs,
  }
}

function judge(result: CommandResult): Operation['result'] {
  if (result.type !== 'refused') return 'ok'
  switch (result.reason) {
    case 'VERSION_EXISTS':
      return 'exists'
    case 'PACKAGE_NOT_FOUND':
    case 'VERSION_NOT_FOUND':
      return 'notfound'
    case 'SIGNATURE_INVALID':
      throw new Error(`a real signature was refused: ${result.message}`)
    case 'REQUEST_ID_REUSED':
      throw new Error(`two tries of one request differ: ${result.message}`)
    default:
      // A stale signature: for good under this request id. A lease or holders that no longer fit: this entry did nothing.
      return 'fail'
  }
}

/** Whether the signer was let do it; undefined if the answer does not tell. */
function wasAllowed(result: CommandResult): boolean | undefined {
  if (result.type !== 'refused') return true
  switch (result.reason) {
    case 'NOT_ALLOWED':
    case 'NOT_OWNER':
    case 'KEY_REVOKED':
      return false
    // The signer is looked at first.
    case 'VERSION_EXISTS':
      return true
    default:
      return undefined
  }
}

function nanoseconds(clock: SimClock): number {
  return Math.round(clock.now * 1e6)
}

export async function* once(content: Uint8Array): AsyncIterable<Uint8Array> {
  yield content
}
