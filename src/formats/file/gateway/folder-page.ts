import type { FastifyReply, FastifyRequest } from 'fastify'
import { makeDocument, sendDocument } from '../../../gateway/document.js'
import { escapedHtml } from '../../../gateway/files/escaped-html.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { notFound } from '../../../gateway/gateway-error.js'
import { LIMITS } from '../../../model/limit.js'
import { type FolderEntry, listFolder } from '../client/folder-entries.js'
import { FILE } from '../model/file-format.js'

/** Answers with one page of a folder: as JSON if the client asks for that, and else as HTML, which `wget -r` follows. */
export async function sendFolder(
  parts: GatewayParts,
  request: FastifyRequest,
  reply: FastifyReply,
  folder: string,
): Promise<FastifyReply> {
  const { index: minIndex, historyId, isStale: stale } = parts.changes
  const { page: pageToken } = request.query as { readonly page?: string }
  const options = {
    consistency: 'stale',
    minIndex,
    historyId,
    pageSize: LIMITS.pageEntriesMax,
    pageToken,
  } as const
  const { entries, nextPageToken } = await listFolder(parts.callerOf(request).client, folder, options)
  if (entries.length === 0 && folder !== '' && pageToken === undefined)
    throw notFound(
      `there is no folder ${folder}`,
      'check the path. The folders of upstreams cannot be listed',
    )

  const addressOf = (path: string) => parts.url(`${FILE.basePath}/${path}`, request)
  const next = nextPageToken && `?page=${nextPageToken}`
  if (next) reply.header('link', `<${next}>; rel="next"`)
  const item = /\bapplication\/json\b/.test(request.headers.accept ?? '')
    ? await makeDocument('application/json', jsonOf(folder, entries, addressOf, next))
    : await makeDocument('text/html; charset=utf-8', htmlOf(folder, entries, next))
  return sendDocument(request, reply, { item, stale })
}

function jsonOf(
  folder: string,
  entries: readonly FolderEntry[],
  addressOf: (path: string) => string,
  next: string | undefined,
): string {
  const shown = entries.map(({ path, file }) => ({
    name: decodeURIComponent(path.slice(folder.length)),
    url: addressOf(path),
    type: file === undefined ? 'folder' : 'file',
    version: file?.id.version,
    sizeBytes: file?.sizeBytes,
    sha256: file?.sha256,
    modifiedAt: file && new Date(file.modifiedAtMs).toISOString(),
  }))
  return JSON.stringify({
    path: decodeURIComponent(folder),
    entries: shown,
    next: next && addressOf(folder + next),
  })
}

/** Links are relative, so they are right for every address of a gateway. */
function htmlOf(folder: string, entries: readonly FolderEntry[], next: string | undefined): string {
  const title = escapedHtml(`Index of /${decodeURIComponent(folder)}`)
  const row = (href: string, name: string, ...cells: string[]) =>
    `<tr><td><a href="${href}">${escapedHtml(name)}</a>${cells.map((cell) => `<td>${cell}`).join('')}\n`
  const rows = entries.map(({ path, file }) => {
    const name = path.slice(folder.length)
    const facts = file && [
      new Date(file.modifiedAtMs).toISOString(),
      String(file.sizeBytes),
      `<code>${file.sha256}</code>`,
    ]
    return row(name, decodeURIComponent(name), ...(facts ?? []))
  })
  if (folder !== '') rows.unshift(row('../', '../'))
  if (next) rows.push(row(next, 'Next page'))
  return `<!DOCTYPE html>
<html lang="en">
<head><meta charset="utf-8"><title>${title}</title></head>
<body>
<h1>${title}</h1>
<table cellpadding="4">
<tr><th>Name<th>Modified<th>Bytes<th>SHA-256
${rows.join('')}</table>
</body>
</html>
`
}
