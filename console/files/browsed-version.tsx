import type { ComponentChildren, VNode } from 'preact'
import { toolsOf } from '../../src/client/file-formats.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import type { GatewayParts } from '../../src/gateway/gateway.js'
import { notFound } from '../../src/gateway/gateway-error.js'
import { LATEST, refIn, releaseFilePath, versionPath } from '../../src/gateway/rest/package-path.js'
import type { StoredContent } from '../../src/interface/package-store.js'
import { FORMATS } from '../../src/model/format.js'
import type { DescribedFile } from '../../src/model/package-description.js'
import { quoted } from '../../src/model/quoted.js'
import type { ReadDemand } from '../../src/model/read-demand.js'
import { formatBytes } from '../../src/model/size.js'
import { type PackageData, readPackageAt } from '../pages/package-data.js'
import { PackageFrame } from '../pages/package-frame.js'
import { OtherFiles, ReleaseFiles, releaseFilePage } from '../release/release-files.js'
import { packagePage } from '../site.js'
import type { UpstreamData } from '../upstream/upstream-data.js'
import { nativePage } from '../upstream/upstream-formats.js'
import { UpstreamFrame } from '../upstream/upstream-frame.js'
import { upstreamPackageOr } from '../upstream/upstream-pages.js'
import { FILE_LIMITS } from './limits.js'
import type { VersionArchive } from './version-files.js'

/** A version as the pages of its files need it, whatever its format and origin. */
export interface BrowsedVersion {
  /** If a version has many files, the name of the chosen one stands for it, here and in addresses. */
  readonly version: string
  /** Path of its page. */
  readonly page: string
  /** Or why there is none, in a sentence. */
  readonly archive: VersionArchive | string
  /** Path of the download of the archive, if there is one for browsers. */
  readonly download?: string
  /** Shown in place of the top folder, until the reader has chosen one of many files. */
  readonly overview?: VNode | undefined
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
  const isFile = toolsOf(refIn(params))?.browsing?.isFileName(params.version) === true
  return readPackageAt(gateway, caller, isFile ? { ...params, version: LATEST } : params).then(
    (data) => (isFile ? namedFile(caller, data, params.version) : ownVersion(caller, data)),
    async (absence) =>
      cachedVersion(caller, await upstreamPackageOr(absence, caller, params, gateway.changes.index)),
  )
}

export function ownVersion(caller: GatewayCaller, data: PackageData): BrowsedVersion {
  const { metadata, content } = data.shown.version
  const { files = [] } = data.shown
  const file = toolsOf(metadata.id)?.browsing?.usualFile(files) ?? files[0]
  if (file !== undefined)
    return {
      ...releaseFile(caller, data, file),
      overview: (
        <PackageFrame data={data} part="files">
          <ReleaseFiles id={metadata.id} files={files} />
        </PackageFrame>
      ),
    }
  return {
    version: metadata.id.version,
    page: packagePage(metadata.id),
    archive: content
      ? storedArchive(caller, content, data.demand)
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

/** @throws PACKAGE_NOT_FOUND */
function namedFile(caller: GatewayCaller, data: PackageData, name: string): BrowsedVersion {
  for (const shown of data.versions) {
    const file = shown.files?.find((each) => each.name === name)
    const isLatest = shown.version.metadata.id.version === data.latest
    if (file !== undefined) return releaseFile(caller, { ...data, shown, isLatest }, file)
  }
  throw notFound(`${data.ref.name} has no file ${quoted(name)}`, 'see the files of its versions')
}

function releaseFile(caller: GatewayCaller, data: PackageData, file: DescribedFile): BrowsedVersion {
  const { id } = data.shown.version.metadata
  const browsing = toolsOf(id)?.browsing
  return {
    version: file.name,
    page: releaseFilePage(id, file),
    archive: archiveOf(caller, data, file),
    download: releaseFilePath(id, file.name),
    versions: () =>
      data.versions.flatMap(({ files = [] }) => browsing?.counterpartOf(file, files)?.name ?? []),
    framed: (part, children) => (
      <PackageFrame data={data} part={part}>
        <OtherFiles id={id} files={data.shown.files?.filter((each) => each !== file) ?? []} part={part} />
        {children}
      </PackageFrame>
    ),
  }
}

function archiveOf(caller: GatewayCaller, data: PackageData, file: DescribedFile): VersionArchive | string {
  const packing = toolsOf(data.ref)?.browsing?.packingOf(file.name)
  if (packing === undefined) return 'Download this file to see what is in it.'
  if (packing === 'zip' && file.sizeBytes > FILE_LIMITS.zipBytesMax)
    return `This file has more than ${formatBytes(FILE_LIMITS.zipBytesMax)}. Download it to see what is in it.`
  return { ...storedArchive(caller, file, data.demand), packing }
}

/** Nodes name the hash only of an archive that is cached, and that no rule holds back. */
function cachedVersion(caller: GatewayCaller, data: UpstreamData): BrowsedVersion {
  const { version, sha256, sizeBytes } = data.shown
  const whyNot =
    sizeBytes === undefined
      ? 'This version is not cached. Its files are shown after somebody has installed it.'
      : FORMATS[data.of.protocol].files === undefined
        ? 'This version is held back, so its files are not shown.'
        : 'The contents of cached files are not shown for this format.'
  return {
    version,
    page: nativePage(data.of, version),
    archive:
      sha256 === undefined || sizeBytes === undefined
        ? whyNot
        : storedArchive(caller, { sha256, sizeBytes }, data.demand),
    versions: () => data.versions.flatMap((each) => (each.sha256 ? each.version : [])).reverse(),
    framed: (part, children) => (
      <UpstreamFrame data={data} part={part}>
        {children}
      </UpstreamFrame>
    ),
  }
}

function storedArchive(
  caller: GatewayCaller,
  { sha256, sizeBytes }: StoredContent,
  demand: ReadDemand,
): VersionArchive {
  // Without the id of a version, nodes count no download.
  return {
    sha256,
    sizeBytes,
    caller,
    packing: 'tar.gz',
    read: () => caller.client.download({ sha256, demand }),
  }
}
