import { finished, Readable } from 'node:stream'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { hasTag } from '../../src/gateway/document.js'
import { badRequest } from '../../src/gateway/gateway-error.js'
import { quoted } from '../../src/model/quoted.js'
import { formatBytes } from '../../src/model/size.js'
import { browseVersion, type VersionParams } from '../files/browsed-version.js'
import { changesPage } from '../files/changes-page.js'
import { filePage, noFile } from '../files/file-pages.js'
import { FILE_LIMITS } from '../files/limits.js'
import { busy, JobFailed } from '../page-jobs.js'
import type { Asked, PageParts } from './page-parts.js'

const VERSION = '/packages/:namespace/:name/:version'

/** Browsers save such a file, or show it in an `img`, which runs nothing. If one shows it all the same, it has no origin and no scripts. */
const RAW_HEADERS = {
  'content-security-policy': "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src data:",
  'content-disposition': 'attachment',
  'cross-origin-resource-policy': 'same-origin',
  // Each use is authorized again.
  'cache-control': 'private, no-cache',
} as const

type AskedFile = Asked & { readonly Params: VersionParams & { readonly '*'?: string } }

/** The files of a version, and the changes between two versions. */
export function fileRoutes(app: FastifyInstance, { gateway, files, show }: PageParts): void {
  const showFile = (request: FastifyRequest<AskedFile>, reply: FastifyReply) =>
    show(request, reply, async (caller) => {
      const path = request.params['*']?.replace(/\/$/, '') ?? ''
      return filePage(files, await browseVersion(gateway, caller, request.params), path, cursorIn(request))
    })
  app.get<AskedFile>(`${VERSION}/files`, showFile)
  app.get<AskedFile>(`${VERSION}/files/*`, showFile)

  app.get<AskedFile>(`${VERSION}/changes`, (request, reply) =>
    show(request, reply, async (caller) => {
      const { query, params } = request
      // In a query, the `+` of build metadata arrives as a blank.
      const browse = (version: string) =>
        browseVersion(gateway, caller, { ...params, version: version.replace(' ', '+') })
      // A form cannot change the path.
      const to = await browse(query.to ?? params.version)
      const versions = to.versions()
      const from = query.from ?? versions[versions.indexOf(to.version) - 1]
      return changesPage(
        files,
        from === undefined ? undefined : await browse(from),
        to,
        query.file,
        cursorIn(request),
      )
    }),
  )

  let sendingBytes = 0
  app.get<AskedFile>(`${VERSION}/raw/*`, async (request, reply) => {
    const path = request.params['*'] ?? ''
    const of = await browseVersion(gateway, gateway.callerOf(request), request.params)
    const { archive } = of
    const file = typeof archive === 'string' ? undefined : (await files.listing(archive)).file(path)
    if (typeof archive === 'string' || file === undefined) throw noFile(of, path)
    if (file.place === undefined)
      throw new JobFailed(`${quoted(path)} has more than ${formatBytes(FILE_LIMITS.fileBytesMax)}`)
    const etag = `"${file.sha256}"`
    const headers = { ...RAW_HEADERS, etag }
    if (hasTag(request.headers['if-none-match'], etag)) return reply.headers(headers).code(304).send()
    const heldBytes = file.sizeBytes > FILE_LIMITS.smallFileBytesMax ? file.sizeBytes : 0
    if (sendingBytes + heldBytes > FILE_LIMITS.sendingBytesMax) throw busy('downloads of files')
    sendingBytes += heldBytes
    finished(reply.raw, () => {
      sendingBytes -= heldBytes
    })
    const bytes = await files.bytes(archive, file)
    reply
      .headers(headers)
      .type(file.picture ?? 'application/octet-stream')
      .header('content-length', bytes.length)
    // The edge ends a stream if its token is revoked meanwhile.
    return reply.send(Readable.from([Buffer.from(bytes.buffer)], { objectMode: false }))
  })
}

function cursorIn({ query: { cursor = '0' } }: FastifyRequest<Asked>): number {
  if (/^\d{1,9}$/.test(cursor)) return Number(cursor)
  throw badRequest(
    `the cursor ${quoted(cursor)} is not a number`,
    'follow the link to the next page',
    'cursor',
  )
}
