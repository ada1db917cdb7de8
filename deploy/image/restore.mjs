// Fills the data folder of a new node from a backup: node restore.mjs DATA BACKUP HISTORY. A folder in use stays as it is.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

const [data, backup, history] = process.argv.slice(2)
const isInUse = existsSync(join(data, 'identity')) && !existsSync(join(data, 'RESTORE-UNFINISHED'))
if (isInUse) console.log(`${data} is in use: nothing is restored`)
else {
  const args = ['cluster', 'restore', backup, '--data', data, '--history', history]
  const { error, status } = spawnSync('ggen-market', args, { stdio: 'inherit' })
  if (error !== undefined) throw error
  process.exitCode = status ?? 1
}
