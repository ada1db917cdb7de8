import type { ClusterStatus, NodeState } from '../../client/cluster/cluster-status.js'
import { nameOfNode } from '../../model/node-id.js'

/** One change on the way to the members that the user asked for. */
export type MemberStep =
  | { readonly type: 'add'; readonly id: string; readonly peerAddress: string }
  | { readonly type: 'promote'; readonly id: string; readonly replacing?: string | undefined }
  | { readonly type: 'remove'; readonly id: string }

/** What to do next: a step, nothing because all is done, or to wait until more nodes have started. */
export type NextStep = MemberStep | 'done' | 'wait'

/** Returns the next step towards a number of voters. The nodes with the highest numbers come last and go first. */
export function stepToCount({ nodes, waiting }: ClusterStatus, count: number): NextStep {
  const members = nodes.filter((node) => !node.leaving).sort(byNumber)
  const voters = members.filter((node) => node.voter)
  const last = voters.at(-1)
  if (voters.length === count || last === undefined) return 'done'
  if (voters.length > count) return { type: 'remove', id: last.id }
  const learner = members.find((node) => !node.voter && node.mirror !== true)
  if (learner !== undefined) return { type: 'promote', id: learner.id }
  const newcomer = [...waiting].sort(byNumber).find(({ peerAddress }) => peerAddress !== undefined)
  return newcomer?.peerAddress === undefined
    ? 'wait'
    : { type: 'add', id: newcomer.id, peerAddress: newcomer.peerAddress }
}

/**
 * Returns the next step that puts `newcomer` in the place of a lost member. If both have the same address, the lost member is
 * removed first, because an address leads to one member only.
 */
export function stepToReplace({ nodes, waiting }: ClusterStatus, lost: string, newcomer: string): NextStep {
  const find = (id: string): NodeState | undefined => nodes.find((node) => node.id === id && !node.leaving)
  const old = find(lost)
  const now = find(newcomer)
  if (now?.voter === true) return old === undefined ? 'done' : { type: 'remove', id: lost }
  if (now !== undefined) return { type: 'promote', id: newcomer, replacing: old?.id }
  const peerAddress = waiting.find(({ id }) => id === newcomer)?.peerAddress
  if (peerAddress === undefined) return 'wait'
  return old?.peerAddress === peerAddress
    ? { type: 'remove', id: lost }
    : { type: 'add', id: newcomer, peerAddress }
}

/** Returns the id of a lost member. If none has this id, it is the voter with this name that does not answer. */
export function lostMember({ nodes }: ClusterStatus, id: string): string {
  if (nodes.some((node) => node.id === id)) return id
  const silent = nodes.find(
    (node) => node.voter && !node.leaving && !node.reachable && nameOfNode(node.id) === id,
  )
  return silent?.id ?? id
}

/**
 * Returns the node that came back in the place of a lost one: the one with the same name, else the only one that waits. If nobody knows
 * the lost one, the waiting node has another purpose.
 */
export function successorOf({ nodes, waiting }: ClusterStatus, lost: string): string | undefined {
  const members = nodes.filter((node) => !node.leaving)
  const known = [...waiting, ...members].filter(({ id }) => id !== lost)
  const sameName = known.find(({ id }) => nameOfNode(id) === nameOfNode(lost))
  const isMember = members.some(({ id }) => id === lost)
  return sameName?.id ?? (isMember && waiting.length === 1 ? waiting[0]?.id : undefined)
}

function byNumber(a: { readonly id: string }, b: { readonly id: string }): number {
  return numberOf(a.id) - numberOf(b.id) || (a.id < b.id ? -1 : 1)
}

/** Returns the last number of an id: 3 for `registry-3` and for its successor `registry-3-kxwqd`. */
function numberOf(id: string): number {
  return Number(/(\d+)\D*$/.exec(nameOfNode(id))?.[1] ?? 0)
}
