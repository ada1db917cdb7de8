import { ChannelCredentials } from '@grpc/grpc-js'
import type { MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import { PLAIN_TEXT, type PortSecurity } from './secure-port.js'

/** How the connections between members are protected, in both directions. */
export interface PeerSecurity {
  /** For the port that this node listens on. */
  readonly port: PortSecurity
  /** For a connection that this node opens to a peer. */
  readonly channelTo: (peer: NodeId) => ChannelCredentials
  /**
   * Checks that the node at a peer's address can be that peer. Throws if the peer is known with another key, or must show one.
   * @param certificate as DER. Undefined on a connection in plain text.
   * @param refusal the node's answer, if it refused this node
   */
  readonly recognise: (peer: NodeId, certificate: Uint8Array | undefined, refusal?: MarketplaceError) => void
}

/** No encryption and no authentication, for clients. Use it only on loopback, or in a network of trusted machines. */
export const plainChannel = ChannelCredentials.createInsecure()

/** The same for members. */
export const plainPeers: PeerSecurity = {
  port: PLAIN_TEXT,
  channelTo: () => plainChannel,
  recognise: () => {},
}
