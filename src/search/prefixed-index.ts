import { normalPrefixedName, prefixOf } from '../model/name-prefix.js'
import type { PackageKey } from '../model/package-id.js'
import { quietly } from '../model/quietly.js'
import { typedName } from '../model/typed-name.js'
import { INDEX_NAMESPACES } from './index-namespaces.js'
import { nameOf } from './memory-texts.js'
import type { HiddenPackages, HidingQuery, SearchDocument, SearchHit, SearchIndex } from './search-index.js'

const PREFIXES = new Map([...INDEX_NAMESPACES].map(([prefix, namespace]) => [namespace, prefix]))

/** `pypi:requests` becomes `:/requests`. */
function indexKey(key: string): PackageKey {
  const prefix = prefixOf(key)
  return (prefix ? `${INDEX_NAMESPACES.get(prefix)}/${key.slice(prefix.length)}` : key) as PackageKey
}

function storedKey(key: PackageKey): PackageKey {
  const prefix = PREFIXES.get(key.slice(0, key.indexOf('/')))
  return prefix ? ((prefix + nameOf(key)) as PackageKey) : key
}

function indexDocument(document: SearchDocument): SearchDocument {
  if (prefixOf(document.key) === undefined) return document
  const dependencies = document.dependencies?.flatMap((each) => [each, nameOf(indexKey(each)) as PackageKey])
  return { ...document, key: indexKey(document.key), dependencies }
}

function storedHit<Hit extends Pick<SearchHit, 'key'>>(hit: Hit): Hit {
  return { ...hit, key: storedKey(hit.key) }
}

/** Returns the keys in the index of the names that a text spells in another way: `Zope.Interface` is `pypi:zope-interface`. */
function respelled(text: string): PackageKey[] {
  if (!/\.|[-_]{2}/.test(text)) return []
  const names = [...PREFIXES.values()].map((prefix) =>
    quietly(() => normalPrefixedName(prefix + text, 'query')),
  )
  return names.flatMap((name) => (name === undefined ? [] : indexKey(name)))
}

const HIDDEN = new WeakMap<HiddenPackages, HiddenPackages>()

/** Names what a query hides by keys of the index. The same lists give the same object, which the index caches by. */
function hiding<Query extends HidingQuery>(query: Query): Query {
  const { hidden } = query
  if (hidden === undefined) return query
  if (!HIDDEN.has(hidden))
    HIDDEN.set(hidden, {
      namespaces: hidden.namespaces.map(indexKey),
      exceptions: hidden.exceptions.map(indexKey),
    })
  return { ...query, hidden: HIDDEN.get(hidden) }
}

/** Makes an index find names such as `pypi:requests` by what follows the prefix, in any spelling. */
export function withPrefixedNames(index: SearchIndex): SearchIndex {
  const first = async (text: string, { hidden }: HidingQuery) =>
    (await index.suggest(hiding({ text, limit: 1, hidden }))).keys[0]
  /** Returns the name that a text means, unless a package has the text itself for its name. */
  const meant = async (text: string, query: HidingQuery) => {
    for (const key of respelled(text)) {
      if ((await first(key, query)) !== key) continue
      return typedName(nameOf((await first(text, query)) ?? '')) === typedName(text) ? text : nameOf(key)
    }
    return text
  }
  return {
    opened: index.opened,
    apply: (changes, appliedIndex) =>
      index.apply(
        changes.map((each) =>
          each.type === 'upsert'
            ? { ...each, document: indexDocument(each.document) }
            : { ...each, key: indexKey(each.key) },
        ),
        appliedIndex,
      ),
    rebuild(documents, ...rest) {
      async function* all() {
        for await (const each of documents) yield indexDocument(each)
      }
      return index.rebuild(all(), ...rest)
    },
    async search(query) {
      const after = query.after && { ...query.after, key: indexKey(query.after.key) }
      const found = await index.search({ ...hiding(query), text: await meant(query.text, query), after })
      return { ...found, hits: found.hits.map(storedHit), ...(found.next && { next: storedHit(found.next) }) }
    },
    async suggest(query) {
      const prefix = prefixOf(query.text) ?? ''
      // With a letter after it, the beginning of a name is a name.
      const others = respelled(`${query.text.slice(prefix.length)}x`).map((key) => key.slice(0, -1))
      const found = await index.suggest({ ...hiding(query), text: indexKey(query.text) })
      const keys = new Set(found.keys)
      for (const text of others)
        for (const key of (await index.suggest({ ...hiding(query), text })).keys) keys.add(key)
      return { ...found, keys: [...keys].slice(0, query.limit).map(storedKey) }
    },
    async facets(query) {
      const found = await index.facets({ ...hiding(query), text: await meant(query.text, query) })
      const facets = found.facets.map(({ facet, values }) => ({
        facet,
        values: facet === 'namespaces' ? values.filter(({ value }) => !PREFIXES.has(value)) : values,
      }))
      return { ...found, facets }
    },
    async similar(query) {
      const found = await index.similar({ ...hiding(query), document: indexDocument(query.document) })
      return { ...found, hits: found.hits.map(storedHit) }
    },
    correct: (query) => index.correct(hiding(query)),
    commit: () => index.commit(),
    waitFor: (minIndex, waitMs) => index.waitFor(minIndex, waitMs),
    setPopularity: (packages) => index.setPopularity(packages),
    optimize: () => index.optimize(),
    findDamage: async () => index.findDamage?.(),
    stats: () => index.stats(),
    [Symbol.asyncDispose]: () => index[Symbol.asyncDispose](),
  }
}
