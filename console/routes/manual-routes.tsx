import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { notFound } from '../../src/gateway/gateway-error.js'
import { quoted } from '../../src/model/quoted.js'
import { Layout } from '../layout.js'
import { Link } from '../parts.js'
import type { PageParts } from './page-parts.js'

type Manual = Readonly<Record<string, { readonly title: string; readonly html: string }>>

/** The pages that `console/manual/render.mjs` made. */
export function manualRoutes(app: FastifyInstance, { folder, path, show }: PageParts): void {
  let manual: Manual | undefined
  const showPage = (request: FastifyRequest<{ Params: { readonly '*'?: string } }>, reply: FastifyReply) =>
    show(request, reply, async () => {
      manual ??= JSON.parse(await readFile(join(folder, 'manual.json'), 'utf8')) as Manual
      const name = request.params['*'] ?? ''
      const page = Object.hasOwn(manual, name) ? manual[name] : undefined
      if (page === undefined) throw notFound(`the manual has no page ${quoted(name)}`, 'see its index')
      const __html = page.html.replaceAll('href="manual:', () => `href="${path('/manual/', request)}`)
      return (
        <Layout title={page.title} place="manual">
          <article class="readme manual" dangerouslySetInnerHTML={{ __html }} />
          {name !== '' && (
            <footer>
              <Link to="/manual">All pages of the manual</Link>
            </footer>
          )}
        </Layout>
      )
    })
  app.get('/manual', showPage)
  app.get('/manual/*', showPage)
}
