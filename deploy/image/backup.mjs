// The job of charts up to 0.2.0 calls this: node backup.mjs FOLDER KEEP.
import { spawnSync } from 'node:child_process'

const [folder, keep] = process.argv.slice(2)
const args = ['cluster', 'backup', folder, '--keep', keep, '--keep-weekly', '0']
const { error, status } = spawnSync('ggen-market', args, { stdio: 'inherit' })
if (error !== undefined) throw error
process.exitCode = status ?? 1
