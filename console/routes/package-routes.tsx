import { hash } from 'node:crypto'
import { join } from 'node:path'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { VNode } from 'preact'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { notFound, throwTakedownOr } from '../../src/gateway/gateway-error.js'
import { LATEST, versionIn } from '../../src/gateway/rest/package-path.js'
import type { Digest } from '../../src/model/content-hash.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import { DependenciesPage, readDependencies } from '../pages/dependencies.js'
import { DependentsPage, readDependents } from '../pages/dependents.js'
import { NamespacePage, readNamespace } from '../pages/namespace.js'
import { PackagePage } from '../pages/package.js'
import { type PackageData, readPackage } from '../pages/package-data.js'
import { readFacts } from '../pages/package-facts.js'
import { PackagesPage, readPackages } from '../pages/packages.js'
import { readTrust, TrustPage } from '../pages/trust.js'
import { readVersions, VersionsPage } from '../pages/versions.js'
import { Readmes } from '../readmes.js'
import { PACKAGE_PARTS, type PackagePart, packagePage, plainPackagePath } from '../site.js'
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
export function packageRoutes(app: FastifyInstance, { gateway, folder, path, show }: PageParts): void {
  const readmes = new Readmes(join(folder, 'readme-worker.mjs'))
  gateway.purge.add(() => readmes.clear())
  app.addHook('onClose', () => readmes[Symbol.asyncDispose]())

  app.get<Asked>('/packages', (request, reply) =>
    show(request, reply, async (caller) => <PackagesPage {...(await readPackages(caller, request.query))} />),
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
  /** The page of each tab. A part without one has routes of its own. */
  const tabs: { readonly [Part in PackagePart]?: TabPage } = {
    versions: async (caller, data, { cursor }) => (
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
  const firstPage: TabPage = async (caller, data) => {
    const [readme, facts] = await Promise.all([readmeOf(caller, data), readFacts(caller, data)])
    return <PackagePage data={data} readme={readme} facts={facts} />
  }
  const showPackage = (request: FastifyRequest<Asked>, reply: FastifyReply) =>
    show(request, reply, async (caller) => {
      const { part, version, ...ref } = request.params
      const isPart = part === undefined && PACKAGE_PARTS.includes(version as PackagePart)
      const tab = (isPart ? version : part) as PackagePart | undefined
      const page = tab === undefined ? firstPage : PACKAGE_PARTS.includes(tab) && tabs[tab]
      if (!page)
        throw notFound(`a package has no page ${JSON.stringify(tab)}`, 'follow a link on its first page')
      const wanted = isPart ? LATEST : (version ?? LATEST)
      const readOwn = async () => {
        const query = versionIn({ ...ref, version: wanted })
        const ask = () => query.version && caller.client.get(query)
        return readPackage(gateway, caller, query).catch((error) => throwTakedownOr(error, ask))
      }
      const asked = { ...ref, version: wanted, part: tab, cursor: request.query.cursor }
      return readOwn().then(
        (data) => page(caller, data, request.query),
        (absence) => upstreamPageOr(absence, caller, asked, gateway.changes.index),
      )
    })
  // A hook, so that it also serves the pages of a package that other routes have.
  app.addHook('preHandler', async (request, reply) => {
    const plain = plainPackagePath(request.url)
    if (plain !== undefined) return reply.redirect(path(plain, request), 301)
  })
  app.get<{ Params: { readonly name: string } }>('/packages/:name', (request, reply) =>
    reply.redirect(path(packagePage(parsePackageRef(request.params.name)), request), 301),
  )
  app.get<Asked>('/packages/:namespace/:name', showPackage)
  app.get<Asked>('/packages/:namespace/:name/:version', showPackage)
  app.get<Asked>('/packages/:namespace/:name/:version/:part', showPackage)
}
