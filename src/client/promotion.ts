import type { PublishReceipt, VersionAnswer } from '../interface/registry.js'
import { defined } from '../model/assert.js'
import { type ContentHash, type Digest, sha256Hash } from '../model/content-hash.js'
import { hasReason, MarketplaceError, undefinedOn } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { KeyId } from '../model/metadata.js'
import { formatPackageId, type PackageId } from '../model/package-id.js'
import { type FileHead, totalBytes } from '../model/release-file.js'
import type { SignedVersion } from '../model/signed-write.js'
import type { TagName } from '../model/tag-name.js'
import { keyIdOf } from '../trust/public-key.js'
import { fileForm, publishForm } from '../trust/signed-form.js'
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
  /** Absent: it has files, or metadata only. */
  readonly sha256: Digest | undefined
  /** Set if it has files instead of an archive. `sizeBytes` is their sum. */
  readonly files?: readonly FileHead[] | undefined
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
 * @throws VERIFICATION_FAILED, PURGED; INVALID_ARGUMENT if the person signed it before, if it is yanked there, or if its files have different signers; what publishing throws
 */
export async function promote(
  { from, id, signer, onFound, onProgress }: PromotionRequest,
  to: Pick<MarketplaceClient, 'access' | 'deprecate'>,
  publish: PublishFound,
): Promise<Promotion> {
  const found = await from.getVerified(id, { readme: true })
  const { version, files, readme = new Uint8Array(0) } = found
  const { metadata, signatures, content } = version
  if (version.yanked) throw yankedThere(found)
  const known = await withAccounts(to.access, [...found.keyIds, signer.keyId])
  const signers = known.slice(0, -1)
  const self = known.at(-1) as KnownSigner
  const before = signers.find((each) => isSamePerson(each, self))
  if (before !== undefined) throw signedBefore(metadata.id, before)
  // A registry takes a file only from the signers of the metadata that comes with it, and keeps that of the first file alone.
  const foreign = files?.find((file) => `${file.signatures.map(({ keyId }) => keyId)}` !== `${found.keyIds}`)
  if (foreign !== undefined) throw otherSigners(metadata.id, foreign.name)
  const { sha256, sizeBytes = totalBytes(files ?? []) } = content ?? {}
  await onFound?.({ id: metadata.id, sha256, sizeBytes, signers, ...(files && { files }) })
  const contentHash = sha256 && sha256Hash(sha256)
  const signed = {
    metadata,
    contentHash,
    signatures: [...signatures, signer.sign(publishForm(metadata, contentHash))],
    publicKeys: [...found.publicKeys.filter((key) => found.keyIds.includes(keyIdOf(key))), signer.publicKey],
    readme,
    npmManifest: content && (await npmManifestOf(from, metadata.id)),
  }
  const download = (sha256: Digest, sizeBytes: number) => ({
    sha256,
    sizeBytes,
    contentHash: sha256Hash(sha256),
    read: () => from.download({ sha256 }),
  })
  const receipts = files === undefined ? [await publish(signed, sha256 && download(sha256, sizeBytes))] : []
  for (const [at, { name, sha256, sizeBytes, signatures }] of files?.entries() ?? []) {
    const head = { name, sha256, sizeBytes }
    const file = { ...head, signatures: [...signatures, signer.sign(fileForm(metadata.id, head))] }
    receipts.push(await publish({ ...signed, file }, download(sha256, sizeBytes)))
    onProgress?.(totalBytes(files?.slice(0, at + 1) ?? []))
  }
  const receipt = defined(receipts.findLast(({ created }) => created) ?? receipts.at(-1), 'a receipt')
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

function otherSigners(id: PackageId, name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'id',
    message: `${name} is signed by other keys than the first file of ${formatPackageId(id)}, so its signatures cannot be taken over`,
    help: 'upload all files of a version with the same key or token, or publish these files here directly',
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
