import { hash } from 'node:crypto'
import { FILE_READERS } from '../../archive/file-formats.js'
import { fileInMemory, type StoredFile } from '../../archive/stored-file.js'
import type { VerifiedKey } from '../../model/command.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { versionsOf } from '../../model/name-prefix.js'
import { formatPackageId } from '../../model/package-id.js'
import { type FileFields, withIndexMetadata } from '../../model/release-file.js'
import type { SignedFile, SignedVersion } from '../../model/signed-write.js'
import { once } from '../../runtime/streams.js'
import { isLost } from '../blob/stored-copy.js'
import { senderOf } from '../content-sender.js'
import type { CallOptions, RegistryContext, ReplicatedBlob } from '../context.js'
import { checkClaims } from './file-formats.js'
import { storeReadme } from './readme.js'
import { ensureBlob } from './uploaded-blob.js'

/**
 * Checks a file against the version that it is for, and makes sure that a majority holds it.
 * @returns the file for the command, and the blobs that the command refers to
 * @throws BLOB_MISSING, HASH_MISMATCH, SIZE_MISMATCH, ARCHIVE_INVALID, MANIFEST_MISMATCH, LIMIT_EXCEEDED, NO_QUORUM, and as {@link checkClaims}
 */
export async function storeFile(
  context: RegistryContext,
  { metadata, readme, importRank }: SignedVersion,
  { content, ...signed }: SignedFile,
  signers: readonly VerifiedKey[],
  options: CallOptions,
): Promise<{ readonly fields: FileFields; readonly blobs: readonly ReplicatedBlob[] }> {
  const { name, sha256: digest, sizeBytes } = signed
  if (content !== undefined) checkContent(signed, content.length, hash('sha256', content, 'hex'))
  const uploaded = content === undefined ? await ensureBlob(context, digest, options, 'file') : undefined
  // The size of a blob that only other nodes hold may be unknown.
  if (uploaded !== undefined)
    checkContent(signed, uploaded.sizeBytes || ((await context.blobs.info(digest))?.sizeBytes ?? 0), digest)
  const stored: StoredFile =
    content !== undefined
      ? fileInMemory(content)
      : {
          sizeBytes,
          async *read(offset, lengthBytes) {
            yield* (await context.blobs.read(digest, { offset, lengthBytes })).body
          },
        }
  const sender = senderOf(options)
  const { identity, indexMetadata, fileKeys, ...inside } = await context.content.run(
    sender,
    FILE_READERS.inspectFile,
    metadata.id,
    name,
    { ...stored, sha256: digest },
  )
  checkSame(
    name,
    inside.inheritsLicense ? { ...inside.metadata, license: metadata.license } : inside.metadata,
    metadata,
  )
  const receivedMs = context.clock.wallMs()
  const isImported = importRank !== undefined
  await checkClaims(context, {
    id: metadata.id,
    head: signed,
    content: stored,
    sender,
    signers,
    receivedMs,
    isImported,
  })
  if (content !== undefined) await context.uploads.check(options.caller, sizeBytes)
  const blobs = await Promise.all([
    uploaded ?? context.blobs.write(once(content as Uint8Array), { digest, sizeBytes }),
    (await needsReadme(context, metadata, readme))
      ? storeReadme(context, metadata, readme, options)
      : undefined,
  ])
  const { clusterVersion } = context.state.applied
  const fields = withIndexMetadata(metadata.id, { ...signed, identity }, indexMetadata, clusterVersion)
  return { fields: { ...fields, fileKeys }, blobs: blobs.filter((blob) => blob !== undefined) }
}

/** Only the first file brings the readme, unless the stored one is lost. */
async function needsReadme(
  context: RegistryContext,
  metadata: PackageMetadata,
  readme: Uint8Array,
): Promise<boolean> {
  if (await isNew(context, metadata)) return true
  const { readmeSha256 } = metadata
  return readme.length > 0 && readmeSha256 !== undefined && (await isLost(context, readmeSha256))
}

/** A version that a stale view has is there for ever. */
async function isNew({ state }: RegistryContext, { id }: PackageMetadata): Promise<boolean> {
  await using view = await state.view({ consistency: 'stale' })
  return view.shownVersion(id) === undefined
}

function checkContent(
  { name, ...signed }: Omit<SignedFile, 'content'>,
  sizeBytes: number,
  sha256: string,
): void {
  if (sizeBytes === signed.sizeBytes && sha256 === signed.sha256) return
  throw new MarketplaceError({
    reason: sizeBytes === signed.sizeBytes ? 'HASH_MISMATCH' : 'SIZE_MISMATCH',
    field: 'file',
    message: `${name} has ${sizeBytes} bytes with sha256 ${sha256}, but ${signed.sizeBytes} bytes with sha256 ${signed.sha256} were signed`,
    help: 'send the file that was signed',
  })
}

/** Rules decide by name, version and license, so those must be the file's own. */
function checkSame(name: string, inside: PackageMetadata, signed: PackageMetadata): void {
  const { identity } = versionsOf(signed.id)
  const describe = ({ id, license }: PackageMetadata) =>
    `${formatPackageId(id)} with ${license ?? 'no'} license`
  const isSame =
    inside.id.name === signed.id.name &&
    identity(inside.id.version) === identity(signed.id.version) &&
    inside.license === signed.license
  if (isSame) return
  throw new MarketplaceError({
    reason: 'MANIFEST_MISMATCH',
    field: 'metadata',
    message: `${name} is ${describe(inside)}, but it is published as ${describe(signed)}`,
    help: 'take the metadata from the file, as `ggen-market publish` does',
  })
}
