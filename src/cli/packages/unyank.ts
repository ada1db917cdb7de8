import { displayId } from '../../access/display-name.js'
import { releaseOfFile } from '../../formats/pypi/cli/release.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatId } from './format-version.js'
import { isGgenPackage, parseExactId } from './package-argument.js'

/** `ggen-market unyank NAME@VERSION` */
export const unyankCommand: AddCommand = (parent, context) => {
  parent
    .command('unyank')
    .description('Undo `yank`: search and new installs find the version again.')
    .argument(
      '<id>',
      'FORMAT:NAME@VERSION, such as cargo:serde@1.0.0. A wheel or a source archive stands for its whole release',
    )
    .addOption(keyOption())
    .addHelpText('after', example('unyank npm:@acme/web@1.2.0'))
    .action((id, options, command) => unyank(context(command), id, options))
}

async function unyank(context: CommandContext, name: string, options: KeyOption): Promise<void> {
  const id = parseExactId(await releaseOfFile(context.shell, name))
  const { signer } = await context.signingKey(options.key, { make: false })
  const { receipt, shown } = await context.withClient(async (client) => ({
    receipt: await client.unyank(id, signer),
    shown: displayId(id, await isGgenPackage(client, id)),
  }))
  context.output.result(
    { id: formatId(receipt.id), yanked: false, changed: receipt.changed, index: receipt.index },
    [receipt.changed ? `${shown} is available again` : `${shown} was not yanked`],
  )
}
