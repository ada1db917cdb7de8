import { hash } from 'node:crypto'
import type { PackageName } from '../../../model/package-id.js'
import { contentFileName } from '../../../model/path-contents.js'
import type { Version } from '../../../model/version.js'
import type { DocumentRequests } from '../../../upstream/document-requests.js'
import { textDocument } from '../../../upstream/document-text.js'
import type { FileHeaders } from '../../../upstream/look-up.js'
import { FIRST_BYTE, getIfChanged, probeBaseAddress, readFileHeaders } from '../../../upstream/look-up.js'
import type { UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import type { ReadDocument } from '../../../upstream/upstream-document.js'
import type { RemoteContent } from '../model/file-format.js'

/** A web server has no documents and names no hashes. So a node asks for the first byte of a file, and takes the headers for its document. */
export const FILE_ADAPTER: UpstreamAdapter = {
  list: (name, requests) =>
    getIfChanged(requests, remotePath(name), FIRST_BYTE, async (response) =>
      documentOf(name, await readFileHeaders(requests, name, response), requests),
    ),
  entryOf: ({ manifest }) => ({ hash: (JSON.parse(manifest) as RemoteContent).validator }),
  listsCachedAfter: () => true,
  probe: probeBaseAddress,
}

/** Drops the name of the upstream. Object stores read a bare plus as a blank. */
function remotePath(name: string): string {
  return name.slice(name.indexOf('/') + 1).replaceAll('+', '%2B')
}

function documentOf(
  name: string,
  { sizeBytes, modifiedAtMs, validator }: FileHeaders,
  { upstream, nowMs }: DocumentRequests,
): ReadDocument {
  const file = contentFileName({ name: name as PackageName, version: versionOf(validator, modifiedAtMs) })
  const path = remotePath(name)
  const content: RemoteContent = { file, validator, path, sizeBytes, modifiedAtMs, seenAtMs: nowMs }
  const manifest = JSON.stringify(content)
  const source = { url: `${upstream.url}/${path}`, integrity: '', sizeBytes, manifest }
  return {
    document: textDocument(manifest),
    versions: [{ version: file, hash: validator, publishedAtMs: modifiedAtMs, source }],
  }
}

/** Returns the same number on every node: the day of the last change, such as 20260131, and twelve digits of a hash. */
function versionOf(validator: string, modifiedAtMs = 0): Version {
  const day = new Date(modifiedAtMs).toISOString().slice(0, 10).replaceAll('-', '')
  const number = hash('sha256', validator, 'buffer').readUIntBE(0, 6) % 1e12
  return `${day}${String(number).padStart(12, '0')}` as Version
}
