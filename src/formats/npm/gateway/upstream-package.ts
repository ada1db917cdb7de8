import type { UpstreamPackage } from '../../../client/calls/upstream-calls.js'
import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { Document } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import { tarballName } from './listed-package.js'
import { NPM_INDEX_READERS } from './npm-index.js'
import { highestOf } from './upstream-packument.js'

type Parts = Pick<GatewayParts, 'readContent' | 'upstreams' | 'url'>

/** Packages of upstream npm registries, as those write their names. */
export class UpstreamNpmPackage {
  constructor(
    private readonly parts: Parts,
    private readonly name: string,
    private readonly caller: GatewayCaller,
  ) {}

  /** @throws PACKAGE_NOT_FOUND, UPSTREAM_FAILED; UPSTREAM_REFUSED if rules hold all versions back */
  document(short: boolean): Promise<Found<Document>> {
    const { parts, name } = this
    const registryUrl = parts.url('/npm')
    return parts.upstreams.find(
      `${short ? 'short' : 'full'} ${registryUrl}`,
      this.#id,
      this.caller,
      async (upstream, hosted) => {
        const reader = NPM_INDEX_READERS.renderNpmIndex
        const document = await parts.readContent(
          this.caller,
          reader,
          name,
          { hosted, upstream },
          { registryUrl, short },
        )
        return document ?? this.#refuseAll(upstream)
      },
    )
  }

  /** Checks that a version can be had. @throws VERSION_NOT_FOUND; UPSTREAM_REFUSED if a rule holds it back */
  async check(version: string): Promise<void> {
    await this.parts.upstreams.fetch(this.#id, version, this.caller)
  }

  /** Returns the archive that has this name in the document. */
  async archive(file: string): Promise<Archive | PendingArchive> {
    const { parts, name, caller } = this
    const [begin = '', end = ''] = tarballName(name, '\n').split('\n')
    if (!file.startsWith(begin) || !file.endsWith(end))
      throw notFound(`${name} has no archive ${file}`, 'take the address from its document')
    const version = file.slice(begin.length, -end.length)
    return parts.upstreams.archive(this.#id, version, caller)
  }

  async #refuseAll({ hidden }: UpstreamPackage): Promise<never> {
    if (hidden.length > 0) await this.check(highestOf(hidden.map(({ version }) => version)))
    throw notFound(`${this.name} has no version`, 'check the name')
  }

  get #id() {
    return { protocol: 'npm', name: this.name } as const
  }
}
