import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { allHits, type RepositoryHit } from '../../src/client/search-hits.js'
import { counted } from '../../src/model/count.js'
import { FILE_FORMATS_AND_IMAGES } from '../../src/model/format.js'
import { repositoryName } from '../../src/model/image-name.js'
import type { FacetValue, SearchFacet } from '../../src/model/search-facet.js'
import { isSearchFormat } from '../../src/model/search-format.js'
import type { TextPart } from '../../src/model/search-hit.js'
import { Layout } from '../layout.js'
import { Age, Count, Flags, FormatLabel, Link, Matched } from '../parts.js'
import { facetText, imagePage, packagePage, searchPage, shownName, useSite, withoutVersion } from '../site.js'
import { CachedHits, readCachedHits } from '../upstream/cached-list.js'
import { ifThere } from './package-data.js'

const FACETS = {
  kinds: 'Kind',
  languages: 'Language',
  licenses: 'License',
  namespaces: 'Namespace',
  keywords: 'Keyword',
} as const satisfies Partial<Record<SearchFacet, string>>
const VALUES_SHOWN = 7
const HITS_SHOWN = 20
/** `format:npm,cargo` or `pypi:*`. It also matches quoted text, which has no group and stays. */
const FORMAT_QUALIFIER = new RegExp(
  String.raw`"[^"]*"|(?<!\S)(?:formats?:([a-z,]+)|(${FILE_FORMATS_AND_IMAGES.join('|')}):\*)(?:\s+|$)`,
  'gi',
)

/** Splits a query into the formats that it chooses, and the rest. */
export function formatsIn(query: string): { readonly chosen: readonly string[]; readonly rest: string } {
  const chosen: string[] = []
  const rest = query.replace(FORMAT_QUALIFIER, (all, list?: string, prefix?: string) => {
    const formats = (list ?? prefix)?.toLowerCase().split(',').filter(Boolean)
    if (!formats?.every(isSearchFormat)) return all
    chosen.push(...formats)
    return ''
  })
  return { chosen: [...new Set(chosen)], rest: rest.trim() }
}

export async function searchResults(client: MarketplaceClient, query: string, cursor: string | undefined) {
  return <SearchPage {...(await readSearch(client, query, cursor))} />
}

/** Reads a page of hits, with the counts of what one could narrow the search to. */
async function readSearch(client: MarketplaceClient, query: string, cursor: string | undefined) {
  const [found, { facets }, byFormat, cached] = await Promise.all([
    client.search({ query, pageSize: HITS_SHOWN, pageToken: cursor, highlight: true, images: true }),
    client.facets({ query, images: true, facets: Object.keys(FACETS) as (keyof typeof FACETS)[] }),
    // Without the chosen formats, so that one can add another. Nodes of earlier releases refuse this facet.
    ifThere(client.facets({ query: formatsIn(query).rest, images: true, facets: ['formats'] })),
    cursor === undefined ? readCachedHits(client, query) : [],
  ])
  const formats = byFormat?.facets[0]?.values ?? []
  return { query, found, cached, facets, formats, isFirst: cursor === undefined }
}

function SearchPage({
  query,
  found,
  cached,
  facets,
  formats,
  isFirst,
}: Awaited<ReturnType<typeof readSearch>>) {
  const { path } = useSite()
  const { repositories, total, read, relaxed, nextPageToken } = found
  return (
    <Layout title={query === '' ? 'All packages' : query} query={query}>
      <div id="live" class="beside" aria-busy="false">
        <section aria-labelledby="found">
          <h1 id="found" class="small">
            {total === 0 ? (
              `No package ${cached.length === 0 ? 'found' : 'of this registry'}`
            ) : (
              <Count of={total} one={repositories === undefined ? 'package' : 'result'} />
            )}
            {query !== '' && total > 0 && <span class="soft"> for {query}</span>}
          </h1>
          {read !== undefined && (
            <p>
              Read as <strong>{read}</strong>. To search for exactly what you typed, put it in quotes:{' '}
              <Link to={searchPage(`"${query.replace(/"/g, '')}"`)}>“{query}”</Link>
            </p>
          )}
          {relaxed && total > 0 && (
            <p>No package has all of these words, so some have only a part of them.</p>
          )}
          {total === 0 && cached.length === 0 && <NothingFound />}
          <ol class="hits">
            {allHits(found).map((hit) => {
              if ('repository' in hit) return <RepositoryHitLines hit={hit} />
              const { summary, highlight } = hit
              const { id, description, license, kind, publishedAtMs, yanked, deprecated, format } = summary
              const name = shownName(id, format)
              return (
                <li>
                  <h2>
                    <Link to={packagePage(withoutVersion(id))} class="name">
                      {highlight === undefined ? name : <Matched parts={respelled(highlight.name, name)} />}
                    </Link>{' '}
                    <FormatLabel of={format} /> <span class="version">{id.version}</span>{' '}
                    <Flags yanked={yanked} deprecated={deprecated} />
                  </h2>
                  <p>{highlight === undefined ? description : <Matched parts={highlight.description} />}</p>
                  <p class="soft">
                    {[kind, license].filter(Boolean).join(' · ')} · <Age atMs={publishedAtMs} />
                  </p>
                </li>
              )
            })}
          </ol>
          {(nextPageToken !== undefined || !isFirst) && (
            <nav class="pages" aria-label="Pages">
              {!isFirst && <Link to={searchPage(query)}>First page</Link>}
              {nextPageToken !== undefined && (
                <a href={path(`${searchPage(query)}&cursor=${encodeURIComponent(nextPageToken)}`)} rel="next">
                  Next page
                </a>
              )}
            </nav>
          )}
          <CachedHits query={query} hits={cached} />
        </section>
        {(total > 1 || formats.length > 0) && (
          <aside aria-label="Narrow the search">
            <FormatFacet query={query} counts={formats} />
            {facets.map(({ facet, values }) =>
              total < 2 || values.length < 2 ? null : (
                <section>
                  <h2>{FACETS[facet as keyof typeof FACETS]}</h2>
                  <ul class="facet">
                    {values.slice(0, VALUES_SHOWN).map(({ value, count }) => (
                      <li>
                        <Link to={searchPage(`${query} ${facetText(facet, value)}`.trim())}>{value}</Link>
                        <span class="soft number">{count}</span>
                      </li>
                    ))}
                  </ul>
                </section>
              ),
            )}
          </aside>
        )}
      </div>
    </Layout>
  )
}

/** Each link adds its format to the chosen ones, or removes it. */
function FormatFacet({ query, counts }: { readonly query: string; readonly counts: readonly FacetValue[] }) {
  const { chosen, rest } = formatsIn(query)
  const empty = chosen.filter((each) => !counts.some(({ value }) => value === each))
  const values = [...counts, ...empty.map((value) => ({ value, count: 0 }))]
  if (values.length < 2) return null
  return (
    <section>
      <h2>Format</h2>
      <ul class="facet">
        {values.map(({ value, count }) => {
          const isChosen = chosen.includes(value)
          const next = isChosen ? chosen.filter((each) => each !== value) : [...chosen, value]
          return (
            <li>
              <Link to={searchPage(next.length === 0 ? rest : `${rest} format:${next.join(',')}`.trim())}>
                {isChosen ? <strong>✓ {value}</strong> : value}
              </Link>
              <span class="soft number">{count}</span>
            </li>
          )
        })}
      </ul>
    </section>
  )
}

function RepositoryHitLines({ hit: { repository, highlight } }: { readonly hit: RepositoryHit }) {
  const { ref, details, shownTag, tags, changedAtMs } = repository
  return (
    <li>
      <h2>
        <Link to={imagePage(ref)} class="name">
          {highlight === undefined ? repositoryName(ref) : <Matched parts={highlight.name} />}
        </Link>{' '}
        <FormatLabel of="oci" /> <span class="version">{shownTag}</span>
      </h2>
      <p>{highlight === undefined ? details.description : <Matched parts={highlight.description} />}</p>
      <p class="soft">
        {[details.kind, counted(tags, 'tag'), details.platforms.join(', '), details.license]
          .filter(Boolean)
          .join(' · ')}{' '}
        · <Age atMs={changedAtMs} />
      </p>
    </li>
  )
}

/** Turns the parts of `namespace/name` into those of a name that begins otherwise: `@acme/web`, or `serde` for a crate. */
export function respelled(parts: readonly TextPart[], name: string): TextPart[] {
  let extra = parts.reduce((sum, { text }) => sum + text.length, 0) - name.length
  if (extra < 0) return [{ text: name.slice(0, -extra), matched: false }, ...parts]
  return parts.flatMap((part) => {
    const text = part.text.slice(Math.max(extra, 0))
    extra -= part.text.length
    return text === '' ? [] : { ...part, text }
  })
}

function NothingFound() {
  return (
    <div class="notice">
      <p>Try fewer words, or the beginning of a word. You can also look for a property:</p>
      <ul>
        {['kind:tool', 'license:MIT', 'keyword:cli', 'format:oci', 'author:"Jane Doe"'].map((text) => (
          <li>
            <Link to={searchPage(text)}>
              <code>{text}</code>
            </Link>
          </li>
        ))}
      </ul>
    </div>
  )
}
