import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { Document } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import { CARGO_INDEX_READERS } from './cargo-index.js'

/** A crate of an upstream registry. */
export class UpstreamCrate {
  readonly #id: { readonly protocol: 'cargo'; readonly name: string }

  constructor(
    private readonly parts: Pick<GatewayParts, 'readContent' | 'upstreams'>,
    name: string,
    private readonly caller: GatewayCaller,
  ) {
    // The path in an index has no capital letters, and the address of an archive has those of the crate.
    this.#id = { protocol: 'cargo', name: name.toLowerCase() }
  }

  /** Returns the file of the crate in the index. @throws PACKAGE_NOT_FOUND, UPSTREAM_FAILED */
  indexFile(): Promise<Found<Document>> {
    return this.parts.upstreams.find('index', this.#id, this.caller, async (found, hosted) => {
      const index = await this.parts.readContent(
        this.caller,
        CARGO_INDEX_READERS.renderCargoIndex,
        hosted,
        found,
      )
      if (index === undefined) throw notFound(`the crate ${this.#id.name} has no version`, 'check the name')
      return index
    })
  }

  /** @throws VERSION_NOT_FOUND, UPSTREAM_FAILED; UPSTREAM_REFUSED if a rule holds the version back */
  archive(version: string): Promise<Archive | PendingArchive> {
    return this.parts.upstreams.archive(this.#id, version, this.caller)
  }
}
