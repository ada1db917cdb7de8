import type { Installation } from '../../install/installation.js'
import { EMPTY_LOCK, readLock } from '../../install/lock-file.js'
import { MarketplaceError } from '../../model/error.js'
import { foldedKey, formatPackageId, packageKey } from '../../model/package-id.js'
import { parseTypedPackage } from '../../model/typed-namespace.js'
import { type AddCommand, example, GLOBAL } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatId } from '../packages/format-version.js'
import { findInstallation, type InstallOptions } from './installation-place.js'
import { installFor } from './installer.js'
import { formatMoved, movedLines } from './moved-package.js'

/** `ggen-market update [NAME…]` installs the newest versions that the requirements of the project allow, or nothing. */
export const updateCommand: AddCommand = (parent, context) => {
  parent
    .command('update')
    .description(
      'Update packages to the newest versions that the requirements of this project allow. ' +
        'Dependencies of the packages that you name are updated only if necessary.',
    )
    .argument('[names...]', 'Installed packages (default: all)')
    .option('--global', GLOBAL)
    .option('--optional', 'Also install optional dependencies, now and in later updates')
    .addHelpText('after', example('update', 'update acme/web-framework'))
    .action((names, options, command) => update(context(command), names, options))
}

async function update(
  context: CommandContext,
  names: readonly string[],
  options: InstallOptions,
): Promise<void> {
  const place = findInstallation(context.shell, options)
  const lock = (await readLock(place.folder)) ?? EMPTY_LOCK
  const installed = new Map(lock.packages.map((each) => [foldedKey(each.id), each.id]))
  const keys = names.map((name) => foldedKey(parseTypedPackage(name, 'NAME')))
  keys.forEach((key, at) => {
    if (!installed.has(key)) throw notInstalled(place, names[at] as string)
  })
  if (options.optional === true) {
    const direct = new Set(lock.requirements.map(foldedKey))
    keys.forEach((key, at) => {
      if (!direct.has(key)) throw notAskedFor(names[at] as string)
    })
  }
  if (installed.size === 0) {
    context.output.result({ updated: [], project: place.folder }, [`nothing is installed in ${place.folder}`])
    return
  }
  const done = await installFor(context, place, {
    wanted: [],
    fresh: keys.length === 0 ? 'all' : new Set(keys),
    ...(options.optional === true && { optional: keys.length === 0 ? 'all' : new Set(keys) }),
  })
  const updated = done.installed.map(({ locked }) => ({
    from: installed.get(foldedKey(locked.id)),
    to: locked.id,
  }))
  context.output.result(
    {
      updated: updated.map(({ from, to }) => ({
        ...(from !== undefined && { from: formatId(from) }),
        to: formatId(to),
      })),
      removed: done.removed.map(formatId),
      ...formatMoved(done.moved),
      project: place.folder,
      index: Math.max(lock.index, ...done.installed.map(({ index }) => index)),
    },
    updated.length + done.removed.length === 0
      ? [
          'all packages are up to date with your requirements; `ggen-market outdated` also shows newer versions',
        ]
      : [
          ...updated.map(({ from, to }) =>
            from === undefined
              ? `installed ${formatPackageId(to)}, a new dependency`
              : `updated ${packageKey(to)} from ${from.version} to ${to.version}`,
          ),
          ...done.removed.map((id) => `removed ${formatPackageId(id)}, which nothing needs any more`),
          ...movedLines(done.moved),
        ],
  )
}

function notAskedFor(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'NAME',
    message: `${name} is only a dependency of another package; --optional needs a package that the project requires itself`,
    help: `run \`ggen-market add --optional ${name}\``,
  })
}

/** @throws PACKAGE_NOT_FOUND */
export function notInstalled({ folder }: Installation, name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'NAME',
    message: `${name} is not installed in ${folder}`,
    help: 'run `ggen-market list` to see the installed packages, or `ggen-market add` to install one',
  })
}
