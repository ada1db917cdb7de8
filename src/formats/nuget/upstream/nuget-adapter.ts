import { MarketplaceError, undefinedOn } from '../../../model/error.js'
import type { StoredFile } from '../../../runtime/content/content-reader.js'
import { defineReaders } from '../../../runtime/content/content-reader.js'
import { defineDocumentReaders, unpackedText } from '../../../runtime/content/expansion.js'
import { jsonDocument } from '../../../upstream/document-text.js'
import type { Inspection, UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import type { MergedPart, Source } from '../../../upstream/upstream-document.js'
import { downloadProblem, readNupkg } from '../archive/nupkg.js'
import { requirementsOf } from '../model/catalog-entry.js'
import { FEED_READERS, resourcesOf } from './feed.js'
import { fetchRegistration, REGISTRATION_READERS, type RemoteEntry } from './registration.js'
import { fetchVulnerabilities, VULNERABILITIES, VULNERABILITY_READERS } from './vulnerability-pages.js'

/** A registration names a license only if it is an expression. Many packages have it as a file. */
async function inspectCachedNupkg(file: StoredFile, manifest: string): Promise<Inspection> {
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
}

export const NUGET_UPSTREAM_READERS = {
  ...FEED_READERS,
  ...REGISTRATION_READERS,
  ...VULNERABILITY_READERS,
  ...defineDocumentReaders({ findNugetSource, mergeRegistrations }),
  ...defineReaders({ inspectCachedNupkg }),
}

/** The address of an upstream is that of its service index. The document of a package is its registration, with all pages. */
export const NUGET_ADAPTER: UpstreamAdapter = {
  list: (name, requests) =>
    name === VULNERABILITIES ? fetchVulnerabilities(requests) : fetchRegistration(name, requests),
  advisories: { listedAs: VULNERABILITIES, merge: VULNERABILITY_READERS.mergeVulnerabilities },
  sourceOf: (document, file, { read }) => read(NUGET_UPSTREAM_READERS.findNugetSource, document, file),
  merge: NUGET_UPSTREAM_READERS.mergeRegistrations,
  entryOf: ({ manifest }) => ({ hash: (JSON.parse(manifest) as RemoteEntry).integrity }),
  inspect: ({ manifest }, content, { read }) =>
    read(NUGET_UPSTREAM_READERS.inspectCachedNupkg, content, manifest),
  // A restore needs the list also for a locked version, and repeats a request only twice, at once.
  listsCachedAfter: (kind) => kind !== 'throttled' && kind !== 'unusable',
  probe: (requests) => resourcesOf(requests).then(() => undefined),
}

function findNugetSource(document: Uint8Array, file: string): Source | undefined {
  const entries: RemoteEntry[] = JSON.parse(unpackedText(document))
  const entry = entries.find(({ version }) => `${version.toLowerCase()}.nupkg` === file)
  if (entry === undefined) return undefined
  // Every reader can see a manifest, and the address may be signed.
  const { url, ...shown } = entry
  return { url, integrity: entry.integrity, mayOverrideHash: true, manifest: JSON.stringify(shown) }
}

function mergeRegistrations(parts: readonly MergedPart[]): Uint8Array {
  const merged = parts.flatMap(({ document, versions }) => {
    const entries: RemoteEntry[] = JSON.parse(unpackedText(document))
    const wanted = new Set(versions)
    return entries.filter(({ version }) => wanted.has(`${version.toLowerCase()}.nupkg`))
  })
  return jsonDocument(merged)
}
