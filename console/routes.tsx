import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import type { VNode } from 'preact'
import type { WhoAmI } from '../src/client/calls/access-answers.js'
import { type GatewayCaller, tokenMissing } from '../src/gateway/callers.js'
import { acceptsGzip } from '../src/gateway/document.js'
import { EXPLAINS } from '../src/gateway/edge/route-rule.js'
import type { GatewayParts } from '../src/gateway/gateway.js'
import { httpStatusOf, notFound } from '../src/gateway/gateway-error.js'
import { refusalOf } from '../src/gateway/refusal.js'
import { sessionCookies, sessionIn } from '../src/gateway/session-cookie.js'
import { MarketplaceError } from '../src/model/error.js'
import { Assets } from './assets.js'
import { VersionFiles } from './files/version-files.js'
import { sendPage } from './page-answer.js'
import { PageJobs } from './page-jobs.js'
import { ClusterPage } from './pages/cluster.js'
import { ifThere } from './pages/package-data.js'
import { ProblemPage } from './pages/problem.js'
import { searchResults } from './pages/search.js'
import { readSetup, SetupPage } from './pages/setup.js'
import { readStart, StartPage } from './pages/start.js'
import { Readmes } from './readmes.js'
import { type Rights, rightsOf } from './rights.js'
import { accountRoutes } from './routes/account-routes.js'
import { adminRoutes } from './routes/admin-routes.js'
import { affectedRoutes } from './routes/affected-routes.js'
import { auditRoutes } from './routes/audit-routes.js'
import { fileRoutes } from './routes/file-routes.js'
import { imageRoutes } from './routes/image-routes.js'
import { loginRoutes } from './routes/login-routes.js'
import { manualRoutes } from './routes/manual-routes.js'
import { meantPage } from './routes/meant-page.js'
import { packageRoutes } from './routes/package-routes.js'
import type { Asked } from './routes/page-parts.js'
import { settingsRoutes } from './routes/settings-routes.js'
import { upstreamRoutes } from './routes/upstream-routes.js'
import { webhookRoutes } from './routes/webhook-routes.js'
import type { Site } from './site.js'

const YEAR_SECONDS = 31_536_000

const ROUTES = [
  manualRoutes,
  // Packages
  packageRoutes,
  fileRoutes,
  imageRoutes,
  affectedRoutes,
  // Upstreams
  upstreamRoutes,
  // Accounts
  accountRoutes,
  loginRoutes,
  // Owners
  settingsRoutes,
  webhookRoutes,
  // Admins
  adminRoutes,
  auditRoutes,
]

/**
 * The pages of a registry for people. They are complete without scripts; a script only makes some of them quicker.
 * @param folder what `console/build.mjs` made
 */
export function consolePages(folder: string): (parts: GatewayParts) => FastifyPluginAsync {
  const assets = new Assets(folder)
  return (parts) => async (app) => {
    const path = (below: string, request: FastifyRequest) =>
      `${new URL(parts.url('', request)).pathname.replace(/\/$/, '')}${below}`
    const siteFor = (request: FastifyRequest, me?: WhoAmI, links?: Rights['links']): Site => ({
      url: parts.url('', request),
      path: (below) => path(below, request),
      asset: (file) => path(`/assets/${assets.name(file)}`, request),
      nowMs: parts.clock.wallMs(),
      clusterId: me?.clusterId,
      viewer: me?.account,
      viewerUntilMs: me?.accountUntilMs,
      rights: rightsOf(me?.roles ?? [], parts.clock.wallMs(), links),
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
        return sendPage(request, reply, siteFor(request, visit.me, visit.links), await visit.page, status)
      // Whoever signed in a while ago reads on like everybody else.
      reply.header('set-cookie', sessionCookies(undefined, request, new URL(parts.url('', request))))
      return sendPage(request, reply, siteFor(request), await read(parts.anonymous), status)
    }

    /** Also for a request that failed before its page was read. */
    const viewerOf = async (request: FastifyRequest) => {
      if (viewers.has(request) || sessionIn(request) === undefined) return viewers.get(request)
      return ifThere((async () => parts.callerOf(request).client.access.whoAmI())())
    }
    app.setErrorHandler(async (error, request, reply) => {
      const refusal = refusalOf(error, request, parts.logger)
      const status = httpStatusOf(refusal)
      const page = <ProblemPage error={refusal} status={status} asked={request.url} />
      // A client over its rate limit must not cause more calls.
      const me = status === 429 ? undefined : await viewerOf(request)
      if (request.method !== 'POST' && (status === 400 || status === 404)) {
        const hasEnded = sessionIn(request) !== undefined && me === undefined
        const find = async () => meantPage(hasEnded ? parts.anonymous : parts.callerOf(request), request.url)
        const meant = await ifThere(find())
        if (meant) return reply.header('cache-control', 'no-store').redirect(path(meant, request))
      }
      return sendPage(request, reply, siteFor(request, me), page, status)
    })
    const jobs = new PageJobs(parts, folder)
    const files = new VersionFiles(jobs)
    parts.purge.add(() => files.clear())
    const readmes = new Readmes(jobs)
    parts.purge.add(() => readmes.clear())
    for (const routes of ROUTES) routes(app, { gateway: parts, folder, files, readmes, path, show })

    app.get('/', (request, reply) =>
      show(request, reply, async ({ client }) => <StartPage {...(await readStart(client))} />),
    )
    app.get<Asked>('/search', (request, reply) => {
      const { q: query = '', cursor } = request.query
      return show(request, reply, ({ client }) => searchResults(client, query, cursor))
    })
    app.get<Asked>('/setup', (request, reply) => {
      const { format, token } = request.query
      return show(request, reply, async ({ client }) => (
        <SetupPage {...(await readSetup(client, format, token !== undefined))} />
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
): Promise<
  { readonly page: Promise<VNode>; readonly me?: WhoAmI; readonly links?: Rights['links'] } | undefined
> {
  let page: Promise<VNode> | undefined
  try {
    const caller = enter()
    page = read(caller)
    // If both fail, the session is the reason.
    page.catch(() => {})
    const me = await caller.client.access.whoAmI()
    // Links change what a page offers only to those who publish in a namespace.
    if (!me.roles.some(({ role, scope }) => role !== 'reader' && scope.endsWith('/'))) return { page, me }
    const settings = await ifThere(caller.client.people.links({ consistency: 'stale' }))
    return { page, me, links: settings?.links ?? [] }
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    if (error.reason === 'KEY_REVOKED' || error.reason === 'CALLER_UNKNOWN') return undefined
    // A registry in trouble may still answer reads.
    if (page !== undefined) return { page }
    throw error
  }
}
