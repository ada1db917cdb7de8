// A node has decided which entries a name has (`registry/upstream/listing.ts`). A format only renders them.

import type { UpstreamPackage } from '../client/calls/upstream-calls.js'
import { SHADOWED } from '../model/upstream-package.js'
import { unpackedText } from '../runtime/content/expansion.js'

/** How installers' view differs from the document of an upstream. */
export type UpstreamListingParts = Pick<
  UpstreamPackage,
  'document' | 'hidden' | 'kept' | 'yanked' | 'status' | 'failure'
>

/** An entry of an upstream or of the cache, with its index metadata. */
export interface IndexEntry<Metadata> {
  /** Its version, if that has only one file. */
  readonly file: string
  readonly metadata: Metadata
  /** Only lock files get one that is `withdrawn`, and nobody one that is `hidden`. */
  readonly state: 'listed' | 'withdrawn' | 'hidden'
}

/** Parses the document of an upstream, if it is JSON. Only a reader of content may call it. */
export function parsedDocument<T>(found: Pick<UpstreamListingParts, 'document'> | undefined): T | undefined {
  return found?.document && JSON.parse(unpackedText(found.document))
}

/**
 * Returns the entries of a listing, without those that a hosted version replaces.
 * @param offered those of its document, by file
 */
export function indexEntries<Metadata>(
  found: UpstreamListingParts | undefined,
  offered: Iterable<readonly [file: string, metadata: Metadata]>,
): IndexEntry<Metadata>[] {
  const { kept = [], yanked = [], hidden = [] } = found ?? {}
  const entries = new Map<string, IndexEntry<Metadata>>()
  for (const [file, metadata] of offered) entries.set(file, { file, metadata, state: 'listed' })
  for (const { version: file, manifest } of kept)
    entries.set(file, { file, metadata: JSON.parse(manifest), state: 'listed' })
  for (const { version: file, manifest } of yanked)
    entries.set(file, { file, metadata: JSON.parse(manifest), state: 'withdrawn' })
  for (const { version: file, rule } of hidden) {
    const entry = entries.get(file)
    if (rule === SHADOWED) entries.delete(file)
    else if (entry !== undefined) entries.set(file, { ...entry, state: 'hidden' })
  }
  return [...entries.values()]
}

/** As {@link indexEntries}, for a list that has only names. @returns those that new projects may get */
export function listedFiles(
  found: UpstreamListingParts | undefined,
  offered: readonly string[] = [],
): string[] {
  const entries = indexEntries<unknown>(
    found,
    offered.map((file) => [file, undefined]),
  )
  return entries.filter(({ state }) => state === 'listed').map(({ file }) => file)
}

/** Says why only the cached versions are known; undefined if the list is whole. */
export function whyIncomplete({ document, failure }: UpstreamListingParts): string | undefined {
  return document === undefined ? failure : undefined
}
