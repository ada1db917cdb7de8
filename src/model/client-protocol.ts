import { DecodeError, type Decoder, type Encoder } from './codec.js'
import { FILE_FORMATS_AND_IMAGES, fileFormatNamed } from './format.js'
import { IMAGES_CLUSTER_VERSION } from './image-name.js'

/** How callers reach a node (`door` in fields). One is stored as its position in this list, so a new one goes last. */
const CLIENT_PROTOCOLS = ['grpc', 'npm', 'cargo', 'http', ...FILE_FORMATS_AND_IMAGES] as const
export type ClientProtocol = (typeof CLIENT_PROTOCOLS)[number]

/** Returns the first cluster version whose members can all decode a protocol. */
function firstVersionWith(protocol: ClientProtocol): number {
  if (protocol === 'oci') return IMAGES_CLUSTER_VERSION
  return fileFormatNamed(protocol)?.sinceClusterVersion ?? 0
}

/** Returns a protocol as a command may name it. An older member would stop at one that it does not know, so that counts as `http`. */
export function protocolAt(clusterVersion: number, protocol: ClientProtocol): ClientProtocol {
  return clusterVersion < firstVersionWith(protocol) ? 'http' : protocol
}

/** Header in which a gateway names the protocol of its caller. */
export const PROTOCOL_HEADER = 'ggen-door'

/** Returns the protocol that a header names. A call without one came as it is, over gRPC. */
export function parseClientProtocol(text: unknown): ClientProtocol {
  return CLIENT_PROTOCOLS.find((protocol) => protocol === text) ?? 'grpc'
}

export function encodeClientProtocol(out: Encoder, protocol: ClientProtocol): Encoder {
  return out.byte(CLIENT_PROTOCOLS.indexOf(protocol))
}

/** @throws DecodeError */
export function decodeClientProtocol(input: Decoder): ClientProtocol {
  const protocol = CLIENT_PROTOCOLS[input.byte()]
  if (protocol === undefined) throw new DecodeError('door')
  return protocol
}
