import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { Document } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import { highestFirst } from '../../../model/upstream-description.js'
import { PYPI } from '../model/pypi-format.js'
import type { PageType } from './project-page.js'
import { hostedFilesOf, PYPI_INDEX_READERS } from './pypi-index.js'

/** A project of an upstream index. */
export class UpstreamProject {
  readonly #id: { readonly protocol: 'pypi'; readonly name: string }

  /** @param name in normal form, without `pypi:` */
  constructor(
    private readonly parts: Pick<GatewayParts, 'readContent' | 'upstreams'>,
    name: string,
    private readonly caller: GatewayCaller,
  ) {
    this.#id = { protocol: 'pypi', name }
  }

  /** Lists the files that no rule holds back. @throws PACKAGE_NOT_FOUND, UPSTREAM_FAILED; UPSTREAM_REFUSED if rules hold all back */
  page(type: PageType): Promise<Found<Document>> {
    const { name } = this.#id
    return this.parts.upstreams.find(type, this.#id, this.caller, async (found, hosted) => {
      const reader = PYPI_INDEX_READERS.renderPypiIndex
      const page = await this.parts.readContent(this.caller, reader, name, type, hostedFilesOf(hosted), found)
      if (page.fileCount > 0) return page
      // The refusal of a download names the rule.
      const held = found.hidden.flatMap(({ version: file }) => {
        const version = PYPI.files.versionOf(name, file)
        return version === undefined ? [] : { file, version }
      })
      const [highest] = highestFirst(held, this.#id)
      if (highest !== undefined) await this.file(highest.file)
      throw notFound(`${name} has no wheel or source archive that can be installed`, 'check the name')
    })
  }

  /** @param name of the wheel @throws what {@link file} throws */
  coreMetadata(name: string): Promise<Archive | PendingArchive> {
    return this.file(`${name}.metadata`)
  }

  /** @throws VERSION_NOT_FOUND, UPSTREAM_REFUSED, UPSTREAM_FAILED, HASH_MISMATCH, PURGED */
  file(name: string): Promise<Archive | PendingArchive> {
    return this.parts.upstreams.archive(this.#id, name, this.caller)
  }
}
