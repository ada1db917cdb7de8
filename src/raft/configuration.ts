import { DecodeError, Decoder, Encoder } from '../model/codec.js'
import type { ClusterId, HistoryId, NodeId } from '../model/node-id.js'

export interface Member {
  readonly id: NodeId
  /** Address of its peer service, as host:port. */
  readonly address: string
  /** The Ed25519 key by which the others admit it. Recorded from cluster version 5, once the leader knows it. */
  readonly publicKey?: Uint8Array | undefined
  /** Proves its membership to nodes that lack the entry with its key. Opaque to the core. */
  readonly proof?: Uint8Array | undefined
}

/**
 * The members of the cluster. A configuration is in force from the moment its entry is appended, before it is committed
 * (thesis §4.1). If that entry is truncated, the previous configuration is in force again. `outgoing` holds the old voters
 * of a joint configuration (§4.3), and is empty otherwise.
 */
export interface Configuration {
  readonly clusterId: ClusterId
  readonly historyId: HistoryId
  readonly voters: readonly Member[]
  readonly outgoing: readonly Member[]
  readonly learners: readonly Member[]
}

export const NODE_KEY_BYTES = 32

/** Every release reads this format, so a configuration keeps it until it has a key. */
const WITHOUT_KEYS = 1
const WITH_KEYS = 2

export function encodeConfiguration(configuration: Configuration): Uint8Array {
  const lists = [configuration.voters, configuration.outgoing, configuration.learners]
  const hasKeys = lists.flat().some((member) => member.publicKey !== undefined)
  const out = new Encoder()
    .byte(hasKeys ? WITH_KEYS : WITHOUT_KEYS)
    .hex(configuration.clusterId, 16)
    .hex(configuration.historyId, 16)
  for (const members of lists) {
    out.list(members, ({ id, address, publicKey, proof = new Uint8Array() }) => {
      out.text(id).text(address)
      if (hasKeys) out.optional(publicKey, (key) => out.raw(key).bytes(proof))
    })
  }
  return out.finish()
}

/** @throws DecodeError */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  const input = new Decoder(bytes)
  const version = input.byte()
  if (version !== WITHOUT_KEYS && version !== WITH_KEYS)
    throw new DecodeError(`configuration version ${version}`)
  const clusterId = input.hex(16) as ClusterId
  const historyId = input.hex(16) as HistoryId
  const members = () => input.list(() => decodeMember(input, version))
  const configuration = { clusterId, historyId, voters: members(), outgoing: members(), learners: members() }
  input.end()
  return configuration
}

function decodeMember(input: Decoder, version: number): Member {
  const member = { id: input.text() as NodeId, address: input.text() }
  if (version === WITHOUT_KEYS) return member
  const key = input.optional(() => ({
    publicKey: Uint8Array.from(input.raw(NODE_KEY_BYTES)),
    proof: Uint8Array.from(input.bytes()),
  }))
  return { ...member, ...key }
}
