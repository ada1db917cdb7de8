import type { FastifyInstance } from 'fastify'
import { UnclaimedPage } from '../pages/sign-in.js'
import { WebhooksPage } from '../pages/webhooks.js'
import { readSigned } from '../signed-part.js'
import type { Asked, PageParts } from './page-parts.js'

export function webhookRoutes(app: FastifyInstance, { gateway, show }: PageParts): void {
  app.get<Asked>('/webhooks', (request, reply) =>
    show(request, reply, async ({ client }) => {
      const found = await readSigned(
        gateway,
        request,
        reply,
        async ({ webhooks }) => (await webhooks.list()).webhooks,
      )
      const me = await client.access.whoAmI()
      return me.claimed ? (
        <WebhooksPage me={me} found={found} scope={request.query.scope} />
      ) : (
        <UnclaimedPage />
      )
    }),
  )
}
