import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { readNewest } from '../../src/gateway/cache/quorum-watch.js'
import { undefinedOn } from '../../src/model/error.js'
import { repositoryName, toRepository } from '../../src/model/image-name.js'
import { toNamespace } from '../../src/model/package-id.js'
import { Layout } from '../layout.js'
import { Link, NextPage } from '../parts.js'
import { RepositoryLines } from './image-parts.js'

const REPOSITORIES_SHOWN = 50

/** Reads a page of the repositories of a namespace, or of all. @throws INVALID_NAME */
export async function readRepositories(client: MarketplaceClient, name?: string, cursor?: string) {
  const namespace = name ? toNamespace(name) : undefined
  const options = {
    namespace,
    after: cursor ? toRepository(cursor, 'cursor') : undefined,
    limit: REPOSITORIES_SHOWN,
  }
  // Nodes of earlier releases have no images.
  const page = await readNewest((consistency) =>
    client.images.describeRepositories({ ...options, consistency }),
  ).catch(undefinedOn('UNSUPPORTED'))
  const last = page?.hasMore ? page.entries.at(-1) : undefined
  return { namespace, repositories: page?.entries ?? [], next: last && repositoryName(last.ref) }
}

export type RepositoryList = Awaited<ReturnType<typeof readRepositories>>

export function Repositories({ namespace, repositories, next }: RepositoryList) {
  return (
    <>
      <RepositoryLines repositories={repositories} />
      <NextPage
        to="/images"
        cursor={next}
        query={{ ...(namespace && { namespace }) }}
        label="Pages of images"
      />
    </>
  )
}

export function RepositoriesPage(list: RepositoryList) {
  const title = `Images and charts${list.namespace === undefined ? '' : ` of ${list.namespace}`}`
  return (
    <Layout title={title} place="images">
      <h1 class="top-title">{title}</h1>
      {list.repositories.length === 0 && (
        <p class="soft wide">
          There is none here yet. <Link to="/">Set up docker, podman or helm</Link> to push one.
        </p>
      )}
      <Repositories {...list} />
    </Layout>
  )
}
