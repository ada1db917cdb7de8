import { readNewest } from '../../src/gateway/cache/quorum-watch.js'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { notFound } from '../../src/gateway/gateway-error.js'
import { ownerNamesOf } from '../../src/model/package-description.js'
import { toNamespace } from '../../src/model/package-id.js'
import { Repositories, readRepositories } from '../images/repositories-page.js'
import { Layout } from '../layout.js'
import { NextPage } from '../parts.js'
import { SettingsLink } from '../settings/settings-parts.js'
import { namespacePage } from '../site.js'
import { ifThere } from './package-data.js'
import { PackageLines } from './package-lines.js'
import { Who } from './who.js'

/** Reads the packages and images of a namespace, and who owns it. @throws PACKAGE_NOT_FOUND if it has none */
export async function readNamespace({ client }: GatewayCaller, name: string, cursor: string | undefined) {
  const namespace = toNamespace(name)
  const [page, owners, images] = await Promise.all([
    readNewest((consistency) =>
      client.registry.listPackages(namespace, { pageToken: cursor, pageSize: 100, consistency }),
    ),
    ifThere(readNewest((consistency) => client.listOwners({ namespace }, { consistency }))),
    cursor === undefined ? readRepositories(client, name) : undefined,
  ])
  if (page.entries.length === 0 && images?.repositories.length === 0)
    throw notFound(`the namespace ${name} has no packages`, 'check the name')
  return { namespace, page, images, owners: owners === undefined ? [] : ownerNamesOf(owners) }
}

export function NamespacePage({
  namespace,
  page,
  images,
  owners,
}: Awaited<ReturnType<typeof readNamespace>>) {
  return (
    <Layout title={namespace} place="packages">
      <h1 class="top-title">
        {namespace}
        <span class="namespace">/</span>
      </h1>
      <SettingsLink namespace={namespace} owners={owners} />
      <div class="beside">
        <section>
          <PackageLines packages={page.entries} />
          <NextPage to={namespacePage(namespace)} cursor={page.nextPageToken} />
          {images !== undefined && images.repositories.length > 0 && (
            <div class={page.entries.length > 0 ? 'wide' : undefined}>
              <h2>Images and charts</h2>
              <Repositories {...images} />
            </div>
          )}
        </section>
        {owners.length > 0 && (
          <aside aria-label="Owners">
            <section>
              <h2>{owners.length === 1 ? 'Owner' : 'Owners'}</h2>
              <ul>
                {owners.map((name) => (
                  <li>
                    <Who name={name} />
                  </li>
                ))}
              </ul>
            </section>
          </aside>
        )}
      </div>
    </Layout>
  )
}
