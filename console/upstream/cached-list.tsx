import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { formatBytes } from '../../src/model/size.js'
import type { CachedPackage } from '../../src/model/upstream-description.js'
import type { UpstreamProtocol } from '../../src/model/upstream-package.js'
import { Layout } from '../layout.js'
import { ifThere } from '../pages/package-data.js'
import { Count, FormatLabel, Link, NextPage } from '../parts.js'
import { useSite } from '../site.js'
import { cachedImagePage } from './cached-image.js'
import { nativePage } from './upstream-formats.js'

type Cached = CachedPackage<UpstreamProtocol>

const HITS_SHOWN = 10
/** The most that a node finds for a query. */
export const CACHED_SHOWN = 100

/** Finds cached packages for the search page: one more than it shows. */
export async function readCachedHits(client: MarketplaceClient, query: string): Promise<readonly Cached[]> {
  if (query.trim() === '') return []
  return (
    (await ifThere(client.upstreams.packagesAndImages({ query, pageSize: HITS_SHOWN + 1 })))?.packages ?? []
  )
}

/** The group below the hits of this registry. */
export function CachedHits({ query, hits }: { readonly query: string; readonly hits: readonly Cached[] }) {
  if (hits.length === 0) return null
  return (
    <section class="cached-hits" aria-labelledby="cached">
      <h2 id="cached">Cached from upstreams</h2>
      <CachedList packages={hits.slice(0, HITS_SHOWN)} />
      {hits.length > HITS_SHOWN && (
        <p>
          <Link to={`/upstream?${new URLSearchParams({ q: query })}`}>More cached packages</Link>
        </p>
      )}
    </section>
  )
}

export function CachedPage({
  query,
  packages,
  nextPageToken,
}: {
  readonly query: string
  readonly packages: readonly Cached[]
  readonly nextPageToken?: string | undefined
}) {
  const { path, rights } = useSite()
  return (
    <Layout title="Cached from upstreams" place="packages">
      <div class="heading">
        <h1>Cached from upstreams</h1>
        <p class="soft">
          Packages and images of other registries that somebody installed through this one.{' '}
          <Link to="/packages">Our own packages</Link> are listed apart.
        </p>
        <form class="fields" action={path('/upstream')}>
          <label>
            Name contains
            <input name="q" value={query} autocapitalize="off" spellcheck={false} />
          </label>
          <button type="submit">Filter</button>
        </form>
      </div>
      <CachedList packages={packages} />
      {packages.length === 0 && nextPageToken === undefined && (
        <p class="notice wide">
          {query === '' ? 'Nothing is cached.' : 'No cached package has such a name.'} A package appears here
          after its first install
          {rights.isAdmin ? (
            <>
              {' '}
              from an <Link to="/admin/upstreams">upstream</Link>
            </>
          ) : (
            ''
          )}
          .
        </p>
      )}
      {query !== '' && packages.length === CACHED_SHOWN && (
        <p class="soft wide">There may be more. Type more of the name.</p>
      )}
      <NextPage to="/upstream" cursor={nextPageToken} />
    </Layout>
  )
}

function CachedList({ packages }: { readonly packages: readonly Cached[] }) {
  return (
    <ul class="cached">
      {packages.map(({ protocol, name, version, description, upstream, cached }) => (
        <li>
          <div>
            <Link
              to={protocol === 'oci' ? cachedImagePage(name) : nativePage({ protocol, name })}
              class="name"
            >
              {name}
            </Link>{' '}
            <span class="version">{version}</span>{' '}
            <FormatLabel of={protocol === 'oci' ? 'image' : protocol} />
          </div>
          <div class="soft">
            {upstream && `${upstream} · `}
            <Count of={cached.versions} one={protocol === 'oci' ? 'tag' : 'version'} /> ·{' '}
            {formatBytes(cached.bytes)}
          </div>
          {description && <p>{description}</p>}
        </li>
      ))}
    </ul>
  )
}
