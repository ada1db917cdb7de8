import type { FastifyInstance, FastifyRequest } from 'fastify'
import { FILE_READERS } from '../../../archive/file-formats.js'
import { findOnEitherSide } from '../../../gateway/cache/upstream-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { makeDocument, sendDocument } from '../../../gateway/document.js'
import type { ManifestCache } from '../../../gateway/files/only-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import { sendArchive } from '../../../gateway/package-file.js'
import { isPendingArchive } from '../../../gateway/pending-archive.js'
import { undefinedOn } from '../../../model/error.js'
import { type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import type { Version } from '../../../model/version.js'
import { endingOf, isPackageId, NUGET, NUPKG } from '../model/nuget-format.js'
import { normalVersion } from '../model/nuget-versions.js'
import { CachedPackage } from './cached-package.js'
import { JSON_TYPE, serviceIndex } from './feed-documents.js'
import type { FeedPackage } from './feed-package.js'
import { HostedPackage } from './hosted-package.js'
import { NUGET_INDEX_READERS } from './nuget-index.js'
import { completeId, isWanted, type SearchQuery, searchFeed } from './search.js'
import { findPdb, findSymbolPackage } from './symbol-files.js'
import { SymbolSupport } from './symbol-support.js'
import {
  AdvisedRegistrations,
  upstreamVulnerabilityPage,
  vulnerabilityIndex,
  vulnerabilityPage,
} from './vulnerabilities.js'

interface Path {
  readonly Params: { readonly id: string; readonly version: string; readonly file: string }
}

/** @throws PACKAGE_NOT_FOUND if no package can have the id */
export function packageIn(id: string): PackageRef {
  if (isPackageId(id)) return parsePackageRef(NUGET.qualifiedName(id))
  throw notFound(`${quoted(id)} is not the id of a NuGet package`, 'check the id')
}

/** Clients send a version as it was typed, or in normal form. @throws PACKAGE_NOT_FOUND */
export function versionIn(text: string): Version {
  const version = normalVersion(text)
  if (version === undefined) throw notFound(`${quoted(text)} is not a NuGet version`, 'check the version')
  return version
}

/** Asks the hosted package of an id, or else that of an upstream. @param side set if no upstream may be asked @throws PACKAGE_NOT_FOUND */
export async function askPackage<T>(
  { parts, nuspecs, caller }: { parts: GatewayParts; nuspecs: ManifestCache; caller: GatewayCaller },
  id: string,
  ask: (found: FeedPackage) => Promise<T>,
  side?: 'hosted',
): Promise<T> {
  const ref = packageIn(id)
  const hosted = new HostedPackage(parts, nuspecs, ref, caller)
  if (side === 'hosted') return ask(hosted)
  return findOnEitherSide(parts, caller, ref, {
    own: () => ask(hosted),
    upstream: () => ask(new CachedPackage(parts, NUGET.nativeName(ref), caller, hosted)),
  })
}

/** Everything that a restore, a search, an audit and a debugger read. */
export function readRoutes(app: FastifyInstance, parts: GatewayParts, nuspecs: ManifestCache): void {
  const baseOf = (request: FastifyRequest) => parts.url(app.prefix, request)
  const symbols = new SymbolSupport(parts.clock)
  const advised = new AdvisedRegistrations(parts)
  const find = <T>(request: FastifyRequest<Path>, ask: (found: FeedPackage) => Promise<T>) =>
    askPackage({ parts, nuspecs, caller: parts.callerOf(request) }, request.params.id, ask)

  app.get('/index.json', async (request, reply) => {
    const takesSymbols = await symbols.isOffered(parts.callerOf(request))
    return reply.header('cache-control', 'no-cache').send(serviceIndex(baseOf(request), takesSymbols))
  })

  app.get<Path>('/content/:id/index.json', async (request, reply) =>
    sendDocument(request, reply, await find(request, (each) => each.versions())),
  )

  app.get<Path>('/content/:id/:version/:file', async (request, reply) => {
    const { id, version: typed, file } = request.params
    const version = versionIn(typed)
    const isManifest = file.toLowerCase() === `${id}.nuspec`.toLowerCase()
    const ending = endingOf(file, id, typed)
    const caller = parts.callerOf(request)
    if (!isManifest && ending !== NUPKG) {
      const symbols =
        ending && (await findSymbolPackage(parts, caller, { ...packageIn(id), version }, ending))
      if (symbols !== undefined) return sendArchive(parts, caller, symbols, reply)
      throw notFound(`${id} has no file ${quoted(file)}`, `ask for ${id}.${typed}${NUPKG} or ${id}.nuspec`)
    }
    const found = await find(request, (each) => each.file(version))
    if (!isManifest) return sendArchive(parts, caller, found, reply)
    const nuspec = await nuspecs.find(
      caller,
      isPendingArchive(found) ? await found.whole() : found,
      FILE_READERS.nuspecIn,
    )
    // An upload must not run in the origin of the web UI.
    return reply
      .type('application/xml')
      .header('content-security-policy', 'sandbox')
      .header('content-disposition', 'attachment')
      .send(nuspec)
  })

  app.get<Path>('/registration/:id/:file', async (request, reply) => {
    const { id, file } = request.params
    const registration = await find(request, (each) => each.registration(baseOf(request)))
    if (file === 'index.json') {
      // Without a majority, the lookup would only hold the answer back.
      const item = registration.stale
        ? registration.item
        : await advised.registration(parts.callerOf(request), id, registration.item)
      return sendDocument(request, reply, { ...registration, item })
    }
    const version = versionIn(file.replace(/\.json$/, '')).toLowerCase()
    const leaf = await parts.readContent(
      parts.callerOf(request),
      NUGET_INDEX_READERS.findLeaf,
      registration.item.compressed,
      version,
    )
    if (leaf === undefined) throw notFound(`${id} has no version ${version}`, 'check the version')
    const { catalogEntry, ...addresses } = leaf
    return { ...addresses, listed: catalogEntry.listed, published: catalogEntry.published }
  })

  app.get<{ Querystring: SearchQuery }>('/search', (request) =>
    searchFeed(parts, parts.callerOf(request), baseOf(request), request.query),
  )

  app.get<{ Querystring: SearchQuery & { readonly id?: string } }>('/autocomplete', async (request) => {
    const { query } = request
    const caller = parts.callerOf(request)
    if (query.id === undefined) return completeId(parts, caller, query)
    const found = await askPackage({ parts, nuspecs, caller }, query.id, (each) =>
      each.registration(baseOf(request)),
    ).catch(undefinedOn('PACKAGE_NOT_FOUND'))
    if (found === undefined) return { data: [] }
    const listed = await parts.readContent(
      caller,
      NUGET_INDEX_READERS.versionsInRegistration,
      found.item.compressed,
      'listed',
    )
    return { data: listed.filter((version) => isWanted(version, query)) }
  })

  app.get<{ Params: { readonly '*': string } }>('/symbols/*', async (request, reply) => {
    const pdb = await findPdb(parts, parts.callerOf(request), request.params['*'])
    return reply
      .type('application/octet-stream')
      .header('cache-control', 'no-cache')
      .send(Buffer.from(pdb.buffer, pdb.byteOffset, pdb.length))
  })

  app.get('/vulnerabilities/index.json', (request) =>
    vulnerabilityIndex(parts.callerOf(request), baseOf(request), parts.clock.wallMs()),
  )

  app.get('/vulnerabilities/upstream.json', async (request, reply) => {
    const item = await upstreamVulnerabilityPage(parts.callerOf(request))
    return sendDocument(request, reply, { item, stale: false })
  })

  app.get('/vulnerabilities/all.json', async (request, reply) => {
    const item = await makeDocument(
      JSON_TYPE,
      JSON.stringify(await vulnerabilityPage(parts.callerOf(request))),
    )
    return sendDocument(request, reply, { item, stale: false })
  })
}
