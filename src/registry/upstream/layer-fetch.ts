import type { BlobInfo, BlobRange, BlobStore, OpenedBlob } from '../../blob/blob-store.js'
import type { Clock } from '../../runtime/clock.js'

export const LAYER_LIMITS = {
  /** The start of a blob that stays in memory during its fetch. It lasts for hours of waiting. */
  startBytes: 256 * 1024,
  /** A reader that waits gets so much of it … */
  trickleBytes: 16,
  /** … this often, so that neither it nor a proxy times out. */
  trickleMs: 1_000,
} as const

/** Passes the body of an answer on to the store. */
type Watch = (body: AsyncIterable<Uint8Array>, sizeBytes: number | undefined) => AsyncIterable<Uint8Array>

/**
 * One fetch of a blob, which any number of readers share. It goes to the disk at the speed of the upstream. Readers get their last bytes from
 * there, so nobody gets a whole blob whose digest is wrong.
 */
export class LayerFetch implements Pick<BlobStore, 'info' | 'read'> {
  /** Resolves once this node has the blob. */
  readonly held: Promise<BlobInfo>
  readonly #announced: Promise<BlobInfo>
  #start: Buffer = Buffer.alloc(0)

  constructor(
    private readonly parts: { readonly blobs: Pick<BlobStore, 'read'>; readonly clock: Clock },
    digest: BlobInfo['digest'],
    fetch: (watch: Watch) => Promise<BlobInfo>,
  ) {
    let announce: (info: BlobInfo) => void = () => {}
    this.#announced = new Promise((resolve) => {
      announce = resolve
    })
    this.held = fetch((body, sizeBytes) => {
      // A small blob is awaited whole, so its failure can have a status.
      if (sizeBytes !== undefined && sizeBytes > LAYER_LIMITS.startBytes) announce({ digest, sizeBytes })
      return this.#keepingStart(body)
    })
  }

  /** Resolves as soon as the size is known. */
  info(): Promise<BlobInfo> {
    return Promise.race([this.held, this.#announced])
  }

  async read(_digest: BlobInfo['digest'], range?: BlobRange): Promise<OpenedBlob> {
    return { info: await this.info(), body: this.#body(range) }
  }

  async *#body(range: BlobRange | undefined): AsyncIterable<Uint8Array> {
    let sent = 0
    // A download that continues gets nothing early. Its client would take that for progress, and repeat a failing fetch many times.
    while (range === undefined && !(await this.#settlesWithin(LAYER_LIMITS.trickleMs))) {
      const end = Math.min(
        sent + LAYER_LIMITS.trickleBytes,
        this.#start.length,
        (await this.info()).sizeBytes - 1,
      )
      if (end > sent) yield this.#start.subarray(sent, end)
      sent = end
    }
    const { digest } = await this.held
    yield* (await this.parts.blobs.read(digest, sent === 0 ? range : { offset: sent })).body
  }

  #settlesWithin(waitMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = this.parts.clock.after(waitMs, () => resolve(false))
      const settled = () => {
        timer.cancel()
        resolve(true)
      }
      this.held.then(settled, settled)
    })
  }

  async *#keepingStart(body: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    let at = 0
    for await (const chunk of body) {
      // After a retry, the first bytes are here already.
      const known = this.#start.length
      if (known < LAYER_LIMITS.startBytes && at + chunk.length > known)
        this.#start = Buffer.concat([this.#start, chunk.subarray(known - at, LAYER_LIMITS.startBytes - at)])
      at += chunk.length
      yield chunk
    }
  }
}
