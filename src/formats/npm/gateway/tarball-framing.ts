import { Readable } from 'node:stream'
import type { FastifyReply, FastifyRequest } from 'fastify'

/** A tarball up to this size leaves with its headers in one write, and keeps its connection. */
export const FRAMED_BYTES_MAX = 64 * 1024

/**
 * Lets npm survive a gateway that dies in the middle of a tarball. No proxy retries an answer that has begun, and npm gives up if a body is
 * shorter than announced. But it asks again if the hash is wrong. So if a proxy asks for it with `Registry-Framing: close`, the body has no
 * length and ends with its connection (RFC 9112 §6.3).
 */
export async function frameTarball(
  { headers, method, raw }: FastifyRequest,
  reply: FastifyReply,
  payload: unknown,
): Promise<unknown> {
  // npm sends the hash that it will check. Other clients might take a part for the whole.
  const isWanted = headers['registry-framing'] === 'close' && headers['pacote-integrity'] !== undefined
  const isWhole = method === 'GET' && reply.statusCode === 200
  const isLarge = Number(reply.getHeader('content-length')) > FRAMED_BYTES_MAX
  if (!isWanted || !isWhole || !isLarge || raw.httpVersionMajor > 1) return payload
  reply.raw.useChunkedEncodingByDefault = false
  reply.removeHeader('content-length').header('connection', 'close')
  // So might a shared cache.
  reply.header('cache-control', String(reply.getHeader('cache-control')).replace(/^public\b/, 'private'))
  // Fastify would count the bytes of a buffer.
  return Buffer.isBuffer(payload) ? Readable.from([payload], { objectMode: false }) : payload
}
