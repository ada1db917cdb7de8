import type { UpstreamPackage } from '../../../client/calls/upstream-calls.js'
import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { textOf } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import { MAVEN, type UpstreamListing } from '../model/maven-format.js'
import type { VersionFile } from '../model/maven-path.js'
import {
  type FolderDocument,
  folderDocument,
  type MetadataDocument,
  metadataDocument,
} from './metadata-document.js'
import { snapshotMetadata } from './metadata-xml.js'

/** An artifact of the upstreams. All methods throw PACKAGE_NOT_FOUND, UPSTREAM_REFUSED or UPSTREAM_FAILED. */
export class UpstreamArtifact {
  /** @param name `GROUP:ARTIFACT` */
  constructor(
    private readonly parts: Pick<GatewayParts, 'upstreams'>,
    private readonly name: string,
    private readonly caller: GatewayCaller,
  ) {}

  /** Lists the versions that no rule holds back, or the plugins of the group with this path. */
  metadata(): Promise<Found<FolderDocument>> {
    const { name } = this
    return this.parts.upstreams.find('metadata', { protocol: 'maven', name }, this.caller, async (found) => {
      const { files = [], plugins = [], lastUpdated } = (await listingIn(found)) ?? {}
      const hidden = new Set(found.hidden.map(({ version }) => version))
      const shown = [...files, ...found.kept.map(({ version }) => version)].filter(
        (file) => !hidden.has(file),
      )
      // A snapshot is listed with the name of a POM that changes, which is the file of no version.
      const versions = shown.flatMap((file) => MAVEN.files.versionOf(name, `${file.split('/')[0]}/x`) ?? [])
      const isOnlyGroup = versions.length === 0 && plugins.length > 0
      return folderDocument(isOnlyGroup ? undefined : { name, versions, lastUpdated }, plugins)
    })
  }

  snapshot(folder: string): Promise<Found<MetadataDocument>> {
    const { name } = this
    const of = { protocol: 'maven', name: `${name}/${folder}` } as const
    return this.parts.upstreams.find('snapshot', of, this.caller, async (found) => {
      const { snapshot, lastUpdated } = (await listingIn(found)) ?? {}
      if (snapshot === undefined)
        throw notFound(
          `the upstream names no build of ${name}:${folder}`,
          'a cache holds only numbered builds',
        )
      return metadataDocument(snapshotMetadata(name, folder, snapshot, lastUpdated))
    })
  }

  /** @throws also VERSION_NOT_FOUND, HASH_MISMATCH, PURGED */
  async file({ folder, file }: Pick<VersionFile, 'folder' | 'file'>): Promise<Archive | PendingArchive> {
    const { name } = this
    const path = `${folder}/${file}`
    // A hosted snapshot has such files, so this must not end the search.
    if (MAVEN.files.versionOf(name, path) === undefined)
      throw notFound(`there is no file ${file}`, 'a cache holds only the numbered builds of a snapshot')
    return this.parts.upstreams.archive({ protocol: 'maven', name }, path, this.caller)
  }
}

async function listingIn({ document }: UpstreamPackage): Promise<UpstreamListing | undefined> {
  return document && JSON.parse(await textOf({ compressed: document }))
}
