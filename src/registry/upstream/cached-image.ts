import { runnable } from '../../formats/oci/archive/image-details.js'
import type { ParsedManifest } from '../../formats/oci/archive/image-manifest.js'
import { IMAGE_READERS } from '../../formats/oci/archive/image-readers.js'
import type { Digest } from '../../model/content-hash.js'
import { undefinedOn } from '../../model/error.js'
import { EMPTY_DIGEST } from '../../model/image-name.js'
import { cachedImageKey } from '../../model/upstream-image.js'
import type { StoredTag } from '../../state/upstream/cached-versions.js'
import { STORED_CONTENT } from '../content-sender.js'
import type { RegistryContext } from '../context.js'
import { readWhole } from '../image/manifest-bytes.js'
import { readStale } from '../read-view.js'
import { cachedIn } from './image-place.js'

type Context = Pick<RegistryContext, 'state' | 'blobs' | 'content'>

/** Entries of an index that are looked at. */
const PLATFORMS_MAX = 64

/** How much of an image the cache has. */
export interface CachedImage {
  /** Whether at least one platform can be pulled without the upstream. */
  readonly isWhole: boolean
  /** The platforms of an index that can. */
  readonly platforms: readonly string[]
  /** Those that cannot. */
  readonly lacking: readonly string[]
  readonly sizeBytes: number
}

const NOTHING: CachedImage = { isWhole: false, platforms: [], lacking: [], sizeBytes: 0 }

/** @param name of the repository in the cache */
export async function readCachedImage(context: Context, name: string, digest: Digest): Promise<CachedImage> {
  const manifest = await cachedManifest(context, name, digest)
  if (manifest === undefined) return NOTHING
  if (manifest.manifests.length === 0) return cachedBlobs(context, name, manifest)
  const platforms: string[] = []
  const lacking: string[] = []
  let sizeBytes = 0
  let isWhole = false
  // The entries of an index of artifacts have no platform.
  const entries = runnable(manifest).length > 0 ? runnable(manifest) : manifest.manifests
  for (const { digest: inner, platform } of entries.slice(0, PLATFORMS_MAX)) {
    const child = await cachedManifest(context, name, inner)
    const found = child === undefined ? NOTHING : await cachedBlobs(context, name, child)
    sizeBytes += found.sizeBytes
    isWhole ||= found.isWhole
    if (platform === undefined) continue
    if (found.isWhole) platforms.push(platform)
    else lacking.push(platform)
  }
  return { isWhole, platforms, lacking, sizeBytes }
}

/** Returns the image of a tag that serves best without the upstream: the present one, unless its fallback has what that lacks. */
export async function bestCached(
  context: Context,
  name: string,
  { digest, fallback }: StoredTag,
): Promise<{ readonly digest: Digest; readonly isWhole: boolean }> {
  const present = await readCachedImage(context, name, digest)
  const earlier = fallback === undefined ? NOTHING : await readCachedImage(context, name, fallback)
  const hasMore = !present.isWhole || earlier.platforms.some((each) => present.lacking.includes(each))
  if (fallback !== undefined && earlier.isWhole && hasMore) return { digest: fallback, isWhole: true }
  return { digest, isWhole: present.isWhole }
}

async function cachedManifest(
  context: Context,
  name: string,
  digest: Digest,
): Promise<ParsedManifest | undefined> {
  // stale: an entry that is a moment old counts as not cached yet.
  const entry = await readStale(context.state, (view) =>
    cachedIn(view, cachedImageKey(name, 'manifests', digest)),
  )
  const bytes =
    entry && (await readWhole(context, digest).catch(undefinedOn('BLOB_NOT_FOUND', 'BLOB_CORRUPT')))
  return bytes && context.content.run(STORED_CONTENT, IMAGE_READERS.parseManifest, bytes)
}

function cachedBlobs(
  { state }: Context,
  name: string,
  { config, layers }: ParsedManifest,
): Promise<CachedImage> {
  const needed = [...(config ? [config] : []), ...layers].filter(
    ({ digest, isForeign }) => !isForeign && digest !== EMPTY_DIGEST,
  )
  // stale: as for the manifest.
  return readStale(state, (view) => {
    const cached = needed.flatMap(({ digest }) => cachedIn(view, cachedImageKey(name, 'blobs', digest)) ?? [])
    const sizeBytes = cached.reduce((sum, each) => sum + each.sizeBytes, 0)
    return { ...NOTHING, isWhole: cached.length === needed.length, sizeBytes }
  })
}
