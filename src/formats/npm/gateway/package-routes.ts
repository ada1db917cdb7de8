import { hash } from 'node:crypto'
import type { FastifyInstance } from 'fastify'
import { isUpstreamPackageName } from '../../../access/upstream/upstream-names.js'
import { type Found, PackageAbsent } from '../../../gateway/cache/package-cache.js'
import { findOnEitherSide } from '../../../gateway/cache/upstream-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { type Document, sendDocument } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound, throwTakedownOr } from '../../../gateway/gateway-error.js'
import { type Archive, askForVersion, findArchive, sendArchive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import type { AskedName } from '../../../gateway/public-urls.js'
import type { PackageAnswer } from '../../../interface/registry.js'
import { MarketplaceError, undefinedOn } from '../../../model/error.js'
import { foldName, npmNameOf, type PackageRef } from '../../../model/package-id.js'
import { LATEST_TAG } from '../../../model/tag-name.js'
import type { PackumentPart } from './npm-index.js'
import { NPM_INDEX_READERS, SHORT_TYPE } from './npm-index.js'
import { parseNpmName, versionInTarball } from './npm-name.js'
import { isOwnerCommand, ownerNames } from './owner-list.js'
import { frameTarball } from './tarball-framing.js'
import { UpstreamNpmPackage } from './upstream-package.js'

interface Named {
  readonly Params: { readonly name: string }
}

/** Reading packages of this registry, and of those behind it: documents, single versions, tags and archives. */
export function packageRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.get<Named & { Querystring: { write?: string } }>('/:name', async (request, reply) => {
    const short = (request.headers.accept ?? '').includes(SHORT_TYPE)
    const { name } = request.params
    const caller = parts.callerOf(request)
    const asked = asAsked(parts, request)
    const findOwn = async () => {
      const own = await findOwnDocument(asked, name, caller, short)
      if (short || !isOwnerCommand(request)) return own
      const names = await ownerNames(parts, request, parseNpmName(name))
      return findDocument(asked, parseNpmName(name), caller, short, names)
    }
    const found = await findOnEitherSide(parts, caller, ownRefOf(name), {
      own: findOwn,
      upstream: async () => {
        // A command that changes the package sends the document back, and can change only own versions.
        const isForChange = request.query.write === 'true' || request.headers['npm-command'] === 'owner'
        const own = isForChange && (await findOwn().catch(undefinedOn('PACKAGE_NOT_FOUND')))
        return own || new UpstreamNpmPackage(asked, name, caller).document(short)
      },
    })
    return sendDocument(request, reply, found)
  })

  app.get<{ Params: { name: string; version: string } }>('/:name/:version', async (request, reply) => {
    const { name, version } = request.params
    const caller = parts.callerOf(request)
    const ref = ownRefOf(name)
    const explain = (error: unknown) =>
      throwTakedownOr(error, () => ref && askForVersion(parts, caller, ref, version))
    const { manifest } = await readPackument(asAsked(parts, request), caller, name, version).catch(explain)
    if (manifest === undefined) {
      // A rule may hold it back, and then the refusal names it.
      await findOnEitherSide<unknown>(parts, caller, ref, {
        own: () => findOwnDocument(parts, name, caller, false),
        upstream: () => new UpstreamNpmPackage(parts, name, caller).check(version),
      })
      return explain(notFound(`${name} has no version or tag ${version}`, `\`npm view ${name}\` lists them`))
    }
    return reply.header('cache-control', 'no-cache').send(manifest)
  })

  const framed = { onSend: frameTarball }
  app.get<{ Params: { name: string; file: string } }>('/:name/-/:file', framed, async (request, reply) => {
    const { name } = request.params
    const caller = parts.callerOf(request)
    // Some clients repeat the scope in the name of the file.
    const file = request.params.file.replace(/^@[^/]*\//, '')
    const ref = ownRefOf(name)
    const archive = await findOnEitherSide<Archive | PendingArchive>(parts, caller, ref, {
      own: async () => {
        if (ref === undefined) throw absentHere(name)
        const version = versionInTarball(ref, file)
        if (version === undefined)
          throw notFound(`${npmNameOf(ref)} has no archive ${file}`, 'take the address from its document')
        return findArchive(parts, caller, ref, version)
      },
      upstream: () => new UpstreamNpmPackage(parts, name, caller).archive(file),
    })
    // npm prints it.
    if (archive.notice !== undefined) reply.header('npm-notice', archive.notice.replace(/[^ -~]+/g, ' '))
    return sendArchive(parts, caller, archive, reply)
  })

  app.get<Named>('/-/package/:name/dist-tags', async (request) => {
    return (await readPackument(parts, parts.callerOf(request), request.params.name, LATEST_TAG)).tags
  })
}

async function findOwnDocument(
  parts: GatewayParts,
  name: string,
  caller: GatewayCaller,
  short: boolean,
): Promise<Found<Document>> {
  const ref = ownRefOf(name)
  if (ref !== undefined) return findDocument(parts, ref, caller, short)
  throw absentHere(name)
}

/** Returns the name of a package as this registry writes it; undefined if it can only be the name of a package elsewhere. @throws INVALID_NAME */
function ownRefOf(name: string): PackageRef | undefined {
  try {
    return parseNpmName(name)
  } catch (error) {
    if (error instanceof MarketplaceError && isUpstreamPackageName('npm', name)) return undefined
    throw error
  }
}

function absentHere(name: string): PackageAbsent {
  return new PackageAbsent(notFound(`there is no package ${name}`, 'check the name'))
}

/** Returns the parts with the name that a request has asked for in each link. */
function asAsked(parts: GatewayParts, request: AskedName): GatewayParts {
  return { ...parts, url: (path) => parts.url(path, request) }
}

/** Returns the document of a package, from the cache if nothing has changed. @throws PACKAGE_NOT_FOUND */
async function findDocument(
  parts: GatewayParts,
  ref: PackageRef,
  caller: GatewayCaller,
  short: boolean,
  owners?: readonly string[],
): Promise<Found<Document>> {
  // The cache finds a package by any spelling, but for npm `MD5` and `md5` are two packages.
  const spelling = ref.name === foldName(ref.name) ? '' : ` ${ref.name}`
  const ofOwners = owners === undefined ? '' : ` ${hash('sha256', owners.join())}`
  const registryUrl = parts.url('/npm')
  return parts.packages.findDocument(
    `npm ${short ? 'short' : 'full'}${spelling}${ofOwners} ${registryUrl}`,
    ref,
    caller,
    async (found) => {
      if (found.ref.name !== ref.name)
        throw notFound(
          `there is no package ${npmNameOf(ref)}, but ${npmNameOf(found.ref)}`,
          'check the spelling',
        )
      const readme = short ? undefined : await readmeOf(found, caller)
      const document = await parts.readContent(
        caller,
        NPM_INDEX_READERS.renderNpmIndex,
        npmNameOf(ref),
        { hosted: found, readme, owners },
        { registryUrl, short },
      )
      if (document === undefined)
        throw notFound(
          `${npmNameOf(ref)} has no version that npm can install`,
          'its versions are yanked or taken down, or were published without a package.json',
        )
      return document
    },
  )
}

async function readmeOf(
  { ref, versions, index, historyId }: PackageAnswer,
  { client }: GatewayCaller,
): Promise<string> {
  const latest = versions.findLast(
    ({ version }) => !version.yanked && version.metadata.readmeSha256 !== undefined,
  )
  const sha256 = latest?.version.metadata.readmeSha256
  if (latest === undefined || sha256 === undefined) return ''
  const { version } = latest.version.metadata.id
  const demand = { consistency: 'stale', minIndex: index, historyId } as const
  const { readme } = await client.get({ ...ref, version }, { ...demand, readme: true })
  return readme === undefined ? '' : Buffer.from(readme).toString()
}

/** Reads the document of a package of this registry, or of one behind it. @throws PACKAGE_NOT_FOUND, UPSTREAM_REFUSED, UPSTREAM_FAILED */
async function readPackument(
  parts: GatewayParts,
  caller: GatewayCaller,
  name: string,
  version: string,
): Promise<PackumentPart> {
  const { item } = await findOnEitherSide(parts, caller, ownRefOf(name), {
    own: () => findOwnDocument(parts, name, caller, false),
    upstream: () => new UpstreamNpmPackage(parts, name, caller).document(false),
  })
  return parts.readContent(caller, NPM_INDEX_READERS.findInPackument, item.compressed, version)
}
