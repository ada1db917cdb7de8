import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import type { ExecutionArgs } from 'graphql'
import { createHandler } from 'graphql-http/lib/use/fastify'
import { mediaTypeOf } from '../edge/request-body.js'
import { EXPLAINS } from '../edge/route-rule.js'
import type { GatewayParts } from '../gateway.js'
import { HttpError, httpStatusOf } from '../gateway-error.js'
import { refusalOf } from '../refusal.js'
import { compressed, nameState } from '../rest/json-answer.js'
import { readDemandIn } from '../rest/read-demand.js'
import { formatErrorJson, graphqlError } from './graphql-error.js'
import { checkQuery } from './query-check.js'
import { registrySchema } from './registry-schema.js'
import { RequestReads } from './request-reads.js'

const OTHER_METHODS = ['HEAD', 'PUT', 'PATCH', 'DELETE'] as const
const ALLOW = 'GET, POST'
const CHANGE_HEADERS = { allow: 'POST', 'content-type': 'application/json; charset=utf-8' }

/** GraphQL over HTTP (graphql.github.io/graphql-over-http). It only reads. */
export function graphqlRoutes(parts: GatewayParts): FastifyPluginAsync {
  const schema = registrySchema()

  const answer = async (request: FastifyRequest, reply: FastifyReply) => {
    const isGone = () => request.raw.socket.destroyed
    const { refusal } = parts.stateOf(request)
    const reads = new RequestReads(parts.callerOf(request), readDemandIn(request.headers), isGone, refusal)
    reply.header('cache-control', 'no-store')
    const handle = createHandler({
      onSubscribe({ method }, given) {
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
      onOperation() {
        if (reads.reflected !== undefined) nameState(reply, reads.reflected)
      },
      formatError: (error) => formatErrorJson(error, request, parts.logger),
    })
    request.body &&= String(request.body)
    await handle.call(request.server, request, reply)
    return reply
  }

  return async (app) => {
    app.addHook('onSend', async (request, reply, body) =>
      typeof body === 'string' ? compressed(request, reply, body) : body,
    )
    // What fails before the query is read.
    app.setErrorHandler((error, request, reply) => {
      const refusal = refusalOf(error, request, parts.logger)
      const status = httpStatusOf(refusal)
      if (status === 401) reply.header('www-authenticate', 'Bearer')
      const body = { errors: [graphqlError(refusal)] }
      return reply.code(status).type('application/json').send(JSON.stringify(body))
    })
    app.get('/graphql', { exposeHeadRoute: false }, answer)
    app.post('/graphql', { onRequest: async (request) => refuseBody(request) }, answer)
    app.options('/graphql', EXPLAINS, async (_request, reply) =>
      reply.code(204).header('allow', `${ALLOW}, OPTIONS`).send(),
    )
    const refuseMethod = async ({ method }: FastifyRequest, reply: FastifyReply) => {
      reply.header('allow', ALLOW)
      throw new HttpError(405, {
        reason: 'INVALID_ARGUMENT',
        message: `${method} does not work here`,
        help: 'send the query with POST or GET',
      })
    }
    app.route({ method: [...OTHER_METHODS], url: '/graphql', ...EXPLAINS, handler: refuseMethod })
  }
}

/** @throws INVALID_ARGUMENT */
function refuseBody({ headers }: FastifyRequest): void {
  const type = mediaTypeOf(headers)
  if (type !== 'application/json')
    throw new HttpError(415, {
      reason: 'INVALID_ARGUMENT',
      field: 'content-type',
      message: type === undefined ? 'the body has no type' : `the body is ${JSON.stringify(type)}`,
      help: 'send {"query": "…"} with the header Content-Type: application/json',
    })
}
