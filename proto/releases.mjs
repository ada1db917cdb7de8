// The released commits. Their clients, data and proto files must work with every later commit.
import { spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('..', import.meta.url))

/** Oldest first. */
export const RELEASES = ['589c2ea', 'c377fdf', '4d5fe09', 'bffbdba']

/**
 * Copies files and folders of a commit into a folder.
 * @param {string} commit
 * @param {readonly string[]} paths those that the commit lacks are left out
 * @param {string} folder
 */
export function extractRelease(commit, paths, folder) {
  const git = (...args) => {
    const { status, stdout, stderr, error } = spawnSync('git', args, { cwd: root, maxBuffer: 1 << 30 })
    if (status === 0) return stdout
    const why = `${error?.message ?? stderr}`.trim()
    throw new Error(`git cannot read release ${commit}: ${why}\nuse a clone with its history: git fetch --unshallow`)
  }
  const present = git('ls-tree', '--name-only', commit, ...paths).toString().trim().split('\n')
  mkdirSync(folder, { recursive: true })
  const { status, stderr } = spawnSync('tar', ['-x', '-C', folder], { input: git('archive', commit, ...present) })
  if (status !== 0) throw new Error(`tar cannot unpack release ${commit}: ${stderr}`)
}
