import { EVERYWHERE, formatPolicyScope, parsePolicyScope } from '../../access/policy-scope.js'
import type { NamespacePolicy, NewPolicy } from '../../client/calls/policy-calls.js'
import { formatAge } from '../../model/age.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import { formatPackageId } from '../../model/package-id.js'
import { parseQuotaScope } from '../../model/quota-scope.js'
import { formatBytes } from '../../model/size.js'
import { bareNamespace } from '../../model/typed-namespace.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { newPolicyOf, type PolicyOptions, parsePurge, withPolicyOptions } from './policy-options.js'
import { addPolicyTestCommand } from './policy-test.js'

const NAMESPACE = 'Namespace, or / for packages without one'
const SCOPE = `${NAMESPACE}, or '*' for the whole registry`

/** `ggen-market policy …` */
export const policyCommand: AddCommand = (parent, context) => {
  const policy = parent
    .command('policy')
    .description('Set rules for new versions, for the people who sign them, and for old pre-releases')
  const setCommand = policy
    .command('set')
    .summary('Change the rules of a namespace')
    .description(
      'Change the rules of a namespace. What you do not name stays as it is. Owners can change everything but --signers, and admins everything.',
    )
    .argument('<namespace>', SCOPE)
  withPolicyOptions(setCommand)
    .addOption(keyOption())
    .addHelpText(
      'after',
      example(
        'policy set acme --licenses MIT,Apache-2.0 --require readme,repository',
        "policy set '*' --min-dependency-age 3d",
        'policy set acme --purge-prereleases 90d --signers 2',
      ),
    )
    .action((namespace, options, command) => set(context(command), namespace, options))
  addPolicyTestCommand(policy, context)
  policy
    .command('list')
    .description('List the namespaces that have rules')
    .addHelpText('after', example('policy list'))
    .action((_, command) => list(context(command)))
  policy
    .command('preview')
    .summary('List the versions that would be purged now')
    .description('List the versions that would be purged now. Changes nothing.')
    .argument('<namespace>', NAMESPACE)
    .option('--purge-prereleases <days>', 'As if this were the rule (default: the rule in force)')
    .addHelpText('after', example('policy preview acme --purge-prereleases 90d'))
    .action((namespace, options, command) => preview(context(command), namespace, options))
  policy
    .command('remove')
    .description('Remove the rules of a namespace')
    .argument('<namespace>', SCOPE)
    .addOption(keyOption())
    .addHelpText('after', example('policy remove acme'))
    .action((namespace, options, command) => remove(context(command), namespace, options))
}

async function set(context: CommandContext, name: string, options: PolicyOptions & KeyOption): Promise<void> {
  const namespace = parsePolicyScope(bareNamespace(name), 'NAMESPACE')
  const rules = newPolicyOf(options)
  if (Object.values(rules).every((rule) => rule === undefined)) throw nothingSet(name)
  if (namespace === EVERYWHERE && rules.purgePrereleasesDays) throw oneAtATime('set')
  await send(context, { namespace, ...rules }, options.key)
}

async function remove(
  context: CommandContext,
  name: string,
  { key }: { readonly key?: string },
): Promise<void> {
  const namespace = parsePolicyScope(bareNamespace(name), 'NAMESPACE')
  const { policies } = await context.withCluster((client) => client.policies.list())
  // Only an admin may change the signers, and an owner need not do so if one person is enough.
  const { signersMin } = policyOf(policies, namespace)
  const none = { licenses: [], names: [], required: [], minDependencyAgeDays: 0, purgePrereleasesDays: 0 }
  await send(context, { namespace, ...none, signersMin: signersMin === 1 ? undefined : 1 }, key)
}

async function send(context: CommandContext, change: NewPolicy, key: string | undefined): Promise<void> {
  const { signer } = await context.signingKey(key, { make: false })
  const { changed, index, policy } = await context.withCluster(async ({ policies }) => {
    const receipt = await policies.set(signer, change)
    const { policies: all } = await policies.list({ minIndex: receipt.index })
    return { ...receipt, policy: policyOf(all, change.namespace) }
  })
  context.output.result({ policy: shown(policy), changed, index }, [
    line(policy) + (changed ? '' : '; nothing changed'),
  ])
}

async function list(context: CommandContext): Promise<void> {
  const { policies, index } = await context.withCluster((client) => client.policies.list())
  context.output.result(
    { policies: policies.map(shown), index },
    policies.length === 0 ? ['no namespace has rules'] : policies.map(line),
  )
}

async function preview(
  context: CommandContext,
  name: string,
  { purgePrereleases }: Pick<PolicyOptions & KeyOption, 'purgePrereleases'>,
): Promise<void> {
  if (name === EVERYWHERE) throw oneAtATime('preview')
  const namespace = parseQuotaScope(bareNamespace(name), 'NAMESPACE')
  const days = purgePrereleases === undefined ? undefined : parsePurge(purgePrereleases)
  const found = await context.withCluster((client) => client.policies.preview(namespace, days))
  const { versions, versionCount, sizeBytes, index } = found
  const nowMs = Date.now()
  const more = versionCount - versions.length
  context.output.result(
    {
      versions: versions.map(({ id, publishedAtMs, ...rest }) => ({
        id: formatPackageId(id),
        publishedAt: new Date(publishedAtMs).toISOString(),
        ...rest,
      })),
      versionCount,
      sizeBytes,
      index,
    },
    [
      ...versions.map(
        (each) =>
          `${formatPackageId(each.id)}  ${formatAge(each.publishedAtMs, nowMs)}  ${formatBytes(each.sizeBytes)}`,
      ),
      ...(more > 0 ? [`and ${more} more`] : []),
      versionCount === 0
        ? 'nothing would be purged now'
        : `${counted(versionCount, 'version')} would be purged now, ${formatBytes(sizeBytes)}`,
    ],
  )
}

function policyOf(
  policies: readonly NamespacePolicy[],
  namespace: NamespacePolicy['namespace'],
): NamespacePolicy {
  const found = policies.find((each) => each.namespace === namespace)
  return (
    found ?? {
      ...{ namespace, purgePrereleasesDays: 0, signersMin: 1 },
      ...{ licenses: [], names: [], required: [], minDependencyAgeDays: 0, retentionRules: [] },
    }
  )
}

function line(policy: NamespacePolicy): string {
  const { namespace, purgePrereleasesDays: days, signersMin, licenses, names, required } = policy
  const ageDays = policy.minDependencyAgeDays
  const rules = [
    days > 0 && `old pre-releases are purged after ${counted(days, 'day')}`,
    signersMin > 1 && `${signersMin} people sign`,
    licenses.length > 0 && `licenses: ${licenses.join(', ')}`,
    names.length > 0 && `names of new packages: ${names.join(', ')}`,
    required.length > 0 && `required: ${required.join(', ')}`,
    ageDays > 0 && `dependencies are at least ${counted(ageDays, 'day')} old`,
  ]
  return `${formatPolicyScope(namespace)}: ${rules.filter((rule) => rule !== false).join('; ') || 'no rules'}`
}

/** `namespace` is `/` for packages without one, and `*` for the whole registry. */
function shown({ namespace, ...rest }: NamespacePolicy): Record<string, unknown> {
  return { namespace: formatPolicyScope(namespace), ...rest }
}

function oneAtATime(command: 'set' | 'preview'): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--purge-prereleases',
    message: 'old pre-releases are purged in one namespace at a time, not in the whole registry',
    help: `name a namespace: ggen-market policy ${command} acme --purge-prereleases 90d`,
  })
}

function nothingSet(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--licenses',
    message: 'no rule is named',
    help: `name one, for example: ggen-market policy set ${name} --licenses MIT,Apache-2.0`,
  })
}
