import { execFileSync, spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import type { Check } from './check.js'

/** Every check depends on these. */
const GUARDED_BY_ALL = [
  '.ci',
  'bin',
  'Makefile',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.build.json',
  'tsconfig.tools.json',
  'vitest.config.ts',
]

/** A working tree of git, and the commit at which it was when this object was made. */
export class Checkout {
  readonly commit: string

  constructor(readonly folder: string) {
    this.commit = this.resolve('HEAD')
  }

  /** @throws if there is no such commit */
  resolve(name: string): string {
    try {
      return this.#git('rev-parse', '--verify', `${name}^{commit}`)
    } catch (cause) {
      const help = 'Checks need a clone with its history: `git log` shows the commits'
      throw new Error(`git finds no commit ${name} in ${this.folder}. ${help}`, { cause })
    }
  }

  /** Whether the files are those of the commit. Otherwise a result says nothing about it. */
  isClean(): boolean {
    const changes = this.#git('status', '--porcelain', '--untracked-files=normal')
    return changes === '' && this.resolve('HEAD') === this.commit
  }

  commitCount(): number {
    return Number(this.#git('rev-list', '--count', this.commit))
  }

  /** Whether `commit` is on the way from `since` to this checkout, both included. */
  isSince(since: string, commit: string): boolean {
    return this.#isAncestor(since, commit) && this.#isAncestor(commit, this.commit)
  }

  guardedHash(check: Check): string {
    const objects = this.#git('ls-tree', this.commit, '--', ...check.guards, ...GUARDED_BY_ALL)
    return hash('sha256', `${check.command}\n${objects}`)
  }

  #isAncestor(earlier: string, later: string): boolean {
    const args = ['merge-base', '--is-ancestor', earlier, later]
    return spawnSync('git', args, { cwd: this.folder }).status === 0
  }

  #git(...args: string[]): string {
    return execFileSync('git', args, { cwd: this.folder, encoding: 'utf8', stdio: 'pipe' }).trim()
  }
}
