import type { Command } from 'commander'
import type { RetentionRule } from '../../access/policy-retention.js'
import { EVERYWHERE } from '../../access/policy-scope.js'
import { toUpstreamName } from '../../access/upstream/upstream.js'
import type { PurgePreview } from '../../client/calls/policy-calls.js'
import { parsePurge } from '../../client/typed-policy.js'
import {
  type ConditionOptions,
  conditionsOf,
  keptLines,
  purgedInWords,
  purgeTotal,
} from '../../client/typed-retention.js'
import { formatAge } from '../../model/age.js'
import { MarketplaceError } from '../../model/error.js'
import { formatPackageId } from '../../model/package-id.js'
import { formatQuotaScope, parseQuotaScope, type QuotaScope } from '../../model/quota-scope.js'
import { formatBytes } from '../../model/size.js'
import { bareNamespace } from '../../model/typed-namespace.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

export const NAMESPACE = 'Namespace, or / for packages without one'
export const SUSPENDED = '; suspended after a restore, until an admin runs `ggen-market access restored`'

/** `ggen-market policy retention` and `ggen-market policy preview` */
export const addRetentionCommands: AddCommand = (policy, context) => {
  const setCommand = policy
    .command('retention')
    .summary('Set a rule that purges old versions')
    .description(
      'Add or replace a rule that purges the versions for which all its conditions hold. Shows what would go, and asks first.',
    )
    .argument('<namespace>', NAMESPACE)
    .argument('<rule>', 'Name of the rule')
  withConditions(setCommand)
    .option('--dry-run', 'Only show what would go')
    .option('--yes', 'Do not ask')
    .addOption(keyOption())
    .addHelpText('after', example('policy retention acme nightly --older-than 30d --keep-last 5'))
    .action((namespace, rule, { dryRun, yes, key, ...conditions }, command) =>
      dryRun
        ? preview(context(command), namespace, rule, conditions)
        : set(context(command), namespace, rule, { ...conditions, yes, key }),
    )
  const previewCommand = policy
    .command('preview')
    .summary('List the versions that would be purged')
    .description('List the versions that would be purged, and say why the others stay. Changes nothing.')
    .argument('<namespace>', NAMESPACE)
    .argument('[rule]', 'Name of one rule (default: all rules, or the one that the options describe)')
  withConditions(previewCommand)
    .option('--purge-prereleases <days>', 'As if `policy set` had set this')
    .addHelpText('after', example('policy preview acme', 'policy preview acme --not-downloaded-for 180d'))
    .action((namespace, rule, options, command) => preview(context(command), namespace, rule, options))
}

function withConditions(command: Command): Command {
  return command
    .option('--keep-last <n>', 'Keep the n highest and the n last published versions of each package')
    .option('--older-than <days>', 'Only versions published longer ago than this: 30d')
    .option('--not-downloaded-for <days>', 'Only versions that nobody downloaded for this long: 180d')
    .option('--packages <list>', "Only these packages, without namespace: 'web-*,kit'")
    .option('--versions <list>', "Only these versions: '*-nightly.*'")
    .option('--releases', 'Purge releases too, not only pre-releases; needs an admin')
}

async function set(
  context: CommandContext,
  name: string,
  ruleName: string,
  options: ConditionOptions & KeyOption & { readonly yes?: true },
): Promise<void> {
  const namespace = oneNamespace(name)
  const rule = { rule: toUpstreamName(ruleName, 'RULE'), ...conditionsOf(options, namespace) }
  const { signer } = await context.signingKey(options.key, { make: false })
  await context.withCluster(async ({ policies }) => {
    const found = await policies.preview(namespace, rule)
    const text = ruleLine(namespace, rule)
    if (!context.output.json) for (const line of previewLines(found)) context.output.note(line)
    if (options.yes !== true && (await context.confirm(`${text}. Set this rule?`)) !== true)
      throw new MarketplaceError({
        reason: 'CANCELLED',
        message: `the rule ${rule.rule} was not set: ${purgeTotal(found)}`,
        help: 'use --yes to set it without a question',
      })
    const { changed, index } = await policies.setRetentionRule(signer, namespace, rule)
    const json = { namespace: formatQuotaScope(namespace), rule, preview: jsonOf(found), changed, index }
    context.output.result(json, [text + (changed ? '' : '; nothing changed')])
  })
}

async function preview(
  context: CommandContext,
  name: string,
  rule: string | undefined,
  { purgePrereleases, ...options }: ConditionOptions & { readonly purgePrereleases?: string },
): Promise<void> {
  const namespace = oneNamespace(name)
  const isDescribed = Object.keys(options).length > 0
  if (purgePrereleases !== undefined && (isDescribed || rule !== undefined))
    throw invalid(
      '--purge-prereleases',
      '--purge-prereleases is a rule of its own',
      'use --older-than with other conditions',
    )
  const days = purgePrereleases === undefined ? undefined : parsePurge(purgePrereleases)
  // No rule can be named `?`, so it replaces none.
  const wanted = isDescribed ? { rule: rule ?? '?', ...conditionsOf(options, namespace) } : (rule ?? days)
  const found = await context.withCluster((client) => client.policies.preview(namespace, wanted))
  context.output.result(jsonOf(found), previewLines(found, wanted === undefined))
}

/** @throws INVALID_ARGUMENT, INVALID_NAME */
export function oneNamespace(name: string): QuotaScope {
  if (name !== EVERYWHERE) return parseQuotaScope(bareNamespace(name), 'NAMESPACE')
  const why = 'versions are purged in one namespace at a time, not in the whole registry'
  throw invalid('NAMESPACE', why, 'name a namespace, or / for packages without one')
}

/** `acme, rule nightly: purges pre-releases older than 30 days, beyond the last 5` */
export function ruleLine(
  namespace: QuotaScope,
  rule: RetentionRule & { readonly suspended?: boolean },
): string {
  const note = rule.suspended ? SUSPENDED : ''
  return `${formatQuotaScope(namespace)}, rule ${rule.rule}: purges ${purgedInWords(rule)}${note}`
}

function previewLines(found: PurgePreview, withRule = false): readonly string[] {
  const more = found.versionCount - found.versions.length
  return [
    ...found.versions.map(({ id, publishedAtMs, sizeBytes, rule }) =>
      [
        formatPackageId(id),
        formatAge(publishedAtMs, Date.now()),
        formatBytes(sizeBytes),
        withRule ? rule : '',
      ]
        .join('  ')
        .trimEnd(),
    ),
    ...(more > 0 ? [`and ${more} more`] : []),
    ...keptLines(found),
    purgeTotal(found),
  ]
}

function jsonOf({ versions, versionCount, sizeBytes, kept, index }: PurgePreview) {
  return {
    versions: versions.map(({ id, publishedAtMs, ...rest }) => ({
      id: formatPackageId(id),
      publishedAt: new Date(publishedAtMs).toISOString(),
      ...rest,
    })),
    kept: Object.fromEntries(kept.map(({ reason, versionCount: count }) => [reason, count])),
    versionCount,
    sizeBytes,
    index,
  }
}

function invalid(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
