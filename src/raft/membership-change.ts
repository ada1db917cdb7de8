import type { NodeId } from '../model/node-id.js'
import type { Configuration, Member } from './configuration.js'

/** Most members of a cluster, learners included. More of them would only make each write slower. */
export const MEMBERS_MAX = 15

/** One step of a membership change. Several can be made at once, for example to replace a dead voter with a new one. */
export type MembershipChange =
  /** Adds a member that receives all entries but does not vote (thesis §4.2.1). */
  | { readonly type: 'add-learner'; readonly member: Member }
  | { readonly type: 'promote'; readonly id: NodeId }
  | { readonly type: 'remove'; readonly id: NodeId }
  /** Changes the address of a member's peer service. */
  | { readonly type: 'move'; readonly member: Member }
  /** The only change that writes a key into the configuration. */
  | {
      readonly type: 'record-key'
      readonly id: NodeId
      readonly publicKey: Uint8Array
      readonly proof: Uint8Array
    }

/** Why a membership change is not possible. */
export interface ChangeRefusal {
  readonly reason:
    | 'unknown-member'
    | 'is-member'
    | 'is-voter'
    /** `id` is the member that has this address. Two members with one address could never both be reached. */
    | 'address-taken'
    | 'no-voter-left'
    | 'too-many-members'
    | 'no-change'
  readonly id: NodeId | undefined
}

/**
 * Returns the configuration that results from the changes. If the set of voters changes, it is joint (thesis §4.3): the old
 * voters remain as `outgoing` until both halves have committed it. Other changes need only one step, because all majorities
 * stay the same.
 * @param before must not be joint
 */
export function changedConfiguration(
  before: Configuration,
  changes: readonly MembershipChange[],
): Configuration | ChangeRefusal {
  let { voters, learners } = before
  const holderOf = ({ id, address }: Member) =>
    [...voters, ...learners].find((member) => member.address === address && member.id !== id)
  for (const change of changes) {
    const id = 'id' in change ? change.id : change.member.id
    const isVoter = voters.some((member) => member.id === id)
    const learner = learners.find((member) => member.id === id)
    const holder =
      change.type === 'add-learner' || change.type === 'move' ? holderOf(change.member) : undefined
    if (holder !== undefined) return { reason: 'address-taken', id: holder.id }
    if (change.type === 'add-learner') {
      if (isVoter || learner !== undefined) return { reason: 'is-member', id }
      learners = [...learners, { id, address: change.member.address }]
      continue
    }
    if (!isVoter && learner === undefined) return { reason: 'unknown-member', id }
    switch (change.type) {
      case 'promote':
        if (learner === undefined) return { reason: 'is-voter', id }
        voters = [...voters, learner]
        learners = without(learners, id)
        break
      case 'remove':
        voters = without(voters, id)
        learners = without(learners, id)
        break
      case 'move':
        voters = updated(voters, id, { address: change.member.address })
        learners = updated(learners, id, { address: change.member.address })
        break
      case 'record-key': {
        const key = { publicKey: change.publicKey, proof: change.proof }
        voters = updated(voters, id, key)
        learners = updated(learners, id, key)
        break
      }
    }
  }
  if (voters.length === 0) return { reason: 'no-voter-left', id: undefined }
  if (voters.length + learners.length > MEMBERS_MAX) return { reason: 'too-many-members', id: undefined }
  const recordsKey = changes.some(({ type }) => type === 'record-key')
  if (!recordsKey && sameMembers(before.voters, voters) && sameMembers(before.learners, learners))
    return { reason: 'no-change', id: undefined }
  return { ...before, voters, outgoing: sameNames(before.voters, voters) ? [] : before.voters, learners }
}

/** Returns the configuration that the leader appends once a joint one is committed. */
export function leftJoint(joint: Configuration): Configuration {
  return { ...joint, outgoing: [] }
}

export function isRefusal(result: Configuration | ChangeRefusal): result is ChangeRefusal {
  return 'reason' in result
}

function without(members: readonly Member[], id: NodeId): readonly Member[] {
  return members.filter((member) => member.id !== id)
}

function updated(members: readonly Member[], id: NodeId, fields: Partial<Member>): readonly Member[] {
  return members.map((member) => (member.id === id ? { ...member, ...fields } : member))
}

function sameNames(a: readonly Member[], b: readonly Member[]): boolean {
  return a.length === b.length && a.every((member) => b.some((other) => other.id === member.id))
}

function sameMembers(a: readonly Member[], b: readonly Member[]): boolean {
  return (
    a.length === b.length &&
    a.every((member) => b.some((other) => other.id === member.id && other.address === member.address))
  )
}
