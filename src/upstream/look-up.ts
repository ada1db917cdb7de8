// What adapters that make their own documents have in common.
import { gzipSync } from 'node:zlib'
import type { DocumentRequests, UpstreamAdapter } from './upstream-adapter.js'
import { type ReachedUpstream, readBody, type UpstreamResponse } from './upstream-client.js'
import { unexpectedStatus } from './upstream-failure.js'

/** Of the answer to a request for one byte. */
const PART_BYTES_MAX = 4 * 1024

/** The headers of a request for a file as it is. */
export const UNENCODED = { accept: '*/*', 'accept-encoding': 'identity' } as const

/** Returns the address that `DocumentRequests.get` asks for. */
export function addressAt({ url }: ReachedUpstream, path: string): string {
  return /^https?:\/\//.test(path) ? path : `${url}/${path}`
}

/** Returns the headers of a file; undefined if it is missing. It asks for the first byte: an address that is signed for `GET` refuses `HEAD`. */
export function headersOfFile(
  { upstream, get }: DocumentRequests,
  path: string,
): Promise<UpstreamResponse['headers'] | undefined> {
  return get(path, { ...UNENCODED, range: 'bytes=0-0' }, async (response) => {
    const { status } = response
    if (status !== 200 && status !== 206) throw unexpectedStatus(upstream, path, status)
    // A connection can be used again once its answer was read.
    if (status === 206) await readBody(upstream, response, PART_BYTES_MAX)
    return response.headers
  })
}

export function lastModifiedIn(headers: UpstreamResponse['headers']): number | undefined {
  const ms = Date.parse(String(headers['last-modified']))
  return ms > 0 ? ms : undefined
}

/** Returns a value as a document. That is a copy: zlib returns a part of a larger buffer. */
export function jsonDocument(content: unknown): Uint8Array {
  return new Uint8Array(gzipSync(JSON.stringify(content)))
}

/** Tries a server that may have no page at its base address. So every answer but a demand for credentials will do. */
export const probeBaseAddress: UpstreamAdapter['probe'] = (client, upstream, limits) =>
  client.get(upstream, { url: `${upstream.url}/`, headers: {}, ...limits }, async ({ status }) => {
    if (status === 401 || status === 407) throw unexpectedStatus(upstream, 'its base address', status)
    return undefined
  })
