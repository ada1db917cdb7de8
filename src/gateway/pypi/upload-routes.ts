import { createHash } from 'node:crypto'
import { blake2b } from '@noble/hashes/blake2.js'
import type { FastifyInstance } from 'fastify'
import { inspectDistribution } from '../../archive/pypi/distribution.js'
import { parseDistributionName } from '../../archive/pypi/file-name.js'
import { fileInMemory, type StoredFile } from '../../archive/stored-file.js'
import { PYPI } from '../../format/pypi.js'
import { contentOf } from '../../interface/whole-content.js'
import type { Digest } from '../../model/content-hash.js'
import { unlessRefused } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { normalPypiName, versionsOf } from '../../model/name-prefix.js'
import { type PackageId, packageKey, parsePackageRef } from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import type { FileHead } from '../../model/release-file.js'
import { ArchiveUpload, holdIfSmall } from '../archive-upload.js'
import type { StreamedBody } from '../edge/streamed-body.js'
import type { GatewayParts } from '../gateway.js'
import { badRequest, notOffered } from '../gateway-error.js'
import { upTo } from '../package-file.js'
import { checkPublishRight } from '../publish-right.js'
import { refuseCrossOriginForm } from '../request-guard.js'
import { type FormFields, readUploadForm } from './upload-form.js'

/** A file that has arrived. */
interface ReceivedFile extends FileHead, StoredFile {
  /** Absent if it is too large for memory. */
  readonly bytes?: Uint8Array
}

/** The upload API of PyPI: one form for each wheel or source archive. */
export function uploadRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.post<{ Body: StreamedBody }>('/', { prefixTrailingSlash: 'slash' }, async (request, reply) => {
    // Any page can send such a form, and a browser adds the credentials that it has for this host.
    refuseCrossOriginForm(request)
    const { body } = request
    const caller = parts.callerOf(request)
    const { client, requiredSigner } = caller
    const { fields, fileName: name, content } = await readUploadForm(request.headers, body)
    checkAction(fields)
    if (name === undefined)
      throw badRequest('the form has no file', 'send it as the field content', 'content')
    const id = releaseOf(name, fields.name)
    const chunks = await holdIfSmall(content, body, LIMITS.inlineFileBytesMax)
    const isSmall = Array.isArray(chunks)
    await checkPublishRight(caller, id)
    await using upload = isSmall ? undefined : new ArchiveUpload(client, parts, LIMITS.largeBlobBytesMax)
    const file = await receive(name, chunks, upload, body.signal)
    await checkDigest(fields, file)
    const { metadata, readme, identity } = await inspectDistribution(name, file)
    checkForm(fields, metadata.id, name)
    const version = { metadata, readme, signers: [requiredSigner] }
    const { created, resembles } = await (upload?.addFile(version, { ...file, identity }) ??
      client.addFile(version, name, contentOf(file.bytes as Uint8Array, file.sha256)))
    const warnings = resembles.map(
      (each) => `the name is easily confused with ${packageKey(each)}, a popular package of another owner\n`,
    )
    return reply
      .type('text/plain')
      .send(`${name} ${created ? 'is published' : 'was there already'}\n${warnings.join('')}`)
  })
}

async function receive(
  name: string,
  chunks: Uint8Array[] | AsyncIterable<Uint8Array>,
  upload: ArchiveUpload | undefined,
  signal: AbortSignal,
): Promise<ReceivedFile> {
  const hash = createHash('sha256')
  if (upload === undefined) {
    const bytes = Buffer.concat((chunks as Uint8Array[]).splice(0))
    return { ...fileInMemory(bytes), name, sha256: hash.update(bytes).digest('hex') as Digest, bytes }
  }
  let sizeBytes = 0
  for await (const chunk of upload.send(chunks as AsyncIterable<Uint8Array>, signal)) {
    hash.update(chunk)
    sizeBytes += chunk.length
  }
  const head = { name, sizeBytes, sha256: hash.digest('hex') as Digest }
  return { ...head, read: (offset, lengthBytes) => upTo(lengthBytes, upload.read(head, offset)) }
}

/** Returns the version that the name of a file states. @throws INVALID_ARGUMENT, INVALID_NAME */
function releaseOf(fileName: string, project: string | undefined): PackageId {
  const found = parseDistributionName(fileName, project)
  if (found !== undefined)
    return { ...parsePackageRef(PYPI.qualifiedName(found.project)), version: found.version }
  throw badRequest(
    `${quoted(fileName)} is not the name of a wheel or a source archive`,
    'upload NAME-VERSION-PYTHON-ABI-PLATFORM.whl or NAME-VERSION.tar.gz, as `uv build` and `python -m build` write them',
    'content',
  )
}

/** @throws UNSUPPORTED */
function checkAction({ ':action': action = 'file_upload' }: FormFields): void {
  if (action !== 'file_upload')
    throw notOffered(
      `the action ${quoted(action)} is not offered`,
      'use file_upload: the first file creates the package, and `ggen-market yank` withdraws a version',
    )
}

/** The inspection compares the name of the file with its metadata, so all three agree. @throws INVALID_ARGUMENT, UNSUPPORTED */
function checkForm(fields: FormFields, id: PackageId, fileName: string): void {
  checkAction(fields)
  const { parse, identity } = versionsOf(id)
  const check = (field: keyof FormFields, actual: string, isSame = (given: string) => given === actual) => {
    const given = fields[field]
    if (given !== undefined && !isSame(given)) throw mismatch(field, given, fileName, actual)
  }
  check('name', PYPI.nativeName(id), (given) => normalPypiName(given) === PYPI.nativeName(id))
  check(
    'version',
    id.version,
    (given) => unlessRefused(() => identity(parse(given))) === identity(id.version),
  )
  check('filetype', fileName.endsWith('.whl') ? 'bdist_wheel' : 'sdist')
}

/** Checks the strongest digest of the form. Only SHA-256 is known without reading the file again. @throws INVALID_ARGUMENT */
async function checkDigest(fields: FormFields, file: ReceivedFile): Promise<void> {
  const field = (['sha256_digest', 'blake2_256_digest', 'md5_digest'] as const).find((each) => each in fields)
  if (field === undefined) return
  let actual: string = file.sha256
  if (field !== 'sha256_digest') {
    const hash = field === 'md5_digest' ? createHash('md5') : blake2b.create({ dkLen: 32 })
    for await (const chunk of file.read(0, file.sizeBytes)) hash.update(chunk)
    actual = Buffer.from(hash.digest()).toString('hex')
  }
  const given = fields[field] as string
  if (given.toLowerCase() !== actual) throw mismatch(field, given, file.name, actual)
}

function mismatch(field: string, given: string, fileName: string, actual: string) {
  return badRequest(
    `the form has the ${field} ${quoted(given)}, but that of ${fileName} is ${actual}`,
    'build the file again, and upload it unchanged',
    field,
  )
}
