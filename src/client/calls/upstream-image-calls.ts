import type { Digest } from '../../model/content-hash.js'
import {
  formatDigest,
  formatReference,
  type ManifestReference,
  type RepositoryRef,
  repositoryName,
  toImageDigest,
  toRepository,
} from '../../model/image-name.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { readDemandToMessage } from '../../wire/request-options.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { downloadBlob } from './download-call.js'
import { type PendingUpstreamFile, patientCalls } from './upstream-calls.js'
import { downloadUpstreamFile } from './upstream-download.js'

/** A repository of an upstream, as a client asks for it. */
export interface UpstreamRepository extends ReadDemand {
  readonly ref: RepositoryRef
  /** The registry that the client means, such as `docker.io`, if it uses this one as a mirror. */
  readonly host?: string | undefined
}

/**
 * Images of other registries that come through this one. Available as `client.upstreamImages`. All methods throw PACKAGE_NOT_FOUND if no
 * upstream answers for the name, and UPSTREAM_FAILED.
 */
export class UpstreamImageCalls {
  readonly #call = patientCalls(() => this.cluster())

  constructor(private readonly cluster: () => Promise<RpcClient>) {}

  /** @returns `stale` if the upstream failed, so the tag may have moved. @throws VERSION_NOT_FOUND, UPSTREAM_REFUSED, PURGED */
  async manifest(
    of: UpstreamRepository,
    reference: ManifestReference,
  ): Promise<{
    readonly digest: Digest
    readonly mediaType: string
    readonly content: Uint8Array
    readonly stale: boolean
  }> {
    const request = { ...named(of), reference: formatReference(reference) }
    const { mediaType, stale, ...answer } = await this.#call('upstreams', 'getUpstreamManifest', request)
    const digest = toImageDigest(answer.digest)
    const chunks: Uint8Array[] = [answer.content]
    if (answer.content.length === 0) {
      const large = { sha256: digest, repository: toRepository(answer.repository) }
      for await (const chunk of downloadBlob(await this.cluster(), large, () => {})) chunks.push(chunk)
    }
    return { digest, mediaType, stale, content: Buffer.concat(chunks) }
  }

  /**
   * @param willRead lets the node begin to fetch it
   * @returns the `repository` for `client.images.download`
   * @throws BLOB_NOT_FOUND, UPSTREAM_REFUSED, PURGED
   */
  async blob(
    of: UpstreamRepository,
    digest: Digest,
    willRead: boolean,
  ): Promise<{ readonly repository: RepositoryRef; readonly sizeBytes: number; readonly isCached: boolean }> {
    const request = { ...named(of), digest: formatDigest(digest), willRead }
    const { repository, sizeBytes, isCached } = await this.#call('upstreams', 'getUpstreamBlob', request)
    return { repository: toRepository(repository), sizeBytes, isCached }
  }

  /** Begins to fetch a blob, and does not wait for a large or slow one. {@link download} then streams it. @throws as {@link blob} */
  async begin(
    of: UpstreamRepository,
    digest: Digest,
  ): Promise<
    | Awaited<ReturnType<UpstreamImageCalls['blob']>>
    | (PendingUpstreamFile & { readonly repository: RepositoryRef })
  > {
    const request = { ...named(of), digest: formatDigest(digest), willRead: true, acceptsPending: true }
    const { sizeBytes, isCached, isPending, ...answer } = await this.#call(
      'upstreams',
      'getUpstreamBlob',
      request,
    )
    const repository = toRepository(answer.repository)
    return isPending
      ? { repository, isPending, sizeBytes: sizeBytes || undefined }
      : { repository, sizeBytes, isCached }
  }

  /** Streams a blob, also while it is being fetched. @param of with the `repository` that {@link begin} has returned, and no host */
  async *download(of: UpstreamRepository, digest: Digest): AsyncGenerator<Uint8Array, void, undefined> {
    const caller = await this.cluster()
    const whole = async () => {
      const { repository, sizeBytes } = await this.blob(of, digest, true)
      const read = (offset: number) => downloadBlob(caller, { sha256: digest, repository, offset }, () => {})
      return { sha256: digest, sizeBytes, read }
    }
    const id = { protocol: 'oci', name: repositoryName(of.ref), version: formatDigest(digest) } as const
    yield* downloadUpstreamFile(caller, { ...id, minIndex: of.minIndex ?? 0, whole })
  }

  /** Returns a page of tags in ASCII order. */
  async tags(
    of: UpstreamRepository,
    after = '',
    limit = 0,
  ): Promise<{ readonly entries: readonly string[]; readonly hasMore: boolean }> {
    const { tags, hasMore } = await this.#call('upstreams', 'listUpstreamTags', {
      ...named(of),
      after,
      limit,
    })
    return { entries: tags, hasMore }
  }

  /** Returns the descriptors of all manifests that have a subject, as in an image index. */
  async referrers(of: UpstreamRepository, subject: Digest): Promise<ReferrerDescriptor[]> {
    return (await this.findReferrers(of, subject)).descriptors
  }

  /** Does the same. For a merged name, it also returns the repository of this registry whose referrers count too. */
  async findReferrers(
    of: UpstreamRepository,
    subject: Digest,
  ): Promise<{ readonly descriptors: ReferrerDescriptor[]; readonly merged: RepositoryRef | undefined }> {
    const request = { ...named(of), subject: formatDigest(subject) }
    const { descriptors, mergedRepository } = await this.#call('upstreams', 'listUpstreamReferrers', request)
    return {
      descriptors: descriptors.map((text) => JSON.parse(text)),
      merged: mergedRepository ? toRepository(mergedRepository) : undefined,
    }
  }
}

interface ReferrerDescriptor {
  readonly digest: string
  readonly artifactType?: unknown
}

function named({ ref, host = '', ...demand }: UpstreamRepository) {
  return { repository: repositoryName(ref), host, ...readDemandToMessage(demand) }
}
