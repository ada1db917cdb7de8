import type { FastifyInstance } from 'fastify'
import { UnclaimedPage } from '../pages/sign-in.js'
import { WritesPage } from '../pages/writes.js'
import { readSigned } from '../signed-part.js'
import type { Asked, PageParts } from './page-parts.js'

const WRITES_SHOWN = 50

export function auditRoutes(app: FastifyInstance, { gateway, show }: PageParts): void {
  app.get<Asked>('/writes', (request, reply) =>
    show(request, reply, async ({ client }) => {
      const [account, pageToken] = [request.query.account, request.query.cursor]
      const query = { account, pageSize: WRITES_SHOWN, ...(pageToken !== undefined && { pageToken }) }
      const found = await readSigned(gateway, request, reply, ({ access }) => access.writes(query))
      const me = await client.access.whoAmI()
      return me.claimed ? <WritesPage me={me} query={query} found={found} /> : <UnclaimedPage />
    }),
  )
}
