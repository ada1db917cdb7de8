import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { StateView } from '../../state/state-view.js'
import type { Principal, RegistryContext, ReplicatedBlob } from '../context.js'

/** A blob counts as at least this much, so that many small ones have a limit too. */
const BLOB_BYTES_MIN = 16 * 1024
/** Blobs that are remembered. The one that came first is forgotten first. */
const BLOBS_MAX = 250_000
/** Blobs of one caller that are checked again before an upload is refused. */
const CHECKED_MAX = 1_000

interface WaitingBlob {
  readonly caller: string
  readonly bytes: number
  /** In log time. Garbage collection removes the blob after it. */
  readonly leaseEndMs: number
}

/**
 * Counts the uploaded bytes that no package refers to yet, for each caller and on this node only. A caller is a key, or a machine if the call
 * does not depend on a key. Uploads in progress count only if they report their bytes to `arrive`.
 */
export class WaitingUploads {
  readonly #blobs = new Map<Digest, WaitingBlob>()
  readonly #bytes = new Map<string, number>()
  readonly #arriving = new Set<{ readonly caller: string; bytes: number }>()

  constructor(private readonly state: Pick<RegistryContext['state'], 'view'>) {}

  /**
   * Checks that a caller may upload more. Packages that were registered through other nodes are noticed here.
   * @throws QUOTA_EXCEEDED, NO_LEADER
   */
  async check(caller: Principal | undefined, sizeBytes: number): Promise<void> {
    if (caller === undefined) return
    const name = nameOf(caller)
    const bytesMax = LIMITS.waitingBytesMax + (caller.known?.publishes ? LIMITS.largeBlobBytesMax : 0)
    const isTooMuch = () => this.bytesOf(caller) + sizeBytes > bytesMax
    if (!isTooMuch()) return
    // Linearizable: a stale view would count a blob whose package was just registered.
    await using view = await this.state.view()
    this.#release(name, view)
    if (!isTooMuch()) return
    throw new MarketplaceError({
      reason: 'QUOTA_EXCEEDED',
      field: 'size_bytes',
      message: `${name} has uploaded ${this.bytesOf(caller)} bytes that no package refers to; with these ${sizeBytes} it would be more than the limit of ${bytesMax}`,
      help: 'register the packages of these uploads first, or wait: what no package refers to is removed after a day',
      details: { limit: String(bytesMax) },
    })
  }

  /** Uploaded bytes of a caller that wait for a package. */
  bytesOf(caller: Principal): number {
    const name = nameOf(caller)
    let bytes = this.#bytes.get(name) ?? 0
    for (const each of this.#arriving) if (each.caller === name) bytes += each.bytes
    return bytes
  }

  /** Counts an upload in progress with its `bytes`, until it is disposed. */
  arrive(caller: Principal | undefined): { bytes: number } & Disposable {
    const upload = {
      caller: caller ? nameOf(caller) : '',
      bytes: 0,
      [Symbol.dispose]: () => void this.#arriving.delete(upload),
    }
    this.#arriving.add(upload)
    return upload
  }

  /** Whether a caller with a key has uploaded a blob that still waits. */
  isFrom(caller: Principal | undefined, digest: Digest): boolean {
    return caller?.known !== undefined && this.#blobs.get(digest)?.caller === nameOf(caller)
  }

  /** Counts blobs that a caller has uploaded. */
  add(caller: Principal | undefined, blobs: readonly ReplicatedBlob[]): void {
    if (caller === undefined) return
    for (const { digest, sizeBytes, leaseEndMs } of blobs) {
      this.remove([digest])
      const blob = { caller: nameOf(caller), bytes: Math.max(sizeBytes, BLOB_BYTES_MIN), leaseEndMs }
      this.#blobs.set(digest, blob)
      this.#bytes.set(blob.caller, (this.#bytes.get(blob.caller) ?? 0) + blob.bytes)
    }
    const [first] = this.#blobs.keys()
    if (this.#blobs.size > BLOBS_MAX && first !== undefined) this.remove([first])
  }

  /** Stops counting blobs that a package refers to now. */
  remove(digests: readonly Digest[]): void {
    for (const digest of digests) {
      const blob = this.#blobs.get(digest)
      if (blob === undefined) continue
      this.#blobs.delete(digest)
      const left = (this.#bytes.get(blob.caller) ?? 0) - blob.bytes
      if (left > 0) this.#bytes.set(blob.caller, left)
      else this.#bytes.delete(blob.caller)
    }
  }

  /** Checks the blobs of a caller that were not checked for longest. */
  #release(caller: string, view: Pick<StateView, 'blobs' | 'logTimeMs'>): void {
    const checked: [Digest, WaitingBlob][] = []
    for (const each of this.#blobs) {
      if (each[1].caller === caller) checked.push(each)
      if (checked.length === CHECKED_MAX) break
    }
    for (const [digest, blob] of checked) {
      if (blob.leaseEndMs < view.logTimeMs || view.blobs.isReferenced(digest)) this.remove([digest])
      else {
        this.#blobs.delete(digest)
        this.#blobs.set(digest, blob)
      }
    }
  }
}

function nameOf({ address, known }: Principal): string {
  if (known !== undefined) return `key ${known.keyId}`
  return `machine ${address.slice(0, address.lastIndexOf(':'))}`
}
