import { execFileSync } from 'node:child_process'
import { chmodSync, copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { GITEA } from './needs.js'
import { freeAddress, serve } from './python-peers.js'

export interface Gitea {
  /** Of the packages of its one user, `ada`, who is an admin. The name of a format follows it. */
  readonly url: string
  readonly token: string
  /** Can be called again. */
  stop(): Promise<void>
}

/** With SQLite and its other defaults. It refuses to run as root. */
export async function startGitea(): Promise<Gitea> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-gitea-'))
  chmodSync(folder, 0o777)
  const host = await freeAddress()
  const settings = [
    ['[server]', 'HTTP_ADDR = 127.0.0.1', `HTTP_PORT = ${host.split(':')[1]}`, 'DISABLE_SSH = true'],
    [`ROOT_URL = http://${host}/`],
    ['[database]', 'DB_TYPE = sqlite3', 'SQLITE_JOURNAL_MODE = WAL', 'SQLITE_TIMEOUT = 30000'],
    [
      '[security]',
      'INSTALL_LOCK = true',
      '[log]',
      'LEVEL = Error',
      '[cron.update_checker]',
      'ENABLED = false',
    ],
  ]
  const file = join(folder, 'app.ini')
  writeFileSync(file, settings.flat().join('\n'))
  chmodSync(file, 0o666)
  const asNobody =
    process.getuid?.() === 0 ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : []
  // The other user may not enter the folder of the program, such as root's home.
  const copy = join(folder, 'gitea')
  copyFileSync(execFileSync('which', [GITEA], { encoding: 'utf8' }).trim(), copy)
  const command = [...asNobody, 'env', `HOME=${folder}`, copy, '--work-path', folder, '--config', file]
  const [program = '', ...args] = command
  const run = (words: string) => execFileSync(program, [...args, ...words.split(' ')], { encoding: 'utf8' })
  run('migrate')
  run(
    'admin user create --username ada --random-password --email ada@example.org --must-change-password=false --admin',
  )
  const token = run('admin user generate-access-token --username ada --scopes all --raw').trim()
  const stopServer = await serve(program, [...args, 'web'], `http://${host}/api/healthz`)
  let stopped: Promise<void> | undefined
  const stop = async () => {
    await stopServer()
    rmSync(folder, { recursive: true, force: true })
  }
  return { url: `http://${host}/api/packages/ada`, token, stop: () => (stopped ??= stop()) }
}
