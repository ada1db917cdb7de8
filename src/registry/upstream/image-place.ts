import { patternFor } from '../../access/upstream-names.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import {
  formatDigest,
  formatImage,
  type ImageTag,
  type ManifestReference,
  toRepository,
} from '../../model/image-name.js'
import { cachedImageKey } from '../../model/upstream-image.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import { repositoryNotFound, takenDown } from '../../state/image/image-refusals.js'
import type { StateView } from '../../state/state-view.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import type { StoredRule, StoredUpstream } from '../../state/upstream/upstream-settings.js'
import type { Absence } from '../../upstream/oci-client.js'
import { ruleAgainstImage } from '../../upstream/upstream-rules.js'

/** A repository that may come from an upstream. */
export interface Place {
  readonly index: number
  /** In the cache. */
  readonly name: string
  /** Undefined if none is for the name any more. What is cached is still served. */
  readonly upstream: StoredUpstream | undefined
  readonly rules: readonly StoredRule[]
}

export type Asked = Place & { readonly upstream: StoredUpstream }

export function isAbsence(found: unknown): found is Absence {
  return found === 'absent' || found === 'doubtful'
}

export function cachedIn(view: StateView, id: UpstreamVersionId<'oci'>): StoredVersion<'oci'> | undefined {
  const found = view.upstreams.version(id)
  return found?.evicted ? undefined : found
}

/** @throws PACKAGE_NOT_FOUND */
export function withUpstream({ upstream, ...place }: Place): Asked {
  if (upstream === undefined) throw repositoryNotFound(toRepository(place.name))
  return { ...place, upstream }
}

/** @throws PURGED, UPSTREAM_REFUSED */
export function refuseIfBarred(
  view: StateView,
  { name, rules, upstream }: Place,
  digest: Digest,
  tag?: ImageTag,
): void {
  // A repository that never was an upstream's is not found, whatever the rules say.
  const cached = () =>
    view.upstreams.version(cachedImageKey(name, 'manifests', digest)) ??
    view.upstreams.version(cachedImageKey(name, 'blobs', digest))
  if (upstream === undefined && cached() === undefined) return
  const takedown = view.takedowns.ofBlob(digest)
  if (takedown?.sha256 === digest)
    throw takenDown(takedown, digest, cached()?.evicted ? toRepository(name) : undefined)
  const refusing = ruleAgainstImage(rules, name, [...(tag === undefined ? [] : [tag]), formatDigest(digest)])
  if (refusing === undefined) return
  const { rule, comment = 'it is blocked' } = refusing
  throw new MarketplaceError({
    reason: 'UPSTREAM_REFUSED',
    field: 'reference',
    message: `the rule ${rule} blocks ${formatImage(toRepository(name), tag === undefined ? { digest } : { tag })}: ${comment}`,
    help: `choose another image, or ask an admin to allow it: ggen-market upstream rule NAME --packages ${patternFor({ protocol: 'oci', name })} --versions ${tag ?? formatDigest(digest)} --allow`,
    details: { rule },
  })
}

export function missing(
  reason: 'VERSION_NOT_FOUND' | 'BLOB_NOT_FOUND',
  { name, upstream }: Place,
  reference: ManifestReference,
  absence: Absence,
): MarketplaceError {
  return new MarketplaceError({
    reason,
    field: 'reference',
    message: `neither this registry nor the upstream ${upstream?.upstream} has ${formatImage(toRepository(name), reference)}`,
    help:
      absence === 'absent'
        ? 'check the name'
        : 'check the name. If the image is private there, the upstream needs credentials: ggen-market upstream add … --user NAME --token-file FILE',
  })
}
