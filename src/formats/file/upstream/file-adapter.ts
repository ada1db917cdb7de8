import { hash } from 'node:crypto'
import { gunzipSync } from 'node:zlib'
import type { PackageName } from '../../../model/package-id.js'
import { contentFileName } from '../../../model/path-contents.js'
import type { Version } from '../../../model/version.js'
import { jsonDocument, probeBaseAddress } from '../../../upstream/look-up.js'
import type { UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import type { UpstreamResponse } from '../../../upstream/upstream-client.js'
import type { ReadDocument, Source } from '../../../upstream/upstream-document.js'
import type { RemoteContent } from '../model/file-format.js'

/**
 * A web server has no documents and names no hashes. So a node asks for the first byte of a file, and takes the headers for its document.
 * `HEAD` would not do: an address that is signed for `GET` refuses it.
 */
export const FILE_ADAPTER: UpstreamAdapter = {
  pathOf: remotePath,
  headers: { accept: '*/*', 'accept-encoding': 'identity', range: 'bytes=0-0' },
  functions: { find: findContent },
  readHead,
  listsYanked: true,
  async sourceOf({ find, upstream }) {
    const source = await find()
    return source && { ...source, url: `${upstream.url}/${source.url}` }
  },
  hashIn: (manifest) => (JSON.parse(manifest) as RemoteContent).validator,
  takesWeakHashes: true,
  deniesMissing: true,
  licenseIn: 'document',
  hasNpmKeys: false,
  listsCachedAfter: () => true,
  probe: probeBaseAddress,
}

/** Drops the name of the upstream. Object stores read a bare plus as a blank. */
function remotePath(name: string): string {
  return name.slice(name.indexOf('/') + 1).replaceAll('+', '%2B')
}

function readHead(
  { status, headers }: Pick<UpstreamResponse, 'status' | 'headers'>,
  name: string,
  seenAtMs: number,
): ReadDocument | undefined {
  // An empty file has no first byte.
  if (status !== 200 && status !== 206 && status !== 416) return undefined
  const sizeBytes = sizeIn(status, headers)
  const modifiedAtMs = timeIn(headers['last-modified'])
  // A server that says nothing about changes is asked for the file again each day.
  const change = headers.etag ?? modifiedAtMs ?? new Date(seenAtMs).toISOString().slice(0, 10)
  const validator = `${change} ${sizeBytes}`
  const file = contentFileName({ name: name as PackageName, version: versionOf(validator, modifiedAtMs) })
  const content: RemoteContent = {
    file,
    validator,
    path: remotePath(name),
    sizeBytes,
    modifiedAtMs,
    seenAtMs,
  }
  return {
    document: jsonDocument(content),
    versions: [{ version: file, hash: validator, publishedAtMs: modifiedAtMs }],
  }
}

function sizeIn(status: number, headers: UpstreamResponse['headers']): number | undefined {
  if (status === 416) return 0
  // The length of an encoded answer is not that of the file.
  if ((headers['content-encoding'] ?? 'identity') !== 'identity') return undefined
  const text =
    status === 206 ? String(headers['content-range']).split('/')[1] : String(headers['content-length'])
  return /^\d{1,15}$/.test(text ?? '') ? Number(text) : undefined
}

function timeIn(header: unknown): number | undefined {
  const ms = Date.parse(String(header))
  return ms > 0 && ms < Date.UTC(10_000, 0) ? ms : undefined
}

/** Returns the same number on every node: the day of the last change, such as 20260131, and twelve digits of a hash. */
function versionOf(validator: string, modifiedAtMs = 0): Version {
  const day = new Date(modifiedAtMs).toISOString().slice(0, 10).replaceAll('-', '')
  const number = hash('sha256', validator, 'buffer').readUIntBE(0, 6) % 1e12
  return `${day}${String(number).padStart(12, '0')}` as Version
}

/** Returns the path of a content in place of its address. */
function findContent(document: Uint8Array, file: string): Source | undefined {
  const manifest = gunzipSync(document).toString()
  const content: RemoteContent = JSON.parse(manifest)
  if (content.file !== file) return undefined
  return { url: content.path, integrity: '', sizeBytes: content.sizeBytes, manifest }
}
