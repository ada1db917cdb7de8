import type { Digest } from './content-hash.js'
import { MarketplaceError } from './error.js'
import type { ImageTag, RepositoryRef } from './image-name.js'
import type { OwnerScope } from './owner-scope.js'
import type { PackageId } from './package-id.js'
import { quoted } from './quoted.js'

export const IMAGE_CHANGE_KINDS = [
  'manifestPushed',
  'manifestDeleted',
  'tagDeleted',
  'blobLinked',
  'blobUnlinked',
] as const

/** A change in a repository of images. A push has one for each tag that it sets. A deleted manifest takes its tags along. */
export interface RepositoryChange {
  readonly kind: (typeof IMAGE_CHANGE_KINDS)[number]
  readonly scope: RepositoryRef
  readonly digest: Digest
  readonly tag?: ImageTag | undefined
}

export function isImageChangeKind(kind: string): kind is RepositoryChange['kind'] {
  return IMAGE_CHANGE_KINDS.some((each) => each === kind)
}

/** A change that Watch reports: of a version, of the owners of a package or namespace, of the tags or times of a package, or of an image. */
export type WatchedChange =
  | {
      readonly kind:
        | 'published'
        | 'yanked'
        | 'unyanked'
        | 'deprecated'
        | 'undeprecated'
        | 'unpublished'
        | 'fileAdded'
      readonly id: PackageId
    }
  | { readonly kind: 'ownersChanged' | 'tagsChanged' | 'timesChanged'; readonly scope: OwnerScope }
  | RepositoryChange

export type WatchedKind = WatchedChange['kind']

const KINDS: readonly string[] = [
  'published',
  'yanked',
  'unyanked',
  'deprecated',
  'undeprecated',
  'ownersChanged',
  'tagsChanged',
  'unpublished',
  'timesChanged',
  'fileAdded',
  ...IMAGE_CHANGE_KINDS,
] satisfies WatchedKind[]

/** @throws INVALID_ARGUMENT if there is no such kind, because such a filter would silently match nothing */
export function toWatchedKind(text: string, field: string): WatchedKind {
  if (KINDS.includes(text)) return text as WatchedKind
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${quoted(String(text))} is not a kind of change`,
    help: `use one of ${KINDS.join(', ')}`,
  })
}
