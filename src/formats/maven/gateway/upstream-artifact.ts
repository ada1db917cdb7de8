import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import { toCachedName } from '../model/changing-file.js'
import type { VersionFile } from '../model/maven-path.js'
import { hostedListingOf } from './hosted-artifact.js'
import { type FolderDocument, MAVEN_INDEX_READERS, type MetadataDocument } from './metadata-document.js'

/** An artifact of the upstreams. All methods throw PACKAGE_NOT_FOUND, UPSTREAM_REFUSED or UPSTREAM_FAILED. */
export class UpstreamArtifact {
  /** @param name `GROUP:ARTIFACT` */
  constructor(
    private readonly parts: Pick<GatewayParts, 'readContent' | 'upstreams'>,
    private readonly name: string,
    private readonly caller: GatewayCaller,
  ) {}

  /** Lists the versions that no rule holds back, or the plugins of the group with this path. */
  metadata(): Promise<Found<FolderDocument>> {
    const { name } = this
    return this.parts.upstreams.find(
      'metadata',
      { protocol: 'maven', name },
      this.caller,
      (upstream, hosted) =>
        this.parts.readContent(this.caller, MAVEN_INDEX_READERS.renderMavenIndex, name, {
          artifact: hosted && hostedListingOf(hosted),
          upstream,
        }),
    )
  }

  snapshot(folder: string): Promise<Found<MetadataDocument>> {
    const { name } = this
    const of = { protocol: 'maven', name: `${name}/${folder}` } as const
    return this.parts.upstreams.find('snapshot', of, this.caller, async (found) => {
      const metadata = await this.parts.readContent(
        this.caller,
        MAVEN_INDEX_READERS.renderUpstreamSnapshot,
        name,
        folder,
        found,
      )
      if (metadata !== undefined) return metadata
      throw notFound(
        `the upstream names no build of ${name}:${folder}`,
        'ask for the files with SNAPSHOT in their names',
      )
    })
  }

  /** @throws also VERSION_NOT_FOUND, HASH_MISMATCH, PURGED */
  async file({ folder, file }: Pick<VersionFile, 'folder' | 'file'>): Promise<MavenDownload> {
    const path = `${folder}/${file}`
    const cachedName = toCachedName(path)
    const found = await this.parts.upstreams.archive(
      { protocol: 'maven', name: this.name },
      cachedName,
      this.caller,
    )
    return { ...found, modifiedAtMs: found.publishedAtMs, mayChange: cachedName !== path }
  }
}

/** A hosted or a cached file, and how it is sent. */
export type MavenDownload = (Archive | PendingArchive) & {
  readonly modifiedAtMs: number | undefined
  readonly mayChange?: boolean
}
