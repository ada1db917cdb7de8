import { FILE_READERS } from '../../../archive/file-formats.js'
import type { Found } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import type { Document } from '../../../gateway/document.js'
import {
  findOnlyFile,
  findOnlyFiles,
  type ManifestCache,
  type OnlyFile,
} from '../../../gateway/files/only-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import type { PackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import type { Version } from '../../../model/version.js'
import { GO, LATEST } from '../model/go-format.js'
import { latestAmong } from '../model/go-versions.js'
import { isCommitHash, namesCommit, parsePseudoVersion } from '../model/pseudo-version.js'
import { GO_INDEX_READERS, hostedVersionsOf } from './go-index.js'
import { type Content, infoOf, type Made, type Module } from './module.js'

/** A module of this registry. All methods throw `PackageAbsent` if it has none of this path. */
export class HostedModule implements Module {
  constructor(
    private readonly parts: Pick<GatewayParts, 'readContent' | 'packages' | 'changes'>,
    private readonly goMods: ManifestCache,
    private readonly ref: PackageRef,
    private readonly caller: GatewayCaller,
  ) {}

  list(): Promise<Found<Document>> {
    return this.parts.packages.findDocument('go list', this.ref, this.caller, (found) =>
      this.parts.readContent(this.caller, GO_INDEX_READERS.renderGoIndex, hostedVersionsOf(found)),
    )
  }

  /** @throws PACKAGE_NOT_FOUND */
  async resolve(query: string): Promise<Made> {
    const { byVersion } = (await findOnlyFiles(this.parts, this.caller, this.ref)).item
    const path = GO.nativeName(this.ref)
    if (isCommitHash(query)) {
      const { version, publishedAtMs } = versionOfCommit(path, query, [...byVersion.values()])
      return infoOf(version, publishedAtMs)
    }
    if (query !== LATEST)
      throw notFound(
        `${path} has no version ${quoted(query)}`,
        'the registry knows no branches: name a version or a commit that was published',
      )
    const latest = latestAmong([...byVersion.values()].filter(({ yanked }) => !yanked))
    if (latest === undefined)
      throw notFound(`all versions of ${path} are yanked`, 'name one of them, or publish another')
    return infoOf(latest.version, latest.publishedAtMs)
  }

  /** @throws PACKAGE_NOT_FOUND, PURGED, VERSION_DISTRUSTED */
  async file(version: Version, kind: 'info' | 'mod' | 'zip'): Promise<Content> {
    const zip = await findOnlyFile(this.parts, this.caller, this.ref, version)
    const { publishedAtMs } = zip
    // `go get PATH@v2.0.0` may mean `v2.0.0+incompatible`.
    if (kind === 'info') return infoOf(zip.version, publishedAtMs)
    if (zip.version !== version)
      throw notFound(`${GO.nativeName(this.ref)} has no version ${version}`, `it has ${zip.version}`)
    return kind === 'zip'
      ? zip
      : { bytes: await this.goMods.find(this.caller, zip, FILE_READERS.goModIn), publishedAtMs }
  }
}

/**
 * Returns the highest pseudo-version of a commit. A yanked one counts only if there is no other.
 * @param files the lowest version first
 * @throws PACKAGE_NOT_FOUND
 */
function versionOfCommit(path: string, hash: string, files: readonly OnlyFile[]): OnlyFile {
  const matches = files.filter(({ version }) => namesCommit(version, hash))
  const revisions = new Set(matches.map(({ version }) => parsePseudoVersion(version)?.revision))
  if (revisions.size > 1)
    throw notFound(`${revisions.size} commits of ${path} begin with ${hash}`, 'name more digits of the hash')
  const found = matches.findLast(({ yanked }) => !yanked) ?? matches.at(-1)
  if (found !== undefined) return found
  throw notFound(
    `${path} has no pseudo-version of the commit ${hash}`,
    `if the commit has a tag, name that version. Otherwise publish it: ggen-market publish --version ${hash}`,
  )
}
