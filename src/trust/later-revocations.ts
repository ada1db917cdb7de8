import { type AccessChange, readAccessChange } from '../access/access-change.js'
import { distrustedBy } from '../access/distrust.js'
import { EVERYBODY, type SsoSettings } from '../access/people/sso-rule.js'
import { isRetentionChange, RETENTION_ACTIONS } from '../access/policy-retention.js'
import { lesserRole, type Role } from '../access/role.js'
import { bytesToHex } from '../model/codec.js'
import type { SignedStatement } from '../model/command.js'
import { hasReason } from '../model/error.js'
import type { KeyId } from '../model/metadata.js'
import { keyIdOf } from './public-key.js'

/** These are refused if their token, rule or membership is from after the backup. */
const OF_LATER = ['denyBackup', 'unmapGroup', 'removeTeamMember']

/** What can take access away. */
const REVOKING = [
  'revokeKey',
  'endAccount',
  'withdrawRole',
  'grantRole',
  'setAccessMode',
  'distrustIdentity',
  'removeIssuer',
  'removeWebhook',
  'removeSsoRule',
  'setSsoRule',
  'confirmBackups',
  'restrictScope',
  'unlinkPrefix',
  'takedown',
  ...OF_LATER,
  ...RETENTION_ACTIONS,
]

/** A signed change as `access log --json` shows it. */
export interface LoggedChange {
  readonly index?: number
  readonly changedAt?: string
  readonly keyId?: KeyId
  readonly signature?: string
  readonly statement: { readonly action: string; readonly arguments: unknown }
}

export function toLoggedChange(
  change: SignedStatement & { readonly index: number; readonly changedAtMs: number },
): Required<LoggedChange> {
  return {
    index: change.index,
    changedAt: new Date(change.changedAtMs).toISOString(),
    keyId: keyIdOf(change.publicKey),
    statement: JSON.parse(change.text),
    signature: bytesToHex(change.signature),
  }
}

/**
 * Returns the changes to repeat after a restore. Grants must go through {@link lowered} first, and SSO rules through {@link narrowed}.
 * @param changes oldest first. A webhook that was added again after its removal is not removed. Of an SSO rule, the last one counts.
 */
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
    if (change.action === 'setAccessMode' && change.mode !== 'private') continue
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

/** A later link would give rights, so it is not repeated. But it may have hidden a prefix. Returns the restrictions that do the same. */
export function hiddenPrefixes(
  inBackup: readonly LoggedChange[],
  lost: readonly LoggedChange[],
): AccessChange[] {
  const read = (changes: readonly LoggedChange[], ...actions: string[]) =>
    changes.flatMap(({ statement: { action, arguments: given } }) =>
      actions.includes(action) ? [readAccessChange(action, given)] : [],
    )
  const restricted = new Set<string | undefined>()
  for (const change of [
    ...read(inBackup, 'restrictScope', 'unrestrictScope'),
    ...read(lost, 'restrictScope'),
  ]) {
    if (change.action === 'restrictScope') restricted.add(change.scope.namespace)
    if (change.action === 'unrestrictScope') restricted.delete(change.scope.namespace)
  }
  return read(lost, 'linkPrefix').flatMap((change): AccessChange[] =>
    change.action === 'linkPrefix' && restricted.has(change.scope.namespace)
      ? [{ action: 'restrictScope', scope: { namespace: change.prefix } }]
      : [],
  )
}

/** A restore is the only way back from a takedown, so those of a stolen key must not be repeated. */
export function stolenTakedowns(changes: readonly LoggedChange[]): LoggedChange[] {
  const takedowns = changes.filter(({ statement }) => statement.action === 'takedown')
  if (takedowns.length === 0) return []
  const history = changes.map(({ index = 0, changedAt = '', keyId, statement }) => ({
    index,
    changedAtMs: Date.parse(changedAt),
    signer: keyId as KeyId,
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
    action: 'setSsoRule',
    issuer,
    allow,
    groupsClaim,
    oauthScopes: rule.oauthScopes,
    expiresDays: Math.min(rule.expiresDays, later.expiresDays),
    admins: rule.admins && later.admins,
  }
}

type Grant = Extract<AccessChange, { action: 'grantRole' }>

/**
 * A grant replaces the role in its scope, so it can lower or shorten one. Returns the grant that leaves only what both allow.
 * @param held the role that the backup has in exactly that scope
 */
export function lowered(
  held: { readonly role: Role; readonly untilMs?: number | undefined } | undefined,
  later: Grant,
): Grant | undefined {
  if (held === undefined) return undefined
  const ends = [held.untilMs, later.untilMs].filter((untilMs) => untilMs !== undefined)
  const untilMs = ends.length === 0 ? undefined : Math.min(...ends)
  const role = lesserRole(held.role, later.role)
  return role === held.role && untilMs === held.untilMs ? undefined : { ...later, role, untilMs }
}

/** Whether a repeated revocation was refused only because the backup does not have what it takes away. */
export function isNotInBackup({ action }: AccessChange, error: unknown): boolean {
  // The account was added after the backup.
  if (hasReason(error, 'ACCOUNT_UNKNOWN')) return true
  // So was the webhook that was removed, and another one had its name before.
  if (hasReason(error, 'NAME_TAKEN')) return true
  return hasReason(error, 'NOT_ALLOWED') && OF_LATER.includes(action)
}
