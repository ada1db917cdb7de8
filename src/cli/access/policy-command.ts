import { displayNamespace } from '../../access/display-name.js'
import { checkReplaceable } from '../../access/policy-change.js'
import { SNAPSHOT_RETENTION, SNAPSHOT_SCOPES } from '../../access/policy-retention.js'
import { EVERYWHERE, formatPolicyScope } from '../../access/policy-scope.js'
import { NO_PULL_RULES } from '../../access/pull-rules.js'
import { toUpstreamName } from '../../access/upstream/upstream.js'
import type { NamespacePolicy, NewPolicy } from '../../client/calls/policy-calls.js'
import { newPolicyOf, OFF, type PolicyOptions, typedPolicyScope } from '../../client/typed-policy.js'
import { hasSnapshotFormat, namedRulesOf } from '../../client/typed-retention.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import type { Namespace } from '../../model/package-id.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { confirmDefaults } from './confirm-defaults.js'
import { addCleanupCommand, cleanupLine, warnOfFullNames } from './policy-cleanup.js'
import { withPolicyOptions } from './policy-options.js'
import type { PullOptions } from './policy-pulls.js'
import {
  acceptanceLines,
  addAcceptCommand,
  previewPullRules,
  pullChangeOf,
  pullRuleLines,
  withPullOptions,
} from './policy-pulls.js'
import { addRetentionCommands, ruleLine, ruleScope, SCOPE } from './policy-retention.js'
import { addPolicyTestCommand } from './policy-test.js'

/** `ggen-market policy …` */
export const policyCommand: AddCommand = (parent, context) => {
  const policy = parent
    .command('policy')
    .description('Set rules for new versions, for the people who sign them, and for purging old ones')
  const setCommand = policy
    .command('set')
    .summary('Change the rules of a namespace')
    .description(
      'Change the rules of a namespace. What you do not name stays as it is. Owners can change everything but --signers, and admins everything.',
    )
    .argument('<namespace>', SCOPE)
  withPullOptions(withPolicyOptions(setCommand))
    .option(
      '--immutable-tags <list>',
      `Tags of images that cannot be moved or deleted: 'v*,web:stable', or ${OFF}`,
    )
    .option(
      '--replaceable <list>',
      `Paths of plain files that can get another content: 'latest/*', or ${OFF}`,
    )
    .addOption(keyOption())
    .addHelpText(
      'after',
      example(
        'policy set @acme --licenses MIT,Apache-2.0 --require readme,repository',
        "policy set '*' --min-dependency-age 3d",
        'policy set @acme --purge-prereleases 90d --signers 2',
        'policy set @acme --pull-max-severity high --dry-run',
      ),
    )
    .action((namespace, options, command) => set(context(command), namespace, options))
  addPolicyTestCommand(policy, context)
  addAcceptCommand(policy, context)
  policy
    .command('list')
    .description('List the namespaces that have rules')
    .addHelpText('after', example('policy list'))
    .action((_, command) => list(context(command)))
  addRetentionCommands(policy, context)
  addCleanupCommand(policy, context)
  policy
    .command('remove')
    .description('Remove the rules of a namespace, or one retention rule')
    .argument('<namespace>', SCOPE)
    .argument('[rule]', 'Name of the retention rule (default: all rules)')
    .option('--yes', 'Do not ask if the default rules of the registry take over')
    .addOption(keyOption())
    .addHelpText('after', example('policy remove @acme nightly', 'policy remove @acme'))
    .action((namespace, rule, options, command) =>
      rule === undefined
        ? remove(context(command), namespace, options)
        : removeOne(context(command), namespace, rule, options),
    )
}

async function set(
  context: CommandContext,
  name: string,
  options: PolicyOptions & PullOptions & KeyOption,
): Promise<void> {
  const namespace = typedPolicyScope(name)
  const rules = { ...newPolicyOf(options), ...pullChangeOf(context, options) }
  if (options.dryRun) return previewPullRules(context, namespace, rules)
  if (Object.values(rules).every((rule) => rule === undefined)) throw nothingSet(name)
  if (namespace === EVERYWHERE && rules.purgePrereleasesDays) throw oneAtATime()
  if (rules.purgePrereleasesDays === 0)
    await confirmDefaults(context, namespace, (rule) => rule === '', undefined)
  checkReplaceable(namespace, rules.replaceable ?? [], '--replaceable')
  if (namespace !== EVERYWHERE) warnOfFullNames(context, namespace, rules.immutableTags ?? [])
  await send(context, { namespace, ...rules }, options.key)
}

type RemoveOptions = KeyOption & { readonly yes?: true }

async function remove(context: CommandContext, name: string, { key, yes }: RemoveOptions): Promise<void> {
  const namespace = typedPolicyScope(name)
  await confirmDefaults(context, namespace, () => true, yes)
  const { policies } = await context.withCluster((client) => client.policies.list())
  // Only an admin may change the signers, and an owner need not do so if one person is enough.
  const policy = policyOf(policies, namespace)
  const { signersMin, immutableTags, replaceable } = policy
  const { ofVersions, ofImages: onlyImages } = namedRulesOf(policy)
  const none = { licenses: [], names: [], required: [], minDependencyAgeDays: 0, purgePrereleasesDays: 0 }
  const change = { namespace, ...none, signersMin: signersMin === 1 ? undefined : 1 }
  // Older clusters do not know these fields.
  const ofImages = immutableTags.length > 0 && { immutableTags: [] }
  const ofPaths = replaceable.length > 0 && { replaceable: [] }
  const ofPulls = policy.pull && { pull: NO_PULL_RULES }
  await send(context, { ...change, ...ofImages, ...ofPaths, ...ofPulls }, key, [...ofVersions, ...onlyImages])
}

async function removeOne(
  context: CommandContext,
  name: string,
  rule: string,
  { key, yes }: RemoveOptions,
): Promise<void> {
  const namespace = ruleScope(name)
  await confirmDefaults(context, namespace, (each) => each === rule, yes)
  const { signer } = await context.signingKey(key, { make: false })
  const { changed, index } = await context.withCluster(({ policies }) =>
    policies.removeRetentionRule(signer, namespace, toUpstreamName(rule, 'RULE')),
  )
  // After a typing error, the rule that was meant goes on purging.
  if (!changed)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'RULE',
      message: `${name} has no retention rule ${rule}`,
      help: '`ggen-market policy list` shows the rules',
    })
  context.output.result({ namespace: formatPolicyScope(namespace), rule, changed, index }, [
    `${name}: the rule ${rule} is removed`,
  ])
}

/** @param removed named rules to remove too */
async function send(
  context: CommandContext,
  change: NewPolicy,
  key: string | undefined,
  removed: readonly { readonly rule: string }[] = [],
): Promise<void> {
  const { signer } = await context.signingKey(key, { make: false })
  const { changed, index, policy } = await context.withCluster(async ({ policies }) => {
    let receipt = await policies.set(signer, change)
    for (const { rule } of removed)
      receipt = await policies.removeRetentionRule(signer, change.namespace, rule)
    const { policies: all } = await policies.list({ minIndex: receipt.index })
    return { ...receipt, policy: policyOf(all, change.namespace) }
  })
  context.output.result(
    { policy: shown(policy), changed, index },
    lines(policy).map((line, at) => (changed || at > 0 ? line : `${line}; nothing changed`)),
  )
}

async function list(context: CommandContext): Promise<void> {
  const [{ policies, index }, hasSnapshots] = await context.withCluster((client) =>
    Promise.all([client.policies.list(), hasSnapshotFormat(client)]),
  )
  const builtIn = (scope: Namespace) =>
    `${ruleLine(scope, SNAPSHOT_RETENTION)}; built in, and neither for imported builds nor for scopes with a rule`
  context.output.result({ policies: policies.map(shown), index }, [
    ...(policies.length === 0 ? ['no namespace has rules'] : policies.flatMap(lines)),
    ...(hasSnapshots ? SNAPSHOT_SCOPES.map(builtIn) : []),
  ])
}

function policyOf(
  policies: readonly NamespacePolicy[],
  namespace: NamespacePolicy['namespace'],
): NamespacePolicy {
  const found = policies.find((each) => each.namespace === namespace)
  return (
    found ?? {
      namespace,
      purgePrereleasesDays: 0,
      signersMin: 1,
      licenses: [],
      names: [],
      required: [],
      minDependencyAgeDays: 0,
      retentionRules: [],
      cleanupRules: [],
      immutableTags: [],
      replaceable: [],
    }
  )
}

function laterLinksNote({ laterLinks = [] }: NamespacePolicy, rule: string): string {
  const prefixes = laterLinks.filter(({ rules }) => rules.includes(rule)).map(({ prefix }) => prefix)
  return prefixes.length === 0 ? '' : `; not in what was linked later: ${prefixes.join(', ')}`
}

function lines(policy: NamespacePolicy): readonly string[] {
  const { namespace, purgePrereleasesDays: days, signersMin, licenses, names, required } = policy
  const ageDays = policy.minDependencyAgeDays
  const rules = [
    days > 0 && `old pre-releases are purged after ${counted(days, 'day')}`,
    signersMin > 1 && `${signersMin} people sign`,
    licenses.length > 0 && `licenses: ${licenses.join(', ')}`,
    names.length > 0 && `names of new packages: ${names.join(', ')}`,
    required.length > 0 && `required: ${required.join(', ')}`,
    ageDays > 0 && `dependencies are at least ${counted(ageDays, 'day')} old`,
    policy.immutableTags.length > 0 && `immutable tags: ${policy.immutableTags.join(', ')}`,
    policy.replaceable.length > 0 && `replaceable paths: ${policy.replaceable.join(', ')}`,
    ...pullRuleLines(policy),
  ].filter((rule) => rule !== false)
  const { ofVersions, ofImages } = namedRulesOf(policy)
  const named = [
    ...ofVersions.map((rule) => ruleLine(namespace, rule) + laterLinksNote(policy, rule.rule)),
    ...ofImages.map((rule) => cleanupLine(namespace, rule)),
  ]
  const accepted = acceptanceLines(policy)
  if (rules.length + accepted.length === 0 && named.length > 0) return named
  return [`${displayNamespace(namespace)}: ${rules.join('; ') || 'no rules'}`, ...accepted, ...named]
}

/** `namespace` is `/` for packages without one, and `*` for the whole registry. */
function shown({ namespace, ...rest }: NamespacePolicy): Record<string, unknown> {
  return { namespace: formatPolicyScope(namespace), ...rest }
}

function oneAtATime(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--purge-prereleases',
    message: 'a default for the whole registry needs a rule with a name',
    help: "ggen-market policy retention '*' old --older-than 90d",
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
