import type { AccessContext } from '../access/access-store.js'
import { holderOf } from '../access/authority.js'
import { readSignedChange } from '../access/signed-change.js'
import type { NodeCore } from '../compose/node-core.js'
import type { ServerConfig } from '../config/server-config.js'
import { bytesEqual } from '../model/codec.js'
import type { RequestId, SignedStatement } from '../model/command.js'
import { isoTime } from '../model/duration.js'
import { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import { type MemberList, membersOf } from '../node/identity/member-list.js'
import { Autopilot } from '../node/operator/autopilot.js'
import type { MembershipChanger } from '../node/operator/membership-changer.js'
import { changeAccess, checkStatementSize } from '../registry/access/access.js'
import type { GrpcTransport } from '../rpc/grpc-transport.js'
import { nodeClock } from '../runtime/node-clock.js'
import { keyOfCertificate } from '../trust/node-certificate.js'
import { keyIdOf } from '../trust/public-key.js'
import type { ServerFolder } from './folder.js'
import type { StartupContext } from './startup.js'

const ADD_MS = 3_000

/** Lets nodes join by invitation, and makes them members whenever this node leads. */
export function serveInvitations(
  { config, logger, closers }: StartupContext,
  { identity }: ServerFolder,
  memberList: MemberList,
  transport: GrpcTransport,
  { node, context }: NodeCore,
  membership: MembershipChanger,
): void {
  closers.use('autopilot', new Autopilot({ node, membership, clock: nodeClock, logger })).start()

  /** Apply decides again. This only keeps callers without an invitation out of the log, and tells them why. */
  async function admit(caller: Uint8Array, statement: SignedStatement): Promise<void> {
    {
      await using view = await node.view()
      const facts = view.accessFacts(Math.max(view.logTimeMs, nodeClock.wallMs()))
      const hasJoined = facts.book.settings?.members.some(
        ({ publicKey }) => publicKey !== undefined && bytesEqual(publicKey, caller),
      )
      if (hasJoined) return
      if (statement.text === '') return checkUsable(facts, caller)
      checkStatementSize(statement)
      checkUsable(facts, statement.publicKey)
    }
    const { change, requestId } = readSignedChange(statement.text, node.clusterId)
    const { add, nodeKey } = change.action === 'changeMembers' ? change : NO_NODE
    if (add === undefined || nodeKey === undefined || !bytesEqual(nodeKey, caller)) throw notThisNode()
    if (identity.knownPeer(add.id) !== undefined) throw usedId(add.id)
    await changeAccess(context, statement, requestId as RequestId)
    logger.info({ peer: add.id, address: add.address }, 'a node has joined by invitation')
    // Otherwise the members would refuse its first connections, and log that. If this fails, the autopilot adds it.
    await membership.change({ type: 'add', member: add, move: false, unseen: false }, ADD_MS).catch(() => {})
  }

  transport.serveJoins(async (statement, certificate) => {
    const caller = certificate && keyOfCertificate(certificate)
    if (caller === undefined) throw notThisNode()
    await admit(caller, statement)
    const members = membersOf(node.status().raft.configuration).map(({ id, address, voter }) => {
      const publicKey = memberList.keyOf(id)
      return { id, peerAddress: address, voter, ...(publicKey && { publicKey }) }
    })
    return { clusterId: node.clusterId, historyId: node.historyId, members, settings: sharedSettings(config) }
  })
}

const NO_NODE = { add: undefined, nodeKey: undefined }

/** Lock files name the address of the gateway, so all nodes must have the same. No secret is passed on. */
function sharedSettings({ gateway }: ServerConfig): Record<string, string> {
  const { publicUrl, aliases, trustedProxies } = gateway ?? {}
  return {
    ...(publicUrl && { 'gateway.publicUrl': publicUrl }),
    ...(aliases?.length && { 'gateway.aliases': aliases.join() }),
    ...(trustedProxies && { 'gateway.trustedProxies': trustedProxies }),
  }
}

/** @throws KEY_REVOKED, CALLER_UNKNOWN */
function checkUsable(facts: AccessContext, publicKey: Uint8Array): void {
  const keyId = keyIdOf(publicKey)
  const key = facts.book.key(keyId)
  const refusal = (reason: 'KEY_REVOKED' | 'CALLER_UNKNOWN', why: string) =>
    new MarketplaceError({
      reason,
      message: `the invitation ${why}`,
      help: 'an admin makes a new one for each machine: ggen-market cluster invite',
    })
  if (key?.token?.purpose !== 'invitation') throw refusal('CALLER_UNKNOWN', 'is unknown to this cluster')
  if (key.revoked !== undefined)
    throw refusal('KEY_REVOKED', `was used or revoked at ${isoTime(key.revoked.atMs)}, and works only once`)
  if (key.untilMs !== undefined && key.untilMs <= facts.nowMs)
    throw refusal('KEY_REVOKED', `expired at ${isoTime(key.untilMs)}`)
  holderOf(facts, keyId)
}

function notThisNode(): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    message: 'a node joins only with its own key, which it must show in a TLS certificate',
    help: 'run the command that `ggen-market cluster invite` prints',
  })
}

function usedId(id: NodeId): MarketplaceError {
  return new MarketplaceError({
    reason: 'MEMBER_EXISTS',
    field: 'node.id',
    message: `${id} is or was a member of this cluster, and node ids are never reused`,
    help: 'give the new node another id and an empty data folder',
  })
}
