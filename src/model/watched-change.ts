import { MarketplaceError } from './error.js'
import type { OwnerScope } from './owner-scope.js'
import type { PackageId } from './package-id.js'
import { quoted } from './quoted.js'

/** A change that Watch reports: of a version, of the owners of a package or namespace, or of the tags or times of a package. */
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
