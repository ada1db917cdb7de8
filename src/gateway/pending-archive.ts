import { Readable } from 'node:stream'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { MarketplaceError } from '../model/error.js'
import { startingWith } from '../runtime/streams.js'
import type { Archive } from './package-file.js'

/** A file of an upstream that a node is still fetching. */
export interface PendingArchive {
  /** Undefined if the upstream does not say. */
  readonly sizeBytes: number | undefined
  readonly notice?: undefined
  readonly publishedAtMs?: number | undefined
  /** Streams it from its start. It throws before the last bytes if the file is wrong or refused. */
  download(): AsyncGenerator<Uint8Array, void, undefined>
  /** Waits until the node has all of it. */
  whole(): Promise<Archive>
}

/** A little more than a node waits for a file that its upstream builds on demand. */
const BUILD_SILENCE_MS = 200_000

/** Keeps the connection of a request open for that long. */
export function allowTimeForBuild({ raw }: FastifyRequest): void {
  raw.socket.setTimeout?.(BUILD_SILENCE_MS)
}

export function isPendingArchive(archive: Archive | PendingArchive): archive is PendingArchive {
  return 'download' in archive
}

/** Whether the client could tell an answer that was cut from a whole one. Without a length, that needs chunks. */
export function canSendPending({ sizeBytes }: PendingArchive, { request }: FastifyReply): boolean {
  // The manual's nginx sends tarballs without chunks.
  const isUnframed = request.headers['registry-framing'] === 'close' && /\.tgz(\?|$)/.test(request.url)
  return sizeBytes !== undefined || (request.raw.httpVersion !== '1.0' && !isUnframed)
}

/**
 * Answers with a file while it arrives. It ignores `Range` (RFC 9110 §14.2), and has no entity tag: nobody has verified the bytes yet. If the
 * file turns out wrong or refused, the connection ends before its last bytes.
 */
export async function sendPending(
  archive: PendingArchive,
  reply: FastifyReply,
  type: string,
): Promise<FastifyReply> {
  const chunks = reply.request.method === 'HEAD' ? undefined : endingLast(archive)
  // The first chunk comes before the answer begins, so that an error still has its own status.
  const first = await chunks?.next()
  reply.type(type).header('cache-control', 'no-cache')
  // nginx would collect the few bytes that keep a waiting client from timing out.
  reply.header('x-accel-buffering', 'no')
  if (archive.sizeBytes !== undefined) reply.header('content-length', archive.sizeBytes)
  if (chunks === undefined || first?.value === undefined) return reply.send(Readable.from([]))
  return reply.send(Readable.from(startingWith([first.value], chunks), { objectMode: false }))
}

/**
 * Holds back the chunk that reaches the announced length until the download has ended well. A node may have to fetch the file a second time,
 * and find a longer one.
 */
async function* endingLast({
  download,
  sizeBytes = Number.POSITIVE_INFINITY,
}: PendingArchive): ReturnType<PendingArchive['download']> {
  let bytes = 0
  let last: Uint8Array | undefined
  for await (const chunk of download()) {
    bytes += chunk.length
    if (bytes > sizeBytes) throw otherSize(sizeBytes)
    if (bytes < sizeBytes) yield chunk
    else last ??= chunk
  }
  if (last !== undefined) yield last
  else if (Number.isFinite(sizeBytes)) throw otherSize(sizeBytes)
}

function otherSize(sizeBytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'UPSTREAM_FAILED',
    message: `the upstream announced a file of ${sizeBytes} bytes, and it has another size`,
    help: 'try again',
  })
}
