import { bytesEqual } from '../../model/codec.js'
import type { Member } from '../../raft/configuration.js'
import type { MembershipChange } from '../../raft/membership-change.js'
import type { ChangeResult, Raft, RaftStatus } from '../../raft/raft.js'
import { type MemberList, membersOf } from './member-list.js'
import { issueProof } from './membership-proof.js'

interface KeyRecorderParts {
  readonly raft: Pick<Raft, 'status' | 'changeMembership'>
  readonly members: MemberList
}

/** Lets a leader record keys as soon as it knows them. Called at every tick, because the core may refuse a change for a while. */
export function recordKeys(parts: KeyRecorderParts): void {
  if (parts.members.hasUnrecordedKeys && parts.raft.status().role === 'leader') changeWithKeys(parts, [])
}

/** Asks the core for a change of the members that also records their keys. */
export function changeWithKeys(
  { raft, members }: KeyRecorderParts,
  changes: readonly MembershipChange[],
): ChangeResult {
  return raft.changeMembership(withKeys(changes, members, raft.status()))
}

/**
 * Returns the changes, followed by those that record each key which the leader knows and the configuration lacks. They must be
 * appended at once, because their proofs name the next log index. Before cluster version 5 nothing is recorded: older releases
 * could not read such a configuration.
 */
function withKeys(
  changes: readonly MembershipChange[],
  members: MemberList,
  { configuration, lastIndex }: Pick<RaftStatus, 'configuration' | 'lastIndex'>,
): readonly MembershipChange[] {
  const { keys, self } = members
  if (keys === undefined || !members.requiresKeys) return changes
  const records: MembershipChange[] = []
  const record = (id: Member['id'], publicKey: Uint8Array | undefined): void => {
    if (publicKey === undefined) return
    const proof = issueProof(keys, members.ownProof, configuration, { id, publicKey, index: lastIndex + 1 })
    records.push({ type: 'record-key', id, publicKey, proof })
  }
  for (const { id, publicKey } of membersOf(configuration)) {
    if (changes.some((change) => change.type === 'remove' && change.id === id)) continue
    // The only member of a cluster can lose its key file and go on, because nobody refuses it.
    const isReplaced = id === self && publicKey !== undefined && !bytesEqual(publicKey, keys.publicKey)
    if (publicKey === undefined || isReplaced) record(id, members.keyOf(id))
  }
  for (const change of changes) {
    if (change.type !== 'add-learner') continue
    const { id, publicKey } = change.member
    record(id, members.invitedKey(id) ?? publicKey)
  }
  return [...changes, ...records]
}
