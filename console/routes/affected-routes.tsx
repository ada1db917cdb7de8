import type { FastifyInstance } from 'fastify'
import { readNewest } from '../../src/gateway/cache/quorum-watch.js'
import { hasReason } from '../../src/model/error.js'
import { AffectedSearchPage } from '../inventory/affected-page.js'
import { readSigned } from '../signed-part.js'
import { type Asked, filledIn, type PageParts } from './page-parts.js'

export function affectedRoutes(app: FastifyInstance, { gateway, show }: PageParts): void {
  app.get<Asked>('/affected', (request, reply) =>
    show(request, reply, async ({ client }) => {
      const { q: query = '', cursor = '', who } = filledIn(request.query)
      const asked = { query, offset: /^\d{1,9}$/.test(cursor) ? Number(cursor) : 0, who: who !== undefined }
      const { offset } = asked
      if (query === '') return <AffectedSearchPage {...asked} found={undefined} />
      const found = asked.who
        ? await readSigned(gateway, request, reply, ({ inventory }) =>
            inventory.affectedPage(query, { offset, withDownloaders: true }),
          )
        : await readNewest((consistency) =>
            client.inventory.affectedPage(query, { offset, consistency }),
          ).catch((error: unknown) =>
            // The form stays, so that the reader can correct the question.
            hasReason(error, 'ADVISORIES_MISSING', 'INVALID_ARGUMENT', 'INVALID_NAME')
              ? error
              : Promise.reject(error),
          )
      return <AffectedSearchPage {...asked} found={found} />
    }),
  )
}
