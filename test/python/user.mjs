import { execFile } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { pythonPrograms } from '../../.build/bench/python-tools.js'

const COMMAND_MS_MAX = 300_000

/** A new user of some tools, with a home folder and a project, and none of this machine's settings. */
export class User {
  /** @param env the folder of the tools in `PATH`, and their variables */
  constructor(home, env = pythonEnvironment()) {
    this.project = join(home, 'project')
    mkdirSync(this.project, { recursive: true })
    this.env = { HOME: home, LANG: 'C.UTF-8', COLUMNS: '200', ...env }
  }

  /** Runs a program in the project. @returns what it prints */
  async run(program, ...args) {
    const options = { cwd: this.project, env: this.env, timeout: COMMAND_MS_MAX, maxBuffer: 2 ** 26 }
    const running = promisify(execFile)(program, args, options)
    // A question ends the program, instead of waiting.
    running.child.stdin.end()
    const { stdout } = await running.catch(({ stdout, stderr, code, signal }) => {
      const command = [program, ...args].join(' ').slice(0, 100)
      throw new Error(
        `${command} ended with ${code ?? signal}:\n${`${stdout}${stderr}`.trim().slice(-1_500)}`,
      )
    })
    return stdout
  }

  /** Writes files into a folder of the project. @returns their paths */
  write(folder, files) {
    mkdirSync(join(this.project, folder), { recursive: true })
    return files.map(({ name, bytes }) => {
      const path = join(this.project, folder, name)
      writeFileSync(path, bytes)
      return path
    })
  }
}

function pythonEnvironment() {
  // Both would ask PyPI for a newer version of themselves.
  const quiet = { PIP_DISABLE_PIP_VERSION_CHECK: '1', PDM_CHECK_UPDATE: 'false' }
  return { PATH: `${pythonPrograms('clients')}:/usr/bin:/bin`, ...quiet }
}
