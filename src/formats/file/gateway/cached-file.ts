import type { UpstreamPackage } from '../../../client/calls/upstream-calls.js'
import type { Cached } from '../../../gateway/cache/package-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { textOf } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest, notFound } from '../../../gateway/gateway-error.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import { hasReason } from '../../../model/error.js'
import type { RemoteContent } from '../model/file-format.js'

/** What an upstream has or had at a path. */
interface KnownContents extends Cached {
  /** Absent if the upstream has lost the file, or does not answer. */
  readonly present: RemoteContent | undefined
  /** The newest other one that is cached. */
  readonly earlier: RemoteContent | undefined
}

/** About what that occupies in the cache of the gateway. */
const ENTRY_BYTES = 1_000

/**
 * Finds the content that an upstream has at a path. The newest cached one takes its place if the upstream fails or has lost the file.
 * @throws PACKAGE_NOT_FOUND, INVALID_ARGUMENT, UPSTREAM_REFUSED, UPSTREAM_FAILED, PURGED
 */
export async function cachedFile(
  { upstreams }: Pick<GatewayParts, 'upstreams'>,
  caller: GatewayCaller,
  name: string,
  { hasQuery }: { readonly hasQuery: boolean },
): Promise<{ readonly archive: Archive | PendingArchive; readonly modifiedAtMs: number | undefined }> {
  const of = { protocol: 'file', name } as const
  const { present, earlier } = (await upstreams.find('contents', of, caller, contentsIn)).item
  if (hasQuery)
    throw badRequest(
      'this address has a query, which the cache of an upstream does not pass on',
      'leave out the question mark and what follows it',
    )
  const fetch = async ({ file, modifiedAtMs }: RemoteContent) => ({
    archive: await upstreams.archive(of, file, caller),
    modifiedAtMs,
  })
  const wanted = present ?? earlier
  if (wanted === undefined) throw notFound(`the upstream has no file ${name}`, 'check the path')
  return fetch(wanted).catch((error: unknown) => {
    if (earlier === undefined || earlier === wanted || !hasReason(error, 'UPSTREAM_FAILED')) throw error
    return fetch(earlier)
  })
}

async function contentsIn({ document, kept, yanked, hidden }: UpstreamPackage): Promise<KnownContents> {
  const present: RemoteContent | undefined = document && JSON.parse(await textOf({ compressed: document }))
  const unavailable = new Set([present?.file, ...hidden.map(({ version }) => version)])
  const newestFirst = (versions: UpstreamPackage['kept']) =>
    versions
      .map(({ manifest }): RemoteContent => JSON.parse(manifest))
      .filter(({ file }) => !unavailable.has(file))
      .sort((one, other) => other.seenAtMs - one.seenAtMs)
  const [earlier] = [...newestFirst(kept), ...newestFirst(yanked)]
  return { present, earlier, sizeBytes: ENTRY_BYTES }
}
