import { FILE_READERS } from '../../../archive/file-formats.js'
import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { Document } from '../../../gateway/document.js'
import {
  findOnlyFile,
  type ManifestCache,
  type OnlyFile,
  onlyFilesOf,
} from '../../../gateway/files/only-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import type { PackageAnswer } from '../../../interface/registry.js'
import type { PackageRef } from '../../../model/package-id.js'
import type { Version } from '../../../model/version.js'
import { Semaphore } from '../../../runtime/semaphore.js'
import { NUGET } from '../model/nuget-format.js'
import type { FeedPackage } from './feed-package.js'
import { type HostedEntry, NUGET_INDEX_READERS } from './nuget-index.js'

/** Packages whose manifests are read at the same time. */
const READS_MAX = 8

/** Returns the id as the first version that came spells it. */
export function spelledId(ref: PackageRef, files: readonly OnlyFile[]): string {
  const id = NUGET.nativeName(ref)
  const [first] = files.toSorted((one, other) => one.publishedAtMs - other.publishedAtMs)
  return first?.name.slice(0, id.length) ?? id
}

/** A package of this registry. All methods throw `PackageAbsent` if it has none of this id. */
export class HostedPackage implements FeedPackage {
  constructor(
    private readonly parts: Pick<GatewayParts, 'readContent' | 'packages' | 'changes'>,
    private readonly nuspecs: ManifestCache,
    private readonly ref: PackageRef,
    private readonly caller: GatewayCaller,
  ) {}

  versions(): Promise<Found<Document>> {
    return this.parts.packages.findDocument('nuget versions', this.ref, this.caller, (found) =>
      this.parts.readContent(
        this.caller,
        NUGET_INDEX_READERS.renderNugetVersions,
        onlyFilesOf(found).map(({ version }) => version),
      ),
    )
  }

  registration(base: string): Promise<Found<Document>> {
    return this.parts.packages.findDocument(`index nuget ${base}`, this.ref, this.caller, async (found) => {
      const entries = await this.entriesOf(found)
      return this.parts.readContent(
        this.caller,
        NUGET_INDEX_READERS.renderRegistration,
        base,
        NUGET.nativeName(this.ref),
        entries,
      )
    })
  }

  /** Opens only the packages whose index metadata is not stored. */
  entriesOf(found: PackageAnswer): Promise<HostedEntry[]> {
    const files = onlyFilesOf(found)
    const id = spelledId(this.ref, files)
    const reads = new Semaphore(READS_MAX)
    return Promise.all(files.map((file) => reads.run(() => this.#entryOf(id, file))))
  }

  /** @throws PACKAGE_NOT_FOUND, PURGED, VERSION_DISTRUSTED */
  file(version: Version): Promise<OnlyFile> {
    return findOnlyFile(this.parts, this.caller, this.ref, version)
  }

  async #entryOf(id: string, file: OnlyFile): Promise<HostedEntry> {
    const { version, yanked, deprecated, publishedAtMs, sha256, indexMetadata } = file
    const entry = { id, version, listed: !yanked, deprecated, publishedAtMs, sha256 }
    if (indexMetadata !== undefined) return { ...entry, indexMetadata }
    const bytes = await this.nuspecs.find(this.caller, { ...file, stale: true }, FILE_READERS.nuspecIn)
    const nuspec = await this.parts.readContent(this.caller, NUGET_INDEX_READERS.readNuspec, bytes)
    return { ...nuspec, ...entry }
  }
}
