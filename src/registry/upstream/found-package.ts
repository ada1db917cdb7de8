// A listing as it goes to a gateway: the document of the upstream, and how installers' view differs from it.

import { hash } from 'node:crypto'
import { containerOf, SHADOWED } from '../../model/upstream-package.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import { looksUpFiles } from '../../upstream/upstream-adapters.js'
import type { KnownEntries, ListedEntry } from './listing.js'

/** What this registry tells about a package of an upstream. */
export interface FoundUpstreamPackage {
  /** Changes with everything else here. */
  readonly revision: string
  /** Compressed with gzip. Absent if the upstream did not answer. */
  readonly document?: Uint8Array | undefined
  readonly hidden: readonly { readonly version: string; readonly rule: string }[]
  /** Versions that are cached here and are not in the document. */
  readonly kept: readonly StoredVersion[]
  /** Versions that the upstream has withdrawn, and that are cached here for lock files. */
  readonly withdrawn: readonly string[]
  /** Those of them that no rule holds back or allows. Formats that know yanks list them so. */
  readonly yanked: readonly StoredVersion[]
  /** Whether installers get versions of this registry too. */
  readonly hasOwnVersions: boolean
  /** Such as `archived` (PEP 792). */
  readonly status?: string | undefined
  /** Set if the upstream failed. Then the document is its last one. Without a document, versions may be missing. */
  readonly failure?: string | undefined
}

type Differences = Pick<FoundUpstreamPackage, 'hidden' | 'kept' | 'withdrawn' | 'yanked' | 'hasOwnVersions'>

/** Says how the entries of a listing differ from those that are offered. */
export function differencesOf(
  { of, answer, offered }: KnownEntries,
  entries: readonly ListedEntry[],
): Differences {
  const isListed = ({ file }: ListedEntry) => containerOf({ ...of, version: file }) === undefined
  const hasNoDocument = answer === 'failed' && offered.size === 0
  // Such lists have versions, so they say nothing about a cached file.
  const listsFiles = !looksUpFiles(of.protocol)
  const usable = entries.filter(
    ({ cached, hold }) => cached !== undefined && hold !== 'takedown' && hold !== 'shadowed',
  )
  const gone = usable.filter(({ isWithdrawn, cached }) => isWithdrawn && !cached?.evicted)

  const isKept = (entry: ListedEntry): boolean => {
    if (entry.offered !== undefined) return entry.origin === 'cache'
    // Cargo needs the line of a locked version, also if it has the archive itself. It sees a hidden one as yanked.
    if (entry.cached?.evicted) return hasNoDocument
    // Another node may have fetched a version that is newer than a stale document.
    if (answer === 'failed') return entry.hold === undefined && isListed(entry)
    return listsFiles && entry.isAllowed === true
  }
  const kept = usable.filter(isKept)
  const hidden = (hasNoDocument ? kept : entries.filter((each) => each.offered)).flatMap((entry) => {
    const rule = ruleAgainst(entry)
    return rule !== undefined && (hasNoDocument || isListed(entry)) ? { version: entry.file, rule } : []
  })
  const yanked = gone.filter((entry) => listsFiles && entry.hold === 'withdrawn' && isListed(entry))
  return {
    hidden,
    kept: kept.flatMap(({ cached }) => cached ?? []),
    withdrawn: gone.map(({ file }) => file),
    yanked: yanked.flatMap(({ cached }) => cached ?? []),
    hasOwnVersions: entries.some(({ origin }) => origin === 'hosted'),
  }
}

/** Names what keeps an entry from lock files too; undefined if nothing does. */
export function ruleAgainst({ hold, heldBy }: ListedEntry): string | undefined {
  if (hold === 'shadowed') return SHADOWED
  return hold === 'takedown' ? hold : heldBy
}

/** Digests of documents, which stay in memory for a while. */
const digests = new WeakMap<Uint8Array, string>()

export function withRevision(found: Omit<FoundUpstreamPackage, 'revision'>): FoundUpstreamPackage {
  const { document, hidden, kept, withdrawn, yanked, failure, status } = found
  const digest = document && (digests.get(document) ?? hash('sha256', document, 'base64url'))
  if (document !== undefined && digest !== undefined) digests.set(document, digest)
  const lists = [hidden, kept, yanked].map((list) => list.map(({ version }) => version))
  const parts = [digest, ...lists, withdrawn, status, failure === undefined, found.hasOwnVersions]
  return { ...found, revision: hash('sha256', JSON.stringify(parts), 'base64url').slice(0, 27) }
}
