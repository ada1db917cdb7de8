import { join } from 'node:path'
import { type Installation, projectOf } from '../../install/installation.js'
import { unlessRefused } from '../../model/error.js'
import type { Shell } from '../command-context.js'
import { globalFolder } from '../user-folder.js'

/** The options that the commands on installed packages share. */
export interface InstallOptions {
  readonly global?: boolean
  readonly optional?: boolean
}

/** Returns the place to install in: the current project, or with `--global` the user's folder. */
export function findInstallation(
  { env, workFolder }: Pick<Shell, 'env' | 'workFolder'>,
  options: InstallOptions,
): Installation {
  const project = projectOf(workFolder)
  if (options.global !== true && project.folder !== unlessRefused(() => globalFolder(env))) return project
  const users = globalFolder(env)
  return { folder: users, packagesFolder: join(users, 'packages'), addCommand: 'ggen-market add --global' }
}
