import { hash } from 'node:crypto'
import { promisify } from 'node:util'
import { gunzip, gunzipSync, gzip, gzipSync } from 'node:zlib'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { unshared } from '../model/codec.js'
import { countExpanded } from '../runtime/content/expansion.js'
import type { Found } from './cache/package-cache.js'

/** Up to this size, zlib is done sooner than another thread has taken the work and given it back. */
const AT_ONCE = { textBytesMax: 16 * 1024, compressedBytesMax: 4 * 1024 } as const

/** Compressing a byte costs less than parsing one. */
const RENDERED_PER_READ_BYTE = 8

async function compress(text: string): Promise<Uint8Array> {
  const compressed = text.length <= AT_ONCE.textBytesMax ? gzipSync(text) : await promisify(gzip)(text)
  return unshared(compressed)
}

async function decompress(bytes: Uint8Array): Promise<Buffer> {
  return bytes.length <= AT_ONCE.compressedBytesMax ? gunzipSync(bytes) : promisify(gunzip)(bytes)
}

/** A text about a package as clients get it. Kept compressed. */
export interface Document {
  readonly type: string
  /** Equal on every node, because it depends on the text only. */
  readonly etag: string
  readonly compressed: Uint8Array
  readonly sizeBytes: number
}

export async function makeDocument(type: string, text: string): Promise<Document> {
  return documentWith(type, text, await compress(text))
}

/** As {@link makeDocument}, for a reader of content. If the text is large, that runs in a worker anyway. */
export function renderedDocument(type: string, text: string): Document {
  countExpanded(Math.ceil(text.length / RENDERED_PER_READ_BYTE))
  return documentWith(type, text, unshared(gzipSync(text)))
}

function documentWith(type: string, text: string, compressed: Uint8Array): Document {
  const etag = `"${hash('sha256', text, 'base64url').slice(0, 27)}"`
  return { type, etag, compressed, sizeBytes: compressed.length }
}

/** Answers with a document, or with 304 if the client has it already. Clients ask each time, since a new version counts at once. */
export async function sendDocument(
  request: FastifyRequest,
  reply: FastifyReply,
  { item: { type, etag, compressed }, stale, incomplete }: Found<Document>,
): Promise<FastifyReply> {
  // RFC 9111: the registry has no majority, so this may be old.
  if (stale) reply.header('warning', '110 - "Response is Stale"')
  reply.header('etag', etag).header('cache-control', 'no-cache').header('vary', 'accept, accept-encoding')
  if (incomplete !== undefined) {
    // npm prints a notice only if the answer stays out of its cache.
    const notice = `only the cached versions at ${request.url} are listed, and newer ones may exist: ${incomplete}`
    reply.header('cache-control', 'no-store').header('npm-notice', notice.replace(/[^ -~]+/g, ' '))
  }
  if (hasTag(request.headers['if-none-match'], etag)) return reply.code(304).send()
  reply.type(type)
  if (acceptsGzip(request.headers['accept-encoding']))
    return reply.header('content-encoding', 'gzip').send(compressed)
  return reply.send(await decompress(compressed))
}

/**
 * Whether the header `If-None-Match` has this tag, or any tag will do. Compares weakly: proxies that compress mark tags with `W/`.
 * @param etag in quotes, without `W/`
 */
export function hasTag(header: string | undefined, etag: string): boolean {
  return (header ?? '').split(',').some((each) => ['*', etag].includes(each.trim().replace(/^W\//, '')))
}

export function acceptsGzip(header: string | string[] | undefined): boolean {
  return /(^|,)\s*(gzip|\*)\s*(;\s*q=(?!0(\.0*)?\s*(,|$))[0-9.]+\s*)?(,|$)/i.test(String(header ?? ''))
}

/** Returns the text of a document. */
export async function textOf({ compressed }: Pick<Document, 'compressed'>): Promise<string> {
  return (await decompress(compressed)).toString()
}
