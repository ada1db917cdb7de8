import type { CleanupRule } from '../../access/image-rules.js'
import { toUpstreamName } from '../../access/upstream/upstream.js'
import type { CleanupPreview } from '../../client/calls/policy-calls.js'
import {
  type CleanupOptions,
  cleanedInWords,
  cleanupConditionsOf,
  cleanupKeptLines,
  cleanupTotal,
} from '../../client/typed-cleanup.js'
import { MarketplaceError } from '../../model/error.js'
import { formatQuotaScope, type QuotaScope } from '../../model/quota-scope.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { oneNamespace, SUSPENDED } from './policy-retention.js'

type Options = CleanupOptions & KeyOption & { readonly yes?: true; readonly dryRun?: true }

/** `ggen-market policy cleanup` */
export const addCleanupCommand: AddCommand = (policy, context) => {
  policy
    .command('cleanup')
    .summary('Set a rule that removes old images')
    .description(
      'Add or replace a rule that removes the tags of images and charts for which all its conditions hold. An image goes with its last tag. Shows what would go, and asks first.',
    )
    .argument('<namespace>', 'Namespace, or / for repositories without one')
    .argument('[rule]', 'Name of the rule; optional with --dry-run')
    .option('--keep-last <n>', 'Keep the n last pushed tags of each repository')
    .option('--older-than <days>', 'Only what was last pushed longer ago than this: 30d')
    .option('--not-pulled-for <days>', 'Only what nobody pulled for this long: 90d')
    .option('--repositories <list>', "Only these repositories, without namespace: 'web,tools/*'")
    .option('--tags <list>', "Only these tags; ! excludes: 'pr-*,!pr-1'")
    .option('--untagged', 'Remove manifests that no tag or index names, instead of tags')
    .option('--dry-run', 'Only show what would go; without conditions, by the rules that are set')
    .option('--yes', 'Do not ask')
    .addOption(keyOption())
    .addHelpText(
      'after',
      example(
        "policy cleanup acme previews --tags 'pr-*' --keep-last 20",
        'policy cleanup acme untagged --untagged --older-than 7d',
        'policy cleanup acme --dry-run',
      ),
    )
    .action((namespace, rule, options: Options, command) => {
      const [here, scope] = [context(command), oneNamespace(namespace)]
      warnOfFullNames(here, scope, options.repositories?.split(',') ?? [])
      return (options.dryRun ? preview : set)(here, scope, rule, options)
    })
}

/** The rules of a namespace name its repositories without it. A pattern with the full name is valid, but covers others than were meant. */
export function warnOfFullNames(
  { output }: CommandContext,
  namespace: string | undefined,
  patterns: readonly string[],
): void {
  if (namespace === undefined || output.json) return
  for (const pattern of patterns.map((each) => each.trim())) {
    const name = pattern.replace(/^!/, '')
    if (name.startsWith(`${namespace}/`))
      output.note(
        `warning: in a rule of ${namespace}, ${name} means ${namespace}/${name}. For ${name}, write ${pattern.replace(`${namespace}/`, '')}`,
      )
  }
}

async function set(
  context: CommandContext,
  namespace: QuotaScope,
  name: string | undefined,
  options: Options,
): Promise<void> {
  if (name === undefined)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'RULE',
      message: 'the rule has no name',
      help: `name it, or add --dry-run: ggen-market policy cleanup ${formatQuotaScope(namespace)} old --keep-last 10`,
    })
  const rule = { rule: toUpstreamName(name, 'RULE'), ...cleanupConditionsOf(options) }
  const { signer } = await context.signingKey(options.key, { make: false })
  await context.withCluster(async ({ policies }) => {
    const found = await policies.previewCleanup(namespace, rule)
    const text = cleanupLine(namespace, rule)
    if (!context.output.json) for (const line of previewLines(found)) context.output.note(line)
    if (options.yes !== true && (await context.confirm(`${text}. Set this rule?`)) !== true)
      throw new MarketplaceError({
        reason: 'CANCELLED',
        message: `the rule ${rule.rule} was not set: ${cleanupTotal(found)}`,
        help: 'use --yes to set it without a question',
      })
    const { changed, index } = await policies.setCleanupRule(signer, namespace, rule)
    const json = { namespace: formatQuotaScope(namespace), rule, preview: jsonOf(found), changed, index }
    context.output.result(json, [text + (changed ? '' : '; nothing changed')])
  })
}

async function preview(
  context: CommandContext,
  namespace: QuotaScope,
  name: string | undefined,
  options: Options,
): Promise<void> {
  const isDescribed = Object.keys(options).some((option) => !['dryRun', 'yes', 'key'].includes(option))
  const wanted = isDescribed ? { rule: name ?? '', ...cleanupConditionsOf(options) } : name
  const found = await context.withCluster(({ policies }) => policies.previewCleanup(namespace, wanted))
  context.output.result(jsonOf(found), previewLines(found, wanted === undefined))
}

/** `acme, rule previews: removes image tags that fit pr-*, beyond the last 20` */
export function cleanupLine(
  namespace: QuotaScope,
  rule: CleanupRule & { readonly suspended?: boolean },
): string {
  return `${formatQuotaScope(namespace)}, rule ${rule.rule}: removes ${cleanedInWords(rule)}${rule.suspended ? SUSPENDED : ''}`
}

function previewLines(found: CleanupPreview, withRule = false): readonly string[] {
  const { removals, tagCount, manifestCount } = found
  return [
    ...removals.map(
      ({ repository, tag, digest, rule }) =>
        `${repository}${tag ? `:${tag}` : `@${digest}`}${withRule ? `  ${rule}` : ''}`,
    ),
    ...(Math.max(tagCount, manifestCount) > removals.length ? ['and more'] : []),
    ...cleanupKeptLines(found),
    cleanupTotal(found),
  ]
}

function jsonOf({ removals, tagCount, manifestCount, sizeBytes, kept, index }: CleanupPreview) {
  const reasons = Object.fromEntries(kept.map(({ reason, count }) => [reason, count]))
  return { removals, kept: reasons, tagCount, manifestCount, sizeBytes, index }
}
