import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { readIfAny } from '../../runtime/absent.js'
import { setupOf, type Tool, type ToolPlace } from './tool-files.js'

const VERSION_WAIT_MS = 5000

/**
 * Returns the folder whose settings a tool reads everywhere in the project: the root of the workspace, else the nearest folder upward with a
 * manifest, else the given folder. The search ends at the root of the repository.
 */
export function projectFolder(from: string, tool: Tool): string {
  const setup = setupOf(tool)
  let nearest: string | undefined
  for (let folder = from; ; folder = dirname(folder)) {
    const manifest = readIfAny(join(folder, setup.manifest))
    if (manifest !== undefined) nearest ??= folder
    const members = setup.workspaceMembers(manifest ?? '', folder)
    if (members !== undefined)
      return isMember(members, relative(folder, nearest ?? folder)) ? folder : (nearest ?? folder)
    if (existsSync(join(folder, '.git')) || dirname(folder) === folder) return nearest ?? from
  }
}

/** @param patterns folders with `*` and `**`. One that begins with `!` excludes */
function isMember(patterns: readonly string[], path: string): boolean {
  const fits = (pattern: string) => {
    const plain = pattern.replace(/^!?(\.\/)?|\/$/g, '').replace(/[.+^$()|[\]\\]/g, '\\$&')
    const choices = plain.replace(/\{([^{}]*)\}/g, (_, list) => `(${list.replaceAll(',', '|')})`)
    const source = choices.replace(/\*\*\/?|[*?]/g, (stars) => (stars.length > 1 ? '.*' : '[^/]*'))
    return new RegExp(`^${source}$`).test(path.replaceAll('\\', '/'))
  }
  const matching = patterns.filter(fits)
  return path === '' || (matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!')))
}

/** Whether a project says that it uses yarn 1, which ignores the settings of later releases. */
export function usesYarn1(project: string): boolean {
  const major = pinnedMajor(project, 'yarn')
  if (major !== undefined) return major === '1'
  if (existsSync(join(project, '.yarnrc.yml'))) return false
  return /^# yarn lockfile v1\s*$/m.test(readIfAny(join(project, 'yarn.lock')) ?? '')
}

/** Whether the project's pnpm is older than 11. Those install fresh versions anyway, and 9 fails on a workspace file without packages. */
export function usesOldPnpm(project: string, env: ToolPlace['env']): boolean {
  const version =
    pinnedMajor(project, 'pnpm') ??
    spawnSync('pnpm', ['--version'], {
      cwd: project,
      env: { PATH: '', ...env },
      encoding: 'utf8',
      timeout: VERSION_WAIT_MS,
    }).stdout
  return Number.parseInt(version, 10) < 11
}

function pinnedMajor(project: string, tool: Tool): string | undefined {
  const manifest = readIfAny(join(project, 'package.json')) ?? ''
  return new RegExp(`"packageManager"\\s*:\\s*"${tool}@(\\d+)`).exec(manifest)?.[1]
}
