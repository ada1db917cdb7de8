import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { User } from '../python/user.mjs'
import { runMarket } from '../upstream/claimed-cluster.mjs'

export const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'ggen-marketplace/go')

/** A new user of Go and git, with an empty module cache. All users share what Go has compiled. */
export class GoUser extends User {
  constructor(home, env = {}) {
    const author = { GIT_AUTHOR_NAME: 'test', GIT_AUTHOR_EMAIL: 'test@example.org' }
    const committer = { GIT_COMMITTER_NAME: 'test', GIT_COMMITTER_EMAIL: 'test@example.org' }
    const go = {
      GOCACHE: join(CACHE, 'build'),
      GOFLAGS: '-modcacherw -trimpath -buildvcs=false',
      GOTOOLCHAIN: 'local',
      CGO_ENABLED: '0',
    }
    super(home, { PATH: process.env.PATH, ...author, ...committer, ...go, ...env })
  }

  go(line) {
    return this.run('go', ...line.split(' '))
  }

  git(line) {
    return execFileSync('git', line.split(' '), {
      cwd: this.project,
      env: this.env,
      encoding: 'utf8',
      stdio: 'pipe',
    })
  }

  market(...args) {
    return runMarket(args, { cwd: this.project, env: this.env })
  }

  /** Writes files into the project, by their paths. */
  put(files) {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.project, path)), { recursive: true })
      writeFileSync(join(this.project, path), text)
    }
  }

  /** Downloads versions. @returns what Go says of each: its `Sum`, its `GoModSum` and its `Dir`, or an `Error` */
  async download(versions) {
    const printed = await this.run('sh', '-c', 'go mod download -json "$@" || true', 'sh', ...versions)
    return JSON.parse(`[${printed.replace(/^}\n{/gm, '},{')}]`)
  }
}
