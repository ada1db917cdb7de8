import { retentionReaches } from '../../access/authority.js'
import { scopesOf } from '../../access/name-scopes.js'
import { EVERYWHERE } from '../../access/policy-scope.js'
import { defined } from '../../model/assert.js'
import type { PurgeCommand } from '../../model/command.js'
import { decodePackageId } from '../../model/metadata-codec.js'
import { versionsOf } from '../../model/name-prefix.js'
import { foldedKey, formatPackageId, type PackageId } from '../../model/package-id.js'
import { keepWrite } from '../access/write-record.js'
import type { ApplyContext } from '../apply-context.js'
import { appendChanges } from '../change-feed.js'
import type { CommandResult } from '../command-result.js'
import { keys } from '../key-layout.js'
import { changedNow, readPackage, writePackage } from '../package/packages.js'
import { arrivalOrders, PUBLISH_ORDER_CLUSTER_VERSION } from '../package/publish-order.js'
import { withoutContent } from '../package/unpublish.js'
import { readVersion, writeVersion } from '../package/versions.js'
import { retentionFacts } from '../statistics/last-downloads.js'
import { readBody, type StateReader } from '../stored-value.js'
import { recordPurge } from '../transparency/record-event.js'
import { followsDefaults, isSuspended, readPolicy, retentionRulesOf } from './policies.js'
import { keptBy, type RetentionFacts } from './retention.js'
import { builtInRulesOf } from './snapshot-rule.js'

/**
 * Log entries since the state in which a leader found what to purge. Apply reads each of them, so it does nothing if there were more, and
 * the leader looks again. This may change only with a new cluster version.
 */
const SEEN_ENTRIES_MAX = 1_000

/** With the name of the rule, it is the yank reason of a purged version. */
export const PURGED_BY_RULE = 'purged by the retention rule '

/**
 * Takes the content of versions that a retention rule of their namespace purges. The leader has read who depends on them, which apply
 * cannot. So a version stays if another package has begun to depend on its package since.
 */
export function applyPurge(context: ApplyContext, { seenIndex, ids }: PurgeCommand): CommandResult {
  const { writer, index } = context
  if (index - seenIndex <= SEEN_ENTRIES_MAX) {
    const wanted = dependedOnSince(writer, seenIndex, index)
    const facts = factsOf(context)
    const purged = ids.filter((id) => !wanted.has(foldedKey(id)) && purge(context, facts, id))
    if (purged.length > 0)
      appendChanges(
        context,
        purged.map((id) => ({ kind: 'unpublished', id })),
      )
  }
  return { type: 'ticked' }
}

/** The leader goes by the first publish in every cluster version. So in an earlier one, a version stays if either order keeps it. */
function factsOf({ writer, counters, clusterVersion }: ApplyContext): RetentionFacts {
  const facts = retentionFacts(writer, counters.logTimeMs)
  return clusterVersion >= PUBLISH_ORDER_CLUSTER_VERSION ? facts : { ...facts, publishOrders: arrivalOrders }
}

/** Returns whether the version was purged now. */
function purge(context: ApplyContext, facts: RetentionFacts, id: PackageId): boolean {
  const { writer, counters, index } = context
  const record = readPackage(writer, id)
  const identity = versionsOf(id).identity(id.version)
  const listing = record?.versions.find(({ version }) => versionsOf(id).identity(version) === identity)
  if (record === undefined || listing === undefined || listing.unpublished) return false
  const book = { settings: context.access }
  const rules = followsDefaults(writer, book.settings, id)
    ? [...readPolicy(writer, EVERYWHERE).retention, ...builtInRulesOf(id)]
    : scopesOf(book.settings, id).flatMap((scope) =>
        retentionRulesOf(readPolicy(writer, scope)).filter((rule) => retentionReaches(book, scope, rule, id)),
      )
  const rule = rules.find(
    (each) => !isSuspended(writer, each) && keptBy(each, record, facts)(listing) === undefined,
  )
  if (rule === undefined) return false
  const read = () => defined(readVersion(writer, id), 'a version that its package lists')
  const version = read()
  writePackage(writer, changedNow(context, withoutContent(context, record, version, 'purged')))
  const isNamed = rule.rule !== ''
  if (isNamed) writeVersion(writer, { ...read(), yankReason: `${PURGED_BY_RULE}${rule.rule}` })
  recordPurge(context, version.metadata.id, rule)
  const scope = formatPackageId(version.metadata.id)
  keepWrite(writer, counters, {
    action: 'purge',
    scope,
    index,
    atMs: counters.logTimeMs,
    door: 'grpc',
    outcome: 'ok',
    // No account has a colon in its name.
    about: isNamed ? `rule:${rule.rule}` : undefined,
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
