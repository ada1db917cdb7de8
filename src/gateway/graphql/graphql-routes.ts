import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import { mediaTypeOf } from '../edge/request-body.js'
import { EXPLAINS } from '../edge/route-rule.js'
import type { GatewayParts } from '../gateway.js'
import { HttpError, httpStatusOf } from '../gateway-error.js'
import { refusalOf } from '../refusal.js'
import { compressed } from '../rest/json-answer.js'
import { answerQuery } from './answer-query.js'
import { graphqlError } from './graphql-error.js'

const OTHER_METHODS = ['HEAD', 'PUT', 'PATCH', 'DELETE'] as const
const ALLOW = 'GET, POST'

/** GraphQL over HTTP (graphql.github.io/graphql-over-http). It only reads. */
export function graphqlRoutes(parts: GatewayParts): FastifyPluginAsync {
  const answer = async (request: FastifyRequest, reply: FastifyReply) => answerQuery(parts, request, reply)

  return async (app) => {
    app.addHook('onSend', async (request, reply, body) =>
      typeof body === 'string' ? compressed(request, reply, body) : body,
    )
    // What fails before the query is read.
    app.setErrorHandler(async (error, request, reply) => {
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
