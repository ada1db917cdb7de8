import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import type { PackageSummary, VersionSummary } from '../../src/model/summary.js'
import { RepositoryLines } from '../images/image-parts.js'
import { Layout, SearchField } from '../layout.js'
import { Age, Count, FormatLabel, Link, PackageLink } from '../parts.js'
import { facetText, searchPage, useSite, withoutVersion } from '../site.js'
import { FirstSteps } from './first-steps.js'
import { ifThere } from './package-data.js'

const SHOWN = 8
const TITLES = { namespaces: 'Namespaces', kinds: 'Kinds', keywords: 'Keywords' } as const

/** Reads what the start page shows. */
export async function readStart(client: MarketplaceClient) {
  // The edge has let the node catch up. So these reads need no second question to the leader, and work without a majority.
  const demand = { consistency: 'stale', pageSize: SHOWN } as const
  const [stats, recent, trending, { facets }, me, images] = await Promise.all([
    client.stats(undefined, { consistency: 'stale' }),
    client.registry.listRecent(demand),
    client.trending(demand),
    client.facets({ query: '', facets: Object.keys(TITLES) as (keyof typeof TITLES)[] }),
    client.access.whoAmI(),
    ifThere(client.images.describeRepositories({ consistency: 'stale', limit: SHOWN })),
  ])
  const offered = recent.entries.filter(({ yanked }) => !yanked)
  return {
    me,
    stats,
    recent: offered,
    trending: trending.entries,
    facets,
    images: images?.entries ?? [],
  }
}

export function StartPage({
  me,
  stats,
  recent,
  trending,
  facets,
  images,
}: Awaited<ReturnType<typeof readStart>>) {
  const { url } = useSite()
  return (
    <Layout title="Packages" isStart>
      <section class="start">
        <div class="title">
          <h1>Packages</h1>
          <Link to="/setup" class="button">
            Set up your tools
          </Link>
        </div>
        <SearchField isLarge />
        <p class="soft">
          <Count of={stats.packages} one="package" /> · <Count of={stats.versions} one="version" /> ·{' '}
          <Count of={stats.downloads} one="download" />
          {stats.images !== undefined && (
            <>
              {' '}
              · <Count of={stats.images.tags} one="image tag" /> ·{' '}
              <Count of={stats.images.pulls} one="pull" />
            </>
          )}
        </p>
        {stats.packages + images.length === 0 && <FirstSteps me={me} />}
      </section>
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
        {!me.claimed && (
          <>
            {' '}
            See its <Link to="/cluster">cluster</Link>.
          </>
        )}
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
