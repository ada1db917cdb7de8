import type { FastifyReply, FastifyRequest } from 'fastify'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { HttpError, httpStatusOf, isAccessRefusal } from '../../../gateway/gateway-error.js'
import { refusalOf, setStatus } from '../../../gateway/refusal.js'
import type { ErrorParts, ErrorReason, MarketplaceError } from '../../../model/error.js'
import { challengeOf, TOKEN_PATH } from './oci-challenge.js'

/** The codes of the distribution specification. It has none for a failure of the registry, so the last two are those of Docker's. */
export type OciCode =
  | 'BLOB_UNKNOWN'
  | 'BLOB_UPLOAD_INVALID'
  | 'BLOB_UPLOAD_UNKNOWN'
  | 'DIGEST_INVALID'
  | 'MANIFEST_BLOB_UNKNOWN'
  | 'MANIFEST_INVALID'
  | 'MANIFEST_UNKNOWN'
  | 'NAME_INVALID'
  | 'NAME_UNKNOWN'
  | 'SIZE_INVALID'
  | 'UNAUTHORIZED'
  | 'DENIED'
  | 'UNSUPPORTED'
  | 'TOOMANYREQUESTS'
  | 'UNAVAILABLE'
  | 'UNKNOWN'

/** A refusal whose status and code do not follow from its reason. */
export class OciError extends HttpError {
  constructor(
    status: number,
    readonly ociCode: OciCode,
    parts: ErrorParts,
  ) {
    super(status, parts)
  }
}

type Answer = readonly [status: number, code: OciCode]

const BY_REASON: Readonly<Partial<Record<ErrorReason, Answer>>> = {
  INVALID_NAME: [400, 'NAME_INVALID'],
  HASH_MISMATCH: [400, 'DIGEST_INVALID'],
  SIZE_MISMATCH: [400, 'SIZE_INVALID'],
  PACKAGE_NOT_FOUND: [404, 'NAME_UNKNOWN'],
  VERSION_NOT_FOUND: [404, 'MANIFEST_UNKNOWN'],
  BLOB_NOT_FOUND: [404, 'BLOB_UNKNOWN'],
  // After 401, a client asks for another token, and `docker login` says that the password is wrong.
  KEY_REVOKED: [401, 'UNAUTHORIZED'],
  // Clients would repeat a 429.
  QUOTA_EXCEEDED: [403, 'DENIED'],
  BLOB_REFERENCED: [405, 'DENIED'],
  UNSUPPORTED: [405, 'UNSUPPORTED'],
}

/** Answers a request at `/v2/` that failed. */
export function refuseOci(
  error: unknown,
  request: FastifyRequest,
  reply: FastifyReply,
  parts: Pick<GatewayParts, 'logger' | 'url'>,
): FastifyReply {
  const known = refusalOf(error, request, parts.logger)
  const { message, help, reason } = known
  const [status, code] = answerTo(known, request.method, request.routeOptions.url ?? '')
  setStatus(reply, status, known)
  if (status === 401) reply.header('www-authenticate', challengeOf(request, parts))
  if (status === 405) reply.header('allow', 'GET, HEAD')
  return reply
    .removeHeader('docker-content-digest')
    .type('application/json')
    .send({ errors: [{ code, message: help === '' ? message : `${message}: ${help}`, detail: reason }] })
}

/** @param route as the route table has it */
export function answerTo(error: MarketplaceError, method: string, route: string): Answer {
  if (error instanceof OciError) return [error.status, error.ociCode]
  const { reason, field } = error
  const status = httpStatusOf(error)
  const [isManifest, isUpload] = [route.includes('/manifests/'), route.includes('/uploads/')]
  if (route === TOKEN_PATH && isAccessRefusal(error) && !(error instanceof HttpError))
    return [401, 'UNAUTHORIZED']
  // A client that pushes asks first, and must learn that it is missing.
  if ((reason === 'PURGED' || reason === 'VERSION_DISTRUSTED') && (method === 'GET' || method === 'HEAD'))
    return [404, isManifest ? 'MANIFEST_UNKNOWN' : 'BLOB_UNKNOWN']
  if (reason === 'BLOB_MISSING') return [400, isManifest ? 'MANIFEST_BLOB_UNKNOWN' : 'BLOB_UPLOAD_INVALID']
  // Clients show the message of a 429, and only the status of a 503.
  if (reason === 'UPSTREAM_FAILED' && error.details.throttled !== undefined) return [429, 'TOOMANYREQUESTS']
  const usual = BY_REASON[reason]
  if (usual !== undefined) return usual
  if (status === 401) return [401, 'UNAUTHORIZED']
  if (status === 429) return [429, 'TOOMANYREQUESTS']
  if (status === 503 || status === 504) return [503, 'UNAVAILABLE']
  if (status >= 500) return [status, 'UNKNOWN']
  if (status === 403 || status === 409 || status === 410) return [403, 'DENIED']
  if (status === 421) return [421, 'DENIED']
  if (field === 'digest') return [status, 'DIGEST_INVALID']
  if (isManifest) return [status, 'MANIFEST_INVALID']
  if (status === 413 || field === 'range') return [status, 'SIZE_INVALID']
  return [status, isUpload ? 'BLOB_UPLOAD_INVALID' : 'UNSUPPORTED']
}
