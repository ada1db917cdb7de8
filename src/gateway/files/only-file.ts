// For formats whose versions have exactly one file.

import { LRUCache } from 'lru-cache'
import type { StoredFile } from '../../archive/stored-file.js'
import type { PackageAnswer } from '../../interface/registry.js'
import { unshared } from '../../model/codec.js'
import { hasReason } from '../../model/error.js'
import type { PackageVersion } from '../../model/metadata.js'
import { versionsOf, withoutPrefix } from '../../model/name-prefix.js'
import type { PackageRef } from '../../model/package-id.js'
import type { Version } from '../../model/version.js'
import type { ContentReader } from '../../runtime/content/content-reader.js'
import type { Cached } from '../cache/package-cache.js'
import type { GatewayCaller } from '../callers.js'
import type { GatewayParts } from '../gateway.js'
import { notFound } from '../gateway-error.js'
import { type Archive, askForVersion, storedFileOf } from '../package-file.js'

/** About what the entry of one version occupies in a cache. */
const ENTRY_BYTES = 500
const MANIFESTS_BYTES_MAX = 16 * 1024 * 1024

/** A version of this registry, and its file. */
export interface OnlyFile
  extends Omit<Archive, 'publishedAtMs'>,
    Pick<PackageVersion, 'yanked' | 'deprecated' | 'publishedAtMs'> {
  readonly name: string
  readonly version: Version
  /** As in `DescribedFile`. */
  readonly indexMetadata?: string | undefined
}

interface OnlyFiles extends Cached {
  /** By the identity of the version, the lowest first. */
  readonly byVersion: ReadonlyMap<string, OnlyFile>
}

/** Lists the versions of a package, the lowest first. */
export function onlyFilesOf({ ref, versions, restricted }: PackageAnswer): OnlyFile[] {
  const files = versions.flatMap(
    ({ version: { metadata, yanked, deprecated, publishedAtMs }, files = [] }) => {
      const { id } = metadata
      const facts = { version: id.version, counted: id, yanked, deprecated, publishedAtMs, restricted }
      return files
        .slice(0, 1)
        .map(
          ({ name, sha256, sizeBytes, indexMetadata }) =>
            ({ ...facts, name, sha256, sizeBytes, indexMetadata }) as OnlyFile,
        )
    },
  )
  return files.sort((one, other) => versionsOf(ref).compare(one.version, other.version))
}

/** As {@link onlyFilesOf}, from the cache. @throws PackageAbsent */
export function findOnlyFiles(
  { packages }: Pick<GatewayParts, 'packages'>,
  caller: GatewayCaller,
  ref: PackageRef,
) {
  return packages.find('only files', ref, caller, async (found): Promise<OnlyFiles> => {
    const { identity } = versionsOf(ref)
    const byVersion = new Map(onlyFilesOf(found).map((file) => [identity(file.version), file]))
    return { byVersion, sizeBytes: byVersion.size * ENTRY_BYTES }
  })
}

/** @throws PackageAbsent, PACKAGE_NOT_FOUND, PURGED, VERSION_DISTRUSTED */
export async function findOnlyFile(
  parts: Pick<GatewayParts, 'packages' | 'changes'>,
  caller: GatewayCaller,
  ref: PackageRef,
  version: Version,
): Promise<OnlyFile> {
  try {
    const { item, stale } = await findOnlyFiles(parts, caller, ref)
    const file = item.byVersion.get(versionsOf(ref).identity(version))
    if (file !== undefined) return { ...file, stale }
    throw notFound(`${withoutPrefix(ref.name)} has no version ${version}`, 'check the version, or publish it')
  } catch (error) {
    if (!hasReason(error, 'PACKAGE_NOT_FOUND')) throw error
    // Listings lack a version that was removed, but lock files still name it.
    await askForVersion(parts, caller, ref, version).catch((refusal: unknown) => {
      if (hasReason(refusal, 'PURGED', 'VERSION_DISTRUSTED')) throw refusal
    })
    throw error
  }
}

/** An LRU cache of the manifests in archives. A takedown empties it. */
export class ManifestCache {
  readonly #known = new LRUCache<string, Buffer>({
    maxSize: MANIFESTS_BYTES_MAX,
    sizeCalculation: ({ length }) => length + ENTRY_BYTES,
  })

  constructor(private readonly parts: Pick<GatewayParts, 'local' | 'archives' | 'purge' | 'readContent'>) {
    parts.purge.add(() => this.#known.clear())
  }

  /** @param archive one that the caller may read */
  async find(
    caller: GatewayCaller,
    archive: Archive,
    reader: ContentReader<(file: StoredFile) => Promise<Uint8Array>>,
  ): Promise<Buffer> {
    const known = this.#known.get(archive.sha256)
    if (known !== undefined) return known
    const bytes = await this.parts.readContent(caller, reader, storedFileOf(this.parts, caller, archive))
    const manifest = Buffer.from(unshared(bytes).buffer)
    this.#known.set(archive.sha256, manifest)
    return manifest
  }
}
