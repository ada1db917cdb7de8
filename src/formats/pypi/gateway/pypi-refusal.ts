import type { FastifyReply, FastifyRequest } from 'fastify'
import { httpStatusOf } from '../../../gateway/gateway-error.js'
import { refusalOf, setStatus, setStatusText } from '../../../gateway/refusal.js'
import type { MarketplaceError } from '../../../model/error.js'
import type { Logger } from '../../../runtime/logger.js'

/** Answers a request that failed. twine and pip print only the status line, and `uv publish` only the body, so both have the reason. */
export function refusePython(
  error: unknown,
  request: FastifyRequest,
  reply: FastifyReply,
  logger: Logger,
): FastifyReply {
  const known = refusalOf(error, request, logger)
  const { message, help, reason } = known
  const text = help === '' ? message : `${message}: ${help}`
  const status = statusOf(known, request.method)
  setStatus(reply, status, known)
  setStatusText(reply, text)
  if (status === 401) reply.header('www-authenticate', 'Basic realm="ggen-market"')
  // uv prints `code`, and the clients of trusted publishing print `errors`.
  return reply
    .type('application/json')
    .send({ code: text, errors: [{ code: reason, description: text }], reason })
}

function statusOf(error: MarketplaceError, method: string): number {
  if (error.reason === 'PURGED' && method !== 'POST') return 410
  const status = httpStatusOf(error)
  // With `--skip-existing`, poetry and pdm take every 409 for a file that is there already.
  return status === 409 && method === 'POST' && error.reason !== 'VERSION_EXISTS' ? 400 : status
}
