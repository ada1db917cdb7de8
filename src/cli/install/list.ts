import { relative } from 'node:path'
import { layoutOf } from '../../install/layout.js'
import { EMPTY_LOCK, readLock } from '../../install/lock-file.js'
import { belongingHere, neededInLock } from '../../install/need.js'
import { foldedKey, formatPackageId, packageKey } from '../../model/package-id.js'
import { type AddCommand, example, GLOBAL } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatId } from '../packages/format-version.js'
import { findInstallation, type InstallOptions } from './installation-place.js'

/** `ggen-market list` */
export const listCommand: AddCommand = (parent, context) => {
  parent
    .command('list')
    .description('List installed packages')
    .option('--global', GLOBAL)
    .addHelpText('after', example('list'))
    .action((options, command) => list(context(command), options))
}

async function list(context: CommandContext, options: InstallOptions): Promise<void> {
  const place = findInstallation(context.shell, options)
  const project = place.folder
  const lock = (await readLock(project)) ?? EMPTY_LOCK
  const requirements = new Map(lock.requirements.map((each) => [packageKey(each) as string, each]))
  const layout = layoutOf(place, lock)
  const needed = neededInLock(lock)
  const here = belongingHere(lock)
  const packages = lock.packages.map(({ id, contentHash, keyIds }) => {
    const { requirement, optional } = requirements.get(packageKey(id)) ?? {}
    return {
      id,
      contentHash,
      keyIds,
      requirement,
      optional,
      path: relative(project, layout.folderOf(id)),
      present: layout.isThere(id),
      leftOut: needed.has(foldedKey(id)) && !here.has(foldedKey(id)),
    }
  })
  const lines = packages.map(({ id, requirement, optional, path, present, leftOut }) =>
    [
      formatPackageId(id),
      requirement === undefined
        ? ''
        : `(${requirement}${optional === true ? ', with optional dependencies' : ''})`,
      present
        ? path
        : leftOut
          ? 'not installed: for other platforms'
          : `missing: run \`${place.addCommand}\``,
    ]
      .filter((part) => part !== '')
      .join('  '),
  )
  context.output.result(
    {
      packages: packages.map(({ id, requirement, optional, leftOut, ...rest }) => ({
        id: formatId(id),
        ...(requirement !== undefined && { requirement }),
        ...(optional === true && { optional }),
        ...rest,
        ...(leftOut && { leftOut }),
      })),
      project,
    },
    lines.length > 0 ? lines : [`nothing is installed in ${project}`],
  )
}
