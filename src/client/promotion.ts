import type { PublishReceipt, VersionAnswer } from '../interface/registry.js'
import { type ContentHash, type Digest, sha256Hash } from '../model/content-hash.js'
import { hasReason, MarketplaceError, undefinedOn } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { KeyId } from '../model/metadata.js'
import { formatPackageId, type PackageId } from '../model/package-id.js'
import type { SignedVersion } from '../model/signed-write.js'
import type { TagName } from '../model/tag-name.js'
import { publishForm } from '../trust/signed-form.js'
import type { Signer } from '../trust/signer.js'
import type { AccessCalls } from './calls/access-calls.js'
import type { Content } from './calls/publish-call.js'
import type { MarketplaceClient } from './marketplace-client.js'
import { pagesOf } from './pages.js'

/** Which version to take over from another registry, and who signs it too. */
export interface PromotionRequest {
  /** A client of the registry that has the version. Without `getPackage`, npm's fields that the archive lacks stay behind, such as `gitHead`. */
  readonly from: Pick<MarketplaceClient, 'getVerified' | 'download'> &
    Partial<Pick<MarketplaceClient, 'getPackage'>>
  readonly id: PackageId
  readonly signer: Signer
  /** Tag that stands for the version from now on. */
  readonly tag?: TagName | undefined
  /** Called before anything is published. If it throws, nothing is. */
  readonly onFound?: ((found: Promotable) => void | Promise<void>) | undefined
  readonly onProgress?: ((sentBytes: number) => void) | undefined
}

/** A verified version of another registry. */
export interface Promotable {
  readonly id: PackageId
  /** Absent: it has metadata only. */
  readonly sha256: Digest | undefined
  readonly sizeBytes: number
  /** Who signed it there. */
  readonly signers: readonly KnownSigner[]
}

/** A key, and its account in the registry that the version goes to. */
export interface KnownSigner {
  readonly keyId: KeyId
  readonly account?: string | undefined
}

export interface Promotion extends PublishReceipt {
  readonly signers: readonly KnownSigner[]
}

/** Publishes what was found, as it was signed. */
export type PublishFound = (
  version: Omit<SignedVersion, 'requestId' | 'tagging'>,
  content: (Content & { readonly contentHash: ContentHash }) | undefined,
) => Promise<PublishReceipt>

/**
 * Takes a version over from another registry: the same bytes and signatures, and one more. A deprecation comes along.
 * @param to the registry that it goes to
 * @throws VERIFICATION_FAILED, PURGED; INVALID_ARGUMENT if the person signed it before, or if it is yanked there; what publishing throws
 */
export async function promote(
  { from, id, signer, onFound }: PromotionRequest,
  to: Pick<MarketplaceClient, 'access' | 'deprecate'>,
  publish: PublishFound,
): Promise<Promotion> {
  const found = await from.getVerified(id, { readme: true })
  const { version, publicKeys, readme = new Uint8Array(0) } = found
  const { metadata, signatures, content } = version
  if (version.yanked) throw yankedThere(found)
  const known = await withAccounts(to.access, [...found.keyIds, signer.keyId])
  const signers = known.slice(0, -1)
  const self = known.at(-1) as KnownSigner
  const before = signers.find((each) => isSamePerson(each, self))
  if (before !== undefined) throw signedBefore(metadata.id, before)
  const { sha256, sizeBytes = 0 } = content ?? {}
  await onFound?.({ id: metadata.id, sha256, sizeBytes, signers })
  const contentHash = sha256 && sha256Hash(sha256)
  const signed = {
    metadata,
    contentHash,
    signatures: [...signatures, signer.sign(publishForm(metadata, contentHash))],
    publicKeys: [...publicKeys, signer.publicKey],
    readme,
    npmManifest: content && (await npmManifestOf(from, metadata.id)),
  }
  const receipt = await publish(
    signed,
    sha256 && contentHash && { sha256, sizeBytes, contentHash, read: () => from.download({ sha256 }) },
  )
  if (version.deprecated !== undefined) await to.deprecate(metadata.id, version.deprecated, signer)
  return { ...receipt, signers: known }
}

/** Returns the fields of a version in npm's documents, unless they are too large to be stored. */
async function npmManifestOf(from: PromotionRequest['from'], id: PackageId): Promise<string | undefined> {
  // Nodes of the first release do not have this call, and store no such fields.
  const found = await from.getPackage?.(id, { npmManifests: true }).catch(undefinedOn('UNSUPPORTED'))
  const { npmManifest } =
    found?.versions.find(({ version }) => version.metadata.id.version === id.version) ?? {}
  return npmManifest !== undefined && npmManifest.length <= LIMITS.npmManifestBytesMax
    ? npmManifest
    : undefined
}

function isSamePerson(one: KnownSigner, other: KnownSigner): boolean {
  return one.keyId === other.keyId || (one.account !== undefined && one.account === other.account)
}

/** Adds the account of each key, as far as the caller may know it. */
async function withAccounts(access: AccessCalls, keyIds: readonly KeyId[]): Promise<readonly KnownSigner[]> {
  const accounts = new Map<KeyId, string>()
  try {
    for await (const page of pagesOf((options) => access.accounts(options))) {
      for (const { name, keys } of page.entries) for (const { keyId } of keys) accounts.set(keyId, name)
      if (keyIds.every((keyId) => accounts.has(keyId))) break
    }
  } catch (error) {
    // A registry on this machine has no accounts, and some callers may not list them. The registry checks the signers in any case.
    if (!hasReason(error, 'UNSUPPORTED', 'NOT_ALLOWED', 'CALLER_UNKNOWN')) throw error
  }
  return keyIds.map((keyId) => ({ keyId, account: accounts.get(keyId) }))
}

function yankedThere({ version }: VersionAnswer): MarketplaceError {
  const id = formatPackageId(version.metadata.id)
  const why = version.yankReason === undefined ? '' : `: ${version.yankReason}`
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'id',
    message: `${id} is yanked in the registry that it comes from${why}`,
    help: 'promote another version',
  })
}

function signedBefore(id: PackageId, { keyId, account }: KnownSigner): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'signer',
    message: `${account ?? `key ${keyId}`} has signed ${formatPackageId(id)} already`,
    help: 'let another person promote it',
    details: { keyId },
  })
}
