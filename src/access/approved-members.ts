import { isAddress } from '../model/address.js'
import { bytesEqual } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import { toNodeId } from '../model/node-id.js'
import { quoted } from '../model/quoted.js'

/** A member as the admins want it. */
export interface ApprovedMember {
  readonly id: NodeId
  /** Address of its peer service, host:port. */
  readonly address: string
  readonly voter: boolean
  /** Key of a node that joined by invitation. */
  readonly publicKey?: Uint8Array | undefined
}

interface Member {
  readonly id: NodeId
  readonly address: string
  readonly publicKey?: Uint8Array | undefined
}

/** The members of a cluster, without those that are about to leave. */
export interface Members {
  readonly voters: readonly Member[]
  readonly learners: readonly Member[]
}

/** The members as they are now, as if the admins had approved each of them. */
export function approvalOf({ voters, learners }: Members): readonly ApprovedMember[] {
  return [
    ...voters.map(({ id, address }) => ({ id, address, voter: true })),
    ...learners.map(({ id, address }) => ({ id, address, voter: false })),
  ]
}

/**
 * Whether the members may change like this. Each member must be as it was before or as the admins approved it, and nobody leaves whom they
 * want to stay. So leaving a joint configuration needs no approval of its own.
 * @param approved undefined if the registry has no admin: then every change is allowed
 */
export function mayMembersChange(
  approved: readonly ApprovedMember[] | undefined,
  before: Members,
  next: Members,
): boolean {
  if (approved === undefined) return true
  const isSame = (member: Member) => (other: Member) =>
    other.id === member.id && other.address === member.address
  const all = [...next.voters, ...next.learners]
  const gone = [...before.voters, ...before.learners].filter(({ id }) => !all.some((each) => each.id === id))
  return (
    next.voters.every(
      (member) =>
        before.voters.some(isSame(member)) || approved.some((each) => each.voter && isSame(member)(each)),
    ) &&
    next.learners.every(
      (member) =>
        before.learners.some(isSame(member)) ||
        (!before.voters.some(({ id }) => id === member.id) && approved.some(isSame(member))),
    ) &&
    gone.every(({ id }) => !approved.some((each) => each.id === id))
  )
}

/**
 * Whether each member that stays keeps its key, and each invited node gets the key that it joined with. Otherwise a leader could
 * give the place of a member to another machine, without an admin. The only member of a cluster may have a new key.
 */
export function keepsKeys(
  approved: readonly ApprovedMember[] | undefined,
  before: Members,
  next: Members,
): boolean {
  const earlier = [...before.voters, ...before.learners]
  return [...next.voters, ...next.learners].every(({ id, publicKey }) => {
    const member = earlier.find((each) => each.id === id)
    if (member !== undefined && earlier.length === 1) return true
    if (publicKey === undefined) return member?.publicKey === undefined
    const expected = member?.publicKey ?? approved?.find((each) => each.id === id)?.publicKey
    return expected === undefined || bytesEqual(expected, publicKey)
  })
}

/** Reads the signed argument `add`. Apply stores the refusal, so its texts never change. @throws INVALID_ARGUMENT */
export function readAddedMember(
  text: string | undefined,
): { readonly id: NodeId; readonly address: string } | undefined {
  if (text === undefined) return undefined
  const at = text.indexOf('=')
  const address = text.slice(at + 1)
  if (at > 0 && isAddress(address)) return { id: toNodeId(text.slice(0, at), 'arguments.add'), address }
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'arguments.add',
    message: `${quoted(text)} is not ID=HOST:PORT`,
    help: 'sign the id of the node and the address at which the other nodes reach it',
  })
}

/** @param name of the signed argument @throws INVALID_ARGUMENT */
export function readMemberId(text: string | undefined, name: string): NodeId | undefined {
  return text === undefined ? undefined : toNodeId(text, `arguments.${name}`)
}
