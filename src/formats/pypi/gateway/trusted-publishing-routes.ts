import type { FastifyInstance } from 'fastify'
import { newBuildToken } from '../../../gateway/build-token.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { refuseOpenToken } from '../../../gateway/request-guard.js'
import type { KeyId } from '../../../model/metadata.js'
import { quietly } from '../../../model/quietly.js'

/** What uv, pdm and the action `pypa/gh-action-pypi-publish` ask for: a token before they upload from a build. uv ends it afterwards. */
export function trustedPublishingRoutes(app: FastifyInstance, parts: GatewayParts): void {
  // Issuers are added with the main address, also if a job uses an alias.
  app.get('/_/oidc/audience', async () => ({ audience: parts.url('') }))

  app.post('/_/oidc/mint-token', async (request) => {
    refuseOpenToken(request)
    const { token, untilMs } = await newBuildToken(parts, readToken(request.body), 'pypi')
    return { success: true, token, expires: Math.floor(untilMs / 1000) }
  })

  app.post('/_/oidc/burn-token', async (request) => {
    const { client, requiredSigner: signer } = parts.callerOf(request, `Bearer ${readToken(request.body)}`)
    await client.access.change(signer, { action: 'revokeKey', keyId: signer.keyId as KeyId })
    return { success: true }
  })
}

/** uv sends no media type. @throws INVALID_ARGUMENT */
function readToken(body: unknown): string {
  const token: unknown = quietly(() => JSON.parse(String(body)).token)
  if (typeof token === 'string') return token
  throw badRequest('the body has no token', 'send {"token": "…"}')
}
