import type { MarketplaceClient, NewVersion, PublishReceipt } from '../../../client/marketplace-client.js'
import type { Signer } from '../../../interface/crypto-verifier.js'
import type { Digest } from '../../../model/content-hash.js'
import { hasReason, undefinedOn } from '../../../model/error.js'
import type { PackageId, PackageRef } from '../../../model/package-id.js'
import {
  CONTENT_IDENTITY,
  CONTENT_NUMBERS,
  contentFileName,
  contentMetadata,
  nextContent,
} from '../../../model/path-contents.js'
import type { AddedFile, FileHead } from '../../../model/release-file.js'

/** Versions that one upload tries. Another upload can take a number, and one that only a stolen key signed is taken but not listed. */
const TRIES_MAX = 100

/** A content that a path has, or had last. */
export interface PathContent {
  readonly id: PackageId
  /** Undefined if retention or a takedown has removed its bytes. */
  readonly file: FileHead | undefined
  readonly isDeleted: boolean
}

export interface PathUpload {
  readonly ref: PackageRef
  readonly sha256: Digest
  readonly signer: Signer
  /** Publishes the bytes as the file of a version. */
  add(
    version: Pick<NewVersion, 'metadata'>,
    file: Pick<AddedFile, 'name' | 'identity'>,
  ): Promise<PublishReceipt>
}

export interface UploadResult {
  readonly id: PackageId
  /** `restored`: the path was deleted, and has the same bytes again. */
  readonly outcome: 'created' | 'replaced' | 'restored' | 'unchanged'
}

/** Returns the newest content of a path; undefined if it never had one. */
export async function newestContent(
  client: MarketplaceClient,
  ref: PackageRef,
): Promise<PathContent | undefined> {
  const listing = client.registry.listVersions(ref, { pageSize: 1 })
  const [newest] =
    (await listing.catch(undefinedOn('PACKAGE_NOT_FOUND', 'VERSION_DISTRUSTED')))?.entries ?? []
  if (newest === undefined) return undefined
  const found = await client.get(newest.id).catch(undefinedOn('PURGED'))
  return { id: newest.id, file: found?.files?.[0], isDeleted: newest.yanked }
}

/**
 * Makes some bytes the content of a path. Nodes decide whether they may replace another one.
 * @param known what {@link newestContent} has returned
 * @throws VERSION_EXISTS if no rule allows replacing; every error of a publish
 */
export async function uploadToPath(
  client: MarketplaceClient,
  { ref, sha256, signer, add }: PathUpload,
  known: PathContent | undefined,
): Promise<UploadResult> {
  let newest = known
  let version = nextContent(newest?.id.version)
  for (let tries = 1; ; tries++) {
    if (newest?.file?.sha256 === sha256) {
      if (newest.isDeleted) await client.unyank(newest.id, signer)
      return { id: newest.id, outcome: newest.isDeleted ? 'restored' : 'unchanged' }
    }
    const id = { ...ref, version }
    try {
      const file = { name: contentFileName(id), identity: CONTENT_IDENTITY }
      const { created } = await add({ metadata: contentMetadata(id) }, file)
      if (!created) return { id, outcome: 'unchanged' }
      return { id, outcome: newest === undefined ? 'created' : 'replaced' }
    } catch (error) {
      const isNumberTaken = hasReason(error, 'VERSION_EXISTS') && error.details.rule === undefined
      if (!isNumberTaken || tries === TRIES_MAX) throw error
    }
    newest = await newestContent(client, ref)
    const listed = newest?.id.version ?? version
    version = nextContent(CONTENT_NUMBERS.compare(listed, version) > 0 ? listed : version)
  }
}
