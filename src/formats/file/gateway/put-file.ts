import { createHash, type Hash } from 'node:crypto'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { mediaTypeOf } from '../../../gateway/edge/request-body.js'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import { receiveFile } from '../../../gateway/files/receive-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, HttpError, notFound, notOffered } from '../../../gateway/gateway-error.js'
import { checkPublishRight } from '../../../gateway/publish-right.js'
import { hasReason } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import type { PackageRef } from '../../../model/package-id.js'
import { contentMetadata, nextContent } from '../../../model/path-contents.js'
import { quoted } from '../../../model/quoted.js'
import type { PathContent } from '../client/path-upload.js'
import { newestContent, uploadToPath } from '../client/path-upload.js'
import { FILE } from '../model/file-format.js'

/** Scripts that were written for other registries send these. */
const CHECKSUM_HEADERS = {
  'x-checksum-sha256': 'sha256',
  'x-checksum-sha1': 'sha1',
  'x-checksum-md5': 'md5',
} as const

/** A checksum that a request states. */
interface Checksum {
  readonly header: string
  readonly expected: string
  /** Absent for SHA-256, which is computed anyway. */
  readonly hash: Hash | undefined
}

/** Makes the body of a request the content of a path. */
export async function putFile(
  parts: GatewayParts,
  request: FastifyRequest<{ Body: StreamedBody }>,
  reply: FastifyReply,
  ref: PackageRef,
): Promise<FastifyReply> {
  const { body, headers } = request
  const caller = parts.callerOf(request)
  const { client, requiredSigner: signer } = caller
  refuseOtherMeanings(request)
  const checksums = checksumsIn(request)
  // A client that waits for `100 Continue` sends nothing after these refusals.
  const [, newest] = await Promise.all([checkPublishRight(caller, ref), newestContent(client, ref)])
  const isOtherSize =
    headers['content-length'] !== undefined && body.announcedBytes !== newest?.file?.sizeBytes
  if (newest !== undefined && isOtherSize && body.announcedBytes > LIMITS.inlineFileBytesMax)
    await refuseIfNotReplaceable(caller, newest)

  await using file = await receiveFile(parts, caller, { content: hashing(body.chunks, checksums), body })
  const { sha256, sizeBytes } = file
  for (const checksum of checksums) verify(checksum, sha256)
  const { id, outcome } = await uploadToPath(client, { ref, sha256, signer, add: file.addTo }, newest)

  const path = FILE.nativeName(ref)
  const url = parts.url(`${FILE.basePath}/${path}`, request)
  if (outcome !== 'unchanged') reply.code(201).header('location', url)
  return reply.send({ path: decodeURIComponent(path), url, version: id.version, sha256, sizeBytes, outcome })
}

/** These would otherwise store a part, a form or nothing as the file. @throws INVALID_ARGUMENT, UNSUPPORTED */
function refuseOtherMeanings({ headers }: FastifyRequest): void {
  if (headers['content-range'] !== undefined)
    throw badRequest(
      'a file cannot be uploaded in parts',
      'send all of it, without Content-Range',
      'content-range',
    )
  if (mediaTypeOf(headers) === 'multipart/form-data')
    throw badRequest('the body is a form', 'send the file itself: curl -f -T FILE URL', 'content-type')
  if (headers['x-checksum-deploy'] === 'true')
    throw notFound(
      'a file cannot be uploaded by its checksum alone',
      'send its bytes, without X-Checksum-Deploy',
    )
  if (headers['if-match'] !== undefined || headers['if-none-match'] !== undefined)
    throw notOffered(
      'an upload cannot have a condition',
      'leave out If-Match and If-None-Match: a rule says which paths can be replaced',
    )
}

/** Asks a node about the next version. Another upload may take its number meanwhile, which is no refusal. @throws VERSION_EXISTS */
async function refuseIfNotReplaceable({ client }: GatewayCaller, { id }: PathContent): Promise<void> {
  const next = { ...id, version: nextContent(id.version) }
  await client.policies.check(contentMetadata(next)).catch((error: unknown) => {
    if (!hasReason(error, 'VERSION_EXISTS') || error.details.rule !== undefined) throw error
  })
}

function checksumsIn({ headers }: FastifyRequest): Checksum[] {
  return Object.entries(CHECKSUM_HEADERS).flatMap(([header, algorithm]) => {
    if (headers[header] === undefined) return []
    const expected = String(headers[header]).toLowerCase()
    return [{ header, expected, hash: algorithm === 'sha256' ? undefined : createHash(algorithm) }]
  })
}

async function* hashing(
  chunks: AsyncIterable<Uint8Array>,
  checksums: readonly Checksum[],
): AsyncIterable<Uint8Array> {
  for await (const chunk of chunks) {
    for (const { hash } of checksums) hash?.update(chunk)
    yield chunk
  }
}

/** @throws HASH_MISMATCH */
function verify({ header, expected, hash }: Checksum, sha256: string): void {
  const actual = hash?.digest('hex') ?? sha256
  if (actual === expected) return
  throw new HttpError(400, {
    reason: 'HASH_MISMATCH',
    field: header,
    message: `the header ${header} has ${quoted(expected)}, but that of the body is ${actual}`,
    help: 'nothing was stored. Compute it in hex from the same file, and upload again',
  })
}
