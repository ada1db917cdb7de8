import { bytesEqual, DecodeError, Decoder, Encoder } from '../../model/codec.js'
import type { NodeId } from '../../model/node-id.js'
import { type Configuration, NODE_KEY_BYTES } from '../../raft/configuration.js'
import type { NodeKeyStore } from './node-key-store.js'

/** A proof keeps its newest links. A node that missed more generations of leaders cannot verify it. */
export const PROOF_LINKS_MAX = 8
const SIGNATURE_BYTES = 64
const DOMAIN = 'ggen-marketplace member key 1'

/** Says that the log entry at `index` records this key for this node. */
export interface KeyClaim {
  readonly id: NodeId
  readonly publicKey: Uint8Array
  readonly index: number
}

/** One link of a proof: a claim, signed by the leader that appended the entry. */
export interface ProofLink extends KeyClaim {
  readonly issuer: Uint8Array
  readonly signature: Uint8Array
}

export type ProofScope = Pick<Configuration, 'clusterId' | 'historyId'>

/**
 * Returns the proof of a new member: that of its issuer, and one more link. Like a certificate chain, it leads from any earlier
 * configuration to the member, because each issuer either was in that configuration or has a link of its own.
 */
export function issueProof(
  issuer: Pick<NodeKeyStore, 'publicKey' | 'sign'>,
  issuerProof: Uint8Array | undefined,
  scope: ProofScope,
  claim: KeyClaim,
): Uint8Array {
  const link = { ...claim, issuer: issuer.publicKey, signature: issuer.sign(signedBytes(scope, claim)) }
  const links = [...decodeProof(issuerProof), link].slice(-PROOF_LINKS_MAX)
  const out = new Encoder()
  out.list(links, (each) => {
    out.text(each.id).raw(each.publicKey).uint(each.index)
    out.raw(each.issuer).raw(each.signature)
  })
  return out.finish()
}

/**
 * Returns the links from the first trusted one to the peer. Undefined if no unbroken chain of valid signatures leads there.
 * @param isTrusted whether the verifier accepts the issuer and index of a link without further proof
 */
export function verifyProof(
  verifier: Pick<NodeKeyStore, 'verify'>,
  scope: ProofScope,
  peer: Omit<KeyClaim, 'index'> & { readonly proof?: Uint8Array | undefined },
  isTrusted: (link: ProofLink) => boolean,
): readonly ProofLink[] | undefined {
  const all = decodeProof(peer.proof)
  const last = all.at(-1)
  if (last?.id !== peer.id || !bytesEqual(last.publicKey, peer.publicKey)) return undefined
  const start = all.findIndex(isTrusted)
  if (start === -1) return undefined
  const links = all.slice(start)
  for (const [at, link] of links.entries()) {
    const previous = links[at - 1]
    if (previous !== undefined && !bytesEqual(previous.publicKey, link.issuer)) return undefined
    if (!verifier.verify(link.issuer, signedBytes(scope, link), link.signature)) return undefined
  }
  return links
}

function signedBytes({ clusterId, historyId }: ProofScope, { id, publicKey, index }: KeyClaim): Uint8Array {
  const out = new Encoder().text(DOMAIN).hex(clusterId, 16).hex(historyId, 16)
  return out.text(id).raw(publicKey).uint(index).finish()
}

/** Anybody can send a proof. One that does not decode has no links. */
function decodeProof(bytes: Uint8Array | undefined): readonly ProofLink[] {
  if (bytes === undefined || bytes.length === 0) return []
  try {
    const input = new Decoder(bytes)
    const count = input.uint()
    if (count > PROOF_LINKS_MAX) return []
    const links = Array.from({ length: count }, () => ({
      id: input.text() as NodeId,
      publicKey: input.raw(NODE_KEY_BYTES),
      index: input.uint(),
      issuer: input.raw(NODE_KEY_BYTES),
      signature: input.raw(SIGNATURE_BYTES),
    }))
    input.end()
    return links
  } catch (error) {
    if (error instanceof DecodeError) return []
    throw error
  }
}
