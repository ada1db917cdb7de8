import { displayName } from '../../access/display-name.js'
import { versionsToDeprecate } from '../../client/deprecation-range.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import { packageKey } from '../../model/package-id.js'
import { parseTypedPackage } from '../../model/typed-namespace.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { isGgenPackage, splitArgument } from './package-argument.js'

/** `ggen-market deprecate NAME[@RANGE] MESSAGE` */
export const deprecateCommand: AddCommand = (parent, context) => {
  parent
    .command('deprecate')
    .description('Warn those who install a version. It can still be installed.')
    .argument(
      '<versions>',
      'NAME@VERSION, NAME@RANGE, or NAME for all. A range includes pre-releases. For pypi:NAME, write it as for pip',
    )
    .argument('[message]', 'The warning')
    .option('--undo', 'Remove the warning')
    .addOption(keyOption())
    .addHelpText(
      'after',
      example(`deprecate 'npm:@acme/web@<2' "use 2.0"`, 'deprecate npm:@acme/web@1.2.0 --undo'),
    )
    .action((versions, message, options, command) => deprecate(context(command), versions, options, message))
}

async function deprecate(
  context: CommandContext,
  text: string,
  { key, undo = false }: KeyOption & { readonly undo?: boolean },
  message = '',
): Promise<void> {
  const { ref: name, rest: range = '*' } = splitArgument(text)
  const ref = parseTypedPackage(name, 'NAME')
  // `NAME@$VERSION` with an empty variable must not mean all versions.
  if (range.trim() === '')
    throw invalid('RANGE', 'nothing follows the @', `name a version, or write ${name} for all`)
  if (undo !== (message === ''))
    throw invalid(
      'MESSAGE',
      undo ? '--undo takes no message' : 'the message is missing',
      'give a message, or --undo',
    )
  const { signer } = await context.signingKey(key, { make: false })
  const { ids, isGgen } = await context.withClient(async (client) => {
    const found = versionsToDeprecate(ref, (await client.listVersions(ref)).versions, range, message)
    for (const id of found) await client.deprecate(id, message, signer)
    return { ids: found, isGgen: await isGgenPackage(client, ref) }
  })
  context.output.result(
    {
      package: packageKey(ref),
      versions: ids.map(({ version }) => version),
      message,
      changed: ids.length > 0,
    },
    [
      ids.length === 0
        ? 'nothing changed'
        : `${undo ? 'undeprecated' : 'deprecated'} ${counted(ids.length, 'version')} of ${displayName(ref, isGgen)}`,
    ],
  )
}

function invalid(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
