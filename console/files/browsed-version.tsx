import type { ComponentChildren, VNode } from 'preact'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import type { GatewayParts } from '../../src/gateway/gateway.js'
import { throwTakedownOr } from '../../src/gateway/gateway-error.js'
import { versionIn, versionPath } from '../../src/gateway/rest/package-path.js'
import type { Digest } from '../../src/model/content-hash.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import { type PackageData, readPackage } from '../pages/package-data.js'
import { PackageFrame } from '../pages/package-frame.js'
import { packagePage } from '../site.js'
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
  const query = versionIn(params)
  const ask = () => query.version && caller.client.get(query)
  return ownVersion(
    caller,
    await readPackage(gateway, caller, query).catch((error) => throwTakedownOr(error, ask)),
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

function storedArchive({ client }: GatewayCaller, sha256: Digest, demand: ReadDemand): VersionArchive {
  // Without the id of a version, nodes count no download.
  return { sha256, packing: 'tar.gz', read: () => client.download({ sha256, demand }) }
}
