import { releaseOfFile } from '../../formats/pypi/cli/release.js'
import { formatPackageId } from '../../model/package-id.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatId } from './format-version.js'
import { parseExactId } from './package-argument.js'

/** `ggen-market unyank NAME@VERSION` */
export const unyankCommand: AddCommand = (parent, context) => {
  parent
    .command('unyank')
    .description('Undo `yank`: search and new installs find the version again.')
    .argument(
      '<id>',
      'NAME@VERSION, NAMESPACE/NAME@VERSION or pypi:NAME@VERSION. A wheel or a source archive stands for its whole release',
    )
    .addOption(keyOption())
    .addHelpText('after', example('unyank acme/web-framework@1.2.0'))
    .action((id, options, command) => unyank(context(command), id, options))
}

async function unyank(context: CommandContext, name: string, options: KeyOption): Promise<void> {
  const id = parseExactId(await releaseOfFile(context.shell, name))
  const { signer } = await context.signingKey(options.key, { make: false })
  const receipt = await context.withClient((client) => client.unyank(id, signer))
  context.output.result(
    { id: formatId(receipt.id), yanked: false, changed: receipt.changed, index: receipt.index },
    [
      receipt.changed
        ? `${formatPackageId(receipt.id)} is available again`
        : `${formatPackageId(receipt.id)} was not yanked`,
    ],
  )
}
