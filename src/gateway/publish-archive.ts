import { hash } from 'node:crypto'
import { inspectArchive, readmeOf } from '../archive/inspect.js'
import { toMetadata } from '../archive/manifest.js'
import type { PackageManager } from '../format/format.js'
import type { PublishReceipt } from '../interface/registry.js'
import { contentOf } from '../interface/whole-content.js'
import type { Digest } from '../model/content-hash.js'
import { formatPackageId, type PackageId, packageKey } from '../model/package-id.js'
import type { TagName } from '../model/tag-name.js'
import { versionIdentity } from '../model/version.js'
import type { GatewayCaller } from './callers.js'
import { badRequest, HttpError } from './gateway-error.js'

export interface ArchiveToPublish {
  /** Whose manifest counts, and in whose way its names are meant. Default: the manifest of highest precedence. */
  readonly manager?: PackageManager | undefined
  /** What the client says it publishes. */
  readonly id: PackageId
  readonly tag?: TagName | undefined
  /** The version as npm's request has it, as JSON. */
  readonly npmManifest?: string | undefined
  /** Throws if the package manager cannot unpack an archive with this top folder. */
  readonly checkFolder?: (topFolder: string, id: PackageId) => void
}

/**
 * Publishes an archive in the name of a caller. The metadata comes from the manifest in the archive, whatever else the client sent.
 * @throws ARCHIVE_INVALID, FILE_INVALID, INVALID_ARGUMENT if the manifest names another package; every error of a publish
 */
export async function publishArchive(
  caller: GatewayCaller,
  bytes: Uint8Array,
  { manager, id, tag, npmManifest, checkFolder }: ArchiveToPublish,
): Promise<PublishReceipt> {
  const signer = caller.requiredSigner
  const sha256 = hash('sha256', bytes, 'hex') as Digest
  const content = contentOf(bytes, sha256)
  const report = await inspectArchive(content.read(), sha256, { manager, foreign: 'keep' })
  const inside = report.manifest.metadata.id
  if (
    packageKey(inside) !== packageKey(id) ||
    versionIdentity(inside.version) !== versionIdentity(id.version)
  )
    throw badRequest(
      `${report.manifest.file} in the archive names ${formatPackageId(inside)}, but ${formatPackageId(id)} is published`,
      'pack it again',
    )
  checkFolder?.(report.topFolder, inside)
  const readme = await readmeOf(report, () => content.read())
  const metadata = toMetadata(report.manifest, readme && (hash('sha256', readme, 'hex') as Digest))
  const { client } = caller
  const receipt = await client.publish({ metadata, readme, signers: [signer], tag, npmManifest }, content)
  if (!receipt.created && (await client.registry.isYanked(id)).yanked) throw withdrawn(id)
  return receipt
}

/** The same bytes count as published, but nobody would find them. */
function withdrawn(id: PackageId): HttpError {
  return new HttpError(409, {
    reason: 'VERSION_EXISTS',
    message: `${formatPackageId(id)} was published and withdrawn before`,
    help: 'publish a higher version, or make this one available again with `ggen-market unyank`',
  })
}
