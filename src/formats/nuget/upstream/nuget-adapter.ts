import { promisify } from 'node:util'
import { gunzipSync, gzip, gzipSync } from 'node:zlib'
import { MarketplaceError, undefinedOn } from '../../../model/error.js'
import type { CachedContents, DocumentRequests, UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import type { MergedPart, OfferedVersion, ReadDocument, Source } from '../../../upstream/upstream-document.js'
import { downloadProblem, readNupkg } from '../archive/nupkg.js'
import { requirementsOf } from '../model/catalog-entry.js'
import { cachedName } from '../model/nuget-format.js'
import { JSON_HEADERS, readServiceIndex } from './feed.js'
import { type RemoteEntry, readRegistration } from './registration.js'

/** A registration names a license only if it is an expression. Many packages have it as a file. */
const NUGET_CONTENTS: CachedContents = {
  async inspect(_, file, manifest) {
    const entry: RemoteEntry = JSON.parse(manifest)
    // Most feeds name no hash, and a cached version never changes. So a file that was cut would fail every restore for ever.
    const problem = await downloadProblem(file)
    if (problem !== undefined)
      throw new MarketplaceError({
        reason: 'UPSTREAM_FAILED',
        message: `the upstream's file of ${entry.id} ${entry.version} is damaged: ${problem}`,
        help: 'nothing was cached. Try again, and tell whoever runs that feed if it stays so',
      })
    const unreadable = undefinedOn('ARCHIVE_INVALID', 'INVALID_NAME', 'INVALID_VERSION')
    const license = entry.license ?? (await readNupkg(file).catch(unreadable))?.metadata.license
    return { license, manifest: JSON.stringify({ ...entry, license, requires: requirementsOf(entry) }) }
  },
}

/** The address of an upstream is that of its service index. The document of a package is its registration, with all pages. */
export const NUGET_ADAPTER: UpstreamAdapter = {
  functions: { find: findVersion, merge: mergeRegistrations },
  lookUp,
  listsYanked: true,
  sourceOf: ({ find }) => find(),
  contents: NUGET_CONTENTS,
  hashIn: (manifest) => (JSON.parse(manifest) as RemoteEntry).integrity,
  takesWeakHashes: true,
  deniesMissing: true,
  licenseIn: 'archive',
  hasNpmKeys: false,
  // A restore needs the list also for a locked version, and repeats a request only twice, at once.
  listsCachedAfter: (kind) => kind !== 'throttled' && kind !== 'unusable',
  probe: (client, upstream, limits) =>
    client.get(upstream, { url: upstream.url, headers: JSON_HEADERS, ...limits }, async (response) => {
      await readServiceIndex(upstream, response)
      return undefined
    }),
}

async function lookUp(id: string, requests: DocumentRequests): Promise<ReadDocument | undefined> {
  const entries = await readRegistration(id, requests)
  if (entries === undefined) return undefined
  // A copy: zlib returns a part of a larger buffer.
  const document = new Uint8Array(await promisify(gzip)(JSON.stringify(entries)))
  return { document, versions: entries.map(offeredBy) }
}

function offeredBy({
  version,
  publishedAtMs,
  license,
  integrity,
  listed,
  deprecated,
}: RemoteEntry): OfferedVersion {
  return {
    version: cachedName(version),
    hash: integrity,
    publishedAtMs,
    license,
    ...(!listed && { isYanked: true }),
    ...(deprecated !== undefined && { isDeprecated: true }),
  }
}

function findVersion(document: Uint8Array, file: string): Source | undefined {
  const entries: RemoteEntry[] = JSON.parse(gunzipSync(document).toString())
  const entry = entries.find(({ version }) => `${version.toLowerCase()}.nupkg` === file)
  if (entry === undefined) return undefined
  // Every reader can see a manifest, and the address may be signed.
  const { url, ...shown } = entry
  return { url, integrity: entry.integrity, manifest: JSON.stringify(shown) }
}

function mergeRegistrations(parts: readonly MergedPart[]): Uint8Array {
  const merged = parts.flatMap(({ document, versions }) => {
    const entries: RemoteEntry[] = JSON.parse(gunzipSync(document).toString())
    const wanted = new Set(versions)
    return entries.filter(({ version }) => wanted.has(`${version.toLowerCase()}.nupkg`))
  })
  return new Uint8Array(gzipSync(JSON.stringify(merged)))
}
