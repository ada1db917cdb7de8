import { hash } from 'node:crypto'
import { join } from 'node:path'
import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import type { VNode } from 'preact'
import type { WhoAmI } from '../src/client/calls/access-answers.js'
import { type GatewayCaller, tokenMissing } from '../src/gateway/callers.js'
import { acceptsGzip } from '../src/gateway/document.js'
import { EXPLAINS } from '../src/gateway/edge/route-rule.js'
import type { GatewayParts } from '../src/gateway/gateway.js'
import { httpStatusOf, notFound, throwTakedownOr } from '../src/gateway/gateway-error.js'
import { refusalOf } from '../src/gateway/refusal.js'
import { LATEST, versionIn } from '../src/gateway/rest/package-path.js'
import { sessionCookies, sessionIn } from '../src/gateway/session-cookie.js'
import type { Digest } from '../src/model/content-hash.js'
import { MarketplaceError } from '../src/model/error.js'
import { parsePackageRef } from '../src/model/package-id.js'
import { accountRoutes } from './account-routes.js'
import { Assets } from './assets.js'
import { loginRoutes } from './login-routes.js'
import { sendPage } from './page-answer.js'
import { ClusterPage } from './pages/cluster.js'
import { DependenciesPage, readDependencies } from './pages/dependencies.js'
import { DependentsPage, readDependents } from './pages/dependents.js'
import { NamespacePage, readNamespace } from './pages/namespace.js'
import { PackagePage } from './pages/package.js'
import { type PackageData, readPackage } from './pages/package-data.js'
import { ProblemPage } from './pages/problem.js'
import { readSearch, SearchPage } from './pages/search.js'
import { readStart, StartPage } from './pages/start.js'
import { readTrust, TrustPage } from './pages/trust.js'
import { VersionsPage } from './pages/versions.js'
import { Readmes } from './readmes.js'
import { PACKAGE_PARTS, type PackagePart, packagePage, type Site } from './site.js'

const YEAR_SECONDS = 31_536_000

interface Asked {
  readonly Params: {
    readonly namespace: string
    readonly name: string
    readonly version?: string
    readonly part?: string
  }
  readonly Querystring: {
    readonly q?: string
    readonly cursor?: string
  }
}

/**
 * The pages of a registry for people. They are complete without scripts; a script only makes some of them quicker.
 * @param folder what `console/build.mjs` made
 */
export function consolePages(folder: string): (parts: GatewayParts) => FastifyPluginAsync {
  const assets = new Assets(folder)
  return (parts) => async (app) => {
    const readmes = new Readmes(join(folder, 'readme-worker.mjs'))
    parts.purge.add(() => readmes.clear())
    app.addHook('onClose', () => readmes[Symbol.asyncDispose]())
    const path = (below: string, request: FastifyRequest) =>
      `${new URL(parts.url('', request)).pathname.replace(/\/$/, '')}${below}`
    const siteFor = (request: FastifyRequest, me?: WhoAmI): Site => ({
      url: parts.url('', request),
      path: (below) => path(below, request),
      asset: (file) => path(`/assets/${assets.name(file)}`, request),
      nowMs: parts.clock.wallMs(),
      viewer: me?.account,
      viewerUntilMs: me?.accountUntilMs,
    })
    /** For the error page, if a page fails. */
    const viewers = new WeakMap<FastifyRequest, WhoAmI | undefined>()
    /** Shows a page to whoever asks for it. */
    const show = async (
      request: FastifyRequest,
      reply: FastifyReply,
      read: (caller: GatewayCaller) => Promise<VNode>,
      status?: number,
    ) => {
      if (sessionIn(request) === undefined)
        return sendPage(request, reply, siteFor(request), await read(parts.callerOf(request)), status)
      const visit = await visitWithSession(() => parts.callerOf(request), read)
      viewers.set(request, visit?.me)
      if (visit !== undefined)
        return sendPage(request, reply, siteFor(request, visit.me), await visit.page, status)
      // Whoever signed in a while ago reads on like everybody else.
      reply.header('set-cookie', sessionCookies(undefined, request, new URL(parts.url('', request))))
      return sendPage(request, reply, siteFor(request), await read(parts.anonymous), status)
    }

    app.setErrorHandler((error, request, reply) => {
      const refusal = refusalOf(error, request, parts.logger)
      const status = httpStatusOf(refusal)
      const page = <ProblemPage error={refusal} status={status} asked={request.url} />
      return sendPage(request, reply, siteFor(request, viewers.get(request)), page, status)
    })
    accountRoutes(app, { gateway: parts, path, show })
    loginRoutes(app, { gateway: parts, path, show })

    app.get('/', (request, reply) =>
      show(request, reply, async ({ client }) => <StartPage {...(await readStart(client))} />),
    )
    app.get<Asked>('/search', (request, reply) => {
      const { q: query = '', cursor } = request.query
      return show(request, reply, async ({ client }) => (
        <SearchPage {...(await readSearch(client, query, cursor))} />
      ))
    })
    app.get('/cluster', (request, reply) =>
      show(request, reply, async ({ client }) => {
        const status = await client.clusterStatus()
        // Anonymous callers in a private registry learn nothing about the nodes.
        if (status.nodes.length === 0) throw tokenMissing()
        return <ClusterPage status={status} />
      }),
    )

    app.get<Asked>('/namespaces/:namespace', (request, reply) => {
      const { cursor } = request.query
      return show(request, reply, async (caller) => (
        <NamespacePage {...(await readNamespace(caller, request.params.namespace, cursor))} />
      ))
    })

    const readmeOf = async (
      { client }: GatewayCaller,
      { shown, demand }: PackageData,
    ): Promise<string | undefined> => {
      const { id, readmeSha256, repository } = shown.version.metadata
      if (readmeSha256 === undefined) return undefined
      const key = hash('sha256', `${readmeSha256} ${repository}`) as Digest
      const kept = readmes.find(key)
      if (kept !== undefined) return kept
      const { readme } = await client.get(id, { ...demand, readme: true })
      return readme && readmes.make(key, { text: Buffer.from(readme).toString(), repository })
    }
    const partOf = async (
      caller: GatewayCaller,
      data: PackageData,
      part: string | undefined,
      cursor?: string,
    ) => {
      switch (part as PackagePart | undefined) {
        case 'versions':
          return <VersionsPage data={data} />
        case 'dependencies':
          return <DependenciesPage data={data} around={await readDependencies(caller, data)} />
        case 'dependents':
          return <DependentsPage data={data} found={await readDependents(caller, data, cursor)} />
        case 'trust':
          return <TrustPage data={data} trust={await readTrust(caller, data)} />
        default:
          return <PackagePage data={data} readme={await readmeOf(caller, data)} />
      }
    }
    const showPackage = (request: FastifyRequest<Asked>, reply: FastifyReply) =>
      show(request, reply, async (caller) => {
        const { part, version, ...ref } = request.params
        if (part !== undefined && !(PACKAGE_PARTS as readonly string[]).includes(part))
          throw notFound(`a package has no page ${JSON.stringify(part)}`, 'follow a link on its first page')
        const isPart = (PACKAGE_PARTS as readonly string[]).includes(version ?? '')
        const query = versionIn({ ...ref, version: isPart ? LATEST : (version ?? LATEST) })
        const ask = () => query.version && caller.client.get(query)
        const data = await readPackage(caller, query).catch((error) => throwTakedownOr(error, ask))
        const { cursor } = request.query
        return partOf(caller, data, isPart ? version : part, cursor)
      })
    app.get<{ Params: { readonly name: string } }>('/packages/:name', (request, reply) =>
      reply.redirect(path(packagePage(parsePackageRef(request.params.name)), request), 301),
    )
    app.get<Asked>('/packages/:namespace/:name', showPackage)
    app.get<Asked>('/packages/:namespace/:name/:version', showPackage)
    app.get<Asked>('/packages/:namespace/:name/:version/:part', showPackage)

    // Programs get the answer that fits them.
    app.get('/*', EXPLAINS, async (request, reply) => {
      if (request.headers.accept?.includes('text/html') !== true) return reply.callNotFound()
      throw notFound(`there is no page ${request.url.split('?')[0]}`, 'search for what you need')
    })

    app.get<{ Params: { readonly file: string } }>('/assets/:file', (request, reply) => {
      const found = assets.find(request.params.file)
      if (found === undefined) return reply.callNotFound()
      reply.type(found.type).header('cache-control', `public, max-age=${YEAR_SECONDS}, immutable`)
      if (found.gzipped === undefined || !acceptsGzip(request.headers['accept-encoding']))
        return reply.send(found.bytes)
      return reply.header('content-encoding', 'gzip').header('vary', 'accept-encoding').send(found.gzipped)
    })
  }
}

/** Reads a page for somebody who signed in. Returns undefined if the session has ended: its token was revoked or has expired. */
async function visitWithSession(
  enter: () => GatewayCaller,
  read: (caller: GatewayCaller) => Promise<VNode>,
): Promise<{ readonly page: Promise<VNode>; readonly me?: WhoAmI } | undefined> {
  let page: Promise<VNode> | undefined
  try {
    const caller = enter()
    page = read(caller)
    // If both fail, the session is the reason.
    page.catch(() => {})
    return { page, me: await caller.client.access.whoAmI() }
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    if (error.reason === 'KEY_REVOKED' || error.reason === 'CALLER_UNKNOWN') return undefined
    // A registry in trouble may still answer reads.
    if (page !== undefined) return { page }
    throw error
  }
}
