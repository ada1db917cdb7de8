import { createPublicKey } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { type Command, Option } from 'commander'
import { displayScope } from '../../access/display-name.js'
import { acceptanceChange } from '../../access/policy-change.js'
import type { PolicyScope } from '../../access/policy-scope.js'
import { NO_PULL_RULES, type PullRuleChange } from '../../access/pull-rules.js'
import type { NamespacePolicy } from '../../client/calls/policy-calls.js'
import { OFF } from '../../client/typed-policy.js'
import { SEVERITIES, type Severity } from '../../model/advisory.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import { quietly } from '../../model/quietly.js'
import { type AddCommand, example, type KeyOption, keyOption } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { imageName } from '../inventory/scan-command.js'
import { formatDay } from './format-role.js'
import { parseScopeArgument } from './scope-argument.js'
import { parseUntil } from './until.js'

const ON = 'on'

export interface PullOptions {
  readonly pullSignedBy?: string
  readonly pullScanned?: string
  readonly pullMaxSeverity?: Severity | typeof OFF
  readonly downloadHistory?: string
  readonly dryRun?: true
}

/** Adds the options of `policy set` that are about pulls and downloads. */
export function withPullOptions(command: Command): Command {
  return command
    .option(
      '--pull-signed-by <files>',
      `Refuse pulls of images that cosign has not signed with one of these public keys: cosign.pub, or ${OFF}`,
    )
    .addOption(
      new Option('--pull-scanned <switch>', 'Refuse pulls of images that are not scanned').choices([ON, OFF]),
    )
    .addOption(
      new Option(
        '--pull-max-severity <level>',
        'Refuse pulls of images that are not scanned, or have a vulnerability above it',
      ).choices([...SEVERITIES.slice(0, -1), OFF]),
    )
    .addOption(
      new Option('--download-history <switch>', "Record who downloads what. Only for '*'").choices([ON, OFF]),
    )
    .option('--dry-run', 'Only list the images that the rules for pulls would refuse')
}

/** Returns only what the options name. @throws FILE_INVALID */
export function pullChangeOf({ shell }: CommandContext, options: PullOptions): PullRuleChange {
  const { pullSignedBy, pullScanned, pullMaxSeverity, downloadHistory } = options
  const files = pullSignedBy === OFF ? [] : pullSignedBy?.split(',')
  const pull = {
    ...(files && { signedBy: files.map((file) => readPublicKey(resolve(shell.workFolder, file), file)) }),
    ...(pullScanned && { scanned: pullScanned === ON }),
    ...(pullMaxSeverity && { severityMax: pullMaxSeverity === OFF ? ('' as const) : pullMaxSeverity }),
  }
  return {
    ...(Object.keys(pull).length > 0 && { pull }),
    ...(downloadHistory && { downloadHistory: downloadHistory === ON }),
  }
}

function readPublicKey(path: string, name: string): string {
  const text = readFileSync(path, 'utf8')
  const key = text.includes('PUBLIC KEY') ? quietly(() => createPublicKey(text)) : undefined
  if (key !== undefined) return key.export({ type: 'spki', format: 'der' }).toString('base64')
  throw new MarketplaceError({
    reason: 'FILE_INVALID',
    field: '--pull-signed-by',
    message: `${name} is no public key in PEM`,
    help: 'name the file cosign.pub that `cosign generate-key-pair` writes',
  })
}

/** Lists what the rules of a namespace would refuse after a change. */
export async function previewPullRules(
  context: CommandContext,
  namespace: PolicyScope,
  { pull }: PullRuleChange,
): Promise<void> {
  const { images, total } = await context.withCluster(async ({ policies, inventory }) => {
    const before =
      (await policies.list()).policies.find((each) => each.namespace === namespace)?.pull ?? NO_PULL_RULES
    const {
      signedBy = before.signedBy,
      scanned = before.scanned,
      severityMax = before.severityMax,
    } = pull ?? {}
    return inventory.images(namespace, { signedBy, scanned, severityMax })
  })
  context.output.result({ refused: images, total }, [
    ...images.map((image) => `${imageName(image)}: ${image.refusal}`),
    `${images.length} of ${counted(total, 'image')} would be refused; nothing was changed`,
  ])
}

export function pullRuleLines({ pull = NO_PULL_RULES, withoutDownloadHistory }: NamespacePolicy): string[] {
  const { signedBy, scanned, severityMax } = pull
  return [
    signedBy.length > 0 &&
      `pulled images are signed by ${signedBy.length === 1 ? 'its key' : `one of ${signedBy.length} keys`}`,
    scanned && 'pulled images are scanned',
    severityMax !== '' && `pulled images have no vulnerability above ${severityMax}`,
    withoutDownloadHistory === true && 'no download history',
  ].filter((rule) => rule !== false)
}

export function acceptanceLines({ accepted = [] }: NamespacePolicy): string[] {
  return accepted.map(
    ({ advisory, package: name, reason, untilMs }) =>
      `  ${advisory} is accepted${name && ` in ${displayScope(name)}`} until ${formatDay(untilMs)}: ${reason}`,
  )
}

interface AcceptOptions extends KeyOption {
  readonly reason?: string
  readonly until?: string
  readonly undo?: true
}

/** `ggen-market policy accept SCOPE ID` */
export const addAcceptCommand: AddCommand = (parent, context) => {
  parent
    .command('accept')
    .summary('Accept a vulnerability for a time')
    .description(
      'Accept a vulnerability for a time. It is still shown, with your reason, and no rule refuses an image for it. For owners.',
    )
    .argument('<scope>', 'FORMAT:NAME, oci:REPOSITORY, @NAMESPACE, or * for everywhere')
    .argument('<id>', 'The id of an advisory, or a CVE')
    .option('--reason <text>', 'Why it can wait. Every reader sees it')
    .option('--until <time>', 'When that ends: a number of days, or a day such as 2030-01-31')
    .option('--undo', 'Accept it no longer')
    .addOption(keyOption())
    .addHelpText(
      'after',
      example('policy accept oci:acme/web CVE-2021-44228 --reason "it logs no input" --until 30'),
    )
    .action((scope, id, options, command) => accept(context(command), scope, id, options))
}

async function accept(
  context: CommandContext,
  text: string,
  advisory: string,
  options: AcceptOptions,
): Promise<void> {
  const scope = parseScopeArgument(text, 'SCOPE')
  const { reason = '', until, undo } = options
  if (!undo && (reason === '' || until === undefined))
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: reason === '' ? '--reason' : '--until',
      message: 'a vulnerability is accepted with a reason and an end',
      help: 'add both, as in --reason "it logs no input" --until 30',
    })
  const untilMs = undo ? 0 : parseUntil(until ?? '', '--until', Date.now())
  const change = acceptanceChange(scope, { advisory, reason, untilMs })
  const { signer } = await context.signingKey(options.key, { make: false })
  const { changed, index } = await context.withCluster(async ({ policies, inventory }) => {
    // This refuses an id that no advisory has, such as a typing error.
    if (!undo) await inventory.affectedPage(advisory)
    return policies.set(signer, change)
  })
  const state = undo
    ? `is ${changed ? 'no longer' : 'not'} accepted`
    : `is accepted until ${formatDay(untilMs)}`
  context.output.result({ advisory, scope: text, untilMs, changed, index }, [
    `${advisory} ${state} in ${displayScope(scope)}`,
  ])
}
