import { chosenOf, resolveWanted } from '../../install/resolution.js'
import { parseWanted } from '../../install/wanted-package.js'
import { formatPackageId } from '../../model/package-id.js'
import type { ResolvedDependency, ResolvedPackage } from '../../model/resolution.js'
import { type AddCommand, example, REQUESTED, staleOption } from '../add-command.js'
import { type CommandContext, readDemand, type StaleOption } from '../command-context.js'
import { formatHash, formatId } from '../packages/format-version.js'
import type { InstallOptions } from './installation-place.js'

/** `ggen-market resolve NAME[@REQUIREMENT]…` shows the versions that `add` would install in an empty project. */
export const resolveCommand: AddCommand = (parent, context) => {
  parent
    .command('resolve')
    .description(
      'Show which versions `add` would install in an empty project, and why. The list includes all dependencies. ' +
        'Nothing is installed.',
    )
    .argument('<names...>', REQUESTED)
    .option('--optional', 'Include optional dependencies, at every level')
    .addOption(staleOption())
    .addHelpText('after', example('resolve acme/web-framework@1.2', 'resolve "zlib@>=1.2 <2" acme/log'))
    .action((names, options, command) => resolve(context(command), names, options))
}

async function resolve(
  context: CommandContext,
  names: readonly string[],
  options: Pick<InstallOptions, 'optional'> & StaleOption,
): Promise<void> {
  const wanted = names.map(parseWanted)
  const { packages, index } = await context.withClient((client) =>
    resolveWanted(client, wanted, { ...readDemand(options), optional: options.optional ?? false }),
  )
  const roots = wanted.flatMap(({ ref }) => chosenOf(packages, ref) ?? [])
  const [root] = roots
  const graph = {
    ...(root !== undefined && { root: formatRoot(root) }),
    roots: roots.map(formatRoot),
    packages: packages.map(formatPackage),
  }
  context.output.result({ graph, index }, packages.flatMap(describe))
}

function formatRoot({ version }: ResolvedPackage) {
  return { id: formatId(version.id), ...formatHash(version.contentHash) }
}

function formatPackage({ version, requiredBy, dependencies, choice, reason, circular }: ResolvedPackage) {
  return {
    id: formatId(version.id),
    ...formatHash(version.contentHash),
    ...(version.deprecated !== undefined && { deprecated: version.deprecated }),
    choice,
    reason,
    ...(circular && { circular }),
    requiredBy: requiredBy.map(formatDependency),
    dependencies: dependencies.map(formatDependency),
  }
}

function formatDependency({ id, requirement, kind }: ResolvedDependency) {
  return { ...(id !== undefined && { id: formatId(id) }), requirement, ...(kind !== undefined && { kind }) }
}

function describe({ version, reason }: ResolvedPackage): string[] {
  return [
    `${formatPackageId(version.id)}  ${reason}`,
    ...(version.deprecated === undefined ? [] : [`  deprecated: ${version.deprecated}`]),
  ]
}
