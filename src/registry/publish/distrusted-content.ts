import type { Digest } from '../../model/content-hash.js'
import type { MarketplaceError } from '../../model/error.js'
import type { PackageId } from '../../model/package-id.js'
import type { StateView } from '../../state/state-view.js'
import { addedSince, publishedSince } from '../policy/published-since.js'

/** Finds the content that only distrusted versions or files have, for whoever asks for it by its hash. */
export class DistrustedContent {
  #changedIndex = 0
  #found: ReadonlyMap<Digest, readonly PackageId[]> = new Map()

  /** Returns the error for whoever asks for this content; undefined if a trusted version has it too, or none at all. */
  async refusal(view: StateView, digest: Digest): Promise<MarketplaceError | undefined> {
    const { times } = view.distrusted
    if (times === undefined) return undefined
    if (times.changedIndex > this.#changedIndex) {
      this.#found = await readAll(view.unfiltered, times.fromMs)
      this.#changedIndex = times.changedIndex
    }
    const [id, ...others] = this.#found.get(digest) ?? []
    const references = view.blobs.reference(digest)?.references ?? 0
    if (id === undefined || references > others.length + 1) return undefined
    const file = view.storedFiles(id).find(({ sha256 }) => sha256 === digest)
    return view.distrusted.refusal(id) ?? (file && view.distrusted.fileRefusal(id, file))
  }
}

async function readAll(view: StateView, sinceMs: number): Promise<Map<Digest, PackageId[]>> {
  const found = new Map<Digest, PackageId[]>()
  for await (const { id, publishedAtMs, sha256 } of publishedSince(view, sinceMs)) {
    if (sha256 === undefined || !view.distrusted.has(id, publishedAtMs)) continue
    found.set(sha256, [...(found.get(sha256) ?? []), id])
  }
  for await (const { id, file } of addedSince(view, sinceMs))
    if (view.distrusted.hasFile(file)) found.set(file.sha256, [...(found.get(file.sha256) ?? []), id])
  return found
}
