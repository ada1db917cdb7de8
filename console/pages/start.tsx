import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { FORMATS } from '../../src/model/format.js'
import type { PackageSummary, VersionSummary } from '../../src/model/summary.js'
import { RepositoryLines } from '../images/image-parts.js'
import { Layout, SearchField } from '../layout.js'
import { Age, Count, FormatLabel, Link, PackageLink } from '../parts.js'
import { namespacesOf, npmScopes } from '../setup-lines.js'
import { facetText, searchPage, useSite, withoutVersion } from '../site.js'
import { ifThere } from './package-data.js'
import { FirstSteps, StartSetup } from './start-setup.js'

const SHOWN = 8
const SCOPES_SHOWN = 3
const TITLES = { namespaces: 'Namespaces', kinds: 'Kinds', keywords: 'Keywords' } as const

/** Reads what the start page shows. */
export async function readStart(client: MarketplaceClient) {
  // The edge has let the node catch up. So these reads need no second question to the leader, and work without a majority.
  const demand = { consistency: 'stale', pageSize: SHOWN } as const
  const [stats, recent, trending, { facets }, me, upstreams, images] = await Promise.all([
    client.stats(undefined, { consistency: 'stale' }),
    client.registry.listRecent(demand),
    client.trending(demand),
    client.facets({ query: '', facets: Object.keys(TITLES) as (keyof typeof TITLES)[] }),
    client.access.whoAmI(),
    ifThere(client.upstreams.list({ consistency: 'stale' })),
    ifThere(client.images.describeRepositories({ consistency: 'stale', limit: SHOWN })),
  ])
  const own = npmScopes(namespacesOf(me.roles))
  const largest = facets.find(({ facet }) => facet === 'namespaces')?.values.map(({ value }) => value) ?? []
  // Without an upstream, a project that took all packages from here would miss the public ones.
  const hasUpstream =
    upstreams?.upstreams.some(({ protocol }) => protocol !== 'oci' && FORMATS[protocol].hasScopes) === true
  const scopes = hasUpstream ? [] : own.length > 0 ? own : npmScopes(largest).slice(0, SCOPES_SHOWN)
  const offered = recent.entries.filter(({ yanked }) => !yanked)
  return {
    me,
    scopes,
    stats,
    recent: offered,
    trending: trending.entries,
    facets,
    images: images?.entries ?? [],
  }
}

export function StartPage({
  me,
  scopes,
  stats,
  recent,
  trending,
  facets,
  images,
}: Awaited<ReturnType<typeof readStart>>) {
  const { url } = useSite()
  return (
    <Layout title="Packages" isStart signsFor={me.account === undefined ? undefined : me.clusterId}>
      <div class="first">
        <section class="start">
          <h1>Packages</h1>
          <SearchField isLarge />
          <p class="soft">
            <Count of={stats.packages} one="package" /> · <Count of={stats.versions} one="version" /> ·{' '}
            <Count of={stats.downloads} one="download" />
          </p>
          {stats.packages + images.length === 0 && <FirstSteps me={me} />}
        </section>
        <StartSetup me={me} scopes={scopes} />
      </div>
      {stats.packages > 0 && (
        <div class="columns">
          <section>
            <h2>New versions</h2>
            <ol class="lines">
              {recent.map((version) => (
                <RecentLine version={version} />
              ))}
            </ol>
          </section>
          {trending.length > 0 && (
            <section>
              <h2>Most downloaded this week</h2>
              <ol class="lines">
                {trending.map(({ summary, downloads }) => (
                  <TrendingLine summary={summary} downloads={downloads} />
                ))}
              </ol>
            </section>
          )}
          <section>
            <h2>Browse</h2>
            <dl class="browse">
              {facets.map(({ facet, values }) =>
                values.length < 2 ? null : (
                  <>
                    <dt>{TITLES[facet as keyof typeof TITLES]}</dt>
                    <dd class="tags">
                      {values.slice(0, SHOWN).map(({ value, count }) => (
                        <span>
                          <Link to={searchPage(facetText(facet, value))}>{value}</Link>{' '}
                          <span class="soft number">{count}</span>
                        </span>
                      ))}
                    </dd>
                  </>
                ),
              )}
            </dl>
          </section>
        </div>
      )}
      {images.length > 0 && (
        <section class="wide">
          <h2>
            <Link to="/images">Images and charts</Link>
          </h2>
          <RepositoryLines repositories={images} />
        </section>
      )}
      <footer class="soft">
        This registry is at <code>{url}</code>. Programs use the HTTP API in{' '}
        <Link to="/api/openapi.json">this OpenAPI document</Link>.
      </footer>
    </Layout>
  )
}

function RecentLine({ version: { id, format, publishedAtMs } }: { readonly version: VersionSummary }) {
  return (
    <li>
      <PackageLink to={id} format={format} /> <FormatLabel of={format} />{' '}
      <span class="version">{id.version}</span>
      <Age atMs={publishedAtMs} />
    </li>
  )
}

function TrendingLine({
  summary: { id, format },
  downloads,
}: {
  readonly summary: PackageSummary
  readonly downloads: number
}) {
  return (
    <li>
      <PackageLink to={withoutVersion(id)} format={format} /> <FormatLabel of={format} />
      <span class="soft">
        <Count of={downloads} one="download" />
      </span>
    </li>
  )
}
