import { hasReason, type MarketplaceError } from '../../model/error.js'
import { FORMAT_IDS } from '../../model/format.js'
import { hasFiles } from '../../model/name-prefix.js'
import { toNamespace } from '../../model/package-id.js'
import { toListChoice } from '../../model/summary.js'
import { badRequest, HttpError, notFound } from '../gateway-error.js'
import { findArchive, sendArchive } from '../package-file.js'
import { LATEST, NO_NAMESPACE, refIn, versionIn, versionPath } from './package-path.js'
import {
  formatId,
  formatOwner,
  formatPackage,
  formatPackageSummary,
  formatVersionJson,
  formatVersionSummary,
  idShape,
  ownerShape,
  packageShape,
  packageSummaryShape,
  versionShape,
  versionSummaryShape,
} from './package-shape.js'
import { formatPage, listOptions, PAGE_PARAMETERS, pageShape } from './page.js'
import { word } from './parameter.js'
import { sendReadme } from './readme.js'
import { type ReadCall, type RestCall, type Route, reading } from './route.js'
import { choice, decimal, list, object, optional, text } from './schema.js'
import { formatStats, statsShape } from './statistics-shape.js'

const PACKAGE = '/packages/{namespace}/{name}'
const packages = pageShape('PackagePage', packageSummaryShape)
export const versionPageShape = pageShape('VersionPage', versionSummaryShape)

async function readPackage({ caller, path, demand }: ReadCall<unknown>) {
  const found = await caller.client.getPackage(refIn(path), demand)
  return { index: found.index, historyId: found.historyId, body: formatPackage(found) }
}

/** Reading packages and their versions. */
export const packageRoutes: readonly Route[] = [
  reading({
    path: '/packages',
    operation: 'listPackages',
    summary: 'List packages by name.',
    query: {
      ...PAGE_PARAMETERS,
      namespace: word('Only those in this namespace.'),
      author: word('Only those with a version by this author: a name or an address.'),
      format: word(`Only those of this format: ${FORMAT_IDS.join(', ')}.`),
    },
    answer: packages,
    async read({ caller: { client }, query: { namespace, author, format, ...page }, demand }) {
      if (namespace !== undefined && author !== undefined)
        throw badRequest('namespace and author cannot be combined', 'use one of them', 'author')
      if (format !== undefined && author !== undefined)
        throw badRequest('format and author cannot be combined', 'use one of them', 'author')
      const options = listOptions(page, demand)
      const found =
        author === undefined
          ? client.registry.listPackages(namespace === undefined ? undefined : toNamespace(namespace), {
              ...options,
              format: toListChoice(FORMAT_IDS, format, 'format'),
            })
          : client.registry.listByAuthor(author, options)
      return formatPage(await found, formatPackageSummary)
    },
  }),

  reading({
    path: '/packages/{name}',
    operation: 'getPackageWithoutNamespace',
    summary: `Get a package that has no namespace. The same as /packages/${NO_NAMESPACE}/{name}.`,
    answer: packageShape,
    read: readPackage,
  }),

  reading({
    path: PACKAGE,
    operation: 'getPackage',
    summary: 'Get a package with all its versions.',
    answer: packageShape,
    async read(call) {
      try {
        return await readPackage(call)
      } catch (error) {
        throw hasReason(error, 'PACKAGE_NOT_FOUND') ? unknownPackage(call.path, error) : error
      }
    },
  }),

  reading({
    path: `${PACKAGE}/{version}`,
    operation: 'getVersion',
    summary: 'Get everything about one version.',
    answer: versionShape,
    async read({ caller, path, demand }) {
      const found = await caller.client.get(versionIn(path), demand)
      return { index: found.index, historyId: found.historyId, body: formatVersionJson(found) }
    },
  }),

  {
    method: 'GET',
    path: `${PACKAGE}/{version}/readme`,
    operation: 'getReadme',
    summary: 'Get the readme of a version.',
    query: {},
    answers: { 200: { description: 'The readme as its author wrote it.', type: 'text/markdown' } },
    handle: sendReadme,
  },

  {
    method: 'GET',
    path: `${PACKAGE}/{version}/download`,
    operation: 'downloadVersion',
    summary: 'Download the archive of a version.',
    query: {},
    answers: {
      200: { description: 'The archive as it was published.', type: 'application/gzip' },
      206: { description: 'The part that the header Range asks for.', type: 'application/gzip' },
      302: { description: `The address of the version that is \`${LATEST}\` now.` },
    },
    async handle({ parts, caller, path, request, reply, demand }: RestCall<never>) {
      const { version = '' } = path
      const ref = refIn(path)
      if (hasFiles(ref))
        throw notFound(
          `the versions of ${ref.name} have files instead of one archive`,
          'get the version: it lists the path of each file',
        )
      if (version !== LATEST) {
        const file = { type: 'application/gzip', name: `${ref.name}-${version}.tgz` }
        return sendArchive(parts, caller, await findArchive(parts, caller, ref, version), reply, file)
      }
      const { id } = (await caller.client.get(ref, demand)).version.metadata
      const address = parts.url(`/api/v1${versionPath({ ...ref, version: id.version })}/download`, request)
      return reply.header('cache-control', 'no-cache').redirect(address, 302)
    },
  },

  reading({
    path: `${PACKAGE}/versions`,
    operation: 'listVersions',
    summary: 'List the versions of a package, the highest first.',
    query: PAGE_PARAMETERS,
    answer: versionPageShape,
    async read({ caller, path, query, demand }) {
      const page = await caller.client.registry.listVersions(refIn(path), listOptions(query, demand))
      return formatPage(page, formatVersionSummary)
    },
  }),

  reading({
    path: `${PACKAGE}/quality`,
    operation: 'getQuality',
    summary: 'Say how good a package looks to the registry, and what would raise that.',
    answer: object('Quality', 'The quality of a package.', {
      id: idShape,
      score: decimal(
        'From 0 to 1: the sum of the parts by their weights. Half of it if the package is deprecated.',
      ),
      parts: list(
        'What the score consists of.',
        object('QualityPart', 'A part of the quality.', {
          name: text('Such as `readme` or `maintenance`.'),
          score: decimal('From 0 to 1.'),
          weight: decimal('What it adds to the quality if its score is 1.'),
          advice: optional(text('What the owner can do. Absent if the score is 1.')),
        }),
      ),
    }),
    async read({ caller, path, demand }) {
      const { index, historyId, id, score, parts } = await caller.client.quality(refIn(path), demand)
      const shown = parts.map(({ name, score, weight, advice }) => ({ name, score, weight, advice }))
      return { index, historyId, body: { id: formatId(id), score, parts: shown } }
    },
  }),

  reading({
    path: `${PACKAGE}/dependents`,
    operation: 'listDependents',
    summary: 'List packages whose latest version depends on this one.',
    query: PAGE_PARAMETERS,
    answer: packages,
    async read({ caller, path, query, demand }) {
      const { registry } = caller.client
      const page = await registry.listDependents(refIn(path), listOptions(query, demand))
      // A package can be needed that is not in this registry. If nobody needs it either, its name is wrong.
      if (page.entries.length === 0 && page.nextPageToken === undefined && query.cursor === undefined)
        await registry.listVersions(refIn(path), { ...demand, pageSize: 1 })
      return formatPage(page, formatPackageSummary)
    },
  }),

  reading({
    path: `${PACKAGE}/owners`,
    operation: 'listOwners',
    summary: 'List the keys that may publish and change a package.',
    answer: object('Owners', 'The owners of a package.', {
      scope: choice('Whether they own the package itself, or its namespace.', ['package', 'namespace']),
      owners: list('In the order in which they were added.', ownerShape),
    }),
    async read({ caller, path, demand }) {
      const { index, historyId, scope, owners } = await caller.client.listOwners(refIn(path), demand)
      const kind = scope.name === undefined ? 'namespace' : 'package'
      return { index, historyId, body: { scope: kind, owners: owners.map(formatOwner) } }
    },
  }),

  reading({
    path: `${PACKAGE}/stats`,
    operation: 'getPackageStats',
    summary: 'Count the downloads of a package.',
    answer: statsShape,
    async read({ caller, path, demand }) {
      return formatStats(await caller.client.stats(refIn(path), demand))
    },
  }),
]

/** Whoever asks for `/packages/web/1.2.0` means a version of `web`, and not a package in the namespace `web`. */
function unknownPackage(
  { namespace = NO_NAMESPACE, name = '' }: RestCall<unknown>['path'],
  { message, help }: MarketplaceError,
) {
  if (namespace === NO_NAMESPACE) return new HttpError(404, { reason: 'PACKAGE_NOT_FOUND', message, help })
  return new HttpError(404, {
    reason: 'PACKAGE_NOT_FOUND',
    message,
    help: `${help}; what belongs to a package ${namespace} without a namespace is at /api/v1/packages/${NO_NAMESPACE}/${namespace}/${name}`,
  })
}
