import { JsonFields } from '../../access/json-fields.js'
import { type ImageTarget, readTarget, type TakedownTarget } from '../../access/takedown-change.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason } from '../../model/error.js'
import {
  formatReference,
  type ManifestReference,
  type RepositoryRef,
  repositoryName,
  toImageDigest,
} from '../../model/image-name.js'
import type { NamedFile } from '../../model/release-file.js'
import type { TakedownTarget__Output } from '../../rpc/gen/ggen/marketplace/v1/TakedownTarget.js'
import { namedFileFromMessage } from '../../wire/file-message.js'
import type { Received } from '../../wire/message.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { explainedByVersion } from './outdated-members.js'

/** What a takedown would do. */
export interface TakedownPreview {
  /** For the change `takedown`. */
  readonly target: TakedownTarget
  /** Of its archive. Absent if the registry never had one. */
  readonly sha256?: string | undefined
  /** Of a version that has files instead of an archive. All of them go. */
  readonly files: readonly NamedFile[]
  /** It is signed, so it stays. */
  readonly description?: string | undefined
  /** Set if it was taken down before. */
  readonly reason?: string | undefined
  /** Versions of this registry with a requirement that admits it. */
  readonly dependents: readonly { readonly version: string; readonly requirement: string }[]
  /** Other versions with the same file, which stays for them. */
  readonly sameArchive: readonly TakedownTarget[]
  readonly sameReadme: readonly TakedownTarget[]
  /** Blobs of images with the same bytes, which stay for them. */
  readonly sameBlobs: readonly string[]
  /** Whether the lists may lack entries. */
  readonly partial: boolean
}

/** @throws INVALID_NAME, INVALID_VERSION, VERSION_NOT_FOUND, MEMBERS_OUTDATED */
export async function previewTakedown(
  caller: RpcClient,
  version: string,
  upstream: boolean,
): Promise<TakedownPreview> {
  const answer = await caller.read('trust', 'previewTakedown', { version, upstream }).catch(async (error) => {
    throw hasReason(error, 'UNSUPPORTED') ? await explainedByVersion(caller, error) : error
  })
  return {
    target: targetOf(answer.target),
    sha256: answer.sha256 || undefined,
    files: answer.files.map(namedFileFromMessage),
    description: answer.description || undefined,
    reason: answer.reason || undefined,
    dependents: answer.dependents,
    sameArchive: answer.sameArchive.map(targetOf),
    sameReadme: answer.sameReadme.map(targetOf),
    sameBlobs: answer.sameBlobs,
    partial: answer.partial,
  }
}

/** What the takedown of a manifest or a blob would do. image_service.proto explains the fields. */
export interface ImageTakedownPreview
  extends Pick<Received<'PreviewImageTakedownResponse'>, 'places' | 'namedBy' | 'referrers' | 'partial'> {
  /** For the change `takedown`. */
  readonly target: ImageTarget
  readonly reason?: string | undefined
  readonly manifests: readonly Digest[]
  readonly blobs: readonly Digest[]
  readonly kept: readonly { readonly digest: Digest; readonly repositories: readonly string[] }[]
  readonly unusedBlobs: readonly Digest[]
}

/** @throws VERSION_NOT_FOUND, MEMBERS_OUTDATED */
export async function previewImageTakedown(
  caller: RpcClient,
  ref: RepositoryRef,
  reference: ManifestReference,
): Promise<ImageTakedownPreview> {
  const request = { repository: repositoryName(ref), reference: formatReference(reference) }
  const answer = await caller.read('images', 'previewImageTakedown', request).catch(async (error) => {
    throw hasReason(error, 'UNSUPPORTED') ? await explainedByVersion(caller, error) : error
  })
  const { places, namedBy, referrers, partial } = answer
  const digests = (texts: readonly string[]) => texts.map((text) => toImageDigest(text))
  return {
    target: { ref, digest: toImageDigest(answer.digest) },
    reason: answer.reason || undefined,
    places,
    namedBy,
    referrers,
    partial,
    manifests: digests(answer.manifests),
    blobs: digests(answer.blobs),
    kept: answer.kept.map((each) => ({ ...each, digest: toImageDigest(each.digest) })),
    unusedBlobs: digests(answer.unusedBlobs),
  }
}

function targetOf(message: TakedownTarget__Output | null): TakedownTarget {
  const { upstream, ...own } = message ?? {}
  return readTarget(new JsonFields(upstream ? message : own, 'target'))
}
