import { formatDigest, type RepositoryRef, toImageDigest, toImageTag } from '../model/image-name.js'
import { toOwnerScope } from '../model/owner-scope.js'
import { isImageChangeKind, type WatchedChange, type WatchedKind } from '../model/watched-change.js'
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
  manifestPushed: 'CHANGE_KIND_MANIFEST_PUSHED',
  manifestDeleted: 'CHANGE_KIND_MANIFEST_DELETED',
  tagDeleted: 'CHANGE_KIND_TAG_DELETED',
  blobLinked: 'CHANGE_KIND_BLOB_LINKED',
  blobUnlinked: 'CHANGE_KIND_BLOB_UNLINKED',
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
  if ('digest' in change) {
    const { scope, digest, tag = '' } = change
    return { kind, scope: ownerScopeToMessage(scope), digest: formatDigest(digest), tag }
  }
  return 'id' in change
    ? { kind, id: packageIdToMessage(change.id) }
    : { kind, scope: ownerScopeToMessage(change.scope) }
}

/** @throws INVALID_ARGUMENT if the server sent something that this build does not understand */
export function changeFromMessage(message: Received<'WatchChange'>): WatchedChange {
  const kind = changeKindFromMessage(message.kind, 'change.kind')
  if (isImageChangeKind(kind))
    return {
      kind,
      scope: toOwnerScope(required(message.scope, 'change.scope'), 'change.scope') as RepositoryRef,
      digest: toImageDigest(message.digest, 'change.digest'),
      tag: message.tag === '' ? undefined : toImageTag(message.tag, 'change.tag'),
    }
  if (kind === 'ownersChanged' || kind === 'tagsChanged' || kind === 'timesChanged')
    return { kind, scope: toOwnerScope(required(message.scope, 'change.scope'), 'change.scope') }
  return { kind, id: packageIdFromMessage(message.id, 'change.id') }
}
