import type { ImagePulls } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import type { RepositoryRef } from '../../model/image-name.js'
import { imageKeys } from '../image/image-keys.js'
import { RepositoryRows } from '../image/image-rows.js'
import { subjectOfTag } from '../image/tag-patterns.js'
import { encodeNumber, readNumber } from '../meta.js'
import type { StateReader, StateWriter } from '../stored-value.js'
import { sum } from './download-days.js'

/** Of one manifest, or of the whole repository. */
export function readPulls(reader: StateReader, ref: RepositoryRef, digest?: Digest): number {
  return readNumber(reader, imageKeys.pulls(ref, digest)) ?? 0
}

/** Counts pulls of manifests. The total of a repository leaves out what comes with another pull: the parts of an index, and signatures. */
export function countPulls(writer: StateWriter, pulls: readonly ImagePulls[]): void {
  for (const { ref, digest, count } of pulls) {
    const rows = new RepositoryRows(writer, ref)
    const manifest = rows.manifest(digest)
    if (manifest === undefined) continue
    const add = (of?: Digest) =>
      writer.put(imageKeys.pulls(ref, of), encodeNumber(sum(readPulls(writer, ref, of), count)))
    add(digest)
    const [tag] = rows.tagsOf(manifest, 1)
    const isPart = tag === undefined && manifest.parents > 0
    const isAttached =
      manifest.subject !== undefined || (tag !== undefined && subjectOfTag(tag) !== undefined)
    if (!isPart && !isAttached) add()
  }
}

/** Removes the count of a manifest or of a repository that is gone. */
export function forgetPulls(writer: StateWriter, ref: RepositoryRef, digest?: Digest): void {
  const key = imageKeys.pulls(ref, digest)
  if (writer.get(key) !== undefined) writer.delete(key)
}
