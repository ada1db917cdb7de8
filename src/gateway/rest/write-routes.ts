import type { ChangeReceipt, PublishReceipt } from '../../interface/registry.js'
import { fileFormatOf, hasFiles } from '../../model/name-prefix.js'
import { type PackageId, withVersionText } from '../../model/package-id.js'
import { quietly } from '../../model/quietly.js'
import { toTagName } from '../../model/tag-name.js'
import { badRequest } from '../gateway-error.js'
import { ReceivedArchive } from '../publish-archive.js'
import { nameState } from './json-answer.js'
import { refIn, versionPath } from './package-path.js'
import { formatHash, formatId, formatRef, hashShape, idShape, refShape } from './package-shape.js'
import { word } from './parameter.js'
import type { RestCall, Route } from './route.js'
import { flag, list, object, optional, text, type ValueOf } from './schema.js'

const VERSION = '/packages/{namespace}/{name}/{version}'

const receiptShape = object('PublishReceipt', 'What was published.', {
  id: idShape,
  contentHash: optional(hashShape),
  created: flag('False if the same version was there already.'),
  resembles: list('Popular packages of other owners with almost the same name.', refShape),
})

const changeShape = object('ChangeReceipt', 'What was changed.', {
  id: idShape,
  changed: flag('False if nothing had to change.'),
})

/** Changing packages. The gateway signs each change with the key of the token, so all of them can be repeated. */
export const writeRoutes: readonly Route[] = [
  {
    method: 'PUT',
    path: VERSION,
    operation: 'publishVersion',
    summary: 'Publish a version. What it is called and needs comes from the manifest in the archive.',
    query: { tag: word('A tag to set on the version, besides `latest`.') },
    body: {
      description: 'A .tar.gz with one top folder, as `npm pack` makes it.',
      types: ['application/gzip', 'application/octet-stream'],
    },
    answers: {
      200: {
        description: 'The same version was there already.',
        type: 'application/json',
        schema: receiptShape,
      },
      201: { description: 'Published.', type: 'application/json', schema: receiptShape },
    },
    async handle({ path, query, request, reply, parts }: RestCall<{ tag: string | undefined }>) {
      const { tag } = query
      const wanted = { id: idIn(path), tag: tag === undefined ? undefined : toTagName(tag) }
      if (hasFiles(wanted.id))
        throw badRequest(
          `the versions of ${wanted.id.name} have files instead of one archive`,
          `upload each file to ${parts.url(`${fileFormatOf(wanted.id.name)?.basePath}/`, request)} with its own tool`,
          'name',
        )
      await using archive = new ReceivedArchive(request, wanted.id, parts)
      await archive.receive()
      const receipt = await archive.publish(wanted)
      if (receipt.created) reply.header('location', parts.url(`/api/v1${versionPath(receipt.id)}`, request))
      return nameState(reply, receipt)
        .code(receipt.created ? 201 : 200)
        .send(formatReceipt(receipt))
    },
  },

  {
    method: 'PUT',
    path: `${VERSION}/yank`,
    operation: 'yankVersion',
    summary: 'Hide a version from new projects. Those that have it in a lock file still get it.',
    query: {},
    body: {
      description: 'Why, if you want to say it.',
      types: ['application/json'],
      schema: object('Yank', 'A yank.', { reason: optional(text('For those who use the version.')) }),
      isOptional: true,
    },
    answers: { 200: { description: 'Yanked.', type: 'application/json', schema: changeShape } },
    async handle({ caller, path, request, reply }: RestCall<unknown>) {
      const reason = reasonIn(bodyOf(request.body))
      const receipt = await caller.client.yank(idIn(path), reason, caller.requiredSigner)
      return nameState(reply, receipt).send(formatChange(receipt))
    },
  },

  {
    method: 'DELETE',
    path: `${VERSION}/yank`,
    operation: 'unyankVersion',
    summary: 'Offer a yanked version again.',
    query: {},
    answers: { 200: { description: 'Offered again.', type: 'application/json', schema: changeShape } },
    async handle({ caller, path, reply }: RestCall<unknown>) {
      const receipt = await caller.client.unyank(idIn(path), caller.requiredSigner)
      return nameState(reply, receipt).send(formatChange(receipt))
    },
  },
]

/** Changes need a version: `latest` could be another one by then. @throws INVALID_NAME, INVALID_VERSION */
function idIn(path: RestCall<unknown>['path']): PackageId {
  return withVersionText(refIn(path), path.version ?? '')
}

function bodyOf(body: unknown): Buffer {
  return Buffer.isBuffer(body) ? body : Buffer.alloc(0)
}

/** Reads `{"reason": "…"}`. @throws INVALID_ARGUMENT */
function reasonIn(body: Buffer): string | undefined {
  if (body.length === 0) return undefined
  const given: unknown = quietly(() => JSON.parse(body.toString()))
  const isObject = typeof given === 'object' && given !== null && !Array.isArray(given)
  const { reason, ...others } = (isObject ? given : { wrong: given }) as Readonly<Record<string, unknown>>
  if (Object.keys(others).length === 0 && (reason === undefined || typeof reason === 'string')) return reason
  throw badRequest('the body is no reason for a yank', 'send {"reason": "…"}, or no body', 'reason')
}

function formatReceipt(receipt: PublishReceipt): ValueOf<typeof receiptShape> {
  const { id, contentHash, created, resembles } = receipt
  return {
    id: formatId(id),
    contentHash: formatHash(contentHash),
    created,
    resembles: resembles.map(formatRef),
  }
}

function formatChange({ id, changed }: ChangeReceipt): ValueOf<typeof changeShape> {
  return { id: formatId(id), changed }
}
