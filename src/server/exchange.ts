import { hasRestrictions } from '../access/people/namespace-links.js'
import type { KeptBlobStore } from '../blob/kept-blob-store.js'
import { TaskScope } from '../blob/task-scope.js'
import type { NodeCore } from '../compose/node-core.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { PassedCheckpoint, PeerExchange, SharedRegistry } from '../order/peer-exchange.js'
import type { RegistryContext } from '../registry/context.js'
import type { Logger } from '../runtime/logger.js'
import type { MetricsCollector } from '../runtime/metrics.js'
import { nodeClock } from '../runtime/node-clock.js'
import { isFileSigned, judgePassed, signedSize } from '../transparency/passed-checkpoint.js'
import { loadBackend } from './load-backend.js'
import type { StartupContext } from './startup.js'

/** Pause between two questions for the newest checkpoint. */
const ASK_MS = 5_000

interface ExchangeParts {
  readonly context: Pick<RegistryContext, 'state' | 'verifier' | 'distrustedContent'>
  readonly log: NonNullable<RegistryContext['log']>
  readonly ownDisk: KeptBlobStore
  readonly logger: Logger
  readonly metrics: MetricsCollector
}

/** Package files and checkpoints from peers that nobody trusts. The signed log decides what is taken, and access what is given. */
export class Exchange implements AsyncDisposable {
  readonly #scope = new TaskScope(nodeClock)
  readonly #arriving = new Map<Digest, Promise<boolean>>()
  /** What the log said last about each peer, so that it says nothing twice. */
  readonly #told = new Map<string, string>()
  #peers: PeerExchange | undefined

  constructor(private readonly parts: ExchangeParts) {}

  /** What peers may have. Like all reads of the exchange, these are stale: it serves mirrors that are cut off from the voters. */
  get shared(): SharedRegistry {
    const { context, log, ownDisk } = this.parts
    const { state, distrustedContent } = context
    return {
      clusterId: state.clusterId,
      open: async (digest, range) => {
        if (!this.#isAllowed()) return undefined
        await using view = await state.view({ consistency: 'stale' })
        const isWithheld = !view.blobs.isReferenced(digest) || (await distrustedContent.refusal(view, digest))
        if (isWithheld || (await ownDisk.info(digest)) === undefined) return undefined
        return ownDisk.read(digest, range)
      },
      checkpoint: async (knownSize) => {
        const { size, note } = await log.newest()
        if (!this.#isAllowed() || size <= knownSize) return undefined
        await using view = await state.view({ consistency: 'stale' })
        return { note, consistency: view.tree.consistencyProof(knownSize, size) }
      },
    }
  }

  start(peers: PeerExchange): void {
    this.#peers = peers
    this.#scope.run(() => this.#askForEver())
  }

  /** Brings a package file to the own disk, if it is in the signed log and a peer has it. */
  async bring(digest: Digest): Promise<boolean> {
    if (this.#peers === undefined || this.#scope.closed || !this.#isAllowed()) return false
    const arriving = this.#arriving.get(digest) ?? this.#fetch(this.#peers, digest)
    this.#arriving.set(digest, arriving)
    return arriving.finally(() => this.#arriving.delete(digest))
  }

  /** Judges what a peer has sent for a known checkpoint, and takes it if the log has only grown since. */
  async #take(peer: string, knownNote: string, checkpoint: PassedCheckpoint): Promise<void> {
    const { context, log, logger } = this.parts
    await using view = await context.state.view({ consistency: 'stale' })
    const verdict = judgePassed(view, knownNote, checkpoint, context.verifier)
    if (typeof verdict === 'object') return log.take({ ...verdict, note: checkpoint.note })
    if (this.#told.get(peer) === verdict) return
    this.#told.set(peer, verdict)
    if (verdict === 'ahead') logger.info({ peer }, 'a peer knows changes that this node lacks')
    else logger.warn({ peer, fault: verdict }, 'a checkpoint of a peer was refused')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#scope.close(), this.#peers?.[Symbol.asyncDispose]()])
  }

  /** If the registry is private or has a restricted scope, the exchange runs only among peers with the common key. */
  #isAllowed(): boolean {
    const { access } = this.parts.context.state.applied
    return this.#peers?.isClosed === true || (access?.mode !== 'private' && !hasRestrictions(access))
  }

  async #fetch(peers: PeerExchange, digest: Digest): Promise<boolean> {
    const { context, log, ownDisk, metrics } = this.parts
    const { note } = await log.newest()
    let sizeBytes: number | undefined
    {
      await using view = await context.state.view({ consistency: 'stale' })
      if (!isFileSigned(view, digest, signedSize(view, note, context.verifier))) return false
      // The state does not know the size of a readme.
      sizeBytes = view.blobs.reference(digest)?.sizeBytes || undefined
    }
    const expect = sizeBytes === undefined ? { digest } : { digest, sizeBytes }
    const isHere = await peers.fetch(digest, sizeBytes ?? LIMITS.readmeBytesMax, (body) =>
      ownDisk.write(body, expect),
    )
    if (isHere)
      metrics.counter('exchange_files_total', 'Package files that came from peers outside the cluster.')
    return isHere
  }

  async #askForEver(): Promise<void> {
    const { log, logger } = this.parts
    while (!this.#scope.closed) {
      this.#warnIfPrivate()
      try {
        // While the members can be reached, they are asked, so that peers find the newest checkpoint here.
        await this.#scope.orClosed(log.checkpoint().catch(() => this.#askPeers()))
      } catch (error) {
        logger.debug({ error: String(error) }, 'the peers could not be asked for a checkpoint')
      }
      await this.#scope.sleep(ASK_MS)
    }
  }

  async #askPeers(): Promise<void> {
    if (this.#peers === undefined || !this.#isAllowed()) return
    const { size, note } = await this.parts.log.newest()
    for await (const { peer, checkpoint } of this.#peers.checkpoints(size))
      await this.#take(peer, note, checkpoint)
  }

  #warnIfPrivate(): void {
    const state = this.#isAllowed() ? 'open' : 'private'
    if (state === 'private' && this.#told.get('') !== state)
      this.parts.logger.warn(
        {},
        'nothing is exchanged: the registry is private or has a restricted scope, and the exchange has no key',
      )
    this.#told.set('', state)
  }
}

/** Begins to exchange packages with peers. @throws CONFIG_INVALID, PORT_IN_USE */
export async function startExchange(
  { config, logger, metrics, closers }: StartupContext,
  { context, blobFiles }: Pick<NodeCore, 'context' | 'blobFiles'>,
): Promise<Exchange | undefined> {
  if (config.exchange === undefined) return undefined
  const { place, openExchange } = await loadBackend(config.exchange, 'backend.exchange')
  if (openExchange === undefined || context.log === undefined)
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: 'backend.exchange',
      message: `${place} is no exchange with peers`,
      help: 'use an address such as libp2p://0.0.0.0:7901',
    })
  const exchange = new Exchange({ context, log: context.log, ownDisk: blobFiles, logger, metrics })
  closers.use('exchange with peers', exchange)
  const peers = await openExchange({ logger, metrics }, exchange.shared)
  exchange.start(peers)
  logger.info({ address: peers.address }, 'exchanging packages with peers')
  return exchange
}
