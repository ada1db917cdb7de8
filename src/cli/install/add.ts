import type { Installation } from '../../install/installation.js'
import { readLock } from '../../install/lock-file.js'
import { parseWanted, type WantedPackage } from '../../install/wanted-package.js'
import { MarketplaceError } from '../../model/error.js'
import { foldedKey, formatPackageId, packageKey } from '../../model/package-id.js'
import { formatTrustPath } from '../../trust/trust-path.js'
import { type AddCommand, example, REQUESTED } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatId } from '../packages/format-version.js'
import { findInstallation, type InstallOptions } from './installation-place.js'
import { installFor } from './installer.js'
import { formatMoved, movedLines } from './moved-package.js'

/** `ggen-market add [NAME[@REQUIREMENT]…]` installs packages with all their dependencies, or nothing. */
export const addCommand: AddCommand = (parent, context) => {
  parent
    .command('add')
    .description(
      'Install packages and their dependencies into this project.\n\n' +
        'The files go into .ggen/packages, and ggen-market.lock records the exact versions. Without names, `add` installs exactly ' +
        'those versions. Packages that are already installed keep their versions if they fit. Signatures and hashes are always ' +
        'checked. If one package cannot be installed, none is.',
    )
    .argument('[names...]', REQUESTED)
    .option('--global', 'Install for your user, in packages/ under GGEN_MARKET_HOME (default: ~/.ggen)')
    .option('--optional', 'Also install optional dependencies, now and in later updates')
    .addHelpText('after', example('add acme/web-framework', 'add acme/web-framework@1.2 zlib@=1.3.0', 'add'))
    .action((names, options, command) => add(context(command), names, options))
}

async function add(
  context: CommandContext,
  names: readonly string[],
  options: InstallOptions,
): Promise<void> {
  const { output } = context
  const place = findInstallation(context.shell, options)
  const wanted = names.map(parseWanted)
  refuseTwice(wanted)
  if (options.optional === true && wanted.length === 0) throw optionalOfNothing()
  if (wanted.length === 0 && (await readLock(place.folder)) === undefined) throw nothingNamed(place, options)
  const { installed, removed, moved } = await installFor(context, place, {
    wanted,
    ...(options.optional === true && { optional: new Set(wanted.map(({ ref }) => foldedKey(ref))) }),
  })
  output.result(
    {
      installed: installed.map(({ locked, path, allowedBy }) => ({
        id: formatId(locked.id),
        contentHash: locked.contentHash,
        keyIds: locked.keyIds,
        ...(allowedBy.length > 0 && { allowedBy }),
        path,
      })),
      ...(removed.length > 0 && { removed: removed.map(formatId) }),
      ...formatMoved(moved),
      project: place.folder,
      index: Math.max(0, ...installed.map(({ index }) => index)),
    },
    [
      ...installed.flatMap(({ locked, path, allowedBy }) => [
        `installed ${formatPackageId(locked.id)} in ${options.global === true ? `${place.folder}/` : ''}${path}`,
        `  verified: sha256 ${locked.contentHash.digest}, signed by ${locked.keyIds.join(', ')}`,
        ...(allowedBy.length > 0 ? [`  allowed: ${formatTrustPath(allowedBy)}`] : []),
      ]),
      ...removed.map((id) => `removed ${formatPackageId(id)}, which nothing needs any more`),
      ...movedLines(moved),
    ],
  )
}

function refuseTwice(wanted: readonly WantedPackage[]): void {
  const keys = wanted.map(({ ref }) => foldedKey(ref))
  const twice = wanted.find((_, at) => keys.indexOf(keys[at] as string) !== at)
  if (twice === undefined) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'NAME',
    message: `${packageKey(twice.ref)} is named twice`,
    help: 'name each package once: only one version of it can be installed',
  })
}

function optionalOfNothing(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--optional',
    message:
      'without names, `add` installs exactly what the lock file contains, and --optional has no effect',
    help: 'name packages, or run `ggen-market update --optional` to add the optional dependencies of all',
  })
}

function nothingNamed({ folder, addCommand }: Installation, { global }: InstallOptions): MarketplaceError {
  const where = global === true ? `in ${folder}` : 'here or above'
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'NAME',
    message: `nothing to install: no package was named, and there is no ggen-market.lock ${where}`,
    help: `name a package, for example: ${addCommand} acme/web-framework`,
  })
}
