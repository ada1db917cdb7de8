import { Option } from 'commander'
import { type AddCommand, example, keyOption } from '../add-command.js'
import { importRegistryCommand } from '../moving/import-registry.js'
import { addManagerCommands } from '../moving/manager/manager-commands.js'
import { CONCURRENCY_DEFAULT, importNodeModules } from './import.js'
import { importAdvisories } from './import-advisories.js'
import { importPacks } from './import-packs.js'
import { importRecords, NAMESPACE_DEFAULT } from './import-records.js'
import { ignoreDependenciesOption } from './manifest-flags.js'

const AFTER_HELP = `
The result lists the packages that were refused. The exit code is 0 if at least one
package is now in the registry, otherwise that of the first refusal.`

const FILE = 'A file, may be gzipped, or - for standard input'

/** `ggen-market import …` */
export const importCommand: AddCommand = (parent, context) => {
  const command = parent
    .command('import')
    .summary('Publish many packages at once')
    .description('Publish many packages at once. If an import stops, run it again to continue.')
    // These also count before the name of the source.
    .addOption(keyOption().hideHelp())
    .addOption(new Option('--concurrency <n>').hideHelp())
    .addOption(new Option('--namespace <name>').hideHelp())
    .addHelpText('after', example('import registry https://npm.example.org', 'import node_modules ./web'))
  importRegistryCommand(command, context)
  addManagerCommands(command, context)
  command
    .command('node_modules')
    .description('Publish all packages that npm, pnpm, Yarn or Bun installed')
    .argument('[path]', 'The project folder', '.')
    .addOption(keyOption())
    .option('--concurrency <n>', `Packages published in parallel (default: ${CONCURRENCY_DEFAULT})`)
    .addHelpText('after', `${example('import node_modules ./web')}\n${AFTER_HELP}`)
    .action((path, _, command) => importNodeModules(context(command), path, command.optsWithGlobals()))
  command
    .command('packs')
    .description('Publish all packs and packages of ggen below a folder')
    .argument('[path]', 'A folder with a folder for each pack', '.')
    .addOption(keyOption())
    .addOption(ignoreDependenciesOption())
    .option('--concurrency <n>', `Packages published in parallel (default: ${CONCURRENCY_DEFAULT})`)
    .addHelpText(
      'after',
      `${example('import packs ./packs', 'import packs ./packages --ignore-dependencies')}\n${AFTER_HELP}`,
    )
    .action((path, _, command) => importPacks(context(command), path, command.optsWithGlobals()))
  command
    .command('records')
    .description('Register metadata only, from JSON lines as `info --json` prints')
    .argument('[path]', FILE)
    .addOption(keyOption())
    .addHelpText('after', `${example('import records metadata.jsonl')}\n${AFTER_HELP}`)
    .action((path, _, command) => importRecords(context(command), 'records', path, command.optsWithGlobals()))
  command
    .command('debian')
    .description('Register metadata only, from a Debian package index')
    .argument('[path]', FILE)
    .addOption(keyOption())
    .option('--namespace <name>', `Namespace of the packages (default: ${NAMESPACE_DEFAULT})`)
    .addHelpText('after', `${example('import debian Packages --namespace bookworm')}\n${AFTER_HELP}`)
    .action((path, _, command) => importRecords(context(command), 'debian', path, command.optsWithGlobals()))
  command
    .command('advisories')
    .description(
      'Import security advisories from OSV records. It needs an admin, or a token made with --advisories',
    )
    .argument('[path...]', 'Files, folders, zip archives and addresses, or - for standard input')
    .addOption(keyOption())
    .addHelpText('after', example('import advisories npm-all.zip'))
    .action((paths, _, command) => importAdvisories(context(command), paths, command.optsWithGlobals()))
}
