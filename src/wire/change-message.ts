import { toOwnerScope } from '../model/owner-scope.js'
import type { WatchedChange, WatchedKind } from '../model/watched-change.js'
import { type Received, required, type Sent, toEnum } from './message.js'
import { ownerScopeToMessage } from './owner-message.js'
import { packageIdFromMessage, packageIdToMessage } from './package-id-message.js'

const KINDS = {
  published: 'CHANGE_KIND_PUBLISHED',
  yanked: 'CHANGE_KIND_YANKED',
  unyanked: 'CHANGE_KIND_UNYANKED',
  deprecated: 'CHANGE_KIND_DEPRECATED',
  undeprecated: 'CHANGE_KIND_UNDEPRECATED',
  ownersChanged: 'CHANGE_KIND_OWNERS_CHANGED',
  tagsChanged: 'CHANGE_KIND_TAGS_CHANGED',
  unpublished: 'CHANGE_KIND_UNPUBLISHED',
  timesChanged: 'CHANGE_KIND_TIMES_CHANGED',
  fileAdded: 'CHANGE_KIND_FILE_ADDED',
} as const satisfies Record<WatchedKind, string>

const BY_NAME = new Map<string, WatchedKind>(
  (Object.keys(KINDS) as WatchedKind[]).map((kind) => [KINDS[kind], kind]),
)

/** @throws INVALID_ARGUMENT */
export function changeKindFromMessage(kind: string | number, field: string): WatchedKind {
  return toEnum(BY_NAME, kind, field)
}

export function changeKindToMessage(kind: WatchedKind): (typeof KINDS)[WatchedKind] {
  return KINDS[kind]
}

export function changeToMessage(change: WatchedChange): Sent<'WatchChange'> {
  const kind = KINDS[change.kind]
  return 'id' in change
    ? { kind, id: packageIdToMessage(change.id) }
    : { kind, scope: ownerScopeToMessage(change.scope) }
}

/** @throws INVALID_ARGUMENT if the server sent something that this build does not understand */
export function changeFromMessage(message: Received<'WatchChange'>): WatchedChange {
  const kind = changeKindFromMessage(message.kind, 'change.kind')
  if (kind === 'ownersChanged' || kind === 'tagsChanged' || kind === 'timesChanged')
    return { kind, scope: toOwnerScope(required(message.scope, 'change.scope'), 'change.scope') }
  return { kind, id: packageIdFromMessage(message.id, 'change.id') }
}
