import { layoutOf } from '../../install/layout.js'
import {
  EMPTY_LOCK,
  type LockedPackage,
  readLock,
  withoutPackages,
  writeLock,
} from '../../install/lock-file.js'
import { neededInLock } from '../../install/need.js'
import { rearrange } from '../../install/rearrange.js'
import { Staging } from '../../install/staging.js'
import { whileAlone } from '../../install/write-guard.js'
import { MarketplaceError } from '../../model/error.js'
import { foldedKey, formatPackageId, type PackageRef, packageKey } from '../../model/package-id.js'
import { parseTypedPackage } from '../../model/typed-namespace.js'
import { type AddCommand, example, GLOBAL } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatId } from '../packages/format-version.js'
import { findInstallation, type InstallOptions } from './installation-place.js'
import { formatMoved, movedLines } from './moved-package.js'
import { notInstalled } from './update.js'

/** `ggen-market remove NAME…` removes packages, and dependencies that nothing else needs. It does not contact the registry. */
export const removeCommand: AddCommand = (parent, context) => {
  parent
    .command('remove')
    .description(
      'Remove packages from this project, and dependencies that nothing else needs. Does not contact the registry.',
    )
    .argument('<names...>', 'Installed packages, as NAME or NAMESPACE/NAME')
    .option('--global', GLOBAL)
    .addHelpText('after', example('remove acme/web-framework'))
    .action((names, options, command) => remove(context(command), names, options))
}

async function remove(
  context: CommandContext,
  names: readonly string[],
  options: InstallOptions,
): Promise<void> {
  const place = findInstallation(context.shell, options)
  const refs = names.map((name) => parseTypedPackage(name, 'NAME'))
  const { removed, moved } = await whileAlone(place.packagesFolder, async () => {
    const lock = (await readLock(place.folder)) ?? EMPTY_LOCK
    refs.forEach((ref, at) => {
      if (!lock.packages.some(({ id }) => foldedKey(id) === foldedKey(ref)))
        throw notInstalled(place, names[at] as string)
    })
    const named = new Set(refs.map(foldedKey))
    const asked = { ...lock, requirements: lock.requirements.filter((each) => !named.has(foldedKey(each))) }
    const needed = neededInLock(asked)
    refs.forEach((ref) => {
      const by = needed.get(foldedKey(ref))?.by
      const needing = lock.packages.find(({ id }) => foldedKey(id) === by)
      if (needing !== undefined) throw stillNeeded(ref, needing)
    })
    const unneeded = lock.packages.filter(({ id }) => !needed.has(foldedKey(id)))
    const rest = withoutPackages(asked, new Set(unneeded.map(({ id }) => packageKey(id))))
    await using staging = new Staging(place.packagesFolder)
    const changed = await rearrange(staging, place, {
      before: layoutOf(place, lock),
      after: layoutOf(place, rest),
      kept: rest.packages.map(({ id }) => id),
    })
    await writeLock(place.folder, rest, (put) => {
      staging.place()
      put()
      staging.keep()
    })
    return { removed: unneeded, moved: changed }
  })
  context.output.result(
    { removed: removed.map(({ id }) => formatId(id)), ...formatMoved(moved), project: place.folder },
    [
      ...removed.map(({ id }) =>
        refs.some((ref) => foldedKey(ref) === foldedKey(id))
          ? `removed ${formatPackageId(id)}`
          : `removed ${formatPackageId(id)}, which nothing needs any more`,
      ),
      ...movedLines(moved),
    ],
  )
}

function stillNeeded(ref: PackageRef, by: LockedPackage): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'NAME',
    message: `${packageKey(ref)} is needed by ${formatPackageId(by.id)}`,
    help: `nothing was removed; name ${packageKey(by.id)} too, to remove both`,
  })
}
