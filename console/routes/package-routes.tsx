import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { VNode } from 'preact'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { notFound } from '../../src/gateway/gateway-error.js'
import { LATEST } from '../../src/gateway/rest/package-path.js'
import { ownVersion } from '../files/browsed-version.js'
import { DependenciesPage, readDependencies } from '../pages/dependencies.js'
import { DependentsPage, readDependents } from '../pages/dependents.js'
import { NamespacePage, readNamespace } from '../pages/namespace.js'
import { PackagePage } from '../pages/package.js'
import { type PackageData, readPackageAt } from '../pages/package-data.js'
import { readFacts } from '../pages/package-facts.js'
import { PackagesPage, readPackages } from '../pages/packages.js'
import { readTrust, TrustPage } from '../pages/trust.js'
import { readVersions, VersionsPage } from '../pages/versions.js'
import { PACKAGE_PARTS, type PackagePart, plainPackagePath } from '../site.js'
import { mergedVersionsPage } from '../upstream/merged-versions.js'
import { upstreamPageOr } from '../upstream/upstream-pages.js'
import type { PageParts } from './page-parts.js'

interface Asked {
  readonly Params: {
    readonly namespace: string
    readonly name: string
    readonly version?: string
    readonly part?: string
  }
  readonly Querystring: Readonly<Record<string, string | undefined>>
}

type TabPage = (caller: GatewayCaller, data: PackageData, query: Asked['Querystring']) => Promise<VNode>

/** The pages of packages and namespaces. */
export function packageRoutes(
  app: FastifyInstance,
  { gateway, files, readmes, path, show }: PageParts,
): void {
  app.get<Asked>('/packages', (request, reply) =>
    show(request, reply, async (caller) => <PackagesPage {...(await readPackages(caller, request.query))} />),
  )
  app.get<Asked>('/namespaces/:namespace', (request, reply) => {
    const { cursor } = request.query
    return show(request, reply, async (caller) => (
      <NamespacePage {...(await readNamespace(caller, request.params.namespace, cursor))} />
    ))
  })

  const readmeOf = (caller: GatewayCaller, data: PackageData, request: FastifyRequest) => {
    const { id, readmeSha256: sha256, repository } = data.shown.version.metadata
    if (sha256 === undefined) return undefined
    const { archive, page } = ownVersion(caller, data)
    const read = async () =>
      new TextDecoder().decode((await caller.client.get(id, { ...data.demand, readme: true })).readme)
    if (typeof archive === 'string') return readmes.html(caller, { sha256, repository, read })
    const own = { sha256: archive.sha256, page: path(page, request), list: () => files.listing(archive) }
    return readmes.html(caller, { sha256, repository, read, files: own })
  }
  /** The page of each tab. A part without one has routes of its own. */
  const tabs: { readonly [Part in PackagePart]?: TabPage } = {
    versions: async (caller, data, { cursor }) =>
      (await mergedVersionsPage(caller, data, cursor)) ?? (
        <VersionsPage data={data} page={await readVersions(caller, data, cursor)} />
      ),
    dependencies: async (caller, data) => (
      <DependenciesPage data={data} around={await readDependencies(caller, data)} />
    ),
    dependents: async (caller, data, { cursor }) => (
      <DependentsPage data={data} found={await readDependents(caller, data, cursor)} />
    ),
    trust: async (caller, data) => <TrustPage data={data} trust={await readTrust(caller, data)} />,
  }
  const firstPage =
    (request: FastifyRequest): TabPage =>
    async (caller, data) => {
      const [readme, facts] = await Promise.all([readmeOf(caller, data, request), readFacts(caller, data)])
      return <PackagePage data={data} readme={readme} facts={facts} />
    }
  const showPackage = (request: FastifyRequest<Asked>, reply: FastifyReply) =>
    show(request, reply, async (caller) => {
      const { part, version, ...ref } = request.params
      const isPart = part === undefined && PACKAGE_PARTS.includes(version as PackagePart)
      const tab = (isPart ? version : part) as PackagePart | undefined
      const page = tab === undefined ? firstPage(request) : PACKAGE_PARTS.includes(tab) && tabs[tab]
      if (!page)
        throw notFound(`a package has no page ${JSON.stringify(tab)}`, 'follow a link on its first page')
      const wanted = isPart ? LATEST : (version ?? LATEST)
      const asked = { ...ref, version: wanted, part: tab, cursor: request.query.cursor }
      return readPackageAt(gateway, caller, { ...ref, version: wanted }).then(
        (data) => page(caller, data, request.query),
        (absence) => upstreamPageOr(absence, caller, asked, gateway.changes.index),
      )
    })
  // A hook, so that it also serves the pages of a package that other routes have.
  app.addHook('preHandler', async (request, reply) => {
    const plain = plainPackagePath(request.url)
    if (plain !== undefined) return reply.redirect(path(plain, request), 301)
  })
  // The error handler leads on to the package that is meant.
  app.get('/packages/:name', async () => {
    throw notFound('this address names no package', 'search for what you need')
  })
  app.get<Asked>('/packages/:namespace/:name', showPackage)
  app.get<Asked>('/packages/:namespace/:name/:version', (request, reply) => {
    // These pages are always those of a version.
    const exact = request.url.replace(/^((?:\/[^/?]+){3})(\/(?:files|changes)(?:\?|$))/, `$1/${LATEST}$2`)
    return exact === request.url ? showPackage(request, reply) : reply.redirect(path(exact, request))
  })
  app.get<Asked>('/packages/:namespace/:name/:version/:part', showPackage)
}
