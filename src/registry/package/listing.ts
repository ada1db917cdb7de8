import { assert } from '../../model/assert.js'
import { sha256Hash } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { FORMAT_IDS } from '../../model/format.js'
import { logTimeOf } from '../../model/metadata.js'
import { hasSlashes, isPath, versionsOf } from '../../model/name-prefix.js'
import { foldName, type Namespace, type PackageRef } from '../../model/package-id.js'
import { normalPattern } from '../../model/prefix-scope.js'
import { quoted } from '../../model/quoted.js'
import type { ReadDemand } from '../../model/read-demand.js'
import {
  PACKAGE_ORDERS,
  type PackageSummary,
  toListChoice,
  type VersionSummary,
} from '../../model/summary.js'
import type { Version } from '../../model/version.js'
import { foldAuthor } from '../../state/package/authors.js'
import { latestOf, type PackageRecord, shownOf } from '../../state/package/packages.js'
import type { StateView } from '../../state/state-view.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { numberPlace, type Page, type PlaceCodec, packagePlace, requestedPage } from '../page.js'
import { type ListingQuery, PageBudget, type PageDemand } from '../page-token.js'
import { openView } from '../read-view.js'
import { type CatalogPlace, catalogOf } from './catalog.js'
import { formatAt, requirePackage, shownVersion, summarizeVersion } from './lookup.js'

export type ListDemand = ReadDemand & { readonly page: PageDemand }
type PackagesDemand = ListDemand & {
  readonly order?: string | undefined
  readonly format?: string | undefined
  readonly folder?: string | undefined
  readonly fileKey?: string | undefined
}

/**
 * Lists packages ordered by namespace, then by name. Packages without a namespace come first. With an order or a format,
 * a package whose place changes between two pages can appear twice or not at all.
 * @throws PAGE_TOKEN_INVALID, LIMIT_EXCEEDED, INVALID_ARGUMENT
 */
export function listPackages(
  context: RegistryContext,
  namespace: Namespace | undefined,
  demand: PackagesDemand,
  options: CallOptions = {},
): Promise<Page<PackageSummary>> {
  if (demand.fileKey) return listByFileKey(context, demand.fileKey, demand, options)
  if (demand.folder) return listFolder(context, demand.folder, demand, options)
  if (demand.order || demand.format) return listInOrder(context, namespace, demand, options)
  const query = { method: 'ListPackages', arguments: namespace === undefined ? [] : [namespace] }
  return pageOfPackages(context, query, demand, options, async (view, after, limit) => {
    const found = await view.listPackages({
      ...(namespace === undefined ? {} : { namespace }),
      ...(after === undefined ? {} : { after }),
      limit,
    })
    return found.map(shown)
  })
}

/** Lists the first versions that have a file with a key. There is no second page. */
async function listByFileKey(
  context: RegistryContext,
  fileKey: string,
  demand: ListDemand,
  options: CallOptions,
): Promise<Page<PackageSummary>> {
  const query = { method: 'ListPackages', arguments: ['', '', '', '', fileKey] }
  const { size } = requestedPage(context, query, demand.page, packagePlace)
  await using view = await openView(context, demand, options)
  const entries: PackageSummary[] = []
  const budget = new PageBudget()
  for await (const id of view.versionsWithFileKey(fileKey)) {
    const record = view.package(id)
    // A version that only a stolen key signed is not in the record.
    const listing = record?.versions.find(({ version }) => versionsOf(id).compare(version, id.version) === 0)
    if (record === undefined || listing === undefined) continue
    const summary = summarizePackage(view, record, listing)
    if (entries.length === size || !budget.takes(textsOf(summary))) break
    entries.push(summary)
  }
  return { index: view.appliedIndex, entries, nextPageToken: '' }
}

/** Follows the slash in ASCII, so a folder's name with it comes after everything in that folder. */
const AFTER_SLASH = '0'

/**
 * Lists the packages in a folder of a format whose names have slashes. The first package below each subfolder stands for that subfolder.
 * Packages without a latest version are left out.
 */
async function listFolder(
  context: RegistryContext,
  text: string,
  demand: ListDemand,
  options: CallOptions,
): Promise<Page<PackageSummary>> {
  const folder = toFolder(text)
  const query = { method: 'ListPackages', arguments: ['', '', '', folder] }
  const { size, after, tokenAfter } = requestedPage(context, query, demand.page, packagePlace)
  await using view = await openView(context, demand, options)
  const entries: PackageSummary[] = []
  // A page token names the first entry of its page.
  let from: string | undefined = after?.name ?? folder
  while (from !== undefined) {
    const records = view.recordsFrom(folder, from)
    from = undefined
    for await (const record of records) {
      if (latestOf(record) === undefined) continue
      if (entries.length === size)
        return { index: view.appliedIndex, entries, nextPageToken: tokenAfter(record.ref) }
      entries.push(summarizePackage(view, record))
      const slash = record.ref.name.indexOf('/', folder.length)
      if (slash < 0) continue
      from = record.ref.name.slice(0, slash) + AFTER_SLASH
      break
    }
  }
  return { index: view.appliedIndex, entries, nextPageToken: '' }
}

/** @throws INVALID_NAME */
function toFolder(text: string): string {
  const pattern = hasSlashes(text) && /[:/]$/.test(text) ? normalPattern(`${text}*`) : undefined
  if (pattern !== undefined) return pattern.slice(0, -1)
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field: 'folder',
    message: `${quoted(text)} is not a folder`,
    help: 'write a format whose names have slashes, a colon, and a path that ends with a slash',
  })
}

async function listInOrder(
  context: RegistryContext,
  namespace: Namespace | undefined,
  demand: PackagesDemand,
  options: CallOptions,
): Promise<Page<PackageSummary>> {
  const order = toListChoice(PACKAGE_ORDERS, demand.order, 'order') ?? 'name'
  const format = toListChoice(FORMAT_IDS, demand.format, 'format')
  const query = { method: 'ListPackages', arguments: [namespace ?? '', order, format ?? ''] }
  const { size, after, tokenAfter } = requestedPage(context, query, demand.page, catalogPlace)
  await using view = await openView(context, demand, options)
  const found = await catalogOf(context).list(view, { order, format, namespace, after, limit: size + 1 })
  const entries: PackageSummary[] = []
  const budget = new PageBudget()
  let taken = 0
  for (const { ref, rank } of found.slice(0, size)) {
    const record = view.package(ref)
    const summary = record && summarizePackage(view, record)
    if (summary && !budget.takes(textsOf(summary))) break
    if (summary) entries.push(order === 'downloads' && rank > 0 ? { ...summary, downloads: rank } : summary)
    taken++
  }
  const last = taken < found.length ? found[taken - 1] : undefined
  return { index: view.appliedIndex, entries, nextPageToken: tokenAfter(last) }
}

const catalogPlace: PlaceCodec<CatalogPlace> = {
  write: (out, { rank, name }) => out.uint(rank).text(name),
  read: (input) => ({ rank: input.uint(), name: input.text() }),
}

/**
 * Lists packages with at least one version by this author. The text must equal the whole author
 * entry. For an entry `Name <mail>`, the name or the mail address alone also matches. ASCII case is
 * ignored.
 */
export function listByAuthor(
  context: RegistryContext,
  author: string,
  demand: ListDemand,
  options: CallOptions = {},
): Promise<Page<PackageSummary>> {
  const query = { method: 'ListByAuthor', arguments: [foldAuthor(author)] }
  return pageOfPackages(context, query, demand, options, async (view, after, limit) => {
    const found = await view.listByAuthor(author, { ...(after === undefined ? {} : { after }), limit })
    return found.map(shown)
  })
}

/**
 * Lists packages whose latest version depends on this package, even if this package does not exist.
 * A page can have fewer entries than requested, and still not be the last one.
 */
export function listDependents(
  context: RegistryContext,
  on: PackageRef,
  demand: ListDemand,
  options: CallOptions = {},
): Promise<Page<PackageSummary>> {
  const query = { method: 'ListDependents', arguments: [on.namespace ?? '', foldName(on.name)] }
  return pageOfPackages(context, query, demand, options, async (view, after, limit) => {
    const found = await view.listDependents(on, { ...(after === undefined ? {} : { after }), limit })
    return found.map(({ record, latestDepends }) => ({ record, isShown: latestDepends }))
  })
}

/** Lists all versions of a package, highest first. @throws PACKAGE_NOT_FOUND */
export async function listVersions(
  context: RegistryContext,
  ref: PackageRef,
  demand: ListDemand,
  options: CallOptions = {},
): Promise<Page<VersionSummary>> {
  const query = { method: 'ListVersions', arguments: [ref.namespace ?? '', foldName(ref.name)] }
  const { size, after, tokenAfter } = requestedPage(context, query, demand.page, versionPlace)
  await using view = await openView(context, demand, options)
  const record = requirePackage(view, ref)
  const descending = record.versions.toReversed()
  const from =
    after === undefined ? 0 : descending.findIndex((each) => versionsOf(ref).compare(each.version, after) < 0)
  const page = from < 0 ? [] : descending.slice(from, from + size)
  const last = page.at(-1)
  const more = last !== undefined && from + page.length < descending.length
  return {
    index: view.appliedIndex,
    entries: page.map(({ version }) => summarizeVersion(view, { ...record.ref, version })),
    nextPageToken: tokenAfter(more ? last.version : undefined),
  }
}

const versionPlace: PlaceCodec<Version> = {
  write: (out, version) => {
    out.text(version)
  },
  read: (input) => input.text() as Version,
}

/**
 * Lists versions by time of publish, newest first. Versions that are published meanwhile do not
 * shift later pages. A page can have fewer entries than requested, and still not be the last one.
 */
export async function listRecent(
  context: RegistryContext,
  demand: ListDemand,
  options: CallOptions = {},
): Promise<Page<VersionSummary>> {
  const query = { method: 'ListRecent', arguments: [] }
  const { size, after, tokenAfter } = requestedPage(context, query, demand.page, numberPlace)
  await using view = await openView(context, demand, options)
  const found = await view.listRecent(after, size + 1)
  const page = found.slice(0, size)
  const summaries = page.map(({ id }) => {
    const summary = summarizeVersion(view, id)
    return { ...summary, format: formatAt(view, id, summary.contentHash !== undefined) }
  })
  return {
    index: view.appliedIndex,
    entries: summaries.filter((each) => !view.distrusted.has(each.id, logTimeOf(each))),
    nextPageToken: tokenAfter(found.length > size ? page.at(-1)?.publishedIndex : undefined),
  }
}

/**
 * Returns the summary of a package: by default that of its latest version, or of the highest if all are
 * yanked.
 */
export function summarizePackage(
  view: StateView,
  record: PackageRecord,
  listing = shownOf(record),
): PackageSummary {
  assert(listing !== undefined, 'a package has at least one version')
  const id = { ...record.ref, version: listing.version }
  const { metadata, content, publishedAtMs, yanked, deprecated } = view.dated(shownVersion(view, id))
  const [file] = isPath(id) ? view.contents(id) : []
  const sha256 = (content ?? file)?.sha256
  return {
    id: metadata.id,
    kind: metadata.kind,
    description: metadata.description,
    license: metadata.license,
    keywords: metadata.keywords,
    publishedAtMs,
    contentHash: sha256 === undefined ? undefined : sha256Hash(sha256),
    ...(file && { sizeBytes: file.sizeBytes }),
    yanked,
    deprecated,
    format: formatAt(view, id, content !== undefined),
  }
}

/** Most batches that one call reads to fill a page. */
const BATCHES_MAX = 4

/**
 * A package that was read for a listing. The next page continues after it, even if it is not shown.
 */
interface Listed {
  readonly record: PackageRecord
  readonly isShown: boolean
}

function shown(record: PackageRecord): Listed {
  return { record, isShown: record.versions.length > 0 }
}

async function pageOfPackages(
  context: RegistryContext,
  query: ListingQuery,
  demand: ListDemand,
  options: CallOptions,
  list: (view: StateView, after: PackageRef | undefined, limit: number) => Promise<readonly Listed[]>,
): Promise<Page<PackageSummary>> {
  const { size, after: start, tokenAfter } = requestedPage(context, query, demand.page, packagePlace)
  let after = start
  await using view = await openView(context, demand, options)
  const entries: PackageSummary[] = []
  const budget = new PageBudget()
  let full = false
  let more = true
  for (let batch = 0; batch < BATCHES_MAX && more && !full; batch++) {
    const wanted = size - entries.length
    const found = await list(view, after, wanted + 1)
    more = found.length > wanted
    for (const { record, isShown } of found.slice(0, wanted)) {
      if (isShown) {
        const summary = summarizePackage(view, record)
        if (!budget.takes(textsOf(summary))) {
          full = true
          more = true
          break
        }
        entries.push(summary)
      }
      after = record.ref
    }
    full ||= entries.length >= size
  }
  return { index: view.appliedIndex, entries, nextPageToken: tokenAfter(more ? after : undefined) }
}

/** Returns the texts of a summary that can be long. */
export function textsOf(summary: PackageSummary): readonly (string | undefined)[] {
  return [summary.description, summary.license, summary.deprecated, ...summary.keywords]
}
