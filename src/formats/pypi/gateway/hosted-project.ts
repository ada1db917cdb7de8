import type { Cached, Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { Document } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import { type Archive, askForVersion, storedFileOf } from '../../../gateway/package-file.js'
import type { PackageAnswer } from '../../../interface/registry.js'
import type { Digest } from '../../../model/content-hash.js'
import { hasReason } from '../../../model/error.js'
import type { PackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import type { ZipMember } from '../../../model/release-file.js'
import { readZipMember } from '../archive/distribution.js'
import { parseDistributionName } from '../archive/file-name.js'
import { PYPI } from '../model/pypi-format.js'
import type { PageType } from './project-page.js'
import { hostedFilesOf, PYPI_INDEX_READERS } from './pypi-index.js'

/** About what the entry of one file occupies in the cache. */
const ENTRY_BYTES = 500

interface HostedFile extends Archive {
  readonly coreMetadata: ZipMember | undefined
}

interface HostedFiles extends Cached {
  readonly byName: ReadonlyMap<string, HostedFile>
}

/** The `METADATA` of a wheel (PEP 658). */
export interface CoreMetadata {
  readonly sha256: Digest
  readonly bytes: Uint8Array
}

/** A Python package of this registry. All methods throw `PackageAbsent` if it has none of this name. */
export class HostedProject {
  constructor(
    private readonly parts: Pick<GatewayParts, 'readContent' | 'packages' | 'changes' | 'local' | 'archives'>,
    private readonly ref: PackageRef,
    private readonly caller: GatewayCaller,
  ) {}

  page(type: PageType): Promise<Found<Document>> {
    return this.parts.packages.findDocument(`pypi ${type}`, this.ref, this.caller, (found) =>
      this.parts.readContent(
        this.caller,
        PYPI_INDEX_READERS.renderPypiIndex,
        PYPI.nativeName(found.ref),
        type,
        hostedFilesOf(found),
      ),
    )
  }

  /** @throws PACKAGE_NOT_FOUND, PURGED, VERSION_DISTRUSTED */
  file(name: string): Promise<Archive> {
    return this.#find(name)
  }

  /** @param name of the wheel @throws what {@link file} throws */
  async coreMetadata(name: string): Promise<CoreMetadata> {
    const { parts, caller } = this
    const file = await this.#find(name)
    const { coreMetadata: member, restricted } = file
    if (member === undefined) throw notFound(`${name} has no metadata file`, 'only wheels have one')
    const { sha256 } = member
    // A takedown empties this cache.
    const bytes =
      parts.archives.get(sha256) ?? ownCopy(await readZipMember(storedFileOf(parts, caller, file), member))
    parts.archives.put(sha256, bytes, { restricted })
    return { sha256, bytes }
  }

  async #find(name: string): Promise<HostedFile> {
    try {
      const { item, stale } = await this.parts.packages.find('pypi files', this.ref, this.caller, filesOf)
      const file = item.byName.get(name)
      if (file !== undefined) return { ...file, stale }
      const project = PYPI.nativeName(this.ref)
      throw notFound(`${project} has no file ${quoted(name)}`, `/pypi/simple/${project}/ lists its files`)
    } catch (error) {
      if (hasReason(error, 'PACKAGE_NOT_FOUND')) await this.#refuseIfGone(name)
      throw error
    }
  }

  /** Listings lack a version that was removed, but lock files still name its files. @throws PURGED, VERSION_DISTRUSTED */
  async #refuseIfGone(name: string): Promise<void> {
    const version = parseDistributionName(name, this.ref.name)?.version
    if (version === undefined) return
    await askForVersion(this.parts, this.caller, this.ref, version).catch((error: unknown) => {
      if (hasReason(error, 'PURGED', 'VERSION_DISTRUSTED')) throw error
    })
  }
}

async function filesOf({ versions, restricted }: PackageAnswer): Promise<HostedFiles> {
  const byName = new Map<string, HostedFile>()
  for (const { version, files = [] } of versions)
    for (const { name, sha256, sizeBytes, pypi } of files)
      byName.set(name, {
        sha256,
        sizeBytes,
        counted: version.metadata.id,
        restricted,
        coreMetadata: pypi?.coreMetadata,
      })
  return { byName, sizeBytes: byName.size * ENTRY_BYTES }
}

/** A part of a larger buffer would keep all of that in the cache. */
function ownCopy(bytes: Uint8Array): Buffer {
  return Buffer.from(new Uint8Array(bytes).buffer)
}
