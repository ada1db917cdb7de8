import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { type AccessChange, readAccessChange } from '../../access/access-change.js'
import { distrustedBy } from '../../access/distrust.js'
import { EVERYBODY, type SsoSettings } from '../../access/people/sso-rule.js'
import { isRetentionChange, RETENTION_ACTIONS } from '../../access/policy-retention.js'
import { allEntries } from '../../client/pages.js'
import { bytesToHex } from '../../model/codec.js'
import { counted } from '../../model/count.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { decodeFileText } from '../../model/file-text.js'
import type { KeyId } from '../../model/metadata.js'
import { keyIdOf } from '../../trust/public-key.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'

/** These are refused if their token, rule or membership is from after the backup. */
const OF_LATER = ['denyBackup', 'unmapGroup', 'removeTeamMember']

/** What takes access away. */
const REVOKING = [
  ...['revokeKey', 'endAccount', 'withdrawRole', 'distrustIdentity', 'removeIssuer', 'removeWebhook'],
  ...[...OF_LATER, 'removeSsoRule', 'setSsoRule', 'confirmBackups', 'restrictScope', 'takedown'],
  ...RETENTION_ACTIONS,
]

/** A signed change as `access log --json` shows it. */
interface LoggedChange {
  readonly index?: number
  readonly changedAt?: string
  readonly keyId?: KeyId
  readonly signature?: string
  readonly statement: { readonly action: string; readonly arguments: unknown }
}

/** `ggen-market access restored [--log FILE]` */
export const addRestoredCommand: AddCommand = (parent, context) => {
  parent
    .command('restored')
    .summary('Confirm the tokens after a restore')
    .description(
      'Let the tokens of a registry that was restored from a backup be used again. With the output of `access log --json` from before the restore, first repeat the revocations and takedowns since the backup.',
    )
    .option('--log <file>', 'Output of `ggen-market access log --json`')
    .addHelpText('after', example('access restored --log access-log.json'))
    .action((options, command) => restored(context(command), options))
}

async function restored(context: CommandContext, { log }: { readonly log?: string }): Promise<void> {
  const logged = log === undefined ? [] : await changesIn(resolve(context.shell.workFolder, log))
  const { signer } = await context.signingKey(undefined, { make: false })
  const { repeated, confirmed } = await context.withCluster(async ({ access, people }) => {
    // What the backup has needs no repeating, and may have been given back since.
    const kept = logged.length === 0 ? [] : await allEntries((page) => access.changes(page))
    const known = new Set(kept.map(({ signature }) => bytesToHex(signature)))
    let repeated = 0
    const stolen = stolenTakedowns(logged)
    const lost = logged.filter((each) => !known.has(each.signature ?? '') && !stolen.includes(each))
    for (const { statement } of stolen)
      context.output.note(
        `not repeated, because a stolen key signed it: takedown ${JSON.stringify(statement.arguments)}`,
      )
    const inBackup = logged.filter((each) => known.has(each.signature ?? ''))
    for (const each of [...revocationsOf(lost), ...replacedKeys(inBackup, lost)]) {
      const change = each.action === 'setSsoRule' ? narrowed((await people.settings()).ssoRules, each) : each
      if (change !== undefined && (await repeat(change))) repeated++
    }
    return { repeated, confirmed: (await access.change(signer, { action: 'confirmTokens' })).changed }

    async function repeat(change: AccessChange): Promise<boolean> {
      try {
        return (await access.change(signer, change)).changed
      } catch (error) {
        // The account was added after the backup.
        if (hasReason(error, 'ACCOUNT_UNKNOWN')) return false
        // So was the webhook that was removed, and another one had its name before.
        if (hasReason(error, 'NAME_TAKEN')) return false
        if (hasReason(error, 'NOT_ALLOWED') && OF_LATER.includes(change.action)) return false
        throw error
      }
    }
  })
  context.output.result({ repeated, confirmed }, [
    `${counted(repeated, 'revocation')} repeated`,
    confirmed ? 'tokens from before the restore can be used again' : 'no token was suspended',
  ])
}

/** @param changes oldest first. A webhook that was added again after its removal is not removed. Of an SSO rule, the last one counts. */
export function revocationsOf(changes: readonly LoggedChange[]): AccessChange[] {
  const readded = new Set<string>()
  const issuers = new Set<string>()
  const found: AccessChange[] = []
  for (const { statement, keyId } of [...changes].reverse()) {
    const { action } = statement
    // The key of an invitation signs its acceptance, which uses it up.
    if (action === 'acceptInvitation' && keyId !== undefined) found.push({ action: 'revokeKey', keyId })
    if (action !== 'setWebhook' && !REVOKING.includes(action)) continue
    const change = readAccessChange(action, statement.arguments)
    if (change.action === 'setWebhook') readded.add(change.webhook)
    // A rule that was set again may purge less than that of the backup. A stolen key may have signed it, so it is not repeated.
    else if (isRetentionChange(change))
      found.push({ action: 'removeRetentionRule', namespace: change.namespace, rule: change.rule })
    else if (change.action === 'setSsoRule') {
      if (!issuers.has(change.issuer)) found.push(change)
      issuers.add(change.issuer)
    } else if (change.action !== 'removeWebhook' || !readded.has(change.webhook)) found.push(change)
  }
  return found.reverse()
}

/** A new invitation or password revokes the key of the earlier one, and the log has no entry for that. Returns these revocations. */
export function replacedKeys(
  inBackup: readonly LoggedChange[],
  lost: readonly LoggedChange[],
): AccessChange[] {
  const read = (changes: readonly LoggedChange[], action: string): AccessChange[] =>
    changes.flatMap(({ statement }) =>
      statement.action === action ? [readAccessChange(action, statement.arguments)] : [],
    )
  const namesIn = (action: string): Set<string> =>
    new Set(read(lost, action).flatMap((change) => ('name' in change ? [change.name] : [])))
  const invited = namesIn('invite')
  const withOtherPassword = namesIn('setPassword')
  const publicKeys: Uint8Array[] = []
  for (const change of [...read(inBackup, 'invite'), ...read(inBackup, 'createToken')]) {
    if (change.action === 'invite' && invited.has(change.name)) publicKeys.push(change.publicKey)
    if (change.action === 'createToken' && change.purpose === 'login' && withOtherPassword.has(change.name))
      publicKeys.push(change.publicKey)
  }
  return publicKeys.map((publicKey) => ({ action: 'revokeKey', keyId: keyIdOf(publicKey) }))
}

/** A restore is the only way back from a takedown, so those of a stolen key must not be repeated. */
export function stolenTakedowns(changes: readonly LoggedChange[]): LoggedChange[] {
  const takedowns = changes.filter(({ statement }) => statement.action === 'takedown')
  if (takedowns.length === 0) return []
  const history = changes.map(({ index = 0, changedAt = '', keyId, statement }) => ({
    ...{ index, changedAtMs: Date.parse(changedAt), signer: keyId as KeyId },
    change: readAccessChange(statement.action, statement.arguments),
  }))
  const indexes = history.flatMap(({ change }, at) => {
    if (change.action !== 'revokeKey' || change.compromisedSinceMs === undefined) return []
    return [...distrustedBy(history.slice(0, at), change.keyId, change.compromisedSinceMs, keyIdOf).indexes]
  })
  return takedowns.filter(({ index = 0 }) => indexes.includes(index))
}

/**
 * Returns the change that leaves of a rule only what a later one allows too. Nothing is given again, because a stolen key may have
 * signed the later one.
 */
export function narrowed(rules: readonly SsoSettings[], later: SsoSettings): AccessChange | undefined {
  const { issuer, groupsClaim } = later
  const rule = rules.find((each) => each.issuer === issuer)
  if (rule === undefined) return undefined
  const allow = rule.allow.includes(EVERYBODY)
    ? later.allow
    : rule.allow.filter((each) => later.allow.includes(each) || later.allow.includes(EVERYBODY))
  if (allow.length === 0 || rule.groupsClaim !== groupsClaim) return { action: 'removeSsoRule', issuer }
  return {
    ...{ action: 'setSsoRule', issuer, allow, groupsClaim, oauthScopes: rule.oauthScopes },
    ...{ expiresDays: Math.min(rule.expiresDays, later.expiresDays), admins: rule.admins && later.admins },
  }
}

/** @throws FILE_INVALID */
async function changesIn(path: string): Promise<LoggedChange[]> {
  const text = decodeFileText(
    await readFile(path),
    (why, cause) =>
      new MarketplaceError({
        reason: 'FILE_INVALID',
        field: '--log',
        message: `cannot read ${path}: ${why}`,
        help: 'save the file as UTF-8',
        cause,
      }),
  )
  try {
    const { changes } = JSON.parse(text) as { changes: LoggedChange[] }
    revocationsOf(changes)
    stolenTakedowns(changes)
    return changes
  } catch (cause) {
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      field: '--log',
      message: `${path} is not the output of \`ggen-market access log --json\``,
      help: 'make it before the restore, or leave out --log and revoke again by hand',
      cause,
    })
  }
}
