import { createReadStream } from 'node:fs'
import { relative } from 'node:path'
import type { VersionToProve } from '../client/calls/log-calls.js'
import type { MarketplaceClient, Reflected } from '../client/marketplace-client.js'
import { verifyVersion } from '../client/verify-version.js'
import type { ContentHash, Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import { foldedKey, formatPackageId, type PackageId, packageKey } from '../model/package-id.js'
import { versionIdentity } from '../model/version.js'
import { OpensslVerifier } from '../trust/openssl-verifier.js'
import { publishForm, signedFormSha256 } from '../trust/signed-form.js'
import type { TrustStep } from '../trust/trust-path.js'
import { fetchArchive } from './fetch-archive.js'
import type { Installation } from './installation.js'
import type { Layout } from './layout.js'
import type { Lock, LockedPackage } from './lock-file.js'
import { type PlatformLimits, readPlatformLimits } from './platform.js'
import { checkPublisher, findTrustChain } from './publisher-check.js'
import type { Reporter } from './reporter.js'
import type { Staging } from './staging.js'

export interface Installed extends Reflected {
  readonly locked: LockedPackage
  /** Relative to the installation. */
  readonly path: string
  /** Who allowed whom to publish the version, from the first admin to its signer. Empty if no signed change proves it. */
  readonly allowedBy: readonly TrustStep[]
  /** What its author signed. */
  readonly signedFormSha256: Digest
}

/** Everything that the installation of a version uses. */
export interface Installing {
  readonly client: MarketplaceClient
  readonly place: Installation
  readonly staging: Staging
  /** The folders after the installation. */
  readonly layout: Layout
  readonly reporter: Reporter
  readonly trustedRoots: ReadonlySet<KeyId>
  readonly prove: (versions: readonly VersionToProve[]) => Promise<void>
  /** Checks every answer of the registry before it is used. */
  readonly met: (answer: Reflected) => void
}

/** Kinds of dependencies that matter to users of a package. */
const LOCKED_KINDS: ReadonlySet<string> = new Set(['normal', 'peer', 'optional'])

/**
 * Prepares one version for installation. It verifies the signatures of the metadata, who allowed the signer to publish, and the hash of the archive
 * before unpacking it.
 * @param lock the installed packages
 * @param expected the entry of this version in the lock, if there is one
 * @throws VERIFICATION_FAILED, NO_CONTENT, ARCHIVE_INVALID
 */
export async function stageVersion(
  { client, place, staging, layout, reporter, trustedRoots, met }: Installing,
  lock: Lock,
  id: PackageId,
  expected?: LockedPackage,
): Promise<Installed> {
  const [answer, chain] = await Promise.all([client.get(id), findTrustChain(client, id)])
  met(answer)
  if (chain !== undefined) met(chain)
  const { version } = answer
  const { metadata, content } = version
  if (!isSameVersion(metadata.id, id)) {
    throw new MarketplaceError({
      reason: 'VERIFICATION_FAILED',
      message: `the registry was asked for ${formatPackageId(id)} and answered with ${formatPackageId(metadata.id)}`,
      help: 'nothing was installed; tell the operator of the registry',
    })
  }
  const keyIds = verifyVersion(version, answer.publicKeys, new OpensslVerifier())
  const pinned = lock.packages.find((each) => packageKey(each.id) === packageKey(id))
  const { root, allowedBy } = checkPublisher(client.crypto, { answer, keyIds, chain }, pinned, trustedRoots)
  if (content === undefined) {
    throw new MarketplaceError({
      reason: 'NO_CONTENT',
      message: `${formatPackageId(metadata.id)} has only metadata and cannot be installed`,
      help: `choose another version: \`ggen-market info ${packageKey(id)} --versions\` lists them`,
    })
  }
  if (expected !== undefined && expected.contentHash.digest !== content.sha256) {
    throw new MarketplaceError({
      reason: 'VERIFICATION_FAILED',
      message: `${formatPackageId(id)} has sha256 ${content.sha256}, but ggen-market.lock contains ${expected.contentHash.digest}`,
      help: 'a published version never changes: check that this is the right registry, and tell its operator',
      details: { expected: expected.contentHash.digest, actual: content.sha256 },
    })
  }
  const contentHash: ContentHash = { algorithm: 'sha256', digest: content.sha256 }
  const folder = layout.folderOf(metadata.id)
  let limits: PlatformLimits
  const progress = reporter.fetching(formatPackageId(metadata.id), content.sizeBytes)
  try {
    const { sha256, sizeBytes } = content
    const archive = await staging.archive(sha256)
    await fetchArchive(client, { id: metadata.id, sha256, sizeBytes }, archive, (received) =>
      progress.update(received),
    )
    limits = await readPlatformLimits(await staging.unpack(createReadStream(archive), folder, sha256))
  } finally {
    progress.stop()
  }
  if (expected === undefined) reporter.resembles(metadata.id, answer.resembles)
  if (version.deprecated !== undefined)
    reporter.note(`warning: ${formatPackageId(metadata.id)} is deprecated: ${version.deprecated}`)
  return {
    locked: {
      id: metadata.id,
      contentHash,
      keyIds,
      root,
      dependencies: metadata.dependencies.filter((each) => LOCKED_KINDS.has(each.kind)),
      ...limits,
    },
    path: relative(place.folder, folder),
    allowedBy,
    signedFormSha256: signedFormSha256(publishForm(metadata, contentHash)),
    index: answer.index,
    historyId: answer.historyId,
  }
}

export function isSameVersion(a: PackageId, b: PackageId): boolean {
  return foldedKey(a) === foldedKey(b) && versionIdentity(a.version) === versionIdentity(b.version)
}
