import type { UpstreamPackage } from '../../../client/calls/upstream-calls.js'
import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { Document } from '../../../gateway/document.js'
import { onlyFilesOf } from '../../../gateway/files/only-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import type { Version } from '../../../model/version.js'
import { cachedName } from '../model/nuget-format.js'
import type { FeedPackage } from './feed-package.js'
import type { HostedPackage } from './hosted-package.js'
import type { NugetIndex } from './nuget-index.js'
import { NUGET_INDEX_READERS } from './nuget-index.js'

/** A package of the upstreams. All methods throw PACKAGE_NOT_FOUND, UPSTREAM_REFUSED or UPSTREAM_FAILED. */
export class CachedPackage implements FeedPackage {
  readonly #id: { readonly protocol: 'nuget'; readonly name: string }

  /** @param name in lower case */
  constructor(
    private readonly parts: Pick<GatewayParts, 'readContent' | 'upstreams'>,
    name: string,
    private readonly caller: GatewayCaller,
    private readonly own: Pick<HostedPackage, 'entriesOf'>,
  ) {
    this.#id = { protocol: 'nuget', name }
  }

  versions(): Promise<Found<Document>> {
    return this.parts.upstreams.find('versions', this.#id, this.caller, async (found, hosted) => {
      const own = hosted === undefined ? [] : onlyFilesOf(hosted).map(({ version }) => version)
      const index = await this.parts.readContent(
        this.caller,
        NUGET_INDEX_READERS.renderNugetVersions,
        own,
        found,
      )
      return this.#unlessAllHeld(index, found)
    })
  }

  registration(base: string): Promise<Found<Document>> {
    return this.parts.upstreams.find(`registration ${base}`, this.#id, this.caller, async (found, hosted) => {
      const own = hosted === undefined ? [] : await this.own.entriesOf(hosted)
      const index = await this.parts.readContent(
        this.caller,
        NUGET_INDEX_READERS.renderRegistration,
        base,
        this.#id.name,
        own,
        found,
      )
      return this.#unlessAllHeld(index, found)
    })
  }

  /** @throws also VERSION_NOT_FOUND, HASH_MISMATCH, PURGED */
  file(version: Version): Promise<Archive | PendingArchive> {
    return this.parts.upstreams.archive(this.#id, cachedName(version), this.caller)
  }

  /** The refusal of a download names the rule. */
  async #unlessAllHeld(index: NugetIndex, { hidden }: UpstreamPackage): Promise<Document> {
    const last = hidden.at(-1)
    if (index.versionCount === 0 && last !== undefined)
      await this.parts.upstreams.fetch(this.#id, last.version, this.caller)
    return index
  }
}
