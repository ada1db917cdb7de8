import { hash } from 'node:crypto'
import { join } from 'node:path'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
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
import { readTrust, TrustPage } from '../pages/trust.js'
import { VersionsPage } from '../pages/versions.js'
import { Readmes } from '../readmes.js'
import { PACKAGE_PARTS, type PackagePart, packagePage } from '../site.js'
import type { PageParts } from './page-parts.js'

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

/** The pages of packages and namespaces. */
export function packageRoutes(app: FastifyInstance, { gateway, folder, path, show }: PageParts): void {
  const readmes = new Readmes(join(folder, 'readme-worker.mjs'))
  gateway.purge.add(() => readmes.clear())
  app.addHook('onClose', () => readmes[Symbol.asyncDispose]())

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
}
