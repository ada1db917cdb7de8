import type { PurgeCommand } from '../../model/command.js'
import { decodePackageId } from '../../model/metadata-codec.js'
import { foldedKey, formatPackageId, type PackageId } from '../../model/package-id.js'
import { isPrerelease, versionIdentity } from '../../model/version.js'
import { keepWrite } from '../access/write-record.js'
import type { ApplyContext } from '../apply-context.js'
import { appendChanges } from '../change-feed.js'
import type { CommandResult } from '../command-result.js'
import { keys } from '../key-layout.js'
import {
  changedNow,
  type PackageRecord,
  readPackage,
  type VersionListing,
  writePackage,
} from '../package/packages.js'
import { tagsOf } from '../package/tags.js'
import { withoutContent } from '../package/unpublish.js'
import { readVersion } from '../package/versions.js'
import { readBody, type StateReader } from '../stored-value.js'
import { recordPurge } from '../transparency/record-event.js'
import { type PurgeRule, readPolicy } from './policies.js'

const DAY_MS = 86_400_000

/**
 * Log entries since the state in which a leader found what to purge. Apply reads each of them, so it does nothing if there were more, and
 * the leader looks again. This may change only with a new cluster version.
 */
const SEEN_ENTRIES_MAX = 1_000

/**
 * Takes the content of versions that the policy of their namespace no longer keeps. The leader has read who depends on them, which apply
 * cannot. So a version stays if another package has begun to depend on its package since.
 */
export function applyPurge(context: ApplyContext, { seenIndex, ids }: PurgeCommand): CommandResult {
  const { writer, index } = context
  if (index - seenIndex <= SEEN_ENTRIES_MAX) {
    const wanted = dependedOnSince(writer, seenIndex, index)
    const purged = ids.filter((id) => !wanted.has(foldedKey(id)) && purge(context, id))
    if (purged.length > 0)
      appendChanges(
        context,
        purged.map((id) => ({ kind: 'unpublished', id })),
      )
  }
  return { type: 'ticked' }
}

/**
 * The pre-releases that are old enough to go, as far as their package says. The highest version, the last published one and those with a
 * tag stay.
 */
export function outdatedPrereleases(
  record: PackageRecord,
  { days }: Pick<PurgeRule, 'days'>,
  logTimeMs: number,
): readonly VersionListing[] {
  const there = record.versions.filter(({ unpublished }) => !unpublished)
  const highest = there.at(-1)
  const lastIndex = there.reduce((max, { publishedIndex }) => Math.max(max, publishedIndex), 0)
  const tagged = new Set(tagsOf(record).map(({ version }) => versionIdentity(version)))
  return there.filter(
    (each) =>
      isPrerelease(each.version) &&
      logTimeMs - each.publishedAtMs > days * DAY_MS &&
      each !== highest &&
      each.publishedIndex !== lastIndex &&
      !tagged.has(versionIdentity(each.version)),
  )
}

/** Returns whether the version was purged now. */
function purge(context: ApplyContext, id: PackageId): boolean {
  const { writer, counters, index } = context
  const rule = readPolicy(writer, id.namespace).purge
  if (rule === undefined) return false
  const record = readPackage(writer, id)
  if (record === undefined) return false
  const identity = versionIdentity(id.version)
  const isOutdated = outdatedPrereleases(record, rule, counters.logTimeMs).some(
    ({ version }) => versionIdentity(version) === identity,
  )
  const version = isOutdated ? readVersion(writer, id) : undefined
  if (version === undefined) return false
  writePackage(writer, changedNow(context, withoutContent(context, record, version, 'purged')))
  recordPurge(context, version.metadata.id, rule)
  const scope = formatPackageId(version.metadata.id)
  keepWrite(writer, counters, {
    ...{ action: 'purge', scope, index, atMs: counters.logTimeMs, door: 'grpc', outcome: 'ok' },
  })
  return true
}

/** Folded names of the packages that versions published between two log indexes depend on. */
function dependedOnSince(reader: StateReader, seenIndex: number, index: number): ReadonlySet<string> {
  const found = new Set<string>()
  for (let at = seenIndex + 1; at < index; at++) {
    const id = readBody(reader, keys.recent(at), decodePackageId)
    const dependencies = (id && readVersion(reader, id))?.metadata.dependencies ?? []
    for (const dependency of dependencies) found.add(foldedKey(dependency))
  }
  return found
}
