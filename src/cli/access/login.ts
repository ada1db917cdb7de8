import { MarketplaceError } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'
import { type AddCommand, example, keyOption } from '../add-command.js'
import { type CommandContext, signerOfToken } from '../command-context.js'
import { warnOfEnd } from './ending-key.js'
import { formatRoles } from './format-role.js'

/** `ggen-market login` */
export const loginCommand: AddCommand = (parent, context) => {
  parent
    .command('login')
    .summary('Use your key or a token at this registry')
    .description(
      'Use your key, or a token, for all calls to this registry. Your key stays on this machine: the registry only gets signatures.\n\n' +
        'In a CI job that the registry trusts, sign in for 15 minutes.',
    )
    .addOption(keyOption())
    .option('--token', 'Read a token from standard input, instead of using your key')
    .addHelpText('after', example('login', 'login --token < token.txt'))
    .action((options, command) => login(context(command), options))
}

async function login(
  context: CommandContext,
  options: { readonly key?: string; readonly token?: boolean },
): Promise<void> {
  const endpoints = context.endpoints()
  const isOwn = options.key !== undefined || options.token === true
  const build = isOwn ? undefined : await context.signInBuild()
  const token = options.token === true ? await readToken(context) : build?.token
  const key = token === undefined ? await context.ownKey(options.key) : undefined
  const signer = token === undefined ? key?.signer : signerOfToken(token, 'token')
  if (signer === undefined) return
  const me = await context.withIdentity({ signer, clusterId: undefined }, (client) => client.access.whoAmI())
  await context.logins.add(endpoints, {
    ...{ clusterId: me.clusterId, key: key?.path, token },
    untilMs: build?.untilMs,
  })
  if (build === undefined) warnOfEnd(context, me)
  context.output.result(
    { keyId: signer.keyId, account: me.account ?? null, clusterId: me.clusterId },
    me.account === undefined
      ? [
          `logged in with key ${signer.keyId}, which belongs to no account yet`,
          ...(me.claimed
            ? [`an admin can add you: ggen-market access grant NAME ROLE --key ${hex(signer.publicKey)}`]
            : ['this registry has no admin, so everybody can do everything']),
        ]
      : [`logged in as ${me.account}: ${formatRoles(me.roles)}`],
  )
}

/** `ggen-market logout` */
export const logoutCommand: AddCommand = (parent, context) => {
  parent
    .command('logout')
    .description('Log out of this registry')
    .addHelpText('after', example('logout'))
    .action(async (_, command) => {
      const own = context(command)
      const { logins, output } = own
      const changed = await logins.remove(own.endpoints())
      output.result({ changed }, [changed ? 'logged out' : 'you were not logged in'])
    })
}

/** `ggen-market whoami` */
export const whoamiCommand: AddCommand = (parent, context) => {
  parent
    .command('whoami')
    .description('Show who you are to this registry, and what you can do')
    .addHelpText('after', example('whoami'))
    .action((_, command) => whoami(context(command)))
}

async function whoami(context: CommandContext): Promise<void> {
  const me = await context.withCluster((client) => client.access.whoAmI())
  const { account, keyId, roles, mode, claimed, clusterId, token } = me
  warnOfEnd(context, me)
  const who =
    account ?? (keyId === undefined ? 'nobody: you are not logged in' : `key ${keyId}, without an account`)
  context.output.result(
    {
      account: account ?? null,
      keyId: keyId ?? null,
      roles,
      mode,
      claimed,
      clusterId,
      ...(token && { token }),
    },
    [
      who,
      ...(roles.length === 0 ? [] : [`  ${formatRoles(roles)}`]),
      ...(token === undefined ? [] : [`  with a token: at most ${token.role} in ${token.scope}`]),
      claimed ? `the registry is ${mode}` : 'the registry has no admin, so everybody can do everything',
    ],
  )
}

async function readToken(context: CommandContext): Promise<string> {
  const chunks: Uint8Array[] = []
  for await (const chunk of context.shell.stdin ?? []) chunks.push(chunk)
  const text = decodeFileText(Buffer.concat(chunks), (why) =>
    noToken(`standard input cannot be read: ${why}`),
  ).trim()
  if (text !== '') return text
  throw noToken('there is no token on standard input')
}

function noToken(message: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--token',
    message,
    help: 'run `ggen-market login --token < token.txt`, or set GGEN_MARKET_TOKEN',
  })
}

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex')
