import { expect, test } from 'vitest'
import type { NodeState } from '../../client/cluster/cluster-status.js'
import { BACKUP_AGE_MS_MAX } from '../../client/cluster/last-backup.js'
import { checkBackupAge } from './backup-check.js'
import { ok, warning } from './finding.js'

const nowMs = 10 * BACKUP_AGE_MS_MAX
const dueMs = nowMs - BACKUP_AGE_MS_MAX
const found = (...nodes: Partial<NodeState>[]) => checkBackupAge({ nodes: nodes as NodeState[] }, nowMs)
const age = expect.stringContaining('the last whole backup was')

test('doctor shows the newest backup of any node, and warns if it is old or overdue', () => {
  expect(found({ backupMs: 1 }, { backupMs: dueMs })).toEqual([ok('backups', age)])
  expect(found({ backupMs: dueMs - 1 })).toEqual([warning('backups', age, expect.any(String))])
  expect(found({ startedMs: dueMs })).toEqual([])
  expect(found({ startedMs: dueMs - 1 })).toEqual([
    warning('backups', 'no whole backup is known', expect.any(String)),
  ])
})
