import type { FastifyInstance } from 'fastify'
import { newBuildToken } from '../../../gateway/build-token.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { refuseOpenToken } from '../../../gateway/request-guard.js'
import type { KeyId } from '../../../model/metadata.js'
import { quietly } from '../../../model/quietly.js'

const PATH = '/api/v1/trusted_publishing/tokens'

/** What the action `rust-lang/crates-io-auth-action` asks for: a token before cargo publishes from a build, and its end afterwards. */
export function trustedPublishingRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.post(PATH, async (request, reply) => {
    refuseOpenToken(request)
    const { token } = await newBuildToken(parts, readToken(request.body), 'cargo')
    return reply.header('cache-control', 'no-store').send({ token })
  })

  app.delete(PATH, async (request, reply) => {
    const { client, requiredSigner: signer } = parts.callerOf(request)
    await client.access.change(signer, { action: 'revokeKey', keyId: signer.keyId as KeyId })
    return reply.code(204).send()
  })
}

/** @throws INVALID_ARGUMENT */
function readToken(body: unknown): string {
  const jwt: unknown = quietly(() => JSON.parse(String(body)).jwt)
  if (typeof jwt === 'string') return jwt
  throw badRequest('the body has no ID token of the CI job', 'send {"jwt": "…"}')
}
