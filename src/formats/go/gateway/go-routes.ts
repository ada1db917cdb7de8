import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import { FILE_READERS } from '../../../archive/file-formats.js'
import { findOnEitherSide } from '../../../gateway/cache/upstream-cache.js'
import { sendDocument } from '../../../gateway/document.js'
import type { BodyRule } from '../../../gateway/edge/route-rule.js'
import { PACKAGE_READ, PUBLISH } from '../../../gateway/edge/row-parts.js'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import type { FormatRoutes } from '../../../gateway/files/format-routes.js'
import { ManifestCache } from '../../../gateway/files/only-file.js'
import { refuseOtherMeanings } from '../../../gateway/files/put-headers.js'
import { receiveFile } from '../../../gateway/files/receive-file.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, httpStatusOf, notFound } from '../../../gateway/gateway-error.js'
import { sendArchive } from '../../../gateway/package-file.js'
import { allowTimeForBuild } from '../../../gateway/pending-archive.js'
import { checkPublishRight } from '../../../gateway/publish-right.js'
import { refusalOf, setStatus } from '../../../gateway/refusal.js'
import { parsePackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import type { Logger } from '../../../runtime/logger.js'
import { MODULE_LIMITS } from '../archive/module-files.js'
import { checkModuleId } from '../archive/module-zip.js'
import { CHECKSUM_DATABASE } from '../model/checksum-database.js'
import { GO, LATEST, splitFile } from '../model/go-format.js'
import { modulePathProblem, unescaped } from '../model/module-path.js'
import { findChecksumFile } from './checksum-files.js'
import { HostedModule } from './hosted-module.js'
import { type Content, type Module, TEXT } from './module.js'
import { UpstreamModule } from './upstream-module.js'

const ZIP_BODY: BodyRule = {
  ...PUBLISH,
  bytesMax: MODULE_LIMITS.bytesMax,
  tooLarge: { what: 'module', help: 'Go downloads none that is larger: split it' },
}

const CHECKSUMS = `sumdb/${CHECKSUM_DATABASE}/`
const TYPES = { info: 'application/json', mod: TEXT, zip: 'application/zip' } as const
const LAYOUT =
  'a file has a path like example.com/acme/web/@v/v1.2.0.zip, with ! and the small letter for a capital'

/** A module proxy: https://go.dev/ref/mod#goproxy-protocol. Go itself uploads nothing. */
export const GO_ROUTES: FormatRoutes = {
  rows: {
    'GET /*': PACKAGE_READ,
    'PUT /*': { role: 'publisher', body: ZIP_BODY },
  },
  plugin: goRoutes,
}

interface Path {
  readonly Params: { readonly '*': string }
}

function goRoutes(parts: GatewayParts): FastifyPluginAsync {
  const goMods = new ManifestCache(parts)
  return async (app) => {
    app.setErrorHandler((error, request, reply) => refuse(error, request, reply, parts.logger))
    app.setNotFoundHandler(async ({ method }) => {
      throw notFound(
        `there is no ${method} here`,
        'Go reads modules from here. `ggen-market publish` adds one',
      )
    })
    app.get<Path>('/*', (request, reply) => download(parts, goMods, request.params['*'], reply))
    app.put<Path & { Body: StreamedBody }>('/*', async (request, reply) => {
      const isCreated = await upload(parts, request.params['*'], request)
      return reply.code(isCreated ? 201 : 200).send()
    })
  }
}

/** Splits `MODULE/@v/FILE` and `MODULE/@latest`. @returns undefined for other paths */
function splitPath(text: string): { readonly module: string; readonly file: string } | undefined {
  const [, module, file = `${LATEST}.info`] =
    /^([^@]+)\/@(?:latest|v\/([^/]+))$/.exec(unescaped(text) ?? '') ?? []
  return module === undefined ? undefined : { module, file }
}

async function download(
  parts: GatewayParts,
  goMods: ManifestCache,
  text: string,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const caller = parts.callerOf(reply.request)
  const send = (content: Content, type: string) => {
    const modifiedAtMs = content.publishedAtMs
    if (!('bytes' in content)) return sendArchive(parts, caller, content, reply, { type, modifiedAtMs })
    if (modifiedAtMs !== undefined) reply.header('last-modified', new Date(modifiedAtMs).toUTCString())
    return reply.type(type).header('cache-control', 'no-cache').send(content.bytes)
  }
  if (text.startsWith(CHECKSUMS))
    return send(
      await findChecksumFile(parts, caller, text.slice(CHECKSUMS.length)),
      'application/octet-stream',
    )

  const { module, file = '' } = splitPath(text) ?? {}
  if (module === undefined || modulePathProblem(module) !== undefined)
    throw notFound(`there is no file ${quoted(text)}`, LAYOUT)
  const ref = parsePackageRef(GO.qualifiedName(module))
  const find = <T>(ask: (module: Module) => Promise<T>) =>
    findOnEitherSide(parts, caller, ref, {
      own: () => ask(new HostedModule(parts, goMods, ref, caller)),
      upstream() {
        allowTimeForBuild(reply.request)
        return ask(new UpstreamModule(parts, module, caller))
      },
    })
  if (file === 'list') return sendDocument(reply.request, reply, await find((each) => each.list()))
  const { version, kind } = splitFile(file) ?? {}
  if (version !== undefined && (kind === 'info' || kind === 'mod' || kind === 'zip')) {
    const content = await find((each) => each.file(version, kind))
    // A cache behind this one can check the zip by it.
    if ('sha256' in content) reply.header('x-checksum-sha256', content.sha256)
    return send(content, TYPES[kind])
  }
  if (!file.endsWith('.info')) throw notFound(`${module} has no file ${quoted(file)}`, LAYOUT)
  return send(await find((each) => each.resolve(file.slice(0, -'.info'.length))), TYPES.info)
}

/** @returns false if the same zip was there */
async function upload(
  parts: GatewayParts,
  text: string,
  request: FastifyRequest<{ Body: StreamedBody }>,
): Promise<boolean> {
  const { body } = request
  refuseOtherMeanings(request)
  const { module, file: name = '' } = splitPath(text) ?? {}
  const { version, kind } = splitFile(name) ?? {}
  if (module === undefined || version === undefined || kind !== 'zip')
    throw badRequest(`${quoted(text)} is not the path of the zip of a module`, LAYOUT, 'path')
  checkModuleId(module, version)
  const id = { ...parsePackageRef(GO.qualifiedName(module)), version }
  const caller = parts.callerOf(request)
  await checkPublishRight(caller, id)
  await using file = await receiveFile(parts, request, { content: body.chunks, body })
  const { metadata, readme, identity } = await parts.readContent(
    caller,
    FILE_READERS.inspectModule,
    name,
    file,
    id,
  )
  return (await file.addTo({ metadata, readme }, { name, identity })).created
}

/** Go prints the body of a refusal only if it is plain text. */
function refuse(error: unknown, request: FastifyRequest, reply: FastifyReply, logger: Logger): FastifyReply {
  const known = refusalOf(error, request, logger)
  const { message, reason, details } = known
  // After 404 or 410, Go would fetch the version from the next entry of GOPROXY.
  const isBarred = details.takenDownAt !== undefined || reason === 'VERSION_DISTRUSTED'
  const status = isBarred ? 403 : httpStatusOf(known)
  setStatus(reply, status, known)
  if (status === 401) reply.header('www-authenticate', 'Basic realm="ggen-market"')
  const lacksLogin = status === 401 && request.headers.authorization === undefined && request.method !== 'PUT'
  const help = lacksLogin
    ? 'run `ggen-market setup go`. Go sends a token only to an address with https'
    : known.help
  return reply.type(TEXT).send(help === '' ? `${message}\n` : `${message}: ${help}\n`)
}
