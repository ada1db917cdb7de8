import { type AccessChange, accessArguments } from '../../access/access-change.js'
import { sameScope } from '../../access/access-scope.js'
import { isAccessStoreChange, makeChange } from '../../access/make-change.js'
import { isRetentionChange } from '../../access/policy-retention.js'
import { assert, defined } from '../../model/assert.js'
import { bytesToHex } from '../../model/codec.js'
import { CLUSTER_VERSION, type RequestId } from '../../model/command.js'
import { encodeCommand } from '../../model/command-codec.js'
import { MarketplaceError } from '../../model/error.js'
import { formatOwnerScope } from '../../model/owner-scope.js'
import type { Entry } from '../../raft/entry.js'
import {
  hiddenPrefixes,
  isNotInBackup,
  type LoggedChange,
  lowered,
  narrowed,
  replacedKeys,
  revocationsOf,
  stolenTakedowns,
} from '../../trust/later-revocations.js'
import { rulesForLostRetention } from '../../trust/lost-retention.js'
import { keyIdOf } from '../../trust/public-key.js'
import type { ApplyContext } from '../apply-context.js'
import type { KeyValueStore } from '../key-value-store.js'
import { readCounters, writeCounters } from '../meta.js'
import { isAfterState, type LoggedOwnerRemoval, repeatOwnerRemoval } from '../package/owner-removal.js'
import { readOwners } from '../package/ownership.js'
import { changeRetention } from '../policy/policies.js'
import { StateMachine } from '../state-machine.js'
import { takeDown } from '../takedown/apply-takedown.js'
import { TreeAppender } from '../transparency/tree-store.js'
import { WorkingSet } from '../working-set.js'
import { distrustKey } from './distrusted-keys.js'
import { removePassword } from './passwords.js'
import { changesSince } from './recorded-change.js'
import { readAccessSettings, StateAccessStore } from './state-access-store.js'
import { removeWebhook } from './webhooks.js'

/** Nobody signs a repeated revocation. Only a retention rule stores its signer, and that one purges nothing. */
const UNSIGNED = { text: '', publicKey: new Uint8Array(32), signature: new Uint8Array(64) }

export interface RepeatedRevocations {
  /** The last log index of the state afterwards. Each change takes one. */
  readonly index: number
  readonly repeated: number
  /** The changes that were refused, such as the removal of the last admin, each with its reason. */
  readonly notRepeated: readonly string[]
}

/**
 * Repeats on a restored state what was taken away after its backup, before any node serves from it. Nothing is given again. The same
 * state and log give the same result on each member.
 * @param log all known changes to access, oldest first
 * @param ownerRemovals all known removals of owners, oldest first
 */
export async function repeatRevocations(
  store: KeyValueStore,
  log: readonly LoggedChange[],
  ownerRemovals: readonly LoggedOwnerRemoval[],
): Promise<RepeatedRevocations> {
  const machine = await StateMachine.open(store)
  const later = changesAfter(store, machine.logTimeMs, log)
  const earlier = log.filter((each) => !later.includes(each))
  const stolen = stolenTakedowns(log).filter((each) => later.includes(each))
  const notRepeated = stolen.map(
    ({ statement }) => `takedown ${JSON.stringify(statement.arguments)}: a stolen key signed it`,
  )
  const changes = [
    ...revocationsOf(later.filter((each) => !stolen.includes(each))),
    ...replacedKeys(earlier, later),
    ...hiddenPrefixes(earlier, later),
    ...rulesForLostRetention(earlier, later),
  ]
  const removals = ownerRemovals.filter((each) =>
    isAfterState(new WorkingSet(store), machine.logTimeMs, each),
  )
  if (changes.length === 0 && removals.length === 0)
    return { index: machine.appliedIndex, repeated: 0, notRepeated }

  // The backup may be from before the cluster version that has these changes.
  const raise = encodeCommand({
    type: 'raiseVersion',
    requestId: '0'.repeat(32) as RequestId,
    version: CLUSTER_VERSION,
  })
  await append(machine, 'command', raise)
  let repeated = 0
  for (const removal of removals) {
    if (!(await repeatAsEntry(store, (context) => repeatOwnerRemoval(context, removal)))) continue
    repeated++
    if (readOwners(new WorkingSet(store), removal.scope)?.keyIds.length !== 0) continue
    const scope = formatOwnerScope(removal.scope)
    notRepeated.push(
      `the new owners of ${scope}, so no key owns it. An admin runs: ggen-market owner add ${scope} KEY`,
    )
  }
  for (const change of changes) {
    try {
      if (await repeatAsEntry(store, (context) => repeat(context, change))) repeated++
    } catch (error) {
      if (
        !(error instanceof MarketplaceError) ||
        error.code === 'DATA_LOSS' ||
        error.reason === 'STORAGE_FAILED'
      )
        throw error
      if (!isNotInBackup(change, error))
        notRepeated.push(`${change.action} ${JSON.stringify(accessArguments(change))}: ${error.message}`)
    }
  }
  return { index: machine.appliedIndex + repeated, repeated, notRepeated }
}

/** An earlier change is in the state, or an earlier restore has repeated it. Either way it may have been undone since. */
function changesAfter(store: KeyValueStore, logTimeMs: number, log: readonly LoggedChange[]): LoggedChange[] {
  const sameMoment = changesSince(new WorkingSet(store), logTimeMs)
  const known = new Set(sameMoment.map(({ statement }) => bytesToHex(statement.signature)))
  return log.filter(
    ({ changedAt = '', signature = '' }) => Date.parse(changedAt) >= logTimeMs && !known.has(signature),
  )
}

/** Writes a change, and then an empty entry for its log index. Returns false, and writes nothing, if it changes nothing. */
async function repeatAsEntry(
  store: KeyValueStore,
  write: (context: ApplyContext) => boolean,
): Promise<boolean> {
  const { settings, configuration, appliedIndex, clusterVersion } = await StateMachine.open(store)
  const writer = new WorkingSet(store)
  const context: ApplyContext = {
    writer,
    counters: defined(readCounters(writer), 'the counters of an open state'),
    settings,
    configuration,
    index: appliedIndex + 1,
    clusterVersion,
    access: readAccessSettings(writer),
    tree: new TreeAppender(writer),
    changes: [],
  }
  if (!write(context)) return false
  writeCounters(writer, context.counters)
  writer.endEntry()
  await store.write(writer.endGroup().operations, { sync: false })
  await append(await StateMachine.open(store), 'empty', new Uint8Array())
  return true
}

function repeat(context: ApplyContext, change: AccessChange): boolean {
  const { writer, index, clusterVersion, counters } = context
  if (change.action === 'takedown') return takeDown(context, change)
  if (context.access === undefined) throw unclaimed()
  if (isRetentionChange(change)) return changeRetention(context, change, UNSIGNED)
  if (change.action === 'removeWebhook') return removeWebhook(writer, change)
  const store = new StateAccessStore(context)
  if (change.action === 'revokeKey' && change.compromisedSinceMs !== undefined)
    return distrustKey(context, store, change.keyId, change.compromisedSinceMs)
  const revocation = withoutGains(store, change)
  if (revocation === undefined) return false
  assert(isAccessStoreChange(revocation), () => `${revocation.action} takes no access away`)
  if (revocation.action === 'endAccount') removePassword(writer, revocation.name)
  const at = { index, logTimeMs: counters.logTimeMs, clusterVersion }
  return makeChange(store, revocation, keyIdOf(UNSIGNED.publicKey), at, keyIdOf, [])
}

function withoutGains(store: StateAccessStore, change: AccessChange): AccessChange | undefined {
  if (change.action === 'setSsoRule') return narrowed(store.settings?.ssoRules ?? [], change)
  if (change.action !== 'grantRole') return change
  const held = store.account(change.name)?.roles.find(({ scope }) => sameScope(scope, change.scope))
  return lowered(held, change)
}

async function append(machine: StateMachine, type: Entry['type'], payload: Uint8Array): Promise<void> {
  const entry = { index: machine.appliedIndex + 1, term: machine.appliedTerm, type, stampMs: 0, payload }
  await machine.land(machine.apply([entry]))
}

function unclaimed(): MarketplaceError {
  return new MarketplaceError({
    reason: 'RESTORE_REFUSED',
    message: 'the registry had no admin at this backup, so it is open to everybody',
    help: 'claim it with `ggen-market access claim`',
  })
}
