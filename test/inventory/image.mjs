// A real image: Debian from debootstrap, with old packages of npm, Python and Java.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'

const FOLDER = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'ggen-marketplace', 'inventory')
const JAR =
  'https://repo.maven.apache.org/maven2/org/apache/logging/log4j/log4j-core/2.14.1/log4j-core-2.14.1.jar'

export const LAYER = join(FOLDER, 'debian-1.tar')

/** Makes the layer once. It needs the network. */
export function makeLayer() {
  if (existsSync(LAYER)) return
  const root = join(FOLDER, 'root')
  const run = (program, ...args) => execFileSync(program, args, { stdio: ['ignore', 'ignore', 'inherit'] })
  rmSync(root, { recursive: true, force: true })
  mkdirSync(root, { recursive: true })
  run('unshare', '--mount', 'debootstrap', '--variant=minbase', 'bookworm', root)
  const app = join(root, 'app')
  mkdirSync(app)
  writeFileSync(join(app, 'package.json'), '{}')
  run(
    'npm',
    'install',
    '--prefix',
    app,
    '--ignore-scripts',
    '--no-audit',
    'lodash@4.17.15',
    'minimist@1.2.0',
    '@babel/runtime@7.0.0',
  )
  run(
    'python3',
    '-m',
    'pip',
    'install',
    '--quiet',
    '--no-deps',
    '--target',
    join(app, 'python'),
    'requests==2.19.1',
    'Jinja2==2.10',
  )
  run('curl', '--fail', '--silent', '--location', '--output', join(app, 'log4j-core-2.14.1.jar'), JAR)
  run(
    'tar',
    '--create',
    '--file',
    `${LAYER}.part`,
    '--directory',
    root,
    '--exclude=./var/cache/apt',
    '--exclude=./dev',
    '.',
  )
  renameSync(`${LAYER}.part`, LAYER)
  rmSync(root, { recursive: true })
}
