import type { IncomingHttpHeaders } from 'node:http'
import { Busboy } from '@fastify/busboy'
import { quietly } from '../../model/quietly.js'
import { mediaTypeOf } from '../edge/request-body.js'
import type { StreamedBody } from '../edge/streamed-body.js'
import { badRequest, HttpError } from '../gateway-error.js'
import { GATEWAY_LIMITS } from '../gateway-limits.js'

/** What the upload forms of a format have. */
export interface FormLayout<Field extends string> {
  /** The fields that are read. All others are skipped. */
  readonly fields: readonly Field[]
  /** The name of the field with the file. Absent: any. */
  readonly fileField?: string
  /** The tools that send such forms, for messages. */
  readonly tools: string
}

export type FormFields<Field extends string> = Partial<Record<Field, string>>

/** No valid value of a field is longer, so a longer one is cut. */
const VALUE_BYTES_MAX = 1024
const PART_HEADER_BYTES_MAX = 8 * 1024

/** The form of an upload, read up to its file. */
export interface UploadForm<Field extends string> {
  /** Those after the file are there when `content` has ended. Empty ones are left out. */
  readonly fields: FormFields<Field>
  /** Absent if the form has no file. */
  readonly fileName: string | undefined
  /** The bytes of the file. It ends when the whole form was read. */
  readonly content: AsyncIterable<Uint8Array>
}

/** Reads `multipart/form-data` (RFC 7578) no further than the file is taken. @throws INVALID_ARGUMENT, LIMIT_EXCEEDED, DEADLINE */
export async function readUploadForm<Field extends string>(
  headers: IncomingHttpHeaders,
  body: Pick<StreamedBody, 'chunks' | 'signal'>,
  layout: FormLayout<Field>,
): Promise<UploadForm<Field>> {
  const fields: FormFields<Field> = {}
  const file = fileIn(headers, body, layout, fields)
  const { value } = await file.next()
  return { fields, fileName: value as string | undefined, content: file as AsyncIterable<Uint8Array> }
}

/** Yields the name of the file and then its bytes, and fills in the fields. */
async function* fileIn<Field extends string>(
  headers: IncomingHttpHeaders,
  { chunks, signal }: Pick<StreamedBody, 'chunks' | 'signal'>,
  layout: FormLayout<Field>,
  fields: FormFields<Field>,
): AsyncGenerator<string | Uint8Array, void, undefined> {
  const parser = parserFor(headers, layout.tools)
  const found: (string | Uint8Array)[] = []
  let [hasFile, isFinished, otherBytes, wake] = [false, false, 0, () => {}]
  let failure: unknown
  const fail = (error: unknown) => {
    failure ??= error
    wake()
  }
  const untilDone = async (begin: (done: () => void) => void) => {
    await new Promise<void>((resolve) => {
      wake = resolve
      if (failure === undefined) begin(resolve)
      else resolve()
    })
    if (failure !== undefined) throw failure
  }
  const onMalformed = () => fail(badRequest('the form is malformed or cut short', 'upload the file again'))
  signal.addEventListener('abort', () => fail(signal.reason), { once: true })
  parser.on('error', onMalformed)
  parser.on('finish', () => {
    isFinished = true
  })
  parser.on('partsLimit', () => fail(tooLarge(`${GATEWAY_LIMITS.uploadFormFieldsMax} fields`)))
  parser.on('field', (name, value) => {
    const key = layout.fields.find((each) => each === name)
    if (key === undefined || value === '') return
    if ((fields[key] ?? value) !== value)
      fail(badRequest(`the form has two values for ${key}`, 'send one', key))
    fields[key] = value
  })
  parser.on('file', (field, stream, name) => {
    stream.on('error', onMalformed)
    // Such as `gpg_signature`.
    if (field !== (layout.fileField ?? field)) return void stream.resume()
    if (hasFile) return fail(badRequest('the form has two files', 'send a request for each', field))
    hasFile = true
    found.push(name ?? '')
    stream.on('data', (chunk: Buffer) => {
      otherBytes -= chunk.length
      found.push(chunk)
    })
  })
  for await (const chunk of chunks) {
    otherBytes += chunk.length
    await untilDone((done) => parser.write(chunk, done))
    if (otherBytes > GATEWAY_LIMITS.uploadFormBytesMax)
      throw tooLarge(`${GATEWAY_LIMITS.uploadFormBytesMax / 2 ** 20} MiB beside the file`)
    yield* found.splice(0)
  }
  await untilDone((done) => (isFinished ? done() : parser.once('finish', done).end()))
  yield* found
}

function parserFor(headers: IncomingHttpHeaders, tools: string) {
  const limits = {
    fieldSize: VALUE_BYTES_MAX,
    headerSize: PART_HEADER_BYTES_MAX,
    parts: GATEWAY_LIMITS.uploadFormFieldsMax,
  }
  const config = {
    headers: { 'content-type': headers['content-type'] ?? '' },
    limits,
    // A name with a folder is refused later, and not changed silently.
    preservePath: true,
  }
  const parser = mediaTypeOf(headers) === 'multipart/form-data' && quietly(() => new Busboy(config))
  if (parser) return parser
  throw badRequest(
    'the body is not multipart/form-data with a boundary',
    `upload with ${tools}`,
    'content-type',
  )
}

function tooLarge(limit: string): HttpError {
  return new HttpError(413, {
    reason: 'LIMIT_EXCEEDED',
    message: `the form has more than ${limit}`,
    help: 'shorten the readme and the other metadata',
  })
}
