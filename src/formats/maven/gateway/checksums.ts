import { createHash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { type Archive, storedFileOf } from '../../../gateway/package-file.js'
import { entriesAtMost } from '../../../runtime/lru-limit.js'
import type { ChecksumAlgorithm } from '../model/maven-path.js'

const CHECKSUMS_MAX = 50_000
/** A download waits for the checksum of a file up to this size. That of a larger one is computed when a client asks for it. */
const AT_ONCE_BYTES_MAX = 1024 * 1024

/** Computes checksums from the bytes that are served, and caches them. */
export class Checksums {
  readonly #known = new LRUCache<string, string>(entriesAtMost(CHECKSUMS_MAX))

  constructor(private readonly parts: Pick<GatewayParts, 'local' | 'archives'>) {}

  /** Returns it in hex. */
  async of(caller: GatewayCaller, archive: Archive, algorithm: ChecksumAlgorithm): Promise<string> {
    if (algorithm === 'sha256') return archive.sha256
    const key = `${algorithm} ${archive.sha256}`
    const known = this.#known.get(key)
    if (known !== undefined) return known
    const hash = createHash(algorithm)
    for await (const chunk of storedFileOf(this.parts, caller, archive).read(0, archive.sizeBytes))
      hash.update(chunk)
    const checksum = hash.digest('hex')
    this.#known.set(key, checksum)
    return checksum
  }

  /** Returns the SHA-1 if that takes little time. */
  async sha1IfQuick(caller: GatewayCaller, archive: Archive): Promise<string | undefined> {
    if (archive.sizeBytes <= AT_ONCE_BYTES_MAX) return this.of(caller, archive, 'sha1')
    return this.#known.get(`sha1 ${archive.sha256}`)
  }
}
