import { formatTarget } from '../../access/takedown-change.js'
import type { ImageTakedownPreview } from '../../client/calls/takedown-calls.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { counted } from '../../model/count.js'
import { formatDigest, parseExactImage } from '../../model/image-name.js'

/** Entries of a list that are printed. `--json` has up to 1000. */
const SHOWN_MAX = 20

/** Formats a list of a preview. @param unit what its entries are */
export function listLines(heading: string, entries: readonly string[], unit = 'version'): string[] {
  return [
    ...(entries.length === 0 ? [] : [`  ${heading}`]),
    ...entries.slice(0, SHOWN_MAX).map((each) => `    ${each}`),
    ...(entries.length > SHOWN_MAX ? [`    and ${counted(entries.length - SHOWN_MAX, `more ${unit}`)}`] : []),
  ]
}

/** Previews images and their referrers, which may repeat a secret: a provenance has the arguments of the build. @throws INVALID_NAME */
export async function previewImages(
  { access }: MarketplaceClient,
  texts: readonly string[],
): Promise<ImageTakedownPreview[]> {
  const found = new Map<string, ImageTakedownPreview>()
  const waiting = new Set(texts)
  const listed = new Set<string>()
  for (const text of waiting) {
    const { ref, reference } = parseExactImage(text)
    const preview = await access.previewImageTakedown(ref, reference)
    if (!found.has(preview.target.digest)) {
      // They belong to the repository, so each of its previews has them.
      const unusedBlobs = preview.unusedBlobs.filter((digest) => !listed.has(digest))
      for (const digest of unusedBlobs) listed.add(digest)
      found.set(preview.target.digest, { ...preview, unusedBlobs })
    }
    for (const each of preview.referrers) waiting.add(each)
  }
  return [...found.values()]
}

export function imageLines(preview: ImageTakedownPreview): string[] {
  const { target, reason, places, manifests, blobs, kept, namedBy, referrers, unusedBlobs, partial } = preview
  const keptLines = kept.map(
    ({ digest, repositories }) => `${formatDigest(digest)} (${repositories.join(', ')})`,
  )
  return [
    formatTarget(target),
    ...(reason !== undefined ? [`  taken down before: ${reason}`] : []),
    ...(reason === undefined && places.length === 0 ? ['  no repository has it; it will be refused'] : []),
    ...listLines('it is here as:', places, 'name'),
    ...listLines('these name it, and can no longer be pulled whole:', namedBy, 'image'),
    ...listLines('these manifests go with it:', manifests.map(formatDigest), 'manifest'),
    ...listLines('these refer to it, and go too:', referrers, 'referrer'),
    ...listLines(
      'these blobs go with it, but can be pushed again unless you name them too:',
      blobs.map(formatDigest),
      'blob',
    ),
    ...listLines('other images have these, so they stay unless you name them too:', keptLines, 'digest'),
    ...listLines(
      'no manifest names these blobs of the repository, which stay up to a day unless you name them too:',
      unusedBlobs.map(formatDigest),
      'blob',
    ),
    ...(partial ? ['  there may be more: the registry is too large to list all'] : []),
  ]
}
