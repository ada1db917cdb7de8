import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rootFile } from './nodes.js'

const UV = 'uv==0.13.15'

/** Tools and real packages stay here between runs. */
export const PYTHON_CACHE = join(
  process.env.XDG_CACHE_HOME || join(homedir(), '.cache'),
  'ggen-marketplace/python',
)

/**
 * Installs what a file of test/python pins, unless it is there already. Needs python3, 3.11 or later.
 * @returns the folder of the programs
 */
export function pythonPrograms(set: 'clients' | 'peers'): string {
  const pins = fileURLToPath(rootFile(`test/python/${set}.txt`))
  const uv = environment('uv', UV, (folder) => {
    run('python3', ['-m', 'venv', '--clear', folder])
    run(join(folder, 'bin/pip'), ['install', '--quiet', '--disable-pip-version-check', UV])
  })
  return environment(set, readFileSync(pins, 'utf8'), (folder) => {
    const python = ['--quiet', '--no-config', '--python']
    run(join(uv, 'uv'), ['venv', '--clear', ...python, join(uv, 'python'), folder])
    const index = process.env.PIP_INDEX_URL ? ['--default-index', process.env.PIP_INDEX_URL] : []
    run(join(uv, 'uv'), ['pip', 'install', ...python, folder, ...index, '--requirements', pins])
  })
}

function environment(name: string, pins: string, install: (folder: string) => void): string {
  const folder = join(PYTHON_CACHE, `${name}-${hash('sha256', pins, 'hex').slice(0, 8)}`)
  const done = join(folder, '.installed')
  // Its python is a link, which breaks if the machine's has moved.
  if (!existsSync(done) || !existsSync(join(folder, 'bin/python'))) {
    console.error(`— installing Python programs into ${folder}`)
    install(folder)
    writeFileSync(done, '')
  }
  return join(folder, 'bin')
}

function run(program: string, args: readonly string[]): void {
  execFileSync(program, args, { stdio: ['ignore', 'ignore', 'inherit'] })
}
