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
import { patientCalls } from './upstream-calls.js'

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
  async referrers(
    of: UpstreamRepository,
    subject: Digest,
  ): Promise<{ readonly digest: string; readonly artifactType?: unknown }[]> {
    const request = { ...named(of), subject: formatDigest(subject) }
    const { descriptors } = await this.#call('upstreams', 'listUpstreamReferrers', request)
    return descriptors.map((text) => JSON.parse(text))
  }
}

function named({ ref, host = '', ...demand }: UpstreamRepository) {
  return { repository: repositoryName(ref), host, ...readDemandToMessage(demand) }
}
