import type { Digest } from '../../model/content-hash.js'
import type { GroupUsage } from '../../model/registry-usage.js'

/** The archive of one version, or one of its files. */
export interface Archive {
  readonly sha256: Digest
  readonly sizeBytes: number
  /** How often the whole registry refers to it. */
  readonly references: number
  /** Whether its version is counted already. */
  readonly isLaterFile?: boolean | undefined
}

interface Group {
  versions: number
  bytes: number
  sharedBytes: number
  /** References from this group. Only archives with several references need memory. */
  readonly seen: Map<Digest, number>
}

/** Adds up archives by group, such as a namespace. An archive counts once in each group that has it. */
export class UsageGroups {
  readonly #groups = new Map<string, Group>()

  add(name: string, { sha256, sizeBytes, references, isLaterFile }: Archive): void {
    const group = this.#groups.get(name) ?? { versions: 0, bytes: 0, sharedBytes: 0, seen: new Map() }
    this.#groups.set(name, group)
    const count = (group.seen.get(sha256) ?? 0) + 1
    if (references > 1) group.seen.set(sha256, count)
    if (!isLaterFile) group.versions++
    // An archive counts as shared until the group turns out to have all its references.
    if (count === 1) {
      group.bytes += sizeBytes
      group.sharedBytes += sizeBytes
    }
    if (count === references) group.sharedBytes -= sizeBytes
  }

  /** The largest first. */
  list(): GroupUsage[] {
    return [...this.#groups]
      .map(([name, { versions, bytes, sharedBytes }]) => ({ name, versions, bytes, sharedBytes }))
      .sort((a, b) => b.bytes - a.bytes)
  }
}
