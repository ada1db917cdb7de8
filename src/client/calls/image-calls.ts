import type { Annotations } from '../../formats/oci/archive/image-manifest.js'
import type { Reflected } from '../../interface/answer.js'
import type { Signer } from '../../interface/crypto-verifier.js'
import { UNKNOWN_DIGEST, type UploadState } from '../../model/blob-upload.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason } from '../../model/error.js'
import type { ImageDetails, RepositorySummary } from '../../model/image.js'
import {
  EMPTY_DIGEST,
  formatDigest,
  formatReference,
  type ImageTag,
  type ManifestReference,
  type RepositoryRef,
  repositoryName,
  toImageDigest,
  toImageTag,
  toRepository,
} from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { ClusterId } from '../../model/node-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { newRequestId } from '../../model/request-id.js'
import { type ImageChange, imageChangeArguments } from '../../trust/image-change.js'
import { sha256Hex } from '../../trust/sha256.js'
import { signStatement } from '../../trust/statement.js'
import { imageDetailsFromMessage, repositorySummaryFromMessage } from '../../wire/image-message.js'
import { type Received, required, type Sent, textOrAbsent } from '../../wire/message.js'
import { toBuffer } from '../../wire/metadata-message.js'
import { readDemandToMessage, requestIdToMessage } from '../../wire/request-options.js'
import { statementToMessage } from '../../wire/statement-message.js'
import { SERVICES } from '../transport/endpoint.js'
import type { RpcClient } from '../transport/rpc-client.js'
import type { AccessCalls } from './access-calls.js'
import { appendUpload } from './append-call.js'
import { downloadBlob } from './download-call.js'
import { explainedByVersion } from './outdated-members.js'
import { reflected } from './paging.js'
import { RESENT_BYTES_PER_MS } from './publish-call.js'
import { uploadOnce } from './upload-call.js'

export interface ShownRepository
  extends Omit<Received<'ImageRepository'>, 'repository' | 'lastTag' | 'shownTag' | 'details' | 'pulls'> {
  readonly ref: RepositoryRef
  /** The tag that was set last. It may be gone. */
  readonly lastTag: string | undefined
}

/** The fields are explained in image_service.proto. */
export interface ShownManifest
  extends Omit<Received<'ImageManifest'>, 'digest' | 'artifactType' | 'subject' | 'annotations' | 'details'> {
  readonly digest: Digest
  readonly artifactType: string | undefined
  readonly subject: Digest | undefined
  readonly annotations: Annotations
}

export interface DescribedManifest extends ShownManifest {
  readonly details: ImageDetails
}

export interface ShownTag extends Omit<Received<'TaggedImage'>, 'tag' | 'digest'> {
  readonly tag: ImageTag
  readonly digest: Digest
}

export interface ImageListOptions<Key> extends ReadDemand {
  /** The last entry of the page before. */
  readonly after?: Key | undefined
  /** Default and most: 1,000. */
  readonly limit?: number | undefined
}

export interface ImagePage<Entry> extends Reflected {
  readonly entries: readonly Entry[]
  readonly hasMore: boolean
}

interface PutManifestOptions {
  readonly mediaType: string
  readonly tags?: readonly ImageTag[]
  /** For an import: when the image was built, from 1. `keepLast` of a cleanup rule ranks the tags by it, instead of by this push. */
  readonly createdAtMs?: number | undefined
}

export type ImageReceipt = Reflected & { readonly changed: boolean }

/** Container images, Helm charts and other OCI artifacts. Available as `client.images`. */
export class ImageCalls {
  #clusterId: ClusterId | undefined

  constructor(
    private readonly cluster: () => Promise<RpcClient>,
    private readonly access: AccessCalls,
  ) {}

  /** Signs a change and makes it. Use {@link putManifest} for a manifest. @throws as ImageService.ChangeImage */
  change(signer: Signer, change: ImageChange): Promise<ImageReceipt> {
    return this.#send(signer, change, {})
  }

  /** Asks whether a key may push a blob of this size, and changes nothing. @throws NOT_ALLOWED, NOT_OWNER, QUOTA_EXCEEDED, MEMBERS_OUTDATED */
  async checkPush(signer: Signer, ref: RepositoryRef, sizeBytes = 0): Promise<void> {
    await this.#send(signer, { action: 'linkBlob', ref, digest: UNKNOWN_DIGEST }, { dryRun: true, sizeBytes })
  }

  /** Uploads a blob into a repository. Resolves once a majority has it. */
  async pushBlob(
    signer: Signer,
    ref: RepositoryRef,
    content: Uint8Array | AsyncIterable<Uint8Array>,
  ): Promise<ImageReceipt & { readonly digest: Digest }> {
    const digest = await this.#upload(content)
    return { digest, ...(await this.change(signer, { action: 'linkBlob', ref, digest })) }
  }

  /**
   * Adds bytes to an upload that takes several calls. Begin with a random id, no place and no bytes. The source is read only once a node has
   * checked right and quota.
   * @param known what is known beforehand: the size of the source, and the digest of the blob if the source is its rest
   * @throws as ImageService.AppendBlobUpload, and the error of the source
   */
  async appendUpload(
    signer: Signer,
    ref: RepositoryRef,
    upload: UploadState,
    source: AsyncIterable<Uint8Array>,
    known: { readonly lengthBytes?: number | undefined; readonly digest?: Digest | undefined } = {},
  ): Promise<UploadState> {
    const { lengthBytes = 0, digest = UNKNOWN_DIGEST } = known
    return this.#signed(signer, { action: 'linkBlob', ref, digest }, (caller, { statement }) =>
      appendUpload(caller, { statement, upload, lengthBytes }, source),
    )
  }

  /** Returns the newest state of an upload. @throws BLOB_NOT_FOUND */
  getUpload(signer: Signer, ref: RepositoryRef, upload: UploadState): Promise<UploadState> {
    return this.#signed(
      signer,
      { action: 'linkBlob', ref, digest: UNKNOWN_DIGEST },
      (caller, { statement }) => caller.read('images', 'getBlobUpload', { statement, upload }),
    )
  }

  /** @throws BLOB_NOT_FOUND */
  async cancelUpload(signer: Signer, ref: RepositoryRef, upload: UploadState): Promise<void> {
    await this.#signed(signer, { action: 'linkBlob', ref, digest: UNKNOWN_DIGEST }, (caller, { statement }) =>
      caller.read('images', 'cancelBlobUpload', { statement, upload }),
    )
  }

  /** Adds the blob of an upload to its repository. Resolves once a majority has it. @throws HASH_MISMATCH, and as {@link appendUpload} */
  finishUpload(
    signer: Signer,
    ref: RepositoryRef,
    upload: UploadState,
    digest: Digest,
  ): Promise<ImageReceipt> {
    return this.#send(signer, { action: 'linkBlob', ref, digest }, { upload })
  }

  /** Adds a manifest whose blobs the repository has, and sets tags to it. */
  async putManifest(
    signer: Signer,
    ref: RepositoryRef,
    bytes: Uint8Array,
    { mediaType, tags = [], createdAtMs = 0 }: PutManifestOptions,
  ): Promise<ImageReceipt & { readonly digest: Digest }> {
    const isInline = bytes.length <= LIMITS.inlineFileBytesMax
    const digest = isInline ? (sha256Hex(bytes) as Digest) : await this.#upload(bytes)
    const change = { action: 'putManifest', ref, digest, mediaType, tags } as const
    const request = { createdAtMs, ...(isInline && { manifest: toBuffer(bytes) }) }
    return { digest, ...(await this.#send(signer, change, request)) }
  }

  /**
   * Returns a manifest with its bytes.
   * @param options.isPull lets it count as a pull for cleanup
   * @throws VERSION_NOT_FOUND, PURGED
   */
  async getManifest(
    ref: RepositoryRef,
    reference: ManifestReference,
    { isPull = false, ...demand }: ReadDemand & { readonly isPull?: boolean } = {},
  ): Promise<Reflected & { readonly manifest: ShownManifest; readonly content: Uint8Array }> {
    const caller = await this.cluster()
    const request = { ...named(caller, ref, demand), reference: formatReference(reference) }
    const answer = await caller.read('images', 'getManifest', { ...request, withContent: true, isPull })
    const manifest = manifestFromMessage(required(answer.manifest, 'manifest'))
    const chunks: Uint8Array[] = [answer.content]
    if (answer.content.length === 0)
      for await (const chunk of this.download(ref, manifest.digest, { demand })) chunks.push(chunk)
    return { ...reflected(answer), manifest, content: Buffer.concat(chunks) }
  }

  /** Returns the size of a blob, and whether a manifest names it. @throws BLOB_NOT_FOUND, PURGED */
  async getBlob(
    ref: RepositoryRef,
    digest: Digest,
    demand: ReadDemand = {},
  ): Promise<Reflected & { readonly sizeBytes: number; readonly isNamed: boolean }> {
    const caller = await this.cluster()
    const request = { ...named(caller, ref, demand), digest: formatDigest(digest) }
    const answer = await caller.read('images', 'getImageBlob', request)
    return { ...reflected(answer), sizeBytes: answer.sizeBytes, isNamed: answer.isNamed }
  }

  /** Returns a repository that has a blob, and that the caller may read. @throws BLOB_NOT_FOUND, PURGED */
  async findBlob(digest: Digest): Promise<RepositoryRef> {
    const caller = await this.cluster()
    const request = { digest: formatDigest(digest), ...readDemandToMessage(caller.session.demand({})) }
    return toRepository((await caller.read('images', 'getImageBlob', request)).repository)
  }

  /** Streams a blob of a repository. From offset 0, its hash is verified. @throws BLOB_NOT_FOUND, PURGED */
  async *download(
    repository: RepositoryRef,
    sha256: Digest,
    options: { readonly offset?: number; readonly demand?: ReadDemand } = {},
  ): AsyncGenerator<Uint8Array, void, undefined> {
    if (sha256 === EMPTY_DIGEST) return
    yield* downloadBlob(await this.cluster(), { ...options, sha256, repository }, () => {})
  }

  async listRepositories(
    options: ImageListOptions<RepositoryRef> & { readonly namespace?: string | undefined } = {},
  ): Promise<ImagePage<ShownRepository>> {
    const { namespace = '', after, limit = 0 } = options
    const caller = await this.cluster()
    const answer = await caller.read('images', 'listRepositories', {
      namespace,
      limit,
      after: after === undefined ? '' : repositoryName(after),
      ...readDemandToMessage(caller.session.demand(options)),
    })
    return pageOf(answer, answer.repositories.map(repositoryFromMessage))
  }

  /** @throws PACKAGE_NOT_FOUND */
  async listTags(
    ref: RepositoryRef,
    options: ImageListOptions<string> = {},
  ): Promise<ImagePage<ShownTag> & { readonly repository: ShownRepository }> {
    const { after = '', limit = 0 } = options
    const caller = await this.cluster()
    const answer = await caller.read('images', 'listImageTags', {
      ...named(caller, ref, options),
      after,
      limit,
    })
    return {
      ...pageOf(answer, answer.tags.map(tagFromMessage)),
      repository: repositoryFromMessage(required(answer.repository, 'repository')),
    }
  }

  /** @throws PACKAGE_NOT_FOUND */
  async listManifests(
    ref: RepositoryRef,
    options: ImageListOptions<Digest> = {},
  ): Promise<ImagePage<ShownManifest>> {
    const caller = await this.cluster()
    const answer = await caller.read('images', 'listManifests', afterDigest(caller, ref, options))
    return pageOf(answer, answer.manifests.map(manifestFromMessage))
  }

  /** Lists the manifests that are about another one, such as its signatures. */
  async listReferrers(
    ref: RepositoryRef,
    subject: Digest,
    options: ImageListOptions<Digest> & { readonly artifactType?: string | undefined } = {},
  ): Promise<ImagePage<ShownManifest>> {
    const caller = await this.cluster()
    const answer = await caller.read('images', 'listReferrers', {
      ...afterDigest(caller, ref, options),
      subject: formatDigest(subject),
      artifactType: options.artifactType ?? '',
    })
    return pageOf(answer, answer.manifests.map(manifestFromMessage))
  }

  /** Returns a manifest for people: with its details, its pusher and up to 16 tags. @throws VERSION_NOT_FOUND, PURGED */
  async describeManifest(
    ref: RepositoryRef,
    reference: ManifestReference,
    demand: ReadDemand = {},
  ): Promise<Reflected & DescribedManifest> {
    const caller = await this.cluster()
    const request = {
      ...named(caller, ref, demand),
      reference: formatReference(reference),
      withDetails: true,
    }
    const answer = await caller.read('images', 'getManifest', request)
    const manifest = required(answer.manifest, 'manifest')
    const details = imageDetailsFromMessage(required(manifest.details, 'manifest.details'))
    return { ...reflected(answer), ...manifestFromMessage(manifest), details }
  }

  /** Does the same as {@link listRepositories}, for people. */
  async describeRepositories(
    options: ImageListOptions<RepositoryRef> & { readonly namespace?: string | undefined } = {},
  ): Promise<ImagePage<RepositorySummary>> {
    const { namespace = '', after, limit = 0 } = options
    const caller = await this.cluster()
    const answer = await caller.read('images', 'listRepositories', {
      namespace,
      limit,
      after: after === undefined ? '' : repositoryName(after),
      withDetails: true,
      ...readDemandToMessage(caller.session.demand(options)),
    })
    return pageOf(answer, answer.repositories.map(repositorySummaryFromMessage))
  }

  /** Does the same as {@link listTags}, with the account that set each. @throws PACKAGE_NOT_FOUND */
  async describeTags(
    ref: RepositoryRef,
    options: ImageListOptions<string> = {},
  ): Promise<ImagePage<ShownTag> & { readonly repository: RepositorySummary }> {
    const { after = '', limit = 0 } = options
    const caller = await this.cluster()
    const request = { ...named(caller, ref, options), after, limit, withDetails: true }
    const answer = await caller.read('images', 'listImageTags', request)
    const repository = repositorySummaryFromMessage(required(answer.repository, 'repository'))
    return { ...pageOf(answer, answer.tags.map(tagFromMessage)), repository }
  }

  async #upload(content: Uint8Array | AsyncIterable<Uint8Array>): Promise<Digest> {
    const caller = await this.cluster()
    if (!(content instanceof Uint8Array)) return (await uploadOnce(caller, content, {})).sha256
    if (content.length === 0) return EMPTY_DIGEST
    const source = (async function* () {
      yield content
    })()
    return (await uploadOnce(caller, source, { sizeBytes: content.length })).sha256
  }

  #send(signer: Signer, change: ImageChange, rest: Sent<'ChangeImageRequest'>): Promise<ImageReceipt> {
    return this.#signed(signer, change, async (caller, signed) => {
      const answer = await caller.unary<Received<'ChangeImageResponse'>>(
        'write',
        (endpoint, ...more) => endpoint.client(SERVICES.images).changeImage({ ...rest, ...signed }, ...more),
        Number(rest.upload?.sizeBytes ?? 0) / RESENT_BYTES_PER_MS,
      )
      if (!rest.dryRun) caller.session.wrote(answer.historyId, answer.index)
      return { changed: answer.changed, ...reflected(answer) }
    })
  }

  async #signed<T>(
    signer: Signer,
    change: ImageChange,
    call: (
      caller: RpcClient,
      signed: { statement: Sent<'SignedStatement'>; requestId: Buffer },
    ) => Promise<T>,
  ): Promise<T> {
    const caller = await this.cluster()
    this.#clusterId ??= (await this.access.whoAmI()).clusterId
    const requestId = newRequestId(caller.random)
    const statement = signStatement(signer, 'change', {
      action: change.action,
      arguments: imageChangeArguments(change),
      clusterId: this.#clusterId,
      requestId,
      signedAtMs: Math.floor(caller.clock.wallMs()),
    })
    const signed = { statement: statementToMessage(statement), requestId: requestIdToMessage(requestId) }
    return call(caller, signed).catch(async (error: unknown) => {
      // A restored registry has another cluster id.
      this.#clusterId = undefined
      throw hasReason(error, 'UNSUPPORTED') ? await explainedByVersion(caller, error) : error
    })
  }
}

function named({ session }: RpcClient, ref: RepositoryRef, demand: ReadDemand) {
  return { repository: repositoryName(ref), ...readDemandToMessage(session.demand(demand)) }
}

function afterDigest(caller: RpcClient, ref: RepositoryRef, options: ImageListOptions<Digest>) {
  const { after, limit = 0 } = options
  return { ...named(caller, ref, options), limit, after: after === undefined ? '' : formatDigest(after) }
}

function pageOf<Entry>(
  answer: Reflected & { readonly hasMore: boolean },
  entries: Entry[],
): ImagePage<Entry> {
  return { ...reflected(answer), entries, hasMore: answer.hasMore }
}

function repositoryFromMessage({
  repository,
  lastTag,
  shownTag: _tag,
  details: _details,
  pulls: _pulls,
  ...rest
}: Received<'ImageRepository'>): ShownRepository {
  return { ...rest, ref: toRepository(repository), lastTag: textOrAbsent(lastTag) }
}

function tagFromMessage(message: Received<'TaggedImage'>): ShownTag {
  return { ...message, tag: toImageTag(message.tag), digest: toImageDigest(message.digest) }
}

function manifestFromMessage({ details: _, ...message }: Received<'ImageManifest'>): ShownManifest {
  return {
    ...message,
    digest: toImageDigest(message.digest),
    artifactType: textOrAbsent(message.artifactType),
    subject: message.subject === '' ? undefined : toImageDigest(message.subject),
    annotations: JSON.parse(message.annotations || '{}'),
  }
}
