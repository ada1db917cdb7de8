import { MarketplaceError } from '../model/error.js'
import type { AccessChange } from './access-change.js'
import type { AccessContext } from './access-store.js'
import type { AccountName } from './account-name.js'
import { type KeyHolder, roleOfAccount } from './authority.js'
import { notAllowed } from './change-refusal.js'
import { accountUntilMs, rolesOf } from './people/membership.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The first cluster version with one-time tokens. */
export const ONE_TIME_CLUSTER_VERSION = 4

/** Whether the key is revoked by the first change that it makes. */
export function isOneTime({ key }: Pick<KeyHolder, 'key'>): boolean {
  const purpose = key?.token?.purpose
  return purpose === 'link' || purpose === 'invitation' || key?.invitation !== undefined
}

/**
 * Checks that a change is the one that a one-time token is for. Its account must still be allowed to make it.
 * @throws NOT_ALLOWED, MEMBER_EXISTS
 */
export function checkOneTime(context: AccessContext, holder: KeyHolder, change: AccessChange): void {
  const { account, key } = holder
  if (key?.invitation !== undefined) {
    const { name, inviter } = key.invitation
    if (change.action !== 'acceptInvitation' || change.name !== name)
      throw notAllowed(`this invitation can only be accepted, as ${name}`)
    checkInviter(context, inviter)
    return
  }
  if (key?.token?.purpose === 'link') {
    if (change.action === 'addKey' && change.name === account?.name) return
    throw notAllowed('a sign-in link can only add a key to its account')
  }
  if (roleOfAccount(context, holder, {}) !== 'admin')
    throw notAllowed(`${account?.name}, who made this invitation, is no admin`)
  const { add, promote, remove, nodeKey } = change.action === 'changeMembers' ? change : NO_MEMBERS
  if (add === undefined || promote !== add.id || remove !== undefined || nodeKey === undefined)
    throw notAllowed('an invitation can only add one node, with its key')
  // Otherwise it could move a member to the machine of whoever has the invitation.
  const member = context.book.settings?.members.find(
    ({ id, address }) => id === add.id || address === add.address,
  )
  if (member !== undefined)
    throw new MarketplaceError({
      reason: 'MEMBER_EXISTS',
      field: 'arguments.add',
      message: `${member.id} at ${member.address} is a member already, so ${add.id} cannot join at ${add.address}`,
      help: `use another address, or remove that member if it is gone: ggen-market cluster remove ${member.id}`,
    })
}

/** The first cluster version in which apply refuses invited nodes of an open registry. */
const INVITED_NODE_CLUSTER_VERSION = 5

/** Apply must give the same verdict in every release, so this does not use the URL parser. */
const LOOPBACK = /^((.+\.)?localhost|127\.[\d.]+|\[::1\]):\d+$/

/** An invited node serves its whole network, so an open registry takes one only on the same machine. @throws NOT_ALLOWED */
export function checkInvitedNode(
  { book }: AccessContext,
  holder: KeyHolder,
  change: AccessChange,
  clusterVersion: number,
): void {
  if (clusterVersion < INVITED_NODE_CLUSTER_VERSION || book.settings?.mode !== 'open') return
  const address = change.action === 'changeMembers' && isOneTime(holder) ? change.add?.address : undefined
  if (address === undefined || LOOPBACK.test(address)) return
  throw notAllowed(
    `the registry is open, so everybody who reaches the new node at ${address} could publish`,
    'first run `ggen-market access mode private`, or `guarded` to let everybody read',
  )
}

const NO_MEMBERS: Partial<Extract<AccessChange, { action: 'changeMembers' }>> = {}

/** The account counts, not the key that signed: that of a browser may last only for hours. @throws NOT_ALLOWED */
export function checkInviter(context: AccessContext, inviter: AccountName): void {
  const account = context.book.account(inviter)
  const isActive =
    account?.endedIndex === undefined && (accountUntilMs(account) ?? Number.POSITIVE_INFINITY) > context.nowMs
  const roles = account !== undefined && isActive ? rolesOf(context, account) : []
  if (roleOfAccount(context, { roles }, {}) !== 'admin')
    throw notAllowed(
      `${inviter}, who made this invitation, is no admin any more`,
      'ask an admin for a new one',
    )
}
