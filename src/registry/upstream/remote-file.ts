import { MarketplaceError } from '../../model/error.js'
import { FORMATS, fileFormatNamed } from '../../model/format.js'
import { checkBlobSize } from '../../model/metadata-rules.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import type { RemoteFile } from '../../upstream/download.js'
import { isFileStatus } from '../../upstream/download.js'
import { strongestHash } from '../../upstream/integrity.js'
import type { ReachedUpstream } from '../../upstream/upstream-client.js'
import type { Source } from '../../upstream/upstream-document.js'
import { UpstreamFailure, unexpectedStatus } from '../../upstream/upstream-failure.js'
import type { RegistryContext } from '../context.js'

/** Of the beginning of a file, in which a web page shows. It may have a license before it. */
const HEAD_BYTES_MAX = 4 * 1024
/** In Latin-1: a byte order mark, blanks, declarations and comments, and then HTML. */
const WEB_PAGE = /^(?:\xef\xbb\xbf)?(?:\s|<\?[^>]*>|<!--(?:(?!-->).)*-->)*<(?:!doctype\s+)?html[\s>]/is
const IS_WEB_PAGE = 'it answers with a web page'

/** @throws UPSTREAM_FAILED if the format needs a hash, and the upstream names none */
export async function remoteFile(
  upstreamClient: RegistryContext['upstreamClient'],
  upstream: ReachedUpstream,
  { protocol, name, version }: UpstreamVersionId,
  { url: address, integrity }: Source,
): Promise<RemoteFile> {
  const what = `${name}@${version}`
  const { url, needsToken } =
    typeof address === 'string' ? { url: address, needsToken: false } : await address()
  // A registry of files may be a plain web server, with no hash or only MD5. The first content then counts.
  const hasFiles = FORMATS[protocol].files !== undefined
  const hash = strongestHash(integrity, hasFiles)
  if (hash === undefined && !hasFiles) throw new UpstreamFailure(upstream, `it names no hash for ${what}`)
  const unusable = (why: string) => new UpstreamFailure(upstream, `asked for ${what}, ${why}`)
  return {
    open(headers) {
      const request = { url, needsToken, kind: 'file', headers: { accept: '*/*', ...headers } } as const
      return upstreamClient.get(upstream, request, async (response) => {
        const { status } = response
        if (!isFileStatus(status, headers)) throw unexpectedStatus(upstream, `the archive of ${what}`, status)
        // Without a hash, a page for signing in would be kept for ever.
        if (
          hash === undefined &&
          !(isAnyFile({ protocol }) && mayBeWebPage(name)) &&
          status === 200 &&
          /^text\/html/.test(String(response.headers['content-type']))
        )
          throw unusable(IS_WEB_PAGE)
        return response.detach()
      })
    },
    retrying: () => upstreamClient.retrying(upstream, url),
    hash,
    isGzip: !hasFiles || version.endsWith('gz'),
    mismatch: (found) => wrongChecksum(upstream, what, integrity, found),
    unusable,
  }
}

/** Whether the format takes every file at a path, and not only archives. */
export function isAnyFile({ protocol }: Pick<UpstreamVersionId, 'protocol'>): boolean {
  return fileFormatNamed(protocol)?.identifiedBy === 'path'
}

/** Whether a path has the ending of a web page, or none. */
function mayBeWebPage(path: string): boolean {
  return /\.x?html?$|\/[^/.]*$/i.test(path)
}

/**
 * Checks the content of a package's file that has no hash, since a server may take the type of an error page from the path.
 * @throws UPSTREAM_FAILED if it is a web page, and is not named as one
 */
export async function* withoutWebPage(
  source: AsyncIterable<Uint8Array>,
  id: UpstreamVersionId,
  { unusable }: RemoteFile,
): AsyncIterable<Uint8Array> {
  if (isAnyFile(id) || /\.x?html?$/i.test(id.version)) return yield* source
  let head = ''
  for await (const chunk of source) {
    if (head.length < HEAD_BYTES_MAX) {
      head += Buffer.from(chunk.subarray(0, HEAD_BYTES_MAX - head.length)).toString('latin1')
      if (WEB_PAGE.test(head)) throw unusable(IS_WEB_PAGE)
    }
    yield chunk
  }
}

export async function* withinBlobLimit(source: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  let bytes = 0
  for await (const chunk of source) {
    bytes += chunk.length
    checkBlobSize(bytes)
    yield chunk
  }
}

function wrongChecksum(
  { upstream, url }: ReachedUpstream,
  what: string,
  integrity: string,
  found: string,
): MarketplaceError {
  return new MarketplaceError({
    reason: 'HASH_MISMATCH',
    field: 'version',
    message: `the checksum of the upstream does not match: ${url} gives an archive of ${what} with the hash ${found}, and promises ${integrity}`,
    help: 'nothing was kept. Try again, and tell whoever runs that registry if it stays so',
    details: { upstream },
  })
}
