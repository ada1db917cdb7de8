import { Readable } from 'node:stream'
import type { FastifyInstance, FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import type { NamedCalls } from '../../client/calls/named-call.js'
import { SERVICES } from '../../client/transport/endpoint.js'
import { NODE_CERTIFICATE_HEADER, TRANSPORT_HEADER } from '../../client/transport/envelope.js'
import { MarketplaceError } from '../../model/error.js'
import { findMethod } from '../../rpc/named-method.js'
import { mediaTypeOf } from '../edge/request-body.js'
import { EXPLAINS } from '../edge/route-rule.js'
import type { GatewayParts } from '../gateway.js'
import { HttpError } from '../gateway-error.js'
import { refusalOf } from '../refusal.js'
import { type ConnectCall, callUnary, isOwnClient, streamAnswers } from './connect-call.js'
import { connectError, connectStatusOf } from './connect-error.js'
import { connectMethods, isSafe, type ServedMethod } from './connect-methods.js'
import { endEnvelope } from './envelope.js'
import { withHeartbeats } from './heartbeats.js'

const PACKAGE = 'ggen.marketplace.v1.'
const JSON_TYPE = 'application/json'

/** Media types of unary and of streaming calls, by the form of their messages. */
const UNARY = { [JSON_TYPE]: 'json', 'application/proto': 'binary' } as const
const STREAMING = { 'application/connect+json': 'json', 'application/connect+proto': 'binary' } as const
const UPLOADING = { 'application/connect+proto': 'binary' } as const
/** Names of the forms in the query of a GET. */
const ENCODINGS = { json: JSON_TYPE, proto: 'application/proto' } as const

interface MethodPath {
  readonly Params: { readonly service: string; readonly method: string }
}

/**
 * Every gRPC method, by the Connect protocol (connectrpc.com/docs/protocol). The gateway only translates: a node decides who may
 * call what.
 */
export function connectRoutes(parts: GatewayParts): FastifyPluginAsync {
  return async (app) => {
    app.setErrorHandler((error, request, reply) => {
      const refusal = refusalOf(error, request, parts.logger)
      return reply.code(connectStatusOf(refusal)).type(JSON_TYPE).send(connectError(refusal))
    })
    for (const method of connectMethods()) serve(app, parts, method)
    app.route<MethodPath>({
      method: ['GET', 'POST'],
      url: `/${PACKAGE}:service/:method`,
      ...EXPLAINS,
      handler: async ({ params }, reply) => {
        throw notServed(params, reply)
      },
    })
  }
}

function serve(app: FastifyInstance, parts: GatewayParts, method: ServedMethod): void {
  const isStream = method.requestStream || method.responseStream
  const types = method.requestStream ? UPLOADING : isStream ? STREAMING : UNARY
  const onRequest = async (request: FastifyRequest) => {
    formOf(types, mediaTypeOf(request.headers) ?? '')
    refuseCompressed(request)
  }
  // What a node refuses is the last message of a stream, with the status 200.
  const errorHandler = (error: unknown, request: FastifyRequest, reply: FastifyReply) => {
    const type = mediaTypeOf(request.headers) ?? ''
    const isOfNode =
      error instanceof MarketplaceError && !(error instanceof HttpError) && error.reason !== 'UNSUPPORTED'
    if (!isStream || !isOfNode || !Object.hasOwn(STREAMING, type)) throw error
    reply
      .code(200)
      .type(type)
      .send(endEnvelope(connectError(refusalOf(error, request, parts.logger))))
  }
  app.post<{ Body: Buffer }>(method.path, { onRequest, errorHandler }, async (request, reply) => {
    const type = mediaTypeOf(request.headers) ?? ''
    const form = method[formOf(types, type)]
    const call = { method, form, calls: callsOf(parts, request), body: request.body, request }
    reply.header(TRANSPORT_HEADER, '1')
    const answer = isStream ? await openStream(parts, call, reply) : await callUnary(parts, call)
    const certificate = method.name === 'whoAmI' ? await call.calls.certificate() : undefined
    if (certificate !== undefined) reply.header(NODE_CERTIFICATE_HEADER, certificate)
    return reply.type(type).send(answer)
  })
  if (!isSafe(method)) return
  app.get<{ Querystring: Readonly<Record<string, string>> }>(method.path, async (request, reply) => {
    const { encoding = '', message = '', base64 } = request.query
    const type = Object.hasOwn(ENCODINGS, encoding) ? ENCODINGS[encoding as keyof typeof ENCODINGS] : encoding
    const form = method[formOf(UNARY, type)]
    const body = Buffer.from(message, base64 === '1' ? 'base64url' : 'utf8')
    const answer = await callUnary(parts, { method, form, calls: callsOf(parts, request), body, request })
    return reply.type(type).header('cache-control', 'no-cache').send(answer)
  })
}

/** Returns the answer of a streaming method. That of an upload begins only when the upload has ended, or is refused. */
async function openStream(parts: GatewayParts, call: ConnectCall, reply: FastifyReply): Promise<Readable> {
  const { request, body } = call
  const plain = streamAnswers(parts, call, reply)
  const answers = isOwnClient(request)
    ? withHeartbeats(plain, parts.clock, () => request.raw.readableEnded)
    : plain
  const first = Buffer.isBuffer(body) ? undefined : await answers.next()
  const stream = Readable.from(answers, { objectMode: false })
  if (first?.done === false) stream.push(first.value)
  // nginx would otherwise hold back small messages.
  reply.header('x-accel-buffering', 'no')
  return stream
}

/** Says why a request has reached no method. */
function notServed({ service, method: name }: MethodPath['Params'], reply: FastifyReply): MarketplaceError {
  const full = `${PACKAGE}${service}`
  const known = Object.values(SERVICES).find((each) => each === full)
  const method = known && findMethod(known, name)
  if (method === undefined)
    return new MarketplaceError({
      reason: 'UNSUPPORTED',
      message: `there is no method ${full}/${name}`,
      help: 'the proto files list all methods',
    })
  reply.header('allow', 'POST')
  return new HttpError(405, {
    reason: 'INVALID_ARGUMENT',
    message: `${full}/${name} cannot be called with GET`,
    help: 'use POST',
  })
}

/** Returns the calls of whoever sent a request. @throws CALLER_UNKNOWN */
function callsOf(parts: GatewayParts, request: FastifyRequest): NamedCalls {
  const { proof } = parts.stateOf(request)
  return (proof === undefined ? parts.callerOf(request).client : parts.anonymous.client.withProof(proof))
    .named
}

function formOf(types: Readonly<Record<string, 'json' | 'binary'>>, type: string): 'json' | 'binary' {
  const form = Object.hasOwn(types, type) ? types[type] : undefined
  if (form !== undefined) return form
  throw new HttpError(415, {
    reason: 'INVALID_ARGUMENT',
    field: 'content-type',
    message: `this method does not take ${JSON.stringify(type)}`,
    help: `use ${Object.keys(types).join(' or ')}`,
  })
}

function refuseCompressed({ headers }: FastifyRequest): void {
  const encoding = headers['content-encoding'] ?? headers['connect-content-encoding'] ?? 'identity'
  if (encoding === 'identity') return
  throw new MarketplaceError({
    reason: 'UNSUPPORTED',
    message: `the request is compressed with ${JSON.stringify(encoding)}`,
    help: 'send it as it is: the only encoding is identity',
  })
}
