import { accessArguments } from '../access/access-change.js'
import { bytesEqual } from '../model/codec.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'
import { newRequestId } from '../model/request-id.js'
import type { KnownCluster } from '../node/open-node.js'
import type { JoinRequest } from '../rpc/gen/ggen/raft/v1/JoinRequest.js'
import { callJoin, type JoinAnswer } from '../rpc/join-call.js'
import { nodeClock } from '../runtime/node-clock.js'
import { nodeRandom } from '../runtime/node-random.js'
import type { NodeKeyFile } from '../storage/node-key-file.js'
import type { Invitation } from '../trust/invitation-text.js'
import { keyOfCertificate, nodeCertificate } from '../trust/node-certificate.js'
import { Ed25519Signer } from '../trust/signer.js'
import { signStatement } from '../trust/statement.js'

/** What the holder of an invitation learns. */
export type InvitingCluster = KnownCluster & Pick<JoinAnswer, 'settings' | 'localHost'>

/** The node that uses an invitation. */
export interface InvitedNode {
  readonly id: NodeId
  /** Where the members reach it. */
  readonly address: string
  readonly clusterId: ClusterId
  readonly keys: NodeKeyFile
}

/** Checks an invitation without using it up. @throws KEY_REVOKED if it was used or has expired; and as `callJoin` */
export async function checkInvitation(invitation: Invitation): Promise<InvitingCluster> {
  return clusterOf(await call(invitation, invitation.seed, {}))
}

/** Uses an invitation up, and pins the keys of the members. The same node can repeat that. @throws as {@link checkInvitation} */
export async function acceptInvitation(
  invitation: Invitation,
  { id, address, clusterId, keys }: InvitedNode,
): Promise<InvitingCluster> {
  const { publicKey: nodeKey } = Ed25519Signer.fromSeed(keys.seed)
  const change = { action: 'changeMembers', add: { id, address }, promote: id, nodeKey } as const
  const statement = signStatement(Ed25519Signer.fromSeed(invitation.seed), 'change', {
    action: change.action,
    arguments: accessArguments(change),
    clusterId,
    requestId: newRequestId(nodeRandom),
    signedAtMs: Math.floor(nodeClock.wallMs()),
  })
  const answer = await call(invitation, keys.seed, statement)
  for (const member of answer.members)
    if (member.id !== id && member.publicKey.length > 0)
      await keys.remember(member.id as NodeId, Uint8Array.from(member.publicKey))
  return clusterOf(answer)
}

function call({ address, publicKey }: Invitation, seed: Uint8Array, request: JoinRequest) {
  const isMember = (shown: Uint8Array) => bytesEqual(keyOfCertificate(shown) ?? new Uint8Array(), publicKey)
  return callJoin({ address, isMember, certificate: nodeCertificate(seed), request })
}

function clusterOf({ clusterId, historyId, members, settings, localHost }: JoinAnswer): InvitingCluster {
  return {
    clusterId: clusterId as ClusterId,
    historyId: historyId as HistoryId,
    settings,
    localHost,
    members: members.map(({ id, peerAddress, voter }) => ({ id: id as NodeId, address: peerAddress, voter })),
  }
}
