import { createHash } from 'node:crypto'
import { blake2b } from '@noble/hashes/blake2.js'
import type { FastifyInstance } from 'fastify'
import { FILE_READERS } from '../../../archive/file-formats.js'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import type { ReceivedFile } from '../../../gateway/files/receive-file.js'
import { receiveFile } from '../../../gateway/files/receive-file.js'
import { readUploadForm } from '../../../gateway/files/upload-form.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, notOffered } from '../../../gateway/gateway-error.js'
import { checkPublishRight } from '../../../gateway/publish-right.js'
import { refuseCrossOriginForm } from '../../../gateway/request-guard.js'
import { unlessRefused } from '../../../model/error.js'
import { versionsOf } from '../../../model/name-prefix.js'
import { type PackageId, packageKey, parsePackageRef } from '../../../model/package-id.js'
import { quoted } from '../../../model/quoted.js'
import { parseDistributionName } from '../archive/file-name.js'
import { normalPypiName, PYPI } from '../model/pypi-format.js'

/** Its fields are compared with the file. All other metadata is read from the file alone. */
const FORM = {
  fields: [':action', 'name', 'version', 'filetype', 'sha256_digest', 'blake2_256_digest', 'md5_digest'],
  fileField: 'content',
  tools: 'twine, uv, poetry or pdm',
} as const

type FormFields = Partial<Record<(typeof FORM.fields)[number], string>>

/** The upload API of PyPI: one form for each wheel or source archive. */
export function uploadRoutes(app: FastifyInstance, parts: GatewayParts): void {
  app.post<{ Body: StreamedBody }>('/', { prefixTrailingSlash: 'slash' }, async (request, reply) => {
    // Any page can send such a form, and a browser adds the credentials that it has for this host.
    refuseCrossOriginForm(request)
    const { body } = request
    const caller = parts.callerOf(request)
    const { fields, fileName: name, content } = await readUploadForm(request.headers, body, FORM)
    checkAction(fields)
    if (name === undefined)
      throw badRequest('the form has no file', 'send it as the field content', 'content')
    const id = releaseOf(name, fields.name)
    const checkRight = () => checkPublishRight(caller, id)
    await using file = await receiveFile(parts, request, { checkRight, content, body })
    await checkDigest(fields, name, file)
    const { metadata, readme, identity } = await parts.readContent(
      caller,
      FILE_READERS.inspectDistribution,
      name,
      file,
    )
    checkForm(fields, metadata.id, name)
    const { created, resembles } = await file.addTo({ metadata, readme }, { name, identity })
    const warnings = resembles.map(
      (each) => `the name is easily confused with ${packageKey(each)}, a popular package of another owner\n`,
    )
    return reply
      .type('text/plain')
      .send(`${name} ${created ? 'is published' : 'was there already'}\n${warnings.join('')}`)
  })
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
async function checkDigest(fields: FormFields, name: string, file: ReceivedFile): Promise<void> {
  const field = (['sha256_digest', 'blake2_256_digest', 'md5_digest'] as const).find((each) => each in fields)
  if (field === undefined) return
  let actual: string = file.sha256
  if (field !== 'sha256_digest') {
    const hash = field === 'md5_digest' ? createHash('md5') : blake2b.create({ dkLen: 32 })
    for await (const chunk of file.read(0, file.sizeBytes)) hash.update(chunk)
    actual = Buffer.from(hash.digest()).toString('hex')
  }
  const given = fields[field] as string
  if (given.toLowerCase() !== actual) throw mismatch(field, given, name, actual)
}

function mismatch(field: string, given: string, fileName: string, actual: string) {
  return badRequest(
    `the form has the ${field} ${quoted(given)}, but that of ${fileName} is ${actual}`,
    'build the file again, and upload it unchanged',
    field,
  )
}
