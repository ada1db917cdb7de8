import type { Command } from 'commander'
import { KNOWN_ISSUERS } from '../../access/issuer.js'
import type { ShownIssuer } from '../../client/calls/access-answers.js'
import { readPublicUrl } from '../../config/gateway-setting.js'
import { Refusal } from '../../config/setting.js'
import { MarketplaceError } from '../../model/error.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

const ISSUER = 'github, gitlab, or the address of another one, exactly as its tokens name it'

interface IssuerOptions {
  /** `false` removes it. */
  readonly publicUrl?: string | false
  readonly clientId?: string | false
  readonly title?: string
  readonly privateNetwork?: boolean
}

/** `ggen-market access issuer …` */
export const addIssuerCommand: AddCommand = (parent, context) => {
  const issuer: Command = parent
    .command('issuer')
    .description('Manage OpenID Connect issuers, for SSO and trusted publishing')
  issuer
    .command('add')
    .summary('Add an issuer, or change it')
    .description(
      'Add an OIDC issuer, or change it. One that is for CI jobs or for people stays so. Nobody can sign in until an account trusts an identity: see `ggen-market access trust`. For SSO, use `ggen-market sso set`.',
    )
    .argument('<issuer>', ISSUER)
    .option('--public-url <url>', 'Let CI jobs sign in. Their tokens must name this address of the registry')
    .option('--no-public-url', 'Stop that')
    .option('--client-id <id>', 'Let people sign in, with this OAuth client')
    .option('--no-client-id', 'Stop that')
    .option('--title <title>', 'Name that people see')
    .option('--private-network', 'The issuer may have an address of a private network, and plain HTTP')
    .addHelpText('after', example('access issuer add github --public-url https://packages.example.org'))
    .action((name, options, command) => add(context(command), name, options))
  issuer
    .command('list')
    .description('List the issuers')
    .addHelpText('after', example('access issuer list'))
    .action((_, command) => list(context(command)))
  issuer
    .command('remove')
    .summary('Remove an issuer')
    .description('Remove an issuer. Whoever is signed in stays so, for 12 hours at most.')
    .argument('<issuer>', ISSUER)
    .addHelpText('after', example('access issuer remove github'))
    .action((name, _, command) => remove(context(command), name))
}

async function add(context: CommandContext, name: string, options: IssuerOptions): Promise<void> {
  const issuer = issuerOf(name)
  const given = options.publicUrl && publicUrlOf(options.publicUrl)
  const issuers = await context.withCluster(({ access }) => access.issuers())
  // A GitLab server is the issuer of both people and CI jobs, and each is set up by itself.
  const before = issuers.find((each) => each.issuer === issuer)
  const audience = (given ?? before?.audience) || undefined
  const clientId = (options.clientId ?? before?.clientId) || undefined
  if (audience === undefined && clientId === undefined)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--public-url',
      message: 'neither CI jobs nor people could sign in',
      help: 'use --public-url for CI jobs, --client-id for people, or both',
    })
  const title =
    options.title ??
    before?.title ??
    Object.values(KNOWN_ISSUERS).find((each) => each.issuer === issuer)?.title
  const network = options.privateNetwork || before?.privateNetwork ? 'private' : undefined
  const listed = { issuer, title: title ?? new URL(issuer).host, audience, clientId, network } as const
  const { changed, index } = await context.changeAccess({ action: 'setIssuer', ...listed })
  context.output.result({ ...listed, changed, index }, [
    `${listed.title} is an issuer${changed ? ' now' : ' already'}: ${issuer}`,
    `it signs in ${usesOf(listed)}`,
    'link an identity to an account: ggen-market access trust',
  ])
}

async function list(context: CommandContext): Promise<void> {
  const issuers = await context.withCluster(({ access }) => access.issuers())
  context.output.result(
    { issuers },
    issuers.length === 0 ? ['there are no issuers yet'] : issuers.map(lineOf),
  )
}

function lineOf({ issuer, title, privateNetwork, ...uses }: ShownIssuer): string {
  return `${title}: ${issuer}${privateNetwork ? ' (private network)' : ''}, ${usesOf(uses)}`
}

function usesOf({
  audience,
  clientId,
  hasClientSecret,
}: Pick<ShownIssuer, 'audience' | 'clientId' | 'hasClientSecret'>): string {
  const builds = audience === undefined ? [] : [`CI jobs for ${audience}`]
  const people =
    clientId === undefined
      ? []
      : [`people by the client ${clientId}${hasClientSecret ? ', with a secret' : ''}`]
  return [...builds, ...people].join(', ')
}

async function remove(context: CommandContext, name: string): Promise<void> {
  const issuer = issuerOf(name)
  const { changed, index } = await context.changeAccess({ action: 'removeIssuer', issuer })
  context.output.result({ issuer, changed, index }, [
    changed ? `${issuer} is no issuer any more` : `${issuer} is no issuer`,
  ])
}

/** Returns the address of an issuer that the user named. @throws INVALID_ARGUMENT */
export function issuerOf(name: string): string {
  const known = KNOWN_ISSUERS[name]?.issuer ?? name
  if (/^https?:/.test(known) && URL.canParse(known)) return known
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'ISSUER',
    message: `${JSON.stringify(name.slice(0, 100))} is not an issuer`,
    help: `use ${ISSUER}`,
  })
}

function publicUrlOf(given: string): string {
  try {
    return readPublicUrl(given)
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
    const { message, help } = error
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--public-url',
      message: `--public-url ${message}`,
      help,
    })
  }
}
