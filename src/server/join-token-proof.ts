import { holderOf } from '../access/authority.js'
import type { ServerConfig } from '../config/server-config.js'
import { quietly } from '../model/quietly.js'
import { MEMBER_KEYS_CLUSTER_VERSION } from '../node/identity/member-list.js'
import { issueProof, type ProofLink, verifyProof } from '../node/identity/membership-proof.js'
import type { ConnectedPeer } from '../node/identity/peer-gate.js'
import type { Node } from '../node/node.js'
import { nodeClock } from '../runtime/node-clock.js'
import { keyIdOf } from '../trust/public-key.js'
import { Ed25519Signer } from '../trust/signer.js'
import { parseToken } from '../trust/token-text.js'
import type { ServerFolder } from './folder.js'

/** Returns the key of this node, signed with its join token. No log entry has index 0, so this proof admits it nowhere. */
export function joinTokenProof(
  { nodeId, joinToken }: Pick<ServerConfig, 'nodeId' | 'joinToken'>,
  { identity, keys }: ServerFolder,
): Uint8Array | undefined {
  if (joinToken === undefined) return undefined
  // An invitation is no such token, and its node is added without an operator.
  const seed = quietly(() => parseToken(joinToken, 'cluster.joinToken'))
  if (seed === undefined) return undefined
  const token = Ed25519Signer.fromSeed(seed)
  const issuer = { publicKey: token.publicKey, sign: (message: Uint8Array) => token.sign(message).value }
  return issueProof(issuer, undefined, identity, { id: nodeId, publicKey: keys.publicKey, index: 0 })
}

/**
 * Whether a node may be listed as waiting. `cluster scale` and `cluster replace` add the nodes of that list, so a private registry
 * lists only those with a valid join token.
 */
export async function mayWait(
  node: Node,
  { identity, keys }: ServerFolder,
  peer: ConnectedPeer,
): Promise<boolean> {
  const { access, clusterVersion } = node.applied
  if (access?.mode !== 'private' || clusterVersion < MEMBER_KEYS_CLUSTER_VERSION) return true
  const { nodeId: id, publicKey, membershipProof: proof } = peer
  if (publicKey === undefined) return false
  await using view = await node.view({ consistency: 'stale' })
  const context = view.accessFacts(Math.max(view.logTimeMs, nodeClock.wallMs()))
  const isValidToken = ({ issuer }: ProofLink): boolean =>
    quietly(() => holderOf(context, keyIdOf(issuer))) !== undefined
  return verifyProof(keys, identity, { id, publicKey, proof }, isValidToken) !== undefined
}
