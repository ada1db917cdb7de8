import { allHits, foundItem } from '../../client/search-hits.js'
import { parsePackageId, parsePackageRef, splitAtVersion } from '../../model/package-id.js'
import type { ResolvedDependency } from '../../model/resolution.js'
import { ALL_FACETS } from '../../model/search-facet.js'
import { SEARCH_FORMATS } from '../../model/search-format.js'
import type { TextPart } from '../../model/search-hit.js'
import { versionPageShape } from './package-routes.js'
import {
  formatId,
  formatPackageSummary,
  formatVersionSummary,
  idShape,
  packageSummaryShape,
  versionSummaryShape,
} from './package-shape.js'
import { formatPage, listOptions, nextCursor, PAGE_PARAMETERS, pageShape } from './page.js'
import { choices, whole, word, words, yesNo } from './parameter.js'
import { type Route, reading } from './route.js'
import { choice, count, decimal, flag, list, object, optional, text, type ValueOf } from './schema.js'
import { formatStats, statsShape } from './statistics-shape.js'

const partsShape = list(
  'The parts of the text. Joined, they are the text.',
  object('TextPart', 'A part of a text.', {
    text: text('Without markup.'),
    matched: flag('Whether it matched.'),
  }),
)

const hitShape = object('Hit', 'A package that a search found.', {
  package: packageSummaryShape,
  score: decimal('The higher the better. Compare it within one answer only.'),
  highlight: optional(object('Highlight', 'What matched.', { name: partsShape, description: partsShape })),
})

const itemShape = object('FoundItem', 'A package or a repository of images that a search found.', {
  format: choice('`oci` stands for images and charts.', SEARCH_FORMATS),
  name: text('As the tools of the format write it, such as `@acme/web` for npm.'),
  version: optional(text('The latest version, or the tag that was set last.')),
  kind: text('Such as `library`, `image` or `chart`.'),
  description: optional(text('Of that version or tag.')),
  score: decimal('The higher the better. Compare it within one answer only.'),
})

const facetShape = object('Facet', 'How many hits have each value.', {
  facet: choice('The property.', ALL_FACETS),
  values: list(
    'The most frequent first.',
    object('FacetValue', 'A value.', { value: text('The value.'), count: count('Hits that have it.') }),
  ),
})

const requirementShape = object('Requirement', 'A requirement between two chosen packages.', {
  id: optional(idShape),
  requirement: text('Versions that fit.'),
  kind: optional(choice('When it is needed.', ['normal', 'optional', 'peer', 'build', 'dev'])),
})

/** What is about the registry as a whole. */
export const registryRoutes: readonly Route[] = [
  reading({
    path: '/search',
    operation: 'search',
    summary: 'Search packages of all formats and images, the best first.',
    query: {
      q: word('Words, `"phrases"`, qualifiers such as `kind:tool`, and exclusions such as `-word`.'),
      format: choices('Only these formats. Default: all.', SEARCH_FORMATS),
      ...PAGE_PARAMETERS,
      facets: choices('Properties whose values to count.', ALL_FACETS),
      highlight: yesNo('Whether each hit says what matched.'),
    },
    answer: object('SearchResult', 'A page of hits.', {
      results: list('Packages and repositories of images, the best first.', itemShape),
      hits: list('The packages among the results, with more details.', hitShape),
      total: count('Results on all pages.'),
      relaxed: flag('Whether no package has all words, so that these have some.'),
      read: optional(text('The text as it was understood, if a word was probably misspelt.')),
      facets: optional(list('In the order of the request.', facetShape)),
      nextCursor,
    }),
    async read({ caller: { client }, query: { q = '', format, facets, highlight, ...page }, demand }) {
      const sought = { query: q, filter: { formats: format }, images: true }
      const [found, counted] = await Promise.all([
        client.search({ ...listOptions(page, demand), ...sought, highlight }),
        facets.length === 0 ? undefined : client.facets({ ...demand, ...sought, facets }),
      ])
      const hits = found.hits.map(({ score, summary, highlight: matched }) => ({
        package: formatPackageSummary(summary),
        score,
        highlight: matched && { name: matched.name.map(part), description: matched.description.map(part) },
      }))
      const { index, historyId, total, relaxed, read, nextPageToken } = found
      const body = {
        results: allHits(found).map(foundItem),
        hits,
        total,
        relaxed,
        read,
        facets: counted?.facets,
        nextCursor: nextPageToken,
      }
      return { index, historyId, body }
    },
  }),

  reading({
    path: '/resolve',
    operation: 'resolve',
    summary: 'Choose one version of each package and of all that they need.',
    query: {
      package: words('A package with a requirement, as in `acme/web@^1.2`. Without one, any release fits.', {
        min: 1,
      }),
      locked: words('A version that a lock file has, as in `acme/web@1.2.0`. It is kept if it fits.'),
      optional: yesNo('Whether to include optional dependencies.'),
    },
    answer: object('Resolution', 'Versions that fit together.', {
      packages: list(
        'Each one comes after what it needs.',
        object('ResolvedPackage', 'A chosen version.', {
          version: versionSummaryShape,
          choice: choice('Why it was chosen.', ['highest', 'locked', 'lower']),
          reason: text('The same in words.'),
          circular: flag('Whether it needs itself through other packages.'),
          requiredBy: list('What needs it. Without an id, that is the request.', requirementShape),
          dependencies: list('What it needs.', requirementShape),
        }),
      ),
    }),
    async read({ caller, query, demand }) {
      const roots = query.package.map((wanted) => {
        const { ref, rest = '' } = splitAtVersion(wanted)
        return { ref: parsePackageRef(ref, 'package'), requirement: rest }
      })
      const locked = query.locked.map((id) => parsePackageId(id, 'locked'))
      const wanted = { roots, locked, optional: query.optional }
      const { index, historyId, packages } = await caller.client.resolveDependencies(wanted, demand)
      const shown = packages.map(({ version, choice, reason, circular, requiredBy, dependencies }) => ({
        version: formatVersionSummary(version),
        choice,
        reason,
        circular,
        requiredBy: requiredBy.map(formatRequirementJson),
        dependencies: dependencies.map(formatRequirementJson),
      }))
      return { index, historyId, body: { packages: shown } }
    },
  }),

  reading({
    path: '/recent',
    operation: 'listRecent',
    summary: 'List versions, the newest first.',
    query: PAGE_PARAMETERS,
    answer: versionPageShape,
    async read({ caller, query, demand }) {
      return formatPage(
        await caller.client.registry.listRecent(listOptions(query, demand)),
        formatVersionSummary,
      )
    },
  }),

  reading({
    path: '/trending',
    operation: 'listTrending',
    summary: 'List packages by their recent downloads, the most wanted first.',
    query: {
      ...PAGE_PARAMETERS,
      days: whole('How many days count, with today.', { min: 1, max: 90, default: 7 }),
      category: word('Only packages in this category.'),
    },
    answer: pageShape(
      'TrendingPage',
      object('TrendingPackage', 'A package that many download.', {
        package: packageSummaryShape,
        downloads: count('In these days.'),
      }),
    ),
    async read({ caller, query: { days, category, ...page }, demand }) {
      const found = await caller.client.trending({ ...listOptions(page, demand), days, category })
      return formatPage(found, ({ summary, downloads }) => ({
        package: formatPackageSummary(summary),
        downloads,
      }))
    },
  }),

  reading({
    path: '/stats',
    operation: 'getStats',
    summary: 'Count packages, versions and downloads.',
    answer: statsShape,
    async read({ caller, demand }) {
      return formatStats(await caller.client.stats(undefined, demand))
    },
  }),
]

function part({ text, matched }: TextPart) {
  return { text, matched }
}

function formatRequirementJson({
  id,
  requirement,
  kind,
}: ResolvedDependency): ValueOf<typeof requirementShape> {
  return { id: id && formatId(id), requirement, kind }
}
