import { type CleanupConditions, NO_CLEANUP } from '../../src/access/image-rules.js'
import { NO_CONDITIONS, type TaggedRetentionRule } from '../../src/access/policy-retention.js'
import { parsePolicyScope } from '../../src/access/policy-scope.js'
import type { Command, DownloadsCommand } from '../../src/model/command.js'
import type { NodeId } from '../../src/model/node-id.js'
import { parsePackageId } from '../../src/model/package-id.js'
import { access, realKey } from './access.js'
import { NOON_MS, register, requestId, sha256 } from './history.js'

export const setRule = (rule: string, conditions: Partial<TaggedRetentionRule>, namespace = 'acme') =>
  ({
    action: 'setRetentionRule',
    namespace: parsePolicyScope(namespace),
    rule,
    ...NO_CONDITIONS,
    ...conditions,
  }) as const

export const setCleanup = (rule: string, conditions: Partial<CleanupConditions>, namespace = 'acme') =>
  ({
    action: 'setCleanupRule',
    namespace: parsePolicyScope(namespace),
    rule,
    ...NO_CLEANUP,
    ...conditions,
  }) as const

export const removeRule = (rule: string, namespace = 'acme') =>
  ({ action: 'removeRetentionRule', namespace: parsePolicyScope(namespace), rule }) as const

/** A batch with one download of each version in `ids`, and one by hash of each in `byHash`. */
export const downloadsOf = (
  epoch: number,
  ids: readonly string[],
  byHash: readonly string[] = [],
): DownloadsCommand => ({
  type: 'dailyDownloads',
  requestId: requestId(0),
  nodeId: 'node-9' as NodeId,
  epoch,
  counts: ids.map((id) => ({ id: parsePackageId(id), count: 1 })),
  ...(byHash.length > 0 && { digests: byHash.map((id) => sha256(`content of ${id}`)) }),
})

const ids = ['kept/web@1.0.0', 'kept/web@1.0.1', 'kept/web@1.0.2']
const signed = {
  'set-rule': setRule('old', { keepLast: 1, packages: ['w*'], versions: ['1.*'], releases: true }, 'kept'),
  'set-second-rule': setRule('unused', { olderThanDays: 30, notDownloadedDays: 90 }, 'kept'),
  'set-third-rule': setRule('gone', { keepLast: 5 }, 'kept'),
  'remove-rule': removeRule('gone', 'kept'),
}

/** Named retention rules, from cluster version 4. Golden files hold their bytes. */
export const retentionCommands = (
  signedAtMs = NOON_MS,
  seenIndex = 1,
  rulesIndex?: number,
): Readonly<Record<string, Command>> => ({
  ...Object.fromEntries(
    ids.map((id) => [
      id,
      register(id, {
        leaseEndMs: NOON_MS * 2,
        verifiedKeys: [realKey('anna')],
        ...(rulesIndex && { rulesIndex }),
      }),
    ]),
  ),
  ...Object.fromEntries(
    Object.entries(signed).map(([name, each], at) => [
      name,
      access(each, 'anna', { request: 230 + at, signedAtMs }),
    ]),
  ),
  downloads: downloadsOf(1, ids.slice(0, 2), ids.slice(2)),
  purge: { type: 'purge', requestId: requestId(0), seenIndex, ids: [parsePackageId('kept/web@1.0.0')] },
})
