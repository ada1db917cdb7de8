import type { GatewayCaller } from '../../src/gateway/callers.js'
import { FORMAT_IDS, type FormatId } from '../../src/model/format.js'
import { PACKAGE_ORDERS, type PackageOrder, toListChoice } from '../../src/model/summary.js'
import { Layout } from '../layout.js'
import { Link, NextPage } from '../parts.js'
import type { Asked } from '../routes/page-parts.js'
import { PackageLines } from './package-lines.js'

const ORDERS: Record<PackageOrder, string> = {
  name: 'Name',
  recent: 'Recently published',
  downloads: 'Downloads',
}

/** Reads a page of all packages. @throws INVALID_ARGUMENT, PAGE_TOKEN_INVALID */
export async function readPackages({ client }: GatewayCaller, query: Asked['Querystring']) {
  const order = toListChoice(PACKAGE_ORDERS, query.sort, 'sort') ?? 'name'
  const format = toListChoice(FORMAT_IDS, query.format, 'format')
  // The edge has let the node catch up.
  const options = { order, format, pageToken: query.cursor, consistency: 'stale' } as const
  return { order, format, page: await client.registry.listPackages(undefined, options) }
}

export function PackagesPage({ order, format, page }: Awaited<ReturnType<typeof readPackages>>) {
  const queryOf = (sort: PackageOrder, of: FormatId | undefined) => ({ sort, ...(of && { format: of }) })
  const to = (...choice: Parameters<typeof queryOf>) => `/packages?${new URLSearchParams(queryOf(...choice))}`
  return (
    <Layout title="Packages" place="packages">
      <h1 class="top-title">Packages</h1>
      <div class="list-choices">
        <nav class="parts" aria-label="Format">
          {[undefined, ...FORMAT_IDS].map((each) => (
            <Link to={to(order, each)} current={each === format}>
              {each ?? 'All'}
            </Link>
          ))}
          <Link to="/upstream">From upstreams</Link>
        </nav>
        <nav class="parts" aria-label="Sort by">
          {PACKAGE_ORDERS.map((each) => (
            <Link to={to(each, format)} current={each === order}>
              {ORDERS[each]}
            </Link>
          ))}
        </nav>
      </div>
      {page.entries.some((each) => each.format === undefined) && (
        <p class="notice wide">The nodes run an earlier release, which cannot sort or filter this list.</p>
      )}
      {page.entries.length === 0 && (
        <p class="soft wide">
          There is no {format} package here yet. <Link to="/account?welcome">Set up your tool</Link> to
          publish one.
        </p>
      )}
      <PackageLines packages={page.entries} />
      {order === 'downloads' && <p class="soft">Downloads of the last 90 days count.</p>}
      <NextPage to="/packages" cursor={page.nextPageToken} query={queryOf(order, format)} />
    </Layout>
  )
}
