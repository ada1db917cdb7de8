import type { FastifyInstance } from 'fastify'
import { readNewest } from '../../src/gateway/cache/quorum-watch.js'
import { parseImage } from '../../src/model/image-name.js'
import { readChartReadme } from '../images/chart-readme.js'
import { ManifestPage, readManifest } from '../images/manifest-page.js'
import { RepositoriesPage, readRepositories } from '../images/repositories-page.js'
import { readTags, readUntagged, TagsPage, UntaggedPage } from '../images/repository-page.js'
import type { Asked, PageParts } from './page-parts.js'

/** The pages of container images, Helm charts and other OCI artifacts. */
export function imageRoutes(app: FastifyInstance, parts: PageParts): void {
  const { show } = parts
  app.get<Asked>('/images', (request, reply) => {
    const { namespace, cursor } = request.query
    return show(request, reply, async ({ client }) => (
      <RepositoriesPage {...(await readRepositories(client, namespace, cursor))} />
    ))
  })
  app.get<Asked & { readonly Params: { readonly '*': string } }>('/images/*', (request, reply) =>
    show(request, reply, async (caller) => {
      const { images } = caller.client
      const { ref, reference } = parseImage(request.params['*'])
      const { cursor, untagged, tag = '' } = request.query
      if (reference !== undefined) {
        const data = await readNewest((consistency) =>
          readManifest(parts.gateway, caller, ref, reference, cursor, { consistency }),
        )
        const isChart = data.manifest.details.kind === 'chart' && data.parsed.config !== undefined
        const readme = isChart
          ? await readChartReadme(parts, caller, ref, data.parsed, data.demand)
          : undefined
        return <ManifestPage data={data} readme={readme} />
      }
      if (untagged !== undefined)
        return (
          <UntaggedPage
            {...(await readNewest((consistency) => readUntagged(images, ref, cursor, { consistency })))}
          />
        )
      const prefix = tag.trim()
      const page = await readNewest((consistency) => readTags(images, ref, prefix, cursor, { consistency }))
      return <TagsPage page={page} prefix={prefix} />
    }),
  )
}
