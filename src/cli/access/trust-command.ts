import { formatAccessScope, WHOLE_REGISTRY } from '../../access/access-scope.js'
import { toAccountName } from '../../access/account-name.js'
import { identityText, lacksId, type TrustedIdentity } from '../../access/trusted-identity.js'
import { MarketplaceError } from '../../model/error.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { repositoryClaims } from './forge.js'
import { issuerOf } from './issuer-command.js'
import { parseScopeArgument } from './scope-argument.js'

interface TrustOptions {
  readonly github?: string
  readonly gitlab?: string
  readonly issuer?: string
  readonly person?: boolean
  readonly environment?: string
  readonly branch?: string
  readonly claim?: readonly string[]
}

/** `ggen-market access trust` and `ggen-market access distrust` */
export const addTrustCommands: AddCommand = (parent, context) => {
  parent
    .command('trust')
    .summary('Let a CI job publish for an account (trusted publishing), or a person sign in to it (SSO)')
    .description(
      'Let a CI job publish for an account without a token (trusted publishing), or let a person sign in to it (SSO). An account can do this for itself, and an admin for all. ' +
        'The repository is stored by its id, which nobody else can get.',
    )
    .argument('<name>', 'Name of the account')
    .argument(
      '[scope]',
      'Where a CI job can publish: FORMAT:NAME, @NAMESPACE, or * for wherever the account can',
      '*',
    )
    .option('--github <repository>', 'OWNER/REPOSITORY at GitHub')
    .option('--gitlab <project>', 'GROUP/PROJECT at GitLab')
    .option('--environment <name>', 'Only jobs with this environment')
    .option('--branch <name>', 'Only jobs of this branch')
    .option('--person', 'A person, not a CI job')
    .option('--issuer <issuer>', 'github, gitlab, or the address of another issuer')
    .option('--claim <name=value...>', 'Claim that the token must contain, such as sub=1234')
    .addHelpText(
      'after',
      example(
        'access trust ada npm:@acme/web --github acme/web --environment release --claim ref_protected=true',
        'access trust bob --person --issuer https://login.example.org --claim sub=1234',
      ),
    )
    .action((name, scope, options, command) => trust(context(command), name, scope, options))
  parent
    .command('distrust')
    .summary('Revoke what `access trust` allowed')
    .description(
      'Revoke what `access trust` allowed. A key that was given before stays in force, for 12 hours at most.',
    )
    .argument('<name>', 'Name of the account')
    .argument('<id>', 'Number that `access list` shows')
    .addHelpText('after', example('access distrust ada 1234'))
    .action((name, id, _, command) => distrust(context(command), name, id))
}

async function trust(
  context: CommandContext,
  text: string,
  where: string,
  options: TrustOptions,
): Promise<void> {
  const name = toAccountName(text, 'NAME')
  const use = options.person === true ? 'person' : 'build'
  const scope = use === 'person' ? WHOLE_REGISTRY : parseScopeArgument(where, 'SCOPE')
  const { issuer, claims } = await provenBy(context, options)
  if (use === 'build' && lacksId(issuer, claims))
    throw invalid(
      '--claim',
      'this names no number of the repository, and somebody else can get its name',
      'use --github OWNER/REPOSITORY or --gitlab GROUP/PROJECT, or add the number: --claim repository_id=NUMBER',
    )
  const identity: TrustedIdentity = { use, issuer, claims, scope }
  const { changed, index } = await context.changeAccess({ action: 'trustIdentity', name, ...identity })
  context.output.result(
    { account: name, use, issuer, claims, scope: formatAccessScope(scope), changed, index },
    [
      `${name} trusts ${identityText(identity)}${use === 'person' ? '' : ` in ${where}`}${changed ? '' : ' already'}`,
    ],
  )
  const isOfForge = claims.repository_id !== undefined || claims.project_id !== undefined
  if (isOfForge && claims.ref_protected !== 'true' && !context.output.json)
    context.output.note(
      'warning: a job of an unprotected branch or tag may publish too. To prevent that, trust it with --claim ref_protected=true, and remove this with `ggen-market access distrust`',
    )
}

async function provenBy(context: CommandContext, options: TrustOptions) {
  const { github, gitlab, environment, branch, claim = [] } = options
  if (github !== undefined && gitlab !== undefined)
    throw invalid('--gitlab', 'GitHub or GitLab?', 'use one of them')
  const forge = github === undefined ? 'gitlab' : 'github'
  const path = github ?? gitlab
  const named = options.issuer ?? (path === undefined ? undefined : forge)
  if (named === undefined)
    throw invalid('--issuer', 'it is not clear who says what is built', 'use --github, --gitlab or --issuer')
  const issuer = issuerOf(named)
  const found = path === undefined ? {} : await repositoryClaims(forge, path, issuer, context.shell.env)
  const isGitlab = found.project_id !== undefined || issuer === issuerOf('gitlab')
  const ofFlags: Record<string, string> = {
    ...(environment !== undefined && { environment }),
    ...(branch !== undefined &&
      (isGitlab ? { ref: branch, ref_type: 'branch' } : { ref: `refs/heads/${branch}` })),
  }
  const given = claim.map(parseClaim)
  for (const [name, value] of given)
    if (Object.hasOwn(ofFlags, name) && ofFlags[name] !== value)
      throw invalid(
        '--claim',
        `--claim ${name}=${value} contradicts --branch or --environment`,
        'use one of them',
      )
  const claims = { ...found, ...ofFlags, ...Object.fromEntries(given) }
  const sorted = Object.entries(claims).sort(([one], [other]) => (one < other ? -1 : 1))
  return { issuer, claims: Object.fromEntries(sorted) }
}

function parseClaim(text: string): [string, string] {
  const at = text.indexOf('=')
  if (at > 0) return [text.slice(0, at), text.slice(at + 1)]
  throw invalid('--claim', `${JSON.stringify(text.slice(0, 100))} is not a claim`, 'use NAME=VALUE')
}

async function distrust(context: CommandContext, text: string, id: string): Promise<void> {
  const name = toAccountName(text, 'NAME')
  const { signer } = await context.signingKey(undefined, { make: false })
  const { changed, index } = await context.withCluster(async ({ access }) => {
    const { identities } = await access.account(name)
    const found = identities.find((each) => String(each.index) === id)
    if (found === undefined)
      throw invalid(
        'ID',
        `${name} trusts nobody with the number ${id.slice(0, 20)}`,
        `see \`ggen-market access list ${name}\``,
      )
    const { use, issuer, claims, scope } = found
    const identity = { use, issuer, claims, scope: parseScopeArgument(scope, 'SCOPE') }
    return access.change(signer, { action: 'distrustIdentity', name, ...identity })
  })
  context.output.result({ account: name, id: Number(id), changed, index }, [
    changed ? `${name} does not trust ${id} any more` : `${name} did not trust ${id} any more already`,
  ])
}

function invalid(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
