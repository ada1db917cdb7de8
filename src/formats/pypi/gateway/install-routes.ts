import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Found } from '../../../gateway/cache/package-cache.js'
import { findOnEitherSide } from '../../../gateway/cache/upstream-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { type Document, hasTag, makeDocument, sendDocument } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import { sendArchive } from '../../../gateway/package-file.js'
import { unlessRefused } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import { PYPI } from '../model/pypi-format.js'
import { HostedProject } from './hosted-project.js'
import { contentTypeOf, PAGE_TYPES, type PageType, pageTypeFor, projectList } from './project-page.js'
import { UpstreamProject } from './upstream-project.js'

const METADATA_SUFFIX = '.metadata'

interface ProjectPath {
  readonly Params: { readonly name: string }
}

interface FilePath {
  readonly Params: { readonly name: string; readonly file: string }
}

/** What hosted and proxied projects both offer. */
type Project = HostedProject | UpstreamProject

/** The simple repository API, and the files that its pages link to. */
export function installRoutes(app: FastifyInstance, parts: GatewayParts): void {
  const find = <T>(caller: GatewayCaller, ref: PackageRef, ask: (project: Project) => Promise<T>) =>
    findOnEitherSide(parts, caller, ref, {
      own: () => ask(new HostedProject(parts, ref, caller)),
      upstream: () => ask(new UpstreamProject(parts, PYPI.nativeName(ref), caller)),
    })

  // Redirects are relative, so they also work below the path prefix of a proxy.
  app.get('/simple', async (_, reply) => reply.redirect('simple/', 301))
  app.get<ProjectPath>('/simple/:name', async (request, reply) =>
    reply.redirect(`${PYPI.nativeName(projectIn(request.params))}/`, 301),
  )

  app.get('/simple/', async (request, reply) => {
    const type = pageTypeFor(request.headers.accept)
    const names = await listProjects(parts, parts.callerOf(request))
    const item = await makeDocument(contentTypeOf(type), projectList(type, names))
    return sendPage(request, reply, type, { item, stale: parts.changes.isStale })
  })

  app.get<ProjectPath>('/simple/:name/', async (request, reply) => {
    const ref = projectIn(request.params)
    const name = PYPI.nativeName(ref)
    if (name !== request.params.name) return reply.redirect(`../${name}/`, 301)
    const type = pageTypeFor(request.headers.accept)
    const page = await find(parts.callerOf(request), ref, (project) => project.page(type))
    return sendPage(request, reply, type, page)
  })

  app.get<FilePath>('/files/:name/:file', async (request, reply) => {
    const ref = projectIn(request.params)
    const { file } = request.params
    const caller = parts.callerOf(request)
    if (!file.endsWith(METADATA_SUFFIX))
      return sendArchive(parts, caller, await find(caller, ref, (project) => project.file(file)), reply)
    const wheel = file.slice(0, -METADATA_SUFFIX.length)
    const found = await find(caller, ref, async (project) => project.coreMetadata(wheel))
    if (!('bytes' in found)) return sendArchive(parts, caller, found, reply)
    const { sha256, bytes } = found
    reply.header('etag', `"${sha256}"`).header('cache-control', 'public, max-age=31536000, immutable')
    if (hasTag(request.headers['if-none-match'], `"${sha256}"`)) return reply.code(304).send()
    return reply.type('application/octet-stream').send(bytes)
  })
}

/** @throws PACKAGE_NOT_FOUND if no project can have the name */
function projectIn({ name }: ProjectPath['Params']): PackageRef {
  const ref = unlessRefused(() => parsePackageRef(PYPI.qualifiedName(name)))
  if (ref !== undefined && ref.namespace === undefined) return ref
  throw notFound(`${quoted(name)} is not the name of a Python package`, 'check the name')
}

/** The two types of HTML have the same text, but a cache must tell them apart. */
function sendPage(request: FastifyRequest, reply: FastifyReply, type: PageType, page: Found<Document>) {
  const etag = `${page.item.etag.slice(0, -1)}-${PAGE_TYPES.indexOf(type)}"`
  return sendDocument(request, reply, { ...page, item: { ...page.item, etag } })
}

/** Returns the hosted projects that a caller may see. */
async function listProjects({ changes }: GatewayParts, { client }: GatewayCaller): Promise<string[]> {
  const demand = { consistency: 'stale', minIndex: changes.index, historyId: changes.historyId } as const
  const options = { ...demand, format: 'pypi', pageSize: LIMITS.pageEntriesMax } as const
  const names: string[] = []
  let pageToken: string | undefined
  do {
    const page = await client.registry.listPackages(undefined, { ...options, pageToken })
    // Nodes of earlier releases list all formats.
    names.push(...page.entries.flatMap(({ id }) => (PYPI.hasName(id) ? [PYPI.nativeName(id)] : [])))
    pageToken = page.nextPageToken
  } while (pageToken !== undefined)
  return names
}
