import type { ComponentChildren, VNode } from 'preact'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import type { GatewayParts } from '../../src/gateway/gateway.js'
import { versionPath } from '../../src/gateway/rest/package-path.js'
import type { Digest } from '../../src/model/content-hash.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import { type PackageData, readPackageAt } from '../pages/package-data.js'
import { PackageFrame } from '../pages/package-frame.js'
import { packagePage } from '../site.js'
import type { UpstreamData } from '../upstream/upstream-data.js'
import { nativePage } from '../upstream/upstream-formats.js'
import { UpstreamFrame } from '../upstream/upstream-frame.js'
import { upstreamPackageOr } from '../upstream/upstream-pages.js'
import type { VersionArchive } from './version-files.js'

/** A version as the pages of its files need it, whatever its format and origin. */
export interface BrowsedVersion {
  readonly version: string
  /** Path of its page. */
  readonly page: string
  /** Or why there is none, in a sentence. */
  readonly archive: VersionArchive | string
  /** Path of the download of the archive, if there is one for browsers. */
  readonly download?: string
  /** Returns the versions of the package that have an archive, the lowest first. */
  versions(): readonly string[]
  framed(part: 'files' | 'changes', children: ComponentChildren): VNode
}

/** The package and version in a path. */
export type VersionParams = Readonly<Record<'namespace' | 'name' | 'version', string>>

/** Finds a version for a caller. This authorizes the request. @throws PACKAGE_NOT_FOUND, VERSION_NOT_FOUND, a takedown */
export async function browseVersion(
  gateway: GatewayParts,
  caller: GatewayCaller,
  params: VersionParams,
): Promise<BrowsedVersion> {
  return readPackageAt(gateway, caller, params).then(
    (data) => ownVersion(caller, data),
    async (absence) =>
      cachedVersion(caller, await upstreamPackageOr(absence, caller, params, gateway.changes.index)),
  )
}

export function ownVersion(caller: GatewayCaller, data: PackageData): BrowsedVersion {
  const { metadata, content } = data.shown.version
  return {
    version: metadata.id.version,
    page: packagePage(metadata.id),
    archive: content
      ? storedArchive(caller, content.sha256, data.demand)
      : 'This version was registered without an archive.',
    download: `/api/v1${versionPath(metadata.id)}/download`,
    versions: () =>
      data.versions.flatMap(({ version }) => (version.content ? version.metadata.id.version : [])),
    framed: (part, children) => (
      <PackageFrame data={data} part={part}>
        {children}
      </PackageFrame>
    ),
  }
}

/** Nodes name the hash only of an archive that is cached, and that no rule holds back. */
function cachedVersion(caller: GatewayCaller, data: UpstreamData): BrowsedVersion {
  const { version, sha256, sizeBytes } = data.shown
  const whyNot =
    sizeBytes === undefined
      ? 'This version is not cached. Its files are shown after somebody has installed it.'
      : 'This version is held back, so its files are not shown.'
  return {
    version,
    page: nativePage(data.of, version),
    archive: sha256 === undefined ? whyNot : storedArchive(caller, sha256, data.demand),
    versions: () => data.versions.flatMap((each) => (each.sha256 ? each.version : [])).reverse(),
    framed: (part, children) => (
      <UpstreamFrame data={data} part={part}>
        {children}
      </UpstreamFrame>
    ),
  }
}

function storedArchive({ client }: GatewayCaller, sha256: Digest, demand: ReadDemand): VersionArchive {
  // Without the id of a version, nodes count no download.
  return { sha256, packing: 'tar.gz', read: () => client.download({ sha256, demand }) }
}
