import type { KeptUpstreamVersion, UpstreamPackage } from '../../../client/calls/upstream-calls.js'
import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { type Document, textOf } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import type { Version } from '../../../model/version.js'
import type { CatalogEntry } from '../model/catalog-entry.js'
import { cachedName } from '../model/nuget-format.js'
import { NUGET_VERSIONS } from '../model/nuget-versions.js'
import { registrationDocument, versionsDocument } from './feed-documents.js'
import type { FeedPackage } from './feed-package.js'

/** A package of the upstreams. All methods throw PACKAGE_NOT_FOUND, UPSTREAM_REFUSED or UPSTREAM_FAILED. */
export class CachedPackage implements FeedPackage {
  readonly #id: { readonly protocol: 'nuget'; readonly name: string }

  /** @param name in lower case */
  constructor(
    private readonly parts: Pick<GatewayParts, 'upstreams'>,
    name: string,
    private readonly caller: GatewayCaller,
  ) {
    this.#id = { protocol: 'nuget', name }
  }

  versions(): Promise<Found<Document>> {
    return this.parts.upstreams.find('versions', this.#id, this.caller, async (found) =>
      versionsDocument((await this.#entriesIn(found)).map(({ version }) => version)),
    )
  }

  registration(base: string): Promise<Found<Document>> {
    return this.parts.upstreams.find(`registration ${base}`, this.#id, this.caller, async (found) =>
      registrationDocument(base, this.#id.name, await this.#entriesIn(found)),
    )
  }

  /** @throws also VERSION_NOT_FOUND, HASH_MISMATCH, PURGED */
  file(version: Version): Promise<Archive | PendingArchive> {
    return this.parts.upstreams.archive(this.#id, cachedName(version), this.caller)
  }

  /** Lists the versions that no rule holds back, the lowest first. One that the upstream has withdrawn is unlisted. */
  async #entriesIn({ document, kept, yanked, hidden }: UpstreamPackage): Promise<CatalogEntry[]> {
    const given: CatalogEntry[] = document ? JSON.parse(await textOf({ compressed: document })) : []
    const entryOf = ({ manifest }: KeptUpstreamVersion): CatalogEntry => JSON.parse(manifest)
    const all = [
      ...given,
      ...kept.map(entryOf),
      ...yanked.map((each) => ({ ...entryOf(each), listed: false })),
    ]
    const byFile = new Map(all.map((entry) => [cachedName(entry.version), entry]))
    const sorted = [...byFile.values()].sort((one, other) =>
      NUGET_VERSIONS.compare(one.version, other.version),
    )
    const held = new Set(hidden.map(({ version }) => version))
    const shown = sorted.filter(({ version }) => !held.has(cachedName(version)))
    const highest = sorted.at(-1)
    // The refusal of a download names the rule.
    if (shown.length === 0 && highest !== undefined) await this.file(highest.version)
    return shown
  }
}
