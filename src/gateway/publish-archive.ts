import { hash } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import { PACKAGE_READERS } from '../archive/package-readers.js'
import { fileInMemory } from '../archive/stored-file.js'
import { warningsBeforePublish } from '../client/hidden-names.js'
import type { PublishReceipt } from '../interface/registry.js'
import { contentOf } from '../interface/whole-content.js'
import type { Digest } from '../model/content-hash.js'
import type { ArchiveManager } from '../model/format.js'
import type { ContentDigests } from '../model/metadata.js'
import { formatPackageId, type PackageId, type PackageRef, packageKey } from '../model/package-id.js'
import type { TagName } from '../model/tag-name.js'
import { versionIdentity } from '../model/version.js'
import { ArchiveUpload, holdIfSmall, type SentArchive } from './archive-upload.js'
import type { GatewayCaller } from './callers.js'
import type { StreamedBody } from './edge/streamed-body.js'
import type { GatewayParts } from './gateway.js'
import { badRequest, HttpError } from './gateway-error.js'
import { GATEWAY_LIMITS } from './gateway-limits.js'
import { checkPublishRight } from './publish-right.js'

export interface ArchiveToPublish {
  /** Whose manifest counts, and in whose way its names are meant. Default: the manifest of highest precedence. */
  readonly manager?: ArchiveManager | undefined
  /** What the client says it publishes. */
  readonly id: PackageId
  readonly tag?: TagName | undefined
  /** The version as npm's request has it, as JSON. */
  readonly npmManifest?: string | undefined
  /** Throws if the package manager cannot unpack an archive with this top folder. */
  readonly checkFolder?: (topFolder: string, id: PackageId) => void
  /** Throws if the client has declared other ones. */
  readonly checkDigests?: (digests: ContentDigests) => void
}

/**
 * The archive of a publish request. A small one is held in memory. A large one is uploaded while it arrives. What it is published
 * as is said afterwards, since npm's JSON can have its fields in any order. Neither is inspected unless the caller may publish the package.
 */
export class ReceivedArchive implements AsyncDisposable {
  readonly #caller: GatewayCaller
  readonly #body: StreamedBody
  #held: Uint8Array[] = []
  #upload: ArchiveUpload | undefined
  #uploaded: SentArchive | undefined
  #isPublishing = false

  constructor(
    private readonly request: FastifyRequest,
    private readonly ref: PackageRef,
    private readonly parts: Pick<
      GatewayParts,
      'local' | 'logger' | 'changes' | 'callerOf' | 'stateOf' | 'readContent'
    >,
  ) {
    this.#caller = parts.callerOf(request)
    this.#body = request.body as StreamedBody
  }

  /** Reads the archive to its end. @throws LIMIT_EXCEEDED, OVERLOADED; every error of the source */
  async receive(source: AsyncIterable<Uint8Array> = this.#body.chunks): Promise<void> {
    const chunks = await holdIfSmall(source, this.#body, GATEWAY_LIMITS.heldArchiveBytesMax)
    if (Array.isArray(chunks)) {
      this.#held = chunks
      return
    }
    await this.#checkRight()
    this.#upload = new ArchiveUpload(this.#caller.client, this.parts)
    this.#uploaded = await this.#upload.send(chunks, this.#body.signal)
  }

  /** Says whether the package hides one of an upstream. Call it before {@link publish}. */
  async warningsFor(ref: PackageRef): Promise<string[]> {
    return this.parts.changes.mayHaveUpstreams ? warningsBeforePublish(this.#caller.client, ref) : []
  }

  /**
   * Publishes it in the name of the caller. The metadata comes from the manifest in the archive, whatever else the client sent.
   * This goes on after the object is disposed of.
   * @throws ARCHIVE_INVALID, FILE_INVALID, INVALID_ARGUMENT if the manifest names another package; every error of a publish
   */
  async publish(wanted: ArchiveToPublish): Promise<PublishReceipt> {
    const { manager, id, tag, npmManifest, checkFolder, checkDigests } = wanted
    const { client, requiredSigner } = this.#caller
    this.#isPublishing = true
    await using upload = this.#upload
    if (upload === undefined) await this.#checkRight()
    const bytes = Buffer.concat(this.#held.splice(0))
    const held = contentOf(bytes, hash('sha256', bytes, 'hex') as Digest)
    const file = this.#uploaded ?? { ...fileInMemory(bytes), sha256: held.sha256 }
    const { digests, topFolder, manifestName, metadata, readme } = await this.parts.readContent(
      this.#caller,
      PACKAGE_READERS.describeArchive,
      file,
      file.sha256,
      manager,
    )
    checkDigests?.(digests)
    const inside = metadata.id
    if (
      packageKey(inside) !== packageKey(id) ||
      versionIdentity(inside.version) !== versionIdentity(id.version)
    )
      throw badRequest(
        `${manifestName} in the archive names ${formatPackageId(inside)}, but ${formatPackageId(id)} is published`,
        'pack it again',
      )
    checkFolder?.(topFolder, inside)
    const version = { metadata, readme, signers: [requiredSigner], tag, npmManifest }
    const receipt = await (upload?.publish(version, digests) ??
      client.publish(version, held, { inOneMessage: true }))
    if (!receipt.created && (await client.registry.isYanked(id)).yanked) throw withdrawn(id)
    return receipt
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#isPublishing) await this.#upload?.[Symbol.asyncDispose]()
  }

  #checkRight(): Promise<void> {
    return checkPublishRight(this.#caller, this.ref, this.parts.stateOf(this.request).oldAddress)
  }
}

/** The same bytes count as published, but nobody would find them. */
function withdrawn(id: PackageId): HttpError {
  return new HttpError(409, {
    reason: 'VERSION_EXISTS',
    message: `${formatPackageId(id)} was published and withdrawn before`,
    help: 'publish a higher version, or make this one available again with `ggen-market unyank`',
  })
}
