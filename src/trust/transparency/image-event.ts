import type { Digest } from '../../model/content-hash.js'
import { formatDigest, type ImageTag, type RepositoryRef } from '../../model/image-name.js'
import { packageKey, parsePackageRef } from '../../model/package-id.js'
import type { RegistryEvent } from './registry-event.js'

// Released clients throw on a new kind of leaf. So a change to an image has that of a change to access, whose text is free.

export interface ImageEvent {
  readonly action: 'putManifest' | 'deleteManifest' | 'deleteTag'
  readonly ref: RepositoryRef
  readonly digest: Digest
  /** Those that were set, or the one that was deleted. */
  readonly tags: readonly ImageTag[]
}

/** Returns the text of the leaf. Clients hash it too, so it never changes. */
export function imageEventText({ action, ref, digest, tags }: ImageEvent): string {
  return [action, packageKey(ref), formatDigest(digest), ...tags].join(' ')
}

/** Returns the change to an image that a leaf records; undefined for other leaves. @throws INVALID_NAME */
export function imageEventOf(event: RegistryEvent | undefined): ImageEvent | undefined {
  const pattern = /^(putManifest|deleteManifest|deleteTag) (\S+) sha256:(\S+) ?(.*)$/
  const found = event?.action === 'access' && pattern.exec(event.change)
  if (!found) return undefined
  const [, action, key = '', digest, tags] = found
  return {
    action,
    ref: parsePackageRef(key) as RepositoryRef,
    digest: digest as Digest,
    tags: (tags ? tags.split(' ') : []) as ImageTag[],
  } as ImageEvent
}
