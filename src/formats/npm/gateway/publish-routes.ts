import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { BODY_READERS, throwBodyError } from '../../../gateway/body-readers.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { checkType } from '../../../gateway/edge/request-body.js'
import { BODIES } from '../../../gateway/edge/route-table.js'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, notOffered } from '../../../gateway/gateway-error.js'
import { ReceivedArchive } from '../../../gateway/publish-archive.js'
import { assertNever } from '../../../model/assert.js'
import { hasReason, MarketplaceError } from '../../../model/error.js'
import { npmNameOf, type PackageId, type PackageRef } from '../../../model/package-id.js'
import { LATEST_TAG, toTagName } from '../../../model/tag-name.js'
import { parseVersion, versionIdentity } from '../../../model/version.js'
import { AttachmentSplitter } from './attachment-splitter.js'
import { parseNpmName } from './npm-name.js'
import { changeOwners } from './owner-list.js'
import { checkDeclared, type PackageWrite } from './package-body.js'
import { checkRevision } from './package-revision.js'

interface PackagePath {
  readonly Params: { readonly name: string; readonly rev?: string }
}

interface TagPath {
  readonly Params: { readonly name: string; readonly tag: string }
}

/** Changing packages: publish, deprecate, unpublish, tags and owners. */
export function publishRoutes(app: FastifyInstance, parts: GatewayParts): void {
  const write = async (request: FastifyRequest<PackagePath>, reply: FastifyReply) => {
    const { name, rev } = request.params
    const notices = await changePackage(parts, request, parseNpmName(name), rev)
    if (notices.length > 0) reply.header('npm-notice', notices.join('; ').replace(/[^ -~]+/g, ' '))
    return reply.code(201).send({ ok: true })
  }
  app.put<PackagePath>('/:name', write)
  app.put<PackagePath>('/:name/-rev/:rev', write)

  app.delete<PackagePath>('/:name/-rev/:rev', async (request) => {
    const { name, rev } = request.params
    await unpublishMissing(parts.callerOf(request), parseNpmName(name), new Map(), rev)
    return { ok: true }
  })
  // npm asks for this after it has taken a version out of the document. The registry removes the bytes by itself.
  app.delete('/:name/-/:file/-rev/:rev', async () => ({ ok: true }))

  const setTag = async (request: FastifyRequest<TagPath>, reply: FastifyReply) => {
    const { params, body } = request
    if (typeof body !== 'string') throw badRequest('the body is not a version in quotes', 'send it as JSON')
    const caller = parts.callerOf(request)
    const id = { ...parseNpmName(params.name), version: parseVersion(body) }
    const change = { action: 'setTag', id, tag: toTagName(params.tag) } as const
    await caller.client.changePackage(change, caller.requiredSigner)
    return reply.code(201).send({ ok: true })
  }
  app.put<TagPath>('/-/package/:name/dist-tags/:tag', setTag)
  app.post<TagPath>('/-/package/:name/dist-tags/:tag', setTag)
  app.delete<TagPath>('/-/package/:name/dist-tags/:tag', async (request) => {
    const tag = toTagName(request.params.tag)
    if (tag === LATEST_TAG)
      throw badRequest('the tag latest cannot be removed', 'set it to another version instead')
    const caller = parts.callerOf(request)
    const ref = parseNpmName(request.params.name)
    await caller.client.changePackage({ action: 'removeTag', ref, tag }, caller.requiredSigner)
    return { ok: true }
  })
}

/**
 * @param rev in the address of the request. Only then may versions go.
 * @returns what npm should print
 */
async function changePackage(
  parts: GatewayParts,
  request: FastifyRequest,
  ref: PackageRef,
  rev: string | undefined,
): Promise<readonly string[]> {
  const caller = parts.callerOf(request)
  checkType(request.headers, 'json')
  const body = request.body as StreamedBody
  const splitter = new AttachmentSplitter((bytes) => body.hold(bytes))
  await using archive = new ReceivedArchive(request, ref, parts)
  await archive.receive(splitter.archiveIn(body.chunks))
  const wanted = await parts
    .readContent(caller, BODY_READERS.readNpmWrite, splitter.rest(), BODIES.npmPackage)
    .catch(throwBodyError)
  switch (wanted.kind) {
    case 'publish':
      return await publish(caller, ref, archive, wanted)
    case 'versions':
      if (rev === undefined) await deprecate(caller, ref, wanted.messages, wanted.rev)
      else await unpublishMissing(caller, ref, wanted.messages, rev)
      return []
    case 'owners':
      await changeOwners(parts, request, ref, wanted.names, rev)
      return []
    case 'stars':
      throw notOffered(
        'this registry keeps no stars',
        '`ggen-market info NAME` shows what it knows about a package',
      )
    default:
      return assertNever(wanted, 'change of a package')
  }
}

/** @returns warnings */
async function publish(
  caller: GatewayCaller,
  ref: PackageRef,
  archive: ReceivedArchive,
  { version, declared, tag, manifest, deprecated }: Extract<PackageWrite, { kind: 'publish' }>,
): Promise<readonly string[]> {
  const warnings = await archive.warningsFor(ref)
  const { id } = await archive.publish({
    manager: 'npm',
    checkDigests: (digests) => checkDeclared(declared, digests),
    npmManifest: manifest,
    id: { ...ref, version },
    tag: tag === undefined ? undefined : toTagName(tag),
  })
  if (deprecated === undefined) return warnings
  try {
    await caller.client.deprecate(id, deprecated, caller.requiredSigner)
    return warnings
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    const spec = `${npmNameOf(ref)}@${version}`
    return [
      ...warnings,
      `${spec} is published, but not deprecated: ${error.message}; run npm deprecate ${spec} MESSAGE`,
    ]
  }
}

type Messages = ReadonlyMap<string, string | undefined>

/**
 * Makes the messages of all versions as they are in the body. npm sends all versions, and changes one or more.
 * @throws PACKAGE_CHANGED if there is something to change, and the client has read an older state
 */
async function deprecate(
  caller: GatewayCaller,
  ref: PackageRef,
  wanted: Messages,
  rev: string | undefined,
): Promise<void> {
  const signer = caller.requiredSigner
  const found = await caller.client.getPackage(ref)
  const changes = found.versions.flatMap(({ version: { metadata, deprecated = '' } }) => {
    const message = wanted.get(versionIdentity(metadata.id.version))
    return message === undefined || message === deprecated ? [] : [{ id: metadata.id, message }]
  })
  if (changes.length > 0 && rev !== undefined) checkRevision(found, rev)
  // An empty message ends a deprecation.
  for (const { id, message } of changes)
    await caller.client.deprecate(id, message === '' ? undefined : message, signer)
}

/**
 * Unpublishes every version that is not in the body. A version that others may need already is yanked instead.
 * @throws PACKAGE_CHANGED if there is something to unpublish, and the client has read an older state. If there is nothing, a client repeats a
 *   request whose answer was lost.
 */
async function unpublishMissing(
  caller: GatewayCaller,
  ref: PackageRef,
  kept: Messages,
  rev: string | undefined,
): Promise<void> {
  const signer = caller.requiredSigner
  const found = await caller.client.getPackage(ref)
  const missing = found.versions.flatMap(({ version: { metadata, yanked }, facts }) =>
    facts.npm === undefined || yanked || kept.has(versionIdentity(metadata.id.version)) ? [] : [metadata.id],
  )
  if (missing.length > 0) checkRevision(found, rev)
  let expectedIndex: number | undefined = found.changedIndex
  for (const id of missing) {
    await unpublish(caller, id, signer, expectedIndex)
    // The first change proves that nobody else was faster. The index moves with each.
    expectedIndex = undefined
  }
}

async function unpublish(
  { client }: GatewayCaller,
  id: PackageId,
  signer: GatewayCaller['requiredSigner'],
  expectedIndex: number | undefined,
): Promise<void> {
  try {
    await client.changePackage({ action: 'unpublish', id, expectedIndex }, signer)
  } catch (error) {
    if (!hasReason(error, 'UNPUBLISH_REFUSED')) throw error
    await client.yank(id, 'unpublished', signer)
  }
}
