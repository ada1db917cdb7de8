import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { gunzipped } from '../../archive/gunzipped.js'
import { inWords } from '../../model/duration.js'
import { quoted } from '../../model/quoted.js'
import type { Clock } from '../../runtime/clock.js'
import { badRequest, HttpError } from '../gateway-error.js'
import { checkJson, parseJson } from './json-body.js'
import type { Reservation } from './memory-budget.js'
import type { BodyRule } from './route-rule.js'

/** About what the object of a chunk occupies. A client can send its body in chunks of one byte. */
export const CHUNK_BYTES = 256
/** About what zlib occupies for one stream. */
const GUNZIP_BYTES = 128 * 1024

const MEDIA_TYPES = { json: 'application/json', form: 'application/x-www-form-urlencoded' } as const

/** What the reading of one body works with. */
export interface BodyContext {
  readonly rule: BodyRule
  readonly memory: Reservation
  readonly clock: Clock
  /** Ends the reading with its reason. */
  readonly signal: AbortSignal
  /** A lower limit for this caller, and why. */
  readonly capped?: { readonly bytesMax: number; readonly refusal: Error } | undefined
  /** Called once the headers give no reason to refuse the body. */
  readonly onAccepted: () => void
}

/** Whether the headers announce a body. One over HTTP/2 need not be announced. */
export function hasBody({ headers, httpVersionMajor }: IncomingMessage): boolean {
  const length = headers['content-length']
  if (length !== undefined) return Number(length) > 0
  return httpVersionMajor > 1 || headers['transfer-encoding'] !== undefined
}

/** Of several types, the first counts: npm 6.4 sends `application/json, application/octet-stream`. */
export function mediaTypeOf(headers: IncomingHttpHeaders): string | undefined {
  return headers['content-type']?.split(/[;,]/, 1)[0]?.trim().toLowerCase()
}

/** Reads and parses a body as its rule says. @throws INVALID_ARGUMENT, LIMIT_EXCEEDED, OVERLOADED, DEADLINE */
export async function readBody(request: IncomingMessage, context: BodyContext): Promise<unknown> {
  const { rule, memory } = context
  const chunks: Buffer[] = []
  for await (const chunk of chunksOf(request, context, (bytes) => memory.expect(bytes))) {
    memory.grow(Math.max(chunk.length, CHUNK_BYTES))
    chunks.push(chunk)
  }
  const bytes = Buffer.concat(chunks.splice(0))
  const type = mediaTypeOf(request.headers)
  if (rule.format === 'bytes') {
    if (type?.endsWith('json')) checkJson(withoutEnvelope(bytes, type), rule)
    return bytes
  }
  // Some clients send an empty body as JSON.
  if (bytes.length > 0) checkType(request.headers, rule.format === 'form' ? 'form' : 'json')
  if (rule.format === 'form') return new URLSearchParams(bytes.toString())
  return bytes.length === 0 ? undefined : parseJson(bytes, rule)
}

/** @throws INVALID_ARGUMENT */
export function checkType(headers: IncomingHttpHeaders, format: keyof typeof MEDIA_TYPES): void {
  const type = mediaTypeOf(headers)
  if (type !== MEDIA_TYPES[format])
    throw unsupported(
      'content-type',
      type === undefined ? 'the body has no type' : `the body is ${quoted(type)}`,
      `send it with the header Content-Type: ${MEDIA_TYPES[format]}`,
    )
}

/** The message of a Connect stream follows its flags and its length. */
function withoutEnvelope(bytes: Buffer, type: string): Buffer {
  return type === 'application/connect+json' ? bytes.subarray(5) : bytes
}

/**
 * Yields a body after decompression, and reads no further than it is taken.
 * @param expect may refuse the body by its announced size
 * @throws INVALID_ARGUMENT, LIMIT_EXCEEDED, OVERLOADED, DEADLINE
 */
export async function* chunksOf(
  request: IncomingMessage,
  context: BodyContext,
  expect?: (bytes: number) => void,
): AsyncGenerator<Buffer, void, undefined> {
  if (!hasBody(request)) return
  const isGzip = isCompressed(request.headers, context.rule)
  const announcedBytes = Number(request.headers['content-length'] ?? 0)
  checkSize(announcedBytes, context, `${announcedBytes}`)
  expect?.(announcedBytes)
  context.signal.throwIfAborted()
  if (isGzip) context.memory.grow(GUNZIP_BYTES)
  context.onAccepted()
  if (!isGzip) return yield* arriving(request, context)
  let sizeBytes = 0
  try {
    for await (const chunk of gunzipped(arriving(request, context))) {
      sizeBytes += chunk.length
      checkSize(sizeBytes, context)
      yield chunk as Buffer
    }
  } catch (error) {
    if (!String((error as NodeJS.ErrnoException).code).startsWith('Z_')) throw error
    throw badRequest('the body is not valid gzip', 'compress it, or send it as it is')
  }
}

/** Yields the bytes as they were sent. Only the time that it waits for the client counts against that. */
async function* arriving(request: IncomingMessage, context: BodyContext): AsyncGenerator<Buffer> {
  const { rule, clock, signal } = context
  const { arrivalMs, stepBytes = Number.POSITIVE_INFINITY } = rule
  let [sizeBytes, stepEndBytes, leftMs, wake] = [0, stepBytes, arrivalMs, () => {}]
  const onChange = () => wake()
  request.on('readable', onChange).on('end', onChange)
  signal.addEventListener('abort', onChange)
  try {
    for (;;) {
      signal.throwIfAborted()
      const chunk: Buffer | null = request.read()
      if (chunk !== null) {
        sizeBytes += chunk.length
        checkSize(sizeBytes, context)
        if (sizeBytes >= stepEndBytes) [stepEndBytes, leftMs] = [sizeBytes + stepBytes, arrivalMs]
        yield chunk
        continue
      }
      if (request.readableEnded) break
      if (leftMs <= 0) throw tooSlow(rule)
      const sinceMs = clock.monotonicMs()
      const late = clock.after(Math.ceil(leftMs), onChange)
      await new Promise<void>((resolve) => {
        wake = resolve
      })
      late.cancel()
      leftMs -= clock.monotonicMs() - sinceMs
    }
    // Over HTTP/2, a body that was cut off ends like a whole one.
    if (request.aborted) throw cutOff()
  } finally {
    request.off('readable', onChange).off('end', onChange)
    signal.removeEventListener('abort', onChange)
  }
}

export function cutOff(): HttpError {
  return badRequest('the connection ended before the body', 'send it again')
}

/** @throws INVALID_ARGUMENT if the route does not take the encoding */
function isCompressed(headers: IncomingHttpHeaders, { takesGzip = false }: BodyRule): boolean {
  const encoding = headers['content-encoding']?.toLowerCase() || 'identity'
  if (encoding === 'identity' || (encoding === 'gzip' && takesGzip)) return encoding === 'gzip'
  throw unsupported(
    'content-encoding',
    `the body is compressed with ${quoted(encoding)}`,
    takesGzip ? 'send it with gzip, or as it is' : 'send it as it is',
  )
}

export function checkSize(
  sizeBytes: number,
  { rule: { bytesMax, tooLarge }, capped }: Pick<BodyContext, 'rule' | 'capped'>,
  size = `at least ${sizeBytes}`,
): void {
  if (capped !== undefined && sizeBytes > capped.bytesMax) throw capped.refusal
  if (sizeBytes <= bytesMax) return
  throw new HttpError(413, {
    reason: 'LIMIT_EXCEEDED',
    message: tooLarge
      ? `the ${tooLarge.what} is too large: a publish may have ${bytesMax / 2 ** 20} MiB`
      : `the body has ${size} bytes, the limit is ${bytesMax}`,
    help: tooLarge?.help ?? 'send less in one request',
    details: { limit: String(bytesMax) },
  })
}

function tooSlow({ arrivalMs, stepBytes }: BodyRule): HttpError {
  const what = stepBytes === undefined ? 'the body' : `the next ${stepBytes} bytes of the body`
  return new HttpError(408, {
    reason: 'DEADLINE',
    message: `${what} did not arrive within ${inWords(arrivalMs)}`,
    help: 'send it again, over a faster connection',
  })
}

function unsupported(field: string, message: string, help: string): HttpError {
  return new HttpError(415, { reason: 'INVALID_ARGUMENT', field, message, help })
}
