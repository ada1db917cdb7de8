import type { UpstreamPackage } from '../../../client/calls/upstream-calls.js'
import type { Found } from '../../../gateway/cache/package-cache.js'
import { whyIncomplete } from '../../../gateway/cache/upstream-cache.js'
import type { GatewayCaller } from '../../../gateway/callers.js'
import { type Document, makeDocument, textOf } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import type { Archive } from '../../../gateway/package-file.js'
import type { PendingArchive } from '../../../gateway/pending-archive.js'
import { INDEX_TYPE, renderIndex } from './index-file.js'

/** A crate of an upstream registry. */
export class UpstreamCrate {
  readonly #id: { readonly protocol: 'cargo'; readonly name: string }

  constructor(
    private readonly parts: Pick<GatewayParts, 'upstreams'>,
    name: string,
    private readonly caller: GatewayCaller,
  ) {
    // The path in an index has no capital letters, and the address of an archive has those of the crate.
    this.#id = { protocol: 'cargo', name: name.toLowerCase() }
  }

  /** Returns the file of the crate in the index. @throws PACKAGE_NOT_FOUND, UPSTREAM_FAILED */
  indexFile(): Promise<Found<Document>> {
    return this.parts.upstreams.find('index', this.#id, this.caller, async (found) => {
      const text = found.document && (await textOf({ compressed: found.document }))
      // Cargo shows no notice. If all versions count as yanked, lock files work, and nobody chooses from a list that may lack some.
      const held = whyIncomplete(found) === undefined ? found.hidden : found.kept
      const hidden = [...held, ...found.yanked].map(({ version }) => ({ version, rule: '' }))
      return makeDocument(
        INDEX_TYPE,
        upstreamIndexOf(text, { hidden, kept: [...found.kept, ...found.yanked] }),
      )
    })
  }

  /** @throws VERSION_NOT_FOUND, UPSTREAM_FAILED; UPSTREAM_REFUSED if a rule holds the version back */
  archive(version: string): Promise<Archive | PendingArchive> {
    return this.parts.upstreams.archive(this.#id, version, this.caller)
  }
}

/**
 * Returns the index file of a crate of another registry, with the versions that are only kept here. Versions that rules hold back count as yanked:
 * new projects do not get them, and lock files can still name them.
 * @param text the file of the upstream. Absent if it does not answer
 */
export function upstreamIndexOf(
  text: string | undefined,
  { hidden, kept }: Pick<UpstreamPackage, 'hidden' | 'kept'>,
): string {
  if (text !== undefined && hidden.length === 0 && kept.length === 0) return text
  const held = new Set(hidden.map(({ version }) => version))
  const replaced = new Set(kept.map(({ version }) => version))
  const parse = (line: string): { readonly vers: string } => JSON.parse(line)
  const lines = (text ?? '').split('\n').filter((line) => line.trim() !== '')
  const given = lines.map(parse).filter(({ vers }) => !replaced.has(vers))
  const entries = [...given, ...kept.map(({ manifest }) => parse(manifest))]
  return renderIndex(entries.map((entry) => (held.has(entry.vers) ? { ...entry, yanked: true } : entry)))
}
