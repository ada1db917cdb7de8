import type { KeptUpstreamVersion, UpstreamPackage } from '../../../client/calls/upstream-calls.js'
import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { type Document, makeDocument, textOf } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import { highestFirst } from '../../../model/upstream-description.js'
import type { UpstreamFile } from '../model/pypi-file.js'
import { PYPI } from '../model/pypi-format.js'
import { contentTypeOf, type ListedFile, type PageType, projectPage } from './project-page.js'

/** Installers show it as the reason of a yank. */
const WITHDRAWN = 'withdrawn by the index that it came from'

/** A project of an upstream index. */
export class UpstreamProject {
  readonly #id: { readonly protocol: 'pypi'; readonly name: string }

  /** @param name in normal form, without `pypi:` */
  constructor(
    private readonly parts: Pick<GatewayParts, 'upstreams'>,
    name: string,
    private readonly caller: GatewayCaller,
  ) {
    this.#id = { protocol: 'pypi', name }
  }

  /** Lists the files that no rule holds back. @throws PACKAGE_NOT_FOUND, UPSTREAM_FAILED; UPSTREAM_REFUSED if rules hold all back */
  page(type: PageType): Promise<Found<Document>> {
    const { name } = this.#id
    return this.parts.upstreams.find(type, this.#id, this.caller, async (found) => {
      const hidden = new Set(found.hidden.map(({ version }) => version))
      const all = (await filesIn(found)).flatMap((file) => {
        const version = PYPI.files?.versionOf(name, file.filename)
        return version === undefined ? [] : [{ file, version }]
      })
      const shown = all.filter(({ file }) => !hidden.has(file.filename))
      if (shown.length === 0) {
        // The refusal of a download names the rule.
        const [highest] = highestFirst(all, this.#id)
        if (highest !== undefined) await this.file(highest.file.filename)
        throw notFound(`${name} has no wheel or source archive that can be installed`, 'check the name')
      }
      const versions = [...new Set(shown.map(({ version }) => version))]
      const files = shown.map(({ file }) => listed(file))
      return makeDocument(
        contentTypeOf(type),
        projectPage(type, { name, versions, files, status: found.status }),
      )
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

/** A file never changes, so a cached one takes the place of the upstream's. */
async function filesIn({ document, kept, yanked }: UpstreamPackage): Promise<UpstreamFile[]> {
  const given: UpstreamFile[] = document ? JSON.parse(await textOf({ compressed: document })) : []
  const fileOf = ({ manifest }: KeptUpstreamVersion): UpstreamFile => JSON.parse(manifest)
  const withdrawn = yanked.map((each) => ({ ...fileOf(each), yanked: WITHDRAWN }))
  const all = [...given, ...kept.map(fileOf), ...withdrawn]
  const files = new Map(all.map((file) => [file.filename, file]))
  return [...files.values()].flatMap((file) => {
    if (PYPI.files?.containerOf(file.filename) !== undefined) return []
    // Metadata that was cached before the upstream replaced the wheel is not that of this wheel.
    const cached = files.get(`${file.filename}.metadata`)
    return cached && cached.hash !== file.metadataHash ? { ...file, metadataHash: undefined } : file
  })
}

function listed({
  filename,
  hash,
  size,
  metadataHash,
  yanked,
  uploadTime,
  requiresPython,
}: UpstreamFile): ListedFile {
  const sha256In = (text: string) => /^sha256=(.+)/.exec(text)?.[1]
  // A weaker hash would get into lock files, and pip's `--require-hashes` refuses it. The node checks it.
  const [, algorithm, hex = ''] = /^(sha256|sha384|sha512)=(.+)/.exec(hash) ?? []
  return {
    name: filename,
    sizeBytes: size,
    uploadTime,
    requiresPython,
    hash: algorithm === undefined ? undefined : [algorithm, hex],
    coreMetadata: metadataHash === undefined ? undefined : (sha256In(metadataHash) ?? true),
    yanked: yanked === '' || yanked,
  }
}
