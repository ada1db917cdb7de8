import type { CleanupCommand } from '../../model/command.js'
import { formatDigest } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import { packageKey } from '../../model/package-id.js'
import type { ImageEvent } from '../../trust/transparency/image-event.js'
import { keepWrite } from '../access/write-record.js'
import type { ApplyContext } from '../apply-context.js'
import { appendChanges } from '../change-feed.js'
import type { CommandResult } from '../command-result.js'
import { cleanupRulesIn, isSuspended, type SignedCleanupRule } from '../policy/policies.js'
import { recordImageEvent } from '../transparency/record-event.js'
import {
  CleanupCheck,
  cleanupFacts,
  coversRepository,
  isAbandoned,
  isIdle,
  isLongExpired,
  rowsOf,
} from './cleanup-rule.js'
import { existing } from './image-rows.js'
import { RepositoryWriter } from './repository-writer.js'

/** Removes from a repository what the leader has found, as far as it may still go. The leader may have looked long ago. */
export function applyCleanup(context: ApplyContext, command: CleanupCommand): CommandResult {
  const { writer, counters } = context
  const { ref } = command
  const rows = new RepositoryWriter(context, ref)
  const rule = cleanupRulesIn(writer, ref.namespace).find((each) => each.rule === command.rule)
  if (rule !== undefined && !isSuspended(writer, rule) && coversRepository(rule, ref))
    removeByRule(context, rows, rule, command)
  for (const digest of command.expired.slice(0, LIMITS.cleanupRemovalsMax)) {
    const manifest = rows.storedManifest(digest)
    if (manifest && isLongExpired(manifest, counters.logTimeMs)) rows.forgetManifest(manifest)
  }
  for (const digest of command.links.slice(0, LIMITS.cleanupRemovalsMax)) {
    const link = rows.link(digest)
    if (link && isAbandoned(link, counters.logTimeMs)) rows.unlinkBlob(link)
  }
  for (const digest of command.idleLinks?.slice(0, LIMITS.cleanupRemovalsMax) ?? []) {
    const link = rows.link(digest)
    if (link && isIdle(link, counters.logTimeMs)) rows.unlinkBlob(link)
  }
  rows.finish()
  if (rows.changes.length > 0) appendChanges(context, rows.changes)
  return { type: 'ticked' }
}

function removeByRule(
  context: ApplyContext,
  rows: RepositoryWriter,
  rule: SignedCleanupRule,
  { ref, lastTags, removals }: CleanupCommand,
): void {
  const { writer, counters, index } = context
  const check = new CleanupCheck(rule, rows, cleanupFacts(writer, ref, counters.logTimeMs))
  check.keepLastOf([...new Set(lastTags.slice(0, rule.keepLast))].flatMap((tag) => rows.tag(tag) ?? []))
  let written = 0
  for (const removal of removals.slice(0, LIMITS.cleanupRemovalsMax)) {
    if (written >= LIMITS.cleanupRowsMax) return
    if (!check.allows(removal)) continue
    const { digest, tag } = removal
    if (tag !== undefined) {
      rows.expireTag(existing(rows.tag(tag), `tag ${tag}`), rule.rule)
      record(context, rule, { action: 'deleteTag', ref, digest, tags: [tag] })
    }
    const manifest = existing(rows.manifest(digest), `manifest ${digest}`)
    if (tag !== undefined && !check.goesWithTag(manifest)) continue
    rows.removeManifest({ ...manifest, expiredBy: { rule: rule.rule, index } }, 'expired')
    record(context, rule, { action: 'deleteManifest', ref, digest, tags: [] })
    written += rowsOf(manifest)
  }
}

/** The leaf that set the rule has the same key and proof. */
function record(context: ApplyContext, rule: SignedCleanupRule, event: ImageEvent): void {
  const { writer, counters, index } = context
  recordImageEvent(context, event, rule)
  keepWrite(writer, counters, {
    action: event.action,
    scope: packageKey(event.ref),
    index,
    atMs: counters.logTimeMs,
    door: 'grpc',
    outcome: 'ok',
    about: `rule:${rule.rule}`,
    details: [...event.tags.map((tag) => `tag=${tag}`), `digest=${formatDigest(event.digest)}`],
  })
}
