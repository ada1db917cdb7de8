import { formatAccessScope } from '../../access/access-scope.js'
import { MarketplaceError } from '../../model/error.js'
import { prefixOf } from '../../model/name-prefix.js'
import { isPrefixScope } from '../../model/prefix-scope.js'
import { parseScopeArgument } from '../access/scope-argument.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

/** `ggen-market access restrict` and `unrestrict` */
export const addRestrictCommands: AddCommand = (access, context) => {
  access
    .command('restrict')
    .summary('Hide a scope from accounts without a role in it')
    .description(
      'Let only admins, and accounts with a role in this scope, read it. For everybody else its packages look absent. Without a scope, list the restricted ones.',
    )
    .argument('[scope]', "A namespace, such as @payroll, or a prefix, such as 'pypi:acme-*'")
    .addHelpText('after', example('access grant finance reader @payroll', 'access restrict @payroll'))
    .action((scope: string | undefined, _, command) =>
      scope === undefined ? list(context(command)) : restrict(context(command), scope, true),
    )
  access
    .command('unrestrict')
    .description('Let all readers read a scope again')
    .argument('<scope>', "A namespace, such as @payroll, or a prefix, such as 'pypi:acme-*'")
    .addHelpText('after', example('access unrestrict @payroll'))
    .action((scope, _, command) => restrict(context(command), scope, false))
}

async function list(context: CommandContext): Promise<void> {
  const { restrictedScopes } = await context.withCluster(({ people }) => people.settings())
  context.output.result(
    { restrictedScopes },
    restrictedScopes.length === 0 ? ['no scope is restricted'] : restrictedScopes,
  )
}

async function restrict(context: CommandContext, text: string, restricted: boolean): Promise<void> {
  const scope = parseScopeArgument(text, 'SCOPE')
  const { namespace, name } = scope
  if (namespace === undefined || name !== undefined)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'SCOPE',
      message: `only a namespace or a prefix can be restricted, and ${text} is ${name === undefined ? 'the whole registry' : 'a package'}`,
      help:
        name === undefined
          ? 'run `ggen-market access mode private`'
          : `write ${prefixOf(name) ? `'${name}-*'` : `@${namespace ?? name}`}`,
    })
  const isPrefix = isPrefixScope(namespace)
  const action = restricted ? 'restrictScope' : 'unrestrictScope'
  const { changed, index } = await context.changeAccess({ action, scope })
  context.output.result({ scope: formatAccessScope(scope), restricted, changed, index }, [
    `${isPrefix ? '' : '@'}${namespace} is ${restricted ? '' : 'not '}restricted${changed ? '' : ' (nothing changed)'}`,
  ])
  if (restricted && !context.output.json)
    context.output.note(
      `to let an account or team read it: ggen-market access grant NAME reader ${isPrefix ? `'${namespace}'` : `@${namespace}`}`,
    )
}
