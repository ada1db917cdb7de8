import { MarketplaceError } from '../../model/error.js'
import type { Member } from '../../raft/configuration.js'
import type { Node } from '../node.js'
import { refused } from './membership-refusal.js'
import type { MembershipRequest } from './membership-request.js'

/** A node that does not answer within this time counts as unreachable. */
const MEET_MS = 2_000

export interface AddressParts {
  readonly node: Pick<Node, 'status'>
  meet(member: Member, deadlineMs: number): Promise<Uint8Array | undefined>
}

/**
 * Checks which node answers at the address that a member is to get. For a new member it may be none, because it may
 * start later. A member that moves would be cut off if it answers only at its old address.
 * @returns the key of the node that answers there, if it accepts this node
 * @throws MEMBERSHIP_REFUSED if another node answers; with `details.unseen` if the move would cut the member off
 */
export async function checkAddress(
  { node, meet }: AddressParts,
  { member, move, unseen }: Extract<MembershipRequest, { type: 'add' }>,
): Promise<Uint8Array | undefined> {
  let publicKey: Uint8Array | undefined
  const isThere = async (asked: Member): Promise<boolean> => {
    try {
      publicKey = await meet(asked, MEET_MS)
      return true
    } catch (error) {
      if (!(error instanceof MarketplaceError)) throw error
      if (error.reason === 'CLUSTER_MISMATCH') throw another(asked, error)
      // Any other error comes from the node itself, so it is there.
      return error.reason !== 'UNREACHABLE' && error.reason !== 'DEADLINE'
    }
  }
  const { id, address } = member
  if ((await isThere(member)) || !move || unseen) return publicKey
  const { voters, learners } = node.status().raft.configuration
  const now = [...voters, ...learners].find((each) => each.id === id)
  if (now === undefined || !(await isThere(now).catch(() => false))) return undefined
  throw refused(
    `no node answers at ${address}, but ${id} answers at ${now.address}. The move would cut it off`,
    `start ${id} at ${address} first (listen.peer), then move it`,
    id,
    { address, unseen: 'true' },
  )
}

function another({ id, address }: Member, { message, help, details }: MarketplaceError): MarketplaceError {
  const { found } = details
  if (found === undefined)
    return refused(`${id} of this cluster is not at ${address}: ${message}`, help, id, { address })
  return refused(
    `${found} answers at ${address}, not ${id}`,
    `give the address at which ${id} listens for the other members (its listen.peer)`,
    id,
    { address, found },
  )
}
