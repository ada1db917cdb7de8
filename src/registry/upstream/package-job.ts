import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { FORMATS, fileFormatNamed } from '../../model/format.js'
import { checkBlobSize } from '../../model/metadata-rules.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import { upstreamSender } from '../../runtime/content/content-reader.js'
import { once } from '../../runtime/streams.js'
import { type Download, download, isFileStatus, type RemoteFile } from '../../upstream/download.js'
import { strongestHash, withHash } from '../../upstream/integrity.js'
import { documentNameOf, UPSTREAM_ADAPTERS } from '../../upstream/upstream-adapters.js'
import type { ReachedUpstream, UpstreamRequest } from '../../upstream/upstream-client.js'
import type { OfferedVersion } from '../../upstream/upstream-document.js'
import { UpstreamFailure, unexpectedStatus } from '../../upstream/upstream-failure.js'
import { UPSTREAM_READERS } from '../../upstream/upstream-readers.js'
import type { RegistryContext } from '../context.js'
import type { FetchJob } from './upstream-fetches.js'

/** Of what is kept beside an archive. It is part of the log. */
const MANIFEST_BYTES_MAX = 256 * 1024

type Context = Pick<RegistryContext, 'content' | 'upstreamClient' | 'upstreamDocuments'>

/** A version as one upstream offers it. */
export interface Offer {
  readonly upstream: ReachedUpstream
  /** In which the version is. */
  readonly document: Uint8Array
  readonly offered: OfferedVersion
}

/**
 * Returns the job that fetches the archive of a package. It fails with UPSTREAM_FAILED or HASH_MISMATCH.
 * @param recorded the hash of an evicted version. Nobody gets other bytes
 */
export function packageJob(
  context: Context,
  id: UpstreamVersionId,
  { upstream, document, offered }: Offer,
  recorded: Digest | undefined,
): FetchJob {
  const what = `${id.name}@${id.version}`
  let manifest = ''
  const checked = ({ sizeBytes, body }: Download): Download => {
    // The files of a version may be larger than an archive: only the limit of the blob store counts for them.
    const hasLimit = FORMATS[id.protocol].files === undefined
    if (hasLimit && sizeBytes) checkBlobSize(sizeBytes)
    const limited = hasLimit ? withinLimit(body) : body
    return { sizeBytes, body: recorded ? asRecorded(limited, recorded, upstream, what) : limited }
  }
  return {
    id,
    source: upstream.upstream,
    async download(take) {
      const source = await context.upstreamDocuments.sourceOf(upstream, document, id.version)
      if (source === undefined) throw new UpstreamFailure(upstream, `it does not say where ${what} is`)
      if (Buffer.byteLength(source.manifest) > MANIFEST_BYTES_MAX)
        throw new UpstreamFailure(
          upstream,
          `its manifest of ${what} has more than ${MANIFEST_BYTES_MAX} bytes`,
        )
      manifest = source.manifest
      if (source.content !== undefined)
        return take(checked({ sizeBytes: source.content.length, body: once(source.content) }))
      const file = remoteFile(context, upstream, id, source)
      // Older pip accepts a body that is shorter than announced, and pages pass on only SHA-2 hashes.
      const hasWeakHash =
        UPSTREAM_ADAPTERS[id.protocol].takesWeakHashes && !/^sha\d{3}-/.test(source.integrity)
      const hidesSize = hasWeakHash && !isAnyFile(id)
      return download(file, (opened) => {
        const body =
          file.hash === undefined ? withSize(opened.body, source.sizeBytes, file, isAnyFile(id)) : opened.body
        return take({ ...checked({ ...opened, body }), hidesSize })
      })
    },
    async describe(file) {
      const { publishedAtMs, license } = offered
      const { contents } = UPSTREAM_ADAPTERS[id.protocol]
      const lacks = await contents?.announcement?.in(id.version, file)
      if (lacks !== undefined && (await isMissing(context, upstream, { ...id, version: lacks })))
        manifest = JSON.stringify({ ...JSON.parse(manifest), lacks })
      const reader = UPSTREAM_READERS[`${id.protocol}.inspect`]
      const inside =
        contents?.inspect &&
        (await context.content.run(upstreamSender(upstream.upstream), reader, id.version, file, manifest))
      return { manifest, publishedAtMs, license, ...inside }
    },
  }
}

/** Waits only briefly, since a client waits for another file. */
async function isMissing(
  { upstreamDocuments }: Context,
  upstream: ReachedUpstream,
  id: UpstreamVersionId,
): Promise<boolean> {
  const answer = await upstreamDocuments.find(upstream, documentNameOf(id), { isForPage: true })
  return answer.kind === 'absent'
}

/** @throws UPSTREAM_FAILED if the format needs a hash, and the upstream names none */
function remoteFile(
  { upstreamClient }: Context,
  upstream: ReachedUpstream,
  { protocol, name, version }: UpstreamVersionId,
  {
    url,
    needsToken,
    integrity,
  }: Pick<UpstreamRequest, 'url' | 'needsToken'> & { readonly integrity: string },
): RemoteFile {
  const what = `${name}@${version}`
  const { takesWeakHashes } = UPSTREAM_ADAPTERS[protocol]
  const hash = strongestHash(integrity, takesWeakHashes)
  if (hash === undefined && !takesWeakHashes)
    throw new UpstreamFailure(upstream, `it names no hash for ${what}`)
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
    isGzip: FORMATS[protocol].files === undefined || version.endsWith('gz'),
    mismatch: (found) => otherHash(upstream, what, integrity, found),
    unusable,
  }
}

/** Whether the format takes every file at a path, and not only archives. */
function isAnyFile({ protocol }: Pick<UpstreamVersionId, 'protocol'>): boolean {
  return fileFormatNamed(protocol)?.identifiedBy === 'path'
}

/** Whether a path has the ending of a web page, or none. */
function mayBeWebPage(path: string): boolean {
  return /\.x?html?$|\/[^/.]*$/i.test(path)
}

/** Without a hash, only the size that its index states shows that a file was cut. No file of a package is empty. */
async function* withSize(
  source: AsyncIterable<Uint8Array>,
  statedBytes: number | undefined,
  { unusable }: RemoteFile,
  mayBeEmpty: boolean,
): AsyncIterable<Uint8Array> {
  let bytes = 0
  for await (const chunk of source) {
    bytes += chunk.length
    yield chunk
  }
  if (bytes === 0 && !mayBeEmpty) throw unusable('it sends an empty file')
  if (statedBytes && bytes !== statedBytes)
    throw unusable(`it sends ${bytes} bytes, and its page states ${statedBytes}`)
}

async function* withinLimit(source: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  let bytes = 0
  for await (const chunk of source) {
    bytes += chunk.length
    checkBlobSize(bytes)
    yield chunk
  }
}

/** Throws at the end of an archive that is not the one that was cached. */
function asRecorded(
  archive: AsyncIterable<Uint8Array>,
  recorded: Digest,
  { url }: ReachedUpstream,
  what: string,
) {
  const expected = { algorithm: 'sha256', value: Buffer.from(recorded, 'hex').toString('base64') } as const
  const changed = () =>
    new MarketplaceError({
      reason: 'HASH_MISMATCH',
      field: 'version',
      message: `${what} had sha256 ${recorded} before it was evicted from the cache, and ${url} now gives other bytes`,
      help: 'a version never changes: choose another one, and tell whoever runs that registry',
    })
  return withHash(archive, expected, changed)
}

function otherHash(
  { url }: ReachedUpstream,
  what: string,
  integrity: string,
  found: string,
): MarketplaceError {
  return new MarketplaceError({
    reason: 'HASH_MISMATCH',
    field: 'version',
    message: `${url} gives an archive of ${what} with the hash ${found}, and promises ${integrity}`,
    help: 'nothing was kept. Try again, and tell whoever runs that registry if it stays so',
  })
}
