import type { FastifyInstance } from 'fastify'
import { MarketplaceError } from '../../src/model/error.js'
import { quoted } from '../../src/model/quoted.js'
import { readAdmin } from '../admin/admin-frame.js'
import { WritesPage } from '../pages/writes.js'
import { readSigned } from '../signed-part.js'
import { type Asked, filledIn, type PageParts } from './page-parts.js'

const WRITES_SHOWN = 50
const DAY_MS = 86_400_000

export function auditRoutes(app: FastifyInstance, { gateway, show }: PageParts): void {
  app.get<Asked>('/writes', (request, reply) =>
    show(request, reply, async (caller) => {
      const me = await readAdmin(caller, gateway.clock.wallMs())
      const { cursor: pageToken, ...query } = filledIn(request.query)
      const { account, action, scope, refused, from, to } = query
      const signed = {
        account,
        action,
        scope,
        pageToken,
        pageSize: WRITES_SHOWN,
        refused: refused === undefined ? undefined : true,
        sinceMs: from === undefined ? undefined : dayMs(from) || undefined,
        untilMs: to === undefined ? undefined : dayMs(to) + DAY_MS,
      }
      const found = await readSigned(gateway, request, reply, ({ access }) => access.writes(signed))
      return <WritesPage me={me} query={query} signed={signed} found={found} />
    }),
  )
}

function dayMs(text: string): number {
  const ms = Date.parse(`${text}T00:00:00Z`)
  // `Date.parse` takes 31 February for a day in March.
  if (ms >= 0 && new Date(ms).toISOString().startsWith(text)) return ms
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    message: `${quoted(text)} is not a day since 1970`,
    help: 'write it as 2026-12-01',
  })
}
