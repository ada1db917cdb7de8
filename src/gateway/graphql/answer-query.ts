import type { FastifyReply, FastifyRequest } from 'fastify'
import type { ExecutionArgs, GraphQLSchema } from 'graphql'
import { createHandler } from 'graphql-http'
import type { GatewayParts } from '../gateway.js'
import { isNodeUnavailable } from '../gateway-error.js'
import { nameState } from '../rest/json-answer.js'
import { readDemandIn } from '../rest/read-demand.js'
import { formatErrorJson } from './graphql-error.js'
import { checkQuery } from './query-check.js'
import { registrySchema } from './registry-schema.js'
import { RequestReads } from './request-reads.js'

const CHANGE_HEADERS = { allow: 'POST', 'content-type': 'application/json; charset=utf-8' }

/** Built at the first query, since most gateways never get one. */
let schema: GraphQLSchema | undefined

/** Checks the query of a request, runs it and sends the result. */
export async function answerQuery(
  parts: GatewayParts,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const isGone = () => request.raw.socket.destroyed
  const { refusal } = parts.stateOf(request)
  const reads = new RequestReads(parts.callerOf(request), readDemandIn(request.headers), isGone, refusal)
  reply.header('cache-control', 'no-store')
  let unavailable = false
  const handle = createHandler<FastifyRequest, undefined>({
    onSubscribe({ method }, given) {
      schema ??= registrySchema()
      const checked = checkQuery(schema, given)
      if ('refused' in checked) {
        const { refused, isChange } = checked
        if (method !== 'GET' || !isChange) return refused
        const errors = refused.map((error) => formatErrorJson(error, request, parts.logger))
        // The specification wants this status, whoever offers changes.
        return [JSON.stringify({ errors }), { status: 405, statusText: '', headers: CHANGE_HEADERS }]
      }
      const { operationName, variables: variableValues } = given
      const task: ExecutionArgs = { schema, document: checked.document, operationName, variableValues }
      return { ...task, contextValue: reads as never }
    },
    onOperation(_request, _task, { errors = [] }) {
      if (errors.some(({ originalError }) => isNodeUnavailable(originalError))) unavailable = true
      if (reads.reflected !== undefined) nameState(reply, reads.reflected)
    },
    formatError: (error) => formatErrorJson(error, request, parts.logger),
  })
  const { url, method, headers } = request
  const body = request.body ? String(request.body) : null
  const [text, init] = await handle({ url, method, headers, body, raw: request, context: undefined })
  // Load balancers read only the status.
  reply.code(unavailable ? 503 : init.status)
  return reply.headers(init.headers ?? {}).send(text ?? undefined)
}
