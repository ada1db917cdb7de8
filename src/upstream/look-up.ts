// The requests that several adapters send.

import type { ContentReader } from '../runtime/content/content-reader.js'
import type { AbsenceTest, DocumentRequests } from './document-requests.js'
import type { ReceivedDocument } from './document-text.js'
import { isFileStatus } from './download.js'
import type { UpstreamRequest, UpstreamResponse } from './upstream-client.js'
import { readBody } from './upstream-client.js'
import type { ReadDocument } from './upstream-document.js'
import { UpstreamFailure, unexpectedStatus } from './upstream-failure.js'

/** Of the answer to a request for one byte. */
const PART_BYTES_MAX = 4 * 1024
/** Of a document as it is sent. */
const BODY_BYTES_MAX = 256 * 1024 * 1024

/** The headers of a request for a file as it is. */
export const UNENCODED = { accept: '*/*', 'accept-encoding': 'identity' } as const
/** `HEAD` would not do: an address that is signed for `GET` refuses it. */
export const FIRST_BYTE = { ...UNENCODED, range: 'bytes=0-0' } as const

/** For a request that reads every status itself. */
export const neverAbsent: AbsenceTest = () => false

/** As `DocumentRequests.get`, but returns the previous document if its entity tag is still right. */
export function getIfChanged(
  { get, previous }: DocumentRequests,
  path: string,
  headers: UpstreamRequest['headers'],
  read: (response: UpstreamResponse) => Promise<ReadDocument>,
): Promise<ReadDocument | undefined> {
  const condition = previous?.etag !== undefined && { 'if-none-match': previous.etag }
  return get(path, { ...headers, ...condition }, async (response) => {
    if (response.status === 304 && previous !== undefined) return previous
    const { etag } = response.headers
    return { ...(await read(response)), etag: typeof etag === 'string' ? etag : undefined }
  })
}

/** Where a registry has the one document about a package. */
export interface DocumentAddress {
  readonly path: string
  readonly accept: string
}

/** Fetches and reads such a document. @returns undefined if the registry lacks it */
export function fetchDocument(
  requests: DocumentRequests,
  name: string,
  { path, accept }: DocumentAddress,
  reader: ContentReader<(answer: ReceivedDocument, name: string) => ReadDocument>,
): Promise<ReadDocument | undefined> {
  return getIfChanged(requests, path, { accept, 'accept-encoding': 'gzip, br' }, async (response) => {
    const answer = await receiveDocument(requests, name, response)
    return requests.read(reader, answer, name).catch(failUnusable(requests, name))
  })
}

/** @param what was asked for @throws UPSTREAM_FAILED */
export async function receiveDocument(
  { upstream }: DocumentRequests,
  what: string,
  response: UpstreamResponse,
  bytesMax = BODY_BYTES_MAX,
): Promise<ReceivedDocument> {
  const { status, headers, url } = response
  if (status !== 200) throw unexpectedStatus(upstream, what, status)
  return {
    body: await readBody(upstream, response, bytesMax),
    encoding: String(headers['content-encoding'] ?? 'identity'),
    type: String(headers['content-type']),
    url,
  }
}

/** Returns a function that throws the error of a reader as UPSTREAM_FAILED. @param what was asked for */
export function failUnusable({ upstream }: DocumentRequests, what: string): (cause: Error) => never {
  return (cause) => {
    const why = `asked for ${what}, it gives an answer of no use: ${cause.message}`
    throw new UpstreamFailure(upstream, why, { cause })
  }
}

/** What the answer to a request for the first byte says about a file. */
export interface FileHeaders extends Pick<UpstreamResponse, 'headers'> {
  readonly sizeBytes: number | undefined
  readonly modifiedAtMs: number | undefined
  /** Changes with the content. */
  readonly validator: string
}

/** Reads the answer to a request with {@link FIRST_BYTE}. @throws UPSTREAM_FAILED */
export async function readFileHeaders(
  { upstream, nowMs }: DocumentRequests,
  path: string,
  response: UpstreamResponse,
): Promise<FileHeaders> {
  const { status, headers } = response
  // An empty file has no first byte, so it may give 416.
  if (!isFileStatus(status, FIRST_BYTE)) throw unexpectedStatus(upstream, path, status)
  // A connection can be used again once its answer was read.
  if (status === 206 && headers['content-length'] === '1') await readBody(upstream, response, PART_BYTES_MAX)
  const sizeBytes = sizeIn(response)
  const modifiedAtMs = lastModifiedIn(headers)
  // A server that says nothing about changes is asked for the file again each day.
  const change = headers.etag ?? modifiedAtMs ?? new Date(nowMs).toISOString().slice(0, 10)
  return { headers, sizeBytes, modifiedAtMs, validator: `${change} ${sizeBytes}` }
}

/** @returns undefined if the file is missing @throws UPSTREAM_FAILED */
export function headersOfFile(
  requests: DocumentRequests,
  path: string,
  isAbsent?: AbsenceTest,
): Promise<FileHeaders | undefined> {
  return requests.get(path, FIRST_BYTE, (response) => readFileHeaders(requests, path, response), isAbsent)
}

function sizeIn({ status, headers }: UpstreamResponse): number | undefined {
  if (status === 416) return 0
  // The length of an encoded answer is not that of the file.
  if ((headers['content-encoding'] ?? 'identity') !== 'identity') return undefined
  const text =
    status === 206 ? String(headers['content-range']).split('/')[1] : String(headers['content-length'])
  return /^\d{1,15}$/.test(text ?? '') ? Number(text) : undefined
}

export function lastModifiedIn(headers: UpstreamResponse['headers']): number | undefined {
  const ms = Date.parse(String(headers['last-modified']))
  return ms > 0 && ms < Date.UTC(10_000, 0) ? ms : undefined
}

/** Tries a server that may have no page at its base address. So every answer but a demand for credentials will do. */
export function probeBaseAddress({ upstream, get }: DocumentRequests): Promise<undefined> {
  const check = async ({ status }: UpstreamResponse) => {
    if (status === 401 || status === 407) throw unexpectedStatus(upstream, 'its base address', status)
    return undefined
  }
  return get('', {}, check, neverAbsent)
}
