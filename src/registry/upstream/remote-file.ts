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
          throw unusable('it answers with a web page')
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
