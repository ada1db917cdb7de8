import { notFound } from '../../../gateway/gateway-error.js'
import { quoted } from '../../../model/quoted.js'
import { ODATA_TYPES, type Selection } from './odata-entries.js'
import { type Expression, exactIdIn, parseFilter, unquoted } from './odata-filter.js'
import { countIn } from './search.js'

/** NuGet asks for all entries with this number. */
const COUNT_MAX = 2 ** 31 - 1

const RESOURCE = /^(FindPackagesById|Search|Packages)(?:\(\))?(\/\$count)?\/?$/i
const ONE_VERSION = /^Packages\(Id='([^']*)', ?Version='([^']*)'\)$/i
const ORDER = /^(\w+)(?: +(asc|desc))?$/

export type ODataParameters = Readonly<Partial<Record<string, string>>>

/** What a request of protocol 2 asks for. */
export interface ODataQuery extends Selection {
  /** `entry`: one version. `count`: only the number of entries. */
  readonly answer: 'feed' | 'entry' | 'count'
  /** Set if it is about one package. Otherwise it is a search. */
  readonly id: string | undefined
  readonly searchText: string
  readonly skip: number
  readonly top: number | undefined
  readonly hasInlineCount: boolean
}

/** @param resource the path below the source, such as `Search()` @throws INVALID_ARGUMENT, PACKAGE_NOT_FOUND */
export function parseODataQuery(resource: string, parameters: ODataParameters): ODataQuery {
  const common = {
    conditions: parseFilter(parameters.$filter ?? ''),
    order: orderIn(parameters.$orderby ?? ''),
    searchText: '',
    skip: countIn(parameters, '$skip', COUNT_MAX) ?? 0,
    top: countIn(parameters, '$top', COUNT_MAX),
    hasInlineCount: parameters.$inlinecount === 'allpages',
  }
  const [, id, version] = ONE_VERSION.exec(resource) ?? []
  if (id !== undefined && version !== undefined)
    return { ...common, answer: 'entry', id, conditions: [equals('Version', version)] }

  const [, name, count] = RESOURCE.exec(resource) ?? []
  if (name === undefined)
    throw notFound(`protocol 2 has no ${quoted(resource)} here`, 'use Packages, FindPackagesById or Search')
  const query = { ...common, answer: count ? 'count' : 'feed', id: exactIdIn(common.conditions) } as const
  if (name.toLowerCase() === 'packages') return query
  if (name.toLowerCase() === 'findpackagesbyid')
    return { ...query, id: unquoted(parameters.id ?? parameters.Id ?? '') }

  const words = unquoted(parameters.searchTerm ?? '')
    .split(/\s+/)
    .filter(Boolean)
  // PowerShell finds commands by their tags. The search index has only the first tags of a package.
  const tags = words.flatMap((word) => /^tags?:(.+)/i.exec(word)?.[1] ?? [])
  const conditions = [
    ...query.conditions,
    ...tags.map(hasTag),
    equals('Listed', true),
    ...(parameters.includePrerelease?.toLowerCase() === 'true' ? [] : [equals('IsPrerelease', false)]),
  ]
  return { ...query, conditions, searchText: words.filter((word) => !/^tags?:/i.test(word)).join(' ') }
}

function equals(property: string, value: string | boolean): Expression {
  return { operator: 'eq', operands: [{ property }, { value }] }
}

function hasTag(value: string): Expression {
  return { operator: 'substringof', operands: [{ value }, { property: 'Tags' }] }
}

/** Passes over what is no property here, such as `concat(Title,Id)`: an order is no reason to refuse a list. */
function orderIn(text: string): Selection['order'] {
  const directions = new Map<string, boolean>()
  for (const part of text.split(',')) {
    const [, property = '', direction] = ORDER.exec(part.trim()) ?? []
    if (Object.hasOwn(ODATA_TYPES, property)) directions.set(property, direction === 'desc')
  }
  return [...directions].map(([property, isDescending]) => ({ property, isDescending }))
}
