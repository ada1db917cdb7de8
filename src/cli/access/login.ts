import { resolve } from 'node:path'
import type { WhoAmI } from '../../client/calls/access-answers.js'
import { effectiveRole, formatTokenRole, formatTokenScopes } from '../../client/calls/token-rights.js'
import { isOpenUrl, isUrl, notEncrypted, toEndpoint } from '../../model/address.js'
import { MarketplaceError, undefinedOn } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'
import type { Ed25519Signer } from '../../trust/signer.js'
import { type AddCommand, example, keyOption } from '../add-command.js'
import { type CommandContext, signerOfToken } from '../command-context.js'
import { splitEndpoints } from '../endpoints.js'
import { warnOfEnd } from './ending-key.js'
import { formatRoles } from './format-role.js'
import { acceptInvitation, brokenLink, isLink, parseLink } from './invitation-link.js'
import { type KeyLogin, openLoginKey, whoIs } from './login-key.js'
import { grantCommand, waitForApproval } from './web-login.js'

/** `ggen-market login` */
export const loginCommand: AddCommand = (parent, context) => {
  parent
    .command('login')
    .summary('Use your key or a token at this registry')
    .description(
      'Use your key, or a token, for all calls to this registry. Your key stays on this machine: the registry only gets signatures.\n\n' +
        'With a URL, later commands use that registry too. With the link of an invitation, you get its account. ' +
        'Otherwise, at a terminal, approve the login in a browser that is signed in.\n\n' +
        'In a CI job that the registry trusts, sign in for 15 minutes.',
    )
    .argument(
      '[url]',
      'Address of the registry, an invitation link, or - to read one from standard input (default: the configured registry)',
    )
    .addOption(keyOption())
    .option('--token', 'Read a token from standard input, instead of using your key')
    .option('--web', 'Wait for the approval in a browser, also without a terminal')
    .option('--no-web', 'Do not wait: print the public key for an admin')
    .addHelpText(
      'after',
      example('login https://packages.example.org', 'login - < invitation.txt', 'login --token < token.txt'),
    )
    .action(async (given: string | undefined, options: LoginOptions, command) => {
      const own = context(command)
      if (given === undefined) return login(own, options, false)
      if (given !== '-' && !isLink(given)) return login(contextAt(own, given), options, true)
      if (options.token === true) throw noToken('a link and --token are two ways to log in')
      const { url, invitation } = parseLink(given === '-' ? await readInput(own, brokenLink) : given)
      return login(contextAt(own, url), { ...options, invitation }, true)
    })
}

interface LoginOptions {
  readonly key?: string
  readonly token?: boolean
  readonly web?: boolean
  readonly invitation?: Ed25519Signer
}

/** @throws CONFIG_INVALID, INVALID_ARGUMENT */
function contextAt(context: CommandContext, url: string): CommandContext {
  if (context.options.endpoint !== undefined)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--endpoint',
      message: 'the URL and --endpoint both name a registry',
      help: 'use only one of them',
    })
  if (/^[\w.-]+(\/.*)?$/.test(url))
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'URL',
      message: `${url} has no scheme`,
      help: `write https://${url}`,
    })
  return context.at(
    splitEndpoints(url)
      .map((each) => toEndpoint(each, 'URL'))
      .join(','),
  )
}

/** @param isNewDefault whether later commands are to use this registry */
async function login(context: CommandContext, options: LoginOptions, isNewDefault: boolean): Promise<void> {
  const endpoints = context.endpoints()
  const open = endpoints.find(isOpenUrl)
  if (open !== undefined) throw notEncrypted(open)
  // Before a key is made.
  if (isNewDefault) await greet(context)
  const { invitation, web = context.output.interactive && endpoints.some(isUrl) } = options
  const isOwn = options.key !== undefined || options.token === true || invitation !== undefined
  const build = isOwn ? undefined : await context.signInBuild()
  const token = options.token === true ? await readToken(context) : build?.token
  const ofKey = token === undefined ? await keyLogin(context, { ...options, web }) : undefined
  const signer = ofKey?.key.signer ?? signerOfToken(token ?? '', 'token')
  let me = ofKey?.me ?? (await whoIs(context, signer))
  await context.logins.add(endpoints, {
    clusterId: me.clusterId,
    // Later commands run in other folders.
    key: ofKey && resolve(context.shell.workFolder, ofKey.key.path),
    token,
    untilMs: build?.untilMs,
  })
  const notes = isNewDefault ? await remember(context, endpoints) : []
  const waits = web && ofKey !== undefined && me.claimed && me.account === undefined
  if (waits) me = await waitForApproval(context, signer)
  if (build === undefined) warnOfEnd(context, me)
  context.output.result(
    {
      keyId: signer.keyId,
      account: me.account ?? null,
      clusterId: me.clusterId,
      publicKey: hex(signer.publicKey),
    },
    me.account === undefined
      ? [
          `logged in with key ${signer.keyId}, which belongs to no account yet`,
          ...(me.claimed
            ? [
                'send this command to an admin, who puts in your NAME and a ROLE (reader or publisher). It has no secret:',
                `  ${grantCommand(signer.publicKey)}`,
                'once it has run, `ggen-market whoami` shows your account',
              ]
            : ['this registry has no admin, so everybody can do everything']),
        ]
      : [
          `logged in as ${me.account}: ${formatRoles(me.roles)}`,
          ...(waits || invitation
            ? [
                'next, in the folder of a project: ggen-market setup npm (or another tool, such as cargo, pip, maven, gradle, go, dotnet or docker)',
              ]
            : []),
        ],
  )
  if (!context.output.json) for (const note of notes) context.output.note(note)
}

/** A key that has ended is replaced only if an invitation or a browser can give the new one an account. */
async function keyLogin(
  context: CommandContext,
  { key: named, invitation, web }: LoginOptions,
): Promise<KeyLogin> {
  if (invitation !== undefined) return acceptInvitation(context, invitation, await context.greet(), named)
  const key = await context.ownKey(named)
  if (web !== true) return { key, me: await whoIs(context, key.signer) }
  const me = await whoIs(context, key.signer).catch(undefinedOn('KEY_REVOKED'))
  if (me?.account !== undefined) return { key, me }
  return openLoginKey(context, (me ?? (await context.greet())).clusterId, named)
}

/** A link that has lost its fragment looks like the URL of a registry. */
function greet(context: CommandContext): Promise<WhoAmI> {
  return context.greet().catch((error) => {
    throw context.endpoints().some((each) => each.endsWith('/account')) ? brokenLink() : error
  })
}

/** Makes a registry the default, with the CA of `--ca`. Returns what to tell the user. */
async function remember(
  { shell, options: { ca } }: CommandContext,
  endpoints: readonly string[],
): Promise<string[]> {
  const { defaultRegistryLines, setDefaultRegistry } = await import('../default-registry.js')
  const file = ca === undefined || ca === 'system' || ca === 'off' ? ca : resolve(shell.workFolder, ca)
  return defaultRegistryLines(await setDefaultRegistry(shell, endpoints, file))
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
  const settings = token && (await context.withCluster(({ people }) => people.links()))
  const now = { mode, links: settings?.links, nowMs: Date.now() }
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
      ...(token && { token, effectiveRole: effectiveRole(roles, token, now) }),
    },
    [
      who,
      ...(roles.length === 0 ? [] : [`  ${formatRoles(roles)}`]),
      ...(token === undefined
        ? []
        : [
            `  with a token: at most ${formatTokenScopes(token, (limit) => formatTokenRole(roles, limit, now))}`,
          ]),
      claimed ? `the registry is ${mode}` : 'the registry has no admin, so everybody can do everything',
    ],
  )
}

async function readInput(
  { shell }: CommandContext,
  refusal: (why: string) => MarketplaceError,
): Promise<string> {
  const chunks: Uint8Array[] = []
  for await (const chunk of shell.stdin ?? []) chunks.push(chunk)
  return decodeFileText(Buffer.concat(chunks), refusal).trim()
}

async function readToken(context: CommandContext): Promise<string> {
  const text = await readInput(context, (why) => noToken(`standard input cannot be read: ${why}`))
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
