import { createHash } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import type { StoredFile } from '../../archive/stored-file.js'
import { fileInMemory } from '../../archive/stored-file.js'
import type { NewVersion, PublishReceipt } from '../../client/marketplace-client.js'
import { contentOf } from '../../interface/whole-content.js'
import type { Digest } from '../../model/content-hash.js'
import { LIMITS } from '../../model/limit.js'
import type { AddedFile } from '../../model/release-file.js'
import { ArchiveUpload, holdIfSmall, type SentArchive } from '../archive-upload.js'
import type { GatewayCaller } from '../callers.js'
import type { StreamedBody } from '../edge/streamed-body.js'
import type { GatewayParts } from '../gateway.js'
import { checkPublishRight } from '../publish-right.js'

/** A file that has arrived. Nothing is stored for good until it is added to a version. */
export interface ReceivedFile extends StoredFile, AsyncDisposable {
  readonly sha256: Digest
  /** Publishes it in the name of the caller. After a refusal, it can be added to another version. @throws every error of `addFile` */
  addTo(
    version: Pick<NewVersion, 'metadata' | 'readme'>,
    file: Pick<AddedFile, 'name' | 'identity'>,
  ): Promise<PublishReceipt>
}

interface Upload {
  /** Asks whether the caller may publish, once it is known that a file comes. Absent: that was asked before. */
  readonly checkRight?: () => Promise<void>
  /** The bytes of the file. */
  readonly content: AsyncIterable<Uint8Array>
  /** The request body that they come from. */
  readonly body: StreamedBody
}

/**
 * Receives the file of an upload. A small one stays in memory, and a large one goes to a node while it arrives.
 * @throws LIMIT_EXCEEDED, OVERLOADED; every error of the content and of `checkRight`
 */
export async function receiveFile(
  parts: Pick<GatewayParts, 'local' | 'logger' | 'callerOf' | 'stateOf'>,
  request: FastifyRequest,
  upload: Upload,
): Promise<ReceivedFile> {
  const caller = parts.callerOf(request)
  const { oldAddress } = parts.stateOf(request)
  const file = await receiveContent(parts, caller, upload)
  if (oldAddress === undefined) return file
  return {
    ...file,
    // In some formats, only the content names the package.
    async addTo(version, added) {
      await checkPublishRight(caller, version.metadata.id, oldAddress)
      return file.addTo(version, added)
    },
  }
}

async function receiveContent(
  parts: Pick<GatewayParts, 'local' | 'logger'>,
  caller: GatewayCaller,
  { checkRight, content, body }: Upload,
): Promise<ReceivedFile> {
  const chunks = await holdIfSmall(content, body, LIMITS.inlineFileBytesMax)
  await checkRight?.()
  if (Array.isArray(chunks)) return heldFile(caller, Buffer.concat(chunks.splice(0)))
  const upload = new ArchiveUpload(caller.client, parts, LIMITS.largeBlobBytesMax)
  try {
    return sentFile(caller, upload, await upload.send(chunks, body.signal))
  } catch (error) {
    await upload[Symbol.asyncDispose]()
    throw error
  }
}

function heldFile({ client, requiredSigner }: GatewayCaller, bytes: Uint8Array): ReceivedFile {
  const sha256 = createHash('sha256').update(bytes).digest('hex') as Digest
  return {
    ...fileInMemory(bytes),
    sha256,
    addTo: (version, { name }) =>
      client.addFile({ ...version, signers: [requiredSigner] }, name, contentOf(bytes, sha256)),
    [Symbol.asyncDispose]: async () => {},
  }
}

function sentFile(
  { requiredSigner }: GatewayCaller,
  upload: ArchiveUpload,
  { read, ...head }: SentArchive,
): ReceivedFile {
  return {
    ...head,
    read,
    addTo: (version, file) => upload.addFile({ ...version, signers: [requiredSigner] }, { ...head, ...file }),
    [Symbol.asyncDispose]: () => upload[Symbol.asyncDispose](),
  }
}
