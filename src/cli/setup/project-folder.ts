import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { readIfAny } from '../../runtime/absent.js'
import { formatOfTool, SETUPS, type Tool } from './tool-files.js'

/**
 * Returns the folder whose settings a tool reads everywhere in the project: the root of the workspace, else the nearest folder upward with a
 * manifest, else the given folder. The search ends at the root of the repository.
 */
export function projectFolder(from: string, tool: Tool): string {
  const setup = SETUPS[formatOfTool(tool)]
  let nearest: string | undefined
  for (let folder = from; ; folder = dirname(folder)) {
    const manifest = readIfAny(join(folder, setup.manifest))
    if (manifest !== undefined) nearest ??= folder
    if (setup.isWorkspace(manifest ?? '', folder)) return folder
    if (existsSync(join(folder, '.git')) || dirname(folder) === folder) return nearest ?? from
  }
}

/** Whether a project says that it uses yarn 1, which ignores the settings of later releases. */
export function usesYarn1(project: string): boolean {
  const [, major] =
    /"packageManager"\s*:\s*"yarn@(\d+)/.exec(readIfAny(join(project, 'package.json')) ?? '') ?? []
  if (major !== undefined) return major === '1'
  if (existsSync(join(project, '.yarnrc.yml'))) return false
  return /^# yarn lockfile v1\s*$/m.test(readIfAny(join(project, 'yarn.lock')) ?? '')
}
