import type { Digest } from '../../model/content-hash.js'
import type { KeyId } from '../../model/metadata.js'
import type { PackageId } from '../../model/package-id.js'
import type { ReleaseFile } from '../../model/release-file.js'
import type { StateView } from '../../state/state-view.js'

/** Versions read from the state at once. */
const BATCH = 500

export interface PublishedVersion {
  readonly id: PackageId
  readonly publishedAtMs: number
  readonly signers: readonly KeyId[]
  /** Of its content, if it has some. */
  readonly sha256?: Digest | undefined
}

/** Reads the versions that were published since a log time, newest first. Distrusted ones are among them. */
export async function* publishedSince(view: StateView, sinceMs: number): AsyncIterable<PublishedVersion> {
  let before: number | undefined
  for (;;) {
    const batch = await view.listRecent(before, BATCH)
    for (const { id } of batch) {
      const version = view.version(id)
      if (version === undefined) continue
      const { publishedAtMs, signatures, content } = version
      if (publishedAtMs < sinceMs) return
      yield { id, publishedAtMs, signers: signatures.map(({ keyId }) => keyId), sha256: content?.sha256 }
    }
    if (batch.length < BATCH) return
    before = batch.at(-1)?.publishedIndex
  }
}

/** Reads the files that were added since a log time, newest first. Distrusted ones are among them. */
export async function* addedSince(
  view: StateView,
  sinceMs: number,
): AsyncIterable<{ readonly id: PackageId; readonly file: ReleaseFile }> {
  for (let before: number | undefined; before !== 0; ) {
    const batch = await view.listRecent(before, BATCH, 'recentFile')
    for (const { id, publishedIndex } of batch) {
      const file = view.fileAt(id, publishedIndex)
      if (file === undefined || file.addedAtMs < sinceMs) return
      yield { id, file }
    }
    before = batch.at(-1)?.publishedIndex ?? 0
  }
}
