import { formatTarget } from '../../src/access/takedown-change.js'
import type { Holding } from '../../src/blob/quorum-blob-store.js'
import { bytesToHex } from '../../src/model/codec.js'
import type { Command, RegisterCommand, RequestId, VerifiedKey } from '../../src/model/command.js'
import type { Digest } from '../../src/model/content-hash.js'
import { MarketplaceError } from '../../src/model/error.js'
import { parsePackageId } from '../../src/model/package-id.js'
import type { FileHead } from '../../src/model/release-file.js'
import type { UpstreamVersionId } from '../../src/model/upstream-package.js'
import type { Node } from '../../src/node/node.js'
import type { Applied } from '../../src/node/replicated-state.js'
import { fileForm, publishForm, signedFormSha256 } from '../../src/trust/signed-form.js'
import { npmVersion, setNpmUpstream } from '../state/upstream-cache.js'
import type { Administrator } from './administrator.js'
import { blobPath } from './copy-count.js'
import { type FileLedger, filesOf, type LedgerEntry, type MarkedFile, markedFile } from './file-ledger.js'
import { NoAnswer, notUp, within } from './no-answer.js'
import type { SeededRandom } from './seeded-random.js'
import { once, registerCommand } from './sim-client.js'
import type { SimClock } from './sim-clock.js'
import type { SimNode } from './sim-node.js'
import { simSignature } from './sim-trust.js'
import type { Tally } from './tally.js'

const TRY_MS = 3_000
/** Longest time between an upload and the command that relies on it. */
const DAWDLE_MS = 400
/** Longest time between the steps of a story. It is longer than the clocks differ. */
const PAUSE_MS = 2_000

/** Races that a hundred seeds must show. Without them, the checks of removals would prove little. */
export const REMOVAL_RACES = [
  'same archive amid a takedown: stored',
  'same archive amid a takedown: PURGED',
  'same readme amid a takedown: stored',
  'same readme amid a takedown: BLOB_MISSING',
  'same readme after a takedown: stored',
  'evicted a version that shares its file',
  'evicted version fetched before its file went',
  'evicted version fetched after its file went',
  'cached version taken down amid its fetch',
  'file beside others: stored',
  'file beside others: VERSION_EXISTS',
  'file amid a takedown: stored',
  'file amid a takedown: VERSION_EXISTS',
  'publish amid the end of its lease: stored',
  'publish amid the end of its lease: LEASE_EXPIRED',
]

export interface RemoverParts {
  /** Set if leases are shorter than real ones. */
  readonly leaseMs: number | undefined
  readonly nodes: readonly SimNode[]
  readonly clock: SimClock
  readonly random: SeededRandom
  readonly administrator: Administrator
  readonly ledger: FileLedger
  readonly tally: Tally
  readonly trace: (line: string) => void
  readonly saw: (what: string) => void
}

/** Takes versions down and evicts cached ones, while others with the same files are published and fetched, and while they gain files. */
export class Remover {
  #stopped = false
  #made = 0
  /** Files that some node has removed since their version was last fetched. */
  readonly #removed = new Set<Digest>()

  constructor(private readonly parts: RemoverParts) {}

  stop(): void {
    this.#stopped = true
  }

  /** Works until it is told to stop. */
  async run(): Promise<void> {
    const { administrator } = this.parts
    while (!this.#stopped && administrator.admin === undefined) await this.#pause(100)
    await administrator.byAdmin(setNpmUpstream('public', 'cached-*'))
    await administrator.byAdmin({ action: 'setUpstreamCacheLimit', sizeBytesMax: 1 })
    const stories = [this.#takeDownAmidPublishes, this.#takeDownAmidPublishes, this.#evictAmidFetches]
    await Promise.all(
      [...stories, this.#evictAmidFetches, this.#addFiles, this.#endLeaseAmidPublish].map(async (story) => {
        while (!this.#stopped) await story.call(this)
      }),
    )
  }

  /** Publishes a version and takes it down. One node has set its archive aside, and dies just before it removes it. */
  async takeDownAmidKill(victim: SimNode): Promise<void> {
    const entry = this.#newVersion()
    await this.#publish(entry)
    await this.#setAside(victim, entry.archive.digest)
    const sweeping = new Promise<void>((resolve) => {
      victim.beforeCollect = (digest) => digest === entry.archive.digest && resolve()
    })
    const killed = sweeping.then(() => {
      victim.beforeCollect = undefined
      victim.crash('kill')
    })
    await Promise.all([
      this.#takeDown(entry),
      killed.then(() => this.#pause(PAUSE_MS)).then(() => victim.boot()),
    ])
  }

  /** A node has removed a file. */
  collected({ id }: SimNode, digest: Digest): void {
    this.parts.ledger.checkCopies(digest, `${id} has removed it`)
    this.#removed.add(digest)
  }

  /** Lets a node find its copy damaged or unreadable, if it has one yet. */
  async #setAside({ disk, blobs }: SimNode, digest: Digest): Promise<void> {
    const path = blobPath(digest)
    if (disk.durable(path) === undefined) return
    if (this.parts.random.chance(500)) disk.flipBit(path, 0, 0)
    else
      disk.fault = (operation) => (operation.type === 'read' && operation.path === path ? 'EIO' : undefined)
    await blobs?.verify(digest)
    disk.fault = undefined
  }

  async #takeDownAmidPublishes(): Promise<void> {
    const { random, saw } = this.parts
    const first = this.#newVersion()
    const sharing = () =>
      this.#newVersion(
        random.chance(300) ? first.archive : undefined,
        random.chance(800) ? first.readme : undefined,
      )
    const others: LedgerEntry[] = []
    const publish = async (when: string) => {
      const other = sharing()
      others.push(other)
      const outcome = await this.#publish(other)
      const file = other.archive === first.archive ? 'archive' : other.readme === first.readme && 'readme'
      if (file) saw(`same ${file} ${when} a takedown: ${outcome}`)
    }
    await this.#publish(first)
    if (random.chance(250)) await publish('before')
    await this.#pause(PAUSE_MS)
    await Promise.all([
      random.chance(750) && publish('amid'),
      this.#pause(DAWDLE_MS).then(() => this.#takeDown(first)),
    ])
    if (random.chance(400)) await this.#pause(PAUSE_MS).then(() => publish('after'))
    for (const other of others) if (random.chance(300)) await this.#takeDown(other)
  }

  /** An admin collects garbage between an upload and its version. Where leases are as long as real ones, apply must leave them. */
  async #endLeaseAmidPublish(): Promise<void> {
    const { nodes, random, saw, leaseMs = Number.POSITIVE_INFINITY } = this.parts
    await this.#pause(PAUSE_MS * 3)
    const entry = this.#newVersion()
    const collect = async (wantedMs: number): Promise<void> => {
      await this.#pause(DAWDLE_MS)
      const { index } = await this.#send(entry, 'end the lease of', (node, requestId) => {
        // Apply never ends a real lease that begins now. Short ones need the same bound, or no publish succeeds while log time stands still.
        const endLeasesUntilMs = Math.min(wantedMs, node.applied.logTimeMs + leaseMs - 1)
        return node.propose({ type: 'tick', requestId, endLeasesUntilMs })
      })
      await this.#pause(DAWDLE_MS / 4)
      for (const node of nodes) if (random.chance(800)) node.collectGarbage?.(index)
    }
    let collecting: Promise<void> | undefined
    const outcome = await this.#publish(entry, async ({ leaseEndMs }) => {
      // The leases of the holders differ a little.
      collecting ??= collect(leaseEndMs + random.below(DAWDLE_MS / 4))
      // The files may then be gone before the version is proposed.
      if (random.chance(600)) await collecting
    })
    await collecting
    saw(`publish amid the end of its lease: ${outcome}`)
  }

  async #evictAmidFetches(): Promise<void> {
    const { random, ledger, saw } = this.parts
    const cached = (archive: MarkedFile) => ledger.add(npmVersion(`cached-${this.#made++}`), archive)
    const entry = cached(markedFile(random))
    const twins = [cached(entry.archive), this.#newVersion(entry.archive)] as const
    const isTakenDown = random.chance(300)
    await this.#fetch(entry)
    if (random.chance(450)) await (random.chance(500) ? this.#fetch(twins[0]) : this.#publish(twins[1]))
    for (let rounds = 1 + random.below(2); rounds > 0 && !this.#stopped; rounds--) {
      await this.#pause(PAUSE_MS * 2)
      // Two leaders may ask for the same eviction.
      await Promise.all([this.#evict(entry), random.chance(500) && this.#evict(entry)])
      if (twins.some(({ storedIndex }) => storedIndex > 0)) saw('evicted a version that shares its file')
      if (rounds === 1 && random.chance(300)) break
      await this.#pause(random.pick([20, PAUSE_MS * 2]))
      await Promise.all([this.#fetch(entry), random.chance(300) && this.#evict(entry)])
      saw(
        `evicted version fetched ${this.#removed.delete(entry.archive.digest) ? 'after' : 'before'} its file went`,
      )
    }
    if (!isTakenDown) return
    await Promise.all([this.#fetch(entry), this.#pause(DAWDLE_MS).then(() => this.#takeDown(entry))])
    saw('cached version taken down amid its fetch')
  }

  /** Several files race to create a release. One is sent twice, and one has the name of another. */
  async #addFiles(): Promise<void> {
    const { random, ledger, saw } = this.parts
    const id = parsePackageId(`pypi:removed-${this.#made++}@1.0`)
    const [first, second, late, rival] = ['a', 'b', 'c', 'a'].map((tag) =>
      ledger.add(id, markedFile(random), undefined, `${tag}.whl`),
    ) as [LedgerEntry, LedgerEntry, LedgerEntry, LedgerEntry]
    const add = async (entry: LedgerEntry, when: string) => saw(`file ${when}: ${await this.#publish(entry)}`)
    await Promise.all([first, second, second, rival].map((entry) => add(entry, 'beside others')))
    await this.#pause(PAUSE_MS)
    if (random.chance(400)) return
    for (const entry of [second, late, rival]) entry.removals++
    await Promise.all([
      add(late, 'amid a takedown'),
      this.#pause(DAWDLE_MS).then(() => this.#takeDown(first)),
    ])
  }

  #newVersion(archive = markedFile(this.parts.random), readme = markedFile(this.parts.random)): LedgerEntry {
    return this.parts.ledger.add(parsePackageId(`removed-${this.#made++}@1.0.0`), archive, readme)
  }

  /** @returns `stored`, or the reason of the refusal */
  async #publish(entry: LedgerEntry, onHeld?: (held: Holding) => Promise<void>): Promise<string> {
    const { administrator, tally } = this.parts
    const key = formatTarget(entry.target)
    const signer = administrator.admin?.signer
    if (signer === undefined) return 'no admin'
    const { digest, bytes } = entry.archive
    tally.unknown('published', key)
    const { fileName } = entry
    if (fileName !== undefined) tally.unknown('fileAdded', key)
    const commandOf = (requestId: RequestId, held: Holding): Command => {
      const command = registerCommand(
        key,
        signer,
        requestId,
        digest,
        bytes.length,
        held,
        entry.readme?.digest,
      )
      return fileName === undefined
        ? command
        : withFile(command, signer, { name: fileName, sha256: digest, sizeBytes: bytes.length })
    }
    return this.#store(entry, commandOf, onHeld)
  }

  async #fetch(entry: LedgerEntry): Promise<void> {
    const { digest, bytes } = entry.archive
    const version = { ...(entry.target as UpstreamVersionId), sha256: digest, sizeBytes: bytes.length }
    await this.#store(entry, (requestId, held) => ({
      type: 'upstream',
      requestId,
      kept: { ...version, manifest: '{}', ...held },
    }))
  }

  /** Uploads the files of a version, and proposes the command that refers to them. */
  async #store(
    entry: LedgerEntry,
    commandOf: (id: RequestId, held: Holding) => Command,
    onHeld?: (held: Holding) => Promise<void>,
  ): Promise<string> {
    const files = filesOf(entry)
    const { result, index } = await this.#send(entry, 'store', async (node, requestId, simNode) => {
      const { blobs } = simNode
      if (blobs === undefined) throw notUp(simNode)
      const written = await Promise.all(
        files.map(({ bytes, digest }) => blobs.write(once(bytes), { digest, sizeBytes: bytes.length })),
      )
      const { holders, leaseEndMs } = await blobs.findCommonHolders(written)
      await onHeld?.({ holders, leaseEndMs })
      await this.#pause(DAWDLE_MS)
      if (simNode.node !== node) throw notUp(simNode)
      return node.propose(commandOf(requestId, { holders, leaseEndMs }))
    })
    if (result.type === 'refused') return result.reason
    entry.storedIndex = Math.max(entry.storedIndex, index)
    for (const { digest } of files) this.parts.ledger.checkCopies(digest, 'was just acknowledged')
    return 'stored'
  }

  async #evict(entry: LedgerEntry): Promise<void> {
    const evicted = { seenIndex: entry.storedIndex, ids: [entry.target as UpstreamVersionId] }
    entry.removals++
    const { index } = await this.#send(entry, 'evict', (node, requestId) =>
      node.propose({ type: 'upstream', requestId, evicted }),
    )
    entry.evictedIndex = Math.max(entry.evictedIndex, index)
    entry.removals--
  }

  async #takeDown(entry: LedgerEntry): Promise<void> {
    const { administrator, tally, trace } = this.parts
    const { target } = entry
    entry.removals++
    tally.unknown('unpublished', formatTarget(target))
    trace(`remover: takes down ${describe(entry)}`)
    await administrator.byAdmin({ action: 'takedown', target, reason: 'it has a secret' })
  }

  /** Tries one request at any node until there is an answer. */
  async #send(
    entry: LedgerEntry,
    what: string,
    attempt: (node: Node, requestId: RequestId, simNode: SimNode) => Promise<Applied>,
  ): Promise<Applied> {
    const { random, nodes, clock, trace } = this.parts
    const requestId = bytesToHex(random.bytes(16)) as RequestId
    for (;;) {
      const simNode = random.pick(nodes)
      try {
        const { result, index } = await within(clock, TRY_MS, async () => {
          await simNode.reached()
          if (simNode.node === undefined) throw notUp(simNode)
          return attempt(simNode.node, requestId, simNode)
        })
        const outcome = result.type === 'refused' ? result.reason : 'done'
        trace(`remover: ${what} ${describe(entry)} at ${simNode.id}, index ${index}: ${outcome}`)
        return { result, index } as Applied
      } catch (error) {
        if (!(error instanceof MarketplaceError) && !(error instanceof NoAnswer)) throw error
      }
      await this.#pause(200)
    }
  }

  #pause(msMax: number): Promise<void> {
    const { clock, random } = this.parts
    return new Promise((resolve) => clock.schedule(1 + random.below(msMax), resolve))
  }
}

/** The command with a file instead of its archive. */
function withFile(
  command: RegisterCommand,
  { keyId, publicKey }: VerifiedKey,
  head: FileHead,
): RegisterCommand {
  const signed = (form: Uint8Array) => [
    { keyId, algorithm: 'ed25519' as const, value: simSignature(publicKey, form) },
  ]
  const form = publishForm(command.metadata, undefined)
  return {
    ...command,
    content: undefined,
    signatures: signed(form),
    signedFormSha256: signedFormSha256(form),
    file: {
      ...head,
      identity: head.name,
      signatures: signed(fileForm(command.metadata.id, head)),
    },
  }
}

function describe(entry: LedgerEntry): string {
  const digests = filesOf(entry).map(({ digest }) => digest.slice(0, 8))
  return `${formatTarget(entry.target)} (${digests.join(' ')})`
}
