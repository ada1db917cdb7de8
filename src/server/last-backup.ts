import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { quietly } from '../model/quietly.js'
import type { ClusterStatusOwn } from '../node/operator/cluster-status.js'

/** Keeps the time of the last whole backup in the data folder. If the file is lost, the node only reports that it knows none. */
export function lastBackupIn(dataFolder: string): NonNullable<ClusterStatusOwn['lastBackup']> {
  const path = join(dataFolder, 'last-backup')
  const text = quietly(() => readFileSync(path, 'utf8')) ?? ''
  return {
    atMs: Date.parse(text.trim()) || undefined,
    save: (atMs) => quietly(() => writeFileSync(path, `${new Date(atMs).toISOString()}\n`, { mode: 0o600 })),
  }
}
