import type { AccessChange } from '../../src/access/access-change.js'
import { MANIFEST_TYPES } from '../../src/formats/oci/archive/image-manifest.js'
import { bytesToHex } from '../../src/model/codec.js'
import type { Command, RequestId, SignedStatement } from '../../src/model/command.js'
import type { Digest } from '../../src/model/content-hash.js'
import { MarketplaceError } from '../../src/model/error.js'
import type { ImageRemoval, ManifestFacts } from '../../src/model/image.js'
import type { ImageTag } from '../../src/model/image-name.js'
import { LIMITS } from '../../src/model/limit.js'
import type { Node } from '../../src/node/node.js'
import type { CommandResult } from '../../src/state/command-result.js'
import { isForGood } from '../../src/state/request-table.js'
import type { StateView } from '../../src/state/state-view.js'
import { type ImageChange, imageChangeArguments } from '../../src/trust/image-change.js'
import { signStatement } from '../../src/trust/statement.js'
import { setCleanup } from '../state/retention.js'
import type { Administrator, Person } from './administrator.js'
import type { CopyCount } from './copy-count.js'
import { type MarkedFile, markedFile } from './file-ledger.js'
import { ALL, IMMUTABLE_TAG, ImageLedger, isCounted, KEEP_LAST, REPOSITORY as ref } from './image-ledger.js'
import { NoAnswer, notUp, within } from './no-answer.js'
import type { SeededRandom } from './seeded-random.js'
import { once } from './sim-client.js'
import type { SimClock } from './sim-clock.js'
import type { SimNode } from './sim-node.js'

const TRY_MS = 3_000
/** Longest time between the steps of a push. */
const DAWDLE_MS = 150

/** What a hundred seeds must show. Without it, the checks of cleanup would prove little. */
export const CLEANUP_RACES = [
  'an old tag',
  'an image with its last tag',
  'a manifest with its index',
  'a referrer',
  'a signature',
  'an untagged manifest',
  'an unused blob',
]
  .map((what) => `cleanup took ${what}`)
  .concat('an index brought back a manifest')

export interface PusherParts {
  readonly nodes: readonly SimNode[]
  readonly clock: SimClock
  readonly random: SeededRandom
  readonly administrator: Administrator
  readonly copies: Pick<CopyCount, 'requireMajority'>
  readonly trace: (line: string) => void
  readonly violate: (text: string) => void
}

interface Manifest extends ManifestFacts {
  readonly file: MarkedFile
}

/** Pushes images, indexes and referrers, and moves and deletes tags, while the leader cleans up. {@link ledger} says afterwards what was right. */
export class ImagePusher {
  readonly ledger = new ImageLedger()
  #stopped = false
  /** Acknowledged ones. No client deletes a blob or a platform, so each can be named until a day has passed. */
  readonly #layers: Digest[] = []
  readonly #platforms: Manifest[] = []
  /** All that were given a tag. */
  readonly #images: Manifest[] = []
  readonly #tags: ImageRemoval[] = []
  /** The digests of both, until the day has passed. */
  readonly #acknowledged = new Set<Digest>()
  #abandoned: Digest | undefined

  constructor(private readonly parts: PusherParts) {}

  stop(): void {
    this.#stopped = true
  }

  /** Works until it is told to stop. */
  async run(): Promise<void> {
    await this.#set({ action: 'setPolicy', namespace: ref.namespace, immutableTags: [IMMUTABLE_TAG] })
    await this.#set(setCleanup('last', { keepLast: KEEP_LAST }, 'pics'))
    await Promise.all(
      [this.#push, this.#push, this.#change, this.#proposeAnything].map(async (story) => {
        while (!this.#stopped) await story.call(this)
      }),
    )
    while (this.#abandoned === undefined) this.#abandoned = await this.#upload()
  }

  /** A node has removed a file. */
  collected({ id }: SimNode, digest: Digest): void {
    if (this.#acknowledged.has(digest))
      this.parts.copies.requireMajority(digest, `${id} took a part of an image`)
  }

  /** Waits until the rule has been applied to all pushes. Then lets a day pass, and waits until an abandoned blob has gone. */
  async finish(): Promise<void> {
    const { nodes, clock } = this.parts
    await this.#until(async (view) => {
      const tags = (await view.images.tags(ref, undefined, ALL)).filter(({ tag }) => isCounted(tag))
      return tags.length <= KEEP_LAST
    })
    this.#acknowledged.clear()
    const dayEndMs = await this.#ask(async (node) => node.applied.logTimeMs + LIMITS.unusedLinkMs * 1.5)
    for (const node of nodes) node.clock?.jump(Math.round(dayEndMs - clock.forNode().wallMs()))
    await this.#until(async (view, node) => {
      await node.propose({ type: 'tick', requestId: this.#requestId() })
      return view.logTimeMs > dayEndMs - LIMITS.unusedLinkMs / 4
    })
    await this.#set(setCleanup('untagged', { untagged: true }, 'pics'))
    await this.#until(async (view) => view.images.in(ref).link(this.#abandoned as Digest) === undefined)
  }

  async #push(): Promise<void> {
    const { random } = this.parts
    const image = await (random.chance(650) ? this.#index() : this.#image())
    if (image === undefined || !(await this.#put(image, this.#someTag()))) return
    this.#images.push(image)
    const subject = random.pick([image.file.digest, ...image.manifests])
    if (random.chance(400)) await this.#put(this.#manifest({ subject }))
    if (random.chance(300)) await this.#put(this.#manifest({}), `sha256-${subject}.sig`)
  }

  /** Its layer may be one that a manifest which is gone had. */
  async #image(): Promise<Manifest | undefined> {
    const { random } = this.parts
    const layer =
      this.#layers.length > 0 && random.chance(400) ? random.pick(this.#layers) : await this.#upload()
    return layer && this.#manifest({ blobs: [layer] })
  }

  /** A client does not push a platform that it has seen a while ago. */
  async #index(): Promise<Manifest | undefined> {
    const { random } = this.parts
    const known = this.#platforms.length > 0 && random.chance(600) ? [random.pick(this.#platforms)] : []
    const own = known[0] !== undefined && random.chance(400) ? known[0] : await this.#image()
    if (own === undefined || !(await this.#put(own))) return undefined
    if (!known.includes(own)) this.#platforms.push(own)
    this.#acknowledged.add(own.file.digest)
    return this.#manifest({ manifests: [...new Set([own, ...known])].map(({ file }) => file.digest) })
  }

  async #change(): Promise<void> {
    const { random } = this.parts
    await this.#pause(DAWDLE_MS * 8)
    if (this.#images.length === 0) return
    const image = random.pick(this.#images.slice(-4))
    const draw = random.below(100)
    if (draw < 50) await this.#put(image, this.#someTag())
    else if (draw < 65) await this.#put(image)
    else if (draw < 85) await this.#write({ action: 'deleteTag', ref, tag: this.#someTag() })
    else await this.#write({ action: 'deleteManifest', ref, digest: image.file.digest })
  }

  /** As a leader does that looked long ago, or is wrong. Apply alone must keep what may not go. */
  async #proposeAnything(): Promise<void> {
    const { random } = this.parts
    await this.#pause(DAWDLE_MS * 8)
    const manifests = [...this.#images.slice(-4), ...this.#platforms.slice(-4)]
    const digests = manifests.map(({ file }) => file.digest)
    const tags = this.#tags.slice(-8)
    const removals = [
      ...tags,
      ...digests.map((digest) => ({ digest })),
      ...manifests.flatMap(({ file, manifests: children }) =>
        children.map((digest) => ({ digest, follows: file.digest })),
      ),
    ].filter(() => random.chance(700))
    const lastTags = tags
      .slice(0, 1 + random.below(8))
      .reverse()
      .map(({ tag }) => tag as ImageTag)
    const command: Command = {
      type: 'cleanup',
      requestId: this.#requestId(),
      ref,
      rule: 'last',
      lastTags,
      removals,
      expired: digests,
      links: this.#layers.slice(-8),
      idleLinks: this.#layers.slice(-8),
    }
    await this.#ask((node) => node.propose(command))
  }

  #someTag(): ImageTag {
    const { random } = this.parts
    return (random.chance(200) ? random.pick(['latest', IMMUTABLE_TAG]) : `t${random.below(12)}`) as ImageTag
  }

  #manifest(facts: Partial<ManifestFacts>): Manifest {
    const file = markedFile(this.parts.random)
    return { file, artifactType: undefined, subject: undefined, blobs: [], manifests: [], ...facts }
  }

  async #upload(): Promise<Digest | undefined> {
    const file = markedFile(this.parts.random)
    if (!(await this.#write({ action: 'linkBlob', ref, digest: file.digest }, file))) return undefined
    this.#layers.push(file.digest)
    this.#acknowledged.add(file.digest)
    return file.digest
  }

  async #put({ file, ...facts }: Manifest, tag?: string): Promise<boolean> {
    const { digest } = file
    const tags = tag === undefined ? [] : [tag as ImageTag]
    await this.#pause(DAWDLE_MS)
    const change = { action: 'putManifest', ref, digest, mediaType: MANIFEST_TYPES.image, tags } as const
    if (!(await this.#write(change, file, facts))) return false
    for (const each of tags) this.#tags.push({ tag: each, digest })
    return true
  }

  /** Sends a change until its outcome is known. @returns whether it was acknowledged */
  async #write(change: ImageChange, file?: MarkedFile, manifest?: ManifestFacts): Promise<boolean> {
    const { administrator, clock, copies, trace, violate } = this.parts
    const requestId = this.#requestId()
    const sizeBytes = file?.bytes.length ?? 0
    const given = imageChangeArguments(change)
    if (file !== undefined) this.ledger.sizes.set(file.digest, sizeBytes)
    let statement: SignedStatement | undefined
    let result: CommandResult
    do {
      result = await this.#ask(async (node, simNode) => {
        const { blobs } = simNode
        if (blobs === undefined) throw notUp(simNode)
        statement ??= signStatement((administrator.admin as Person).signer, 'change', {
          action: change.action,
          arguments: given,
          clusterId: node.clusterId,
          requestId,
          signedAtMs: Math.max(clock.forNode().wallMs(), node.applied.logTimeMs),
        })
        const held = file && (await blobs.write(once(file.bytes), { digest: file.digest, sizeBytes }))
        const { holders = [], leaseEndMs = 0 } = held ?? {}
        const command = {
          type: 'imageChange',
          requestId,
          statement,
          sizeBytes,
          manifest,
          holders,
          leaseEndMs,
        } as const
        return (await node.propose(command)).result
      })
    } while (!isForGood(result))
    const what = `${change.action} ${JSON.stringify(given).replace(/([0-9a-f]{8})[0-9a-f]{56}/g, '$1')}`
    trace(`pusher: ${what}: ${result.type === 'refused' ? result.reason : JSON.stringify(result)}`)
    if (result.type === 'refused' && result.reason === 'BLOB_MISSING')
      violate(`a running push has lost a part: ${what}: ${result.message}`)
    if (result.type !== 'packageChanged') return false
    this.ledger.writes.set(result.index, { change, manifest })
    if (file !== undefined) copies.requireMajority(file.digest, `${what} was acknowledged`)
    return true
  }

  async #set(change: AccessChange): Promise<void> {
    while (!(await this.parts.administrator.byAdmin(change))) await this.#pause(200)
  }

  async #until(isSo: (view: StateView, node: Node) => Promise<boolean>): Promise<void> {
    const look = async (node: Node) => {
      await using view = await node.view()
      return await isSo(view, node)
    }
    while (!(await this.#ask(look))) await this.#pause(400)
  }

  /** Tries at any node until there is an answer. */
  async #ask<T>(attempt: (node: Node, simNode: SimNode) => Promise<T>): Promise<T> {
    const { random, nodes, clock } = this.parts
    for (;;) {
      const simNode = random.pick(nodes)
      try {
        return await within(clock, TRY_MS, async () => {
          await simNode.reached()
          if (simNode.node === undefined) throw notUp(simNode)
          return attempt(simNode.node, simNode)
        })
      } catch (error) {
        if (!(error instanceof MarketplaceError) && !(error instanceof NoAnswer)) throw error
      }
      await this.#pause(200)
    }
  }

  #requestId(): RequestId {
    return bytesToHex(this.parts.random.bytes(16)) as RequestId
  }

  #pause(msMax: number): Promise<void> {
    const { clock, random } = this.parts
    return new Promise((resolve) => clock.schedule(1 + random.below(msMax), resolve))
  }
}
