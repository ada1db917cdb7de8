import type { Lane } from '../../rpc/peer-transport.js'

/**
 * Why a peer is admitted. Either way, it has shown its key.
 * - `member`: this node's log names it.
 * - `later-member`: it was added by an entry that this node lacks. It has a proof of that, or a member has introduced it.
 */
export type PeerRole = 'member' | 'later-member'

const MEMBERS: readonly PeerRole[] = ['member']
/** For what a node needs to catch up, and what a majority needs from it meanwhile. */
const ALSO_LATER: readonly PeerRole[] = ['member', 'later-member']

/** Who may use each part of the peer port. A procedure without a row is refused. */
export const PEER_ACCESS = {
  /** The methods of `PeerService`. The handshake of the first two goes through `PeerGate.admit`. */
  methods: {
    Exchange: ALSO_LATER,
    Call: ALSO_LATER,
    Join: ['invited'],
  },
  lanes: {
    raft: ALSO_LATER,
    forward: MEMBERS,
  } satisfies Record<Lane, readonly PeerRole[]>,
  procedures: new Map<string, readonly PeerRole[]>([
    ['blob.collect', MEMBERS],
    ['blob.compact', MEMBERS],
    ['blob.fetch', MEMBERS],
    ['blob.info', MEMBERS],
    ['blob.store', ALSO_LATER],
    ['cluster.status', ALSO_LATER],
    ['cluster.verify', MEMBERS],
    ['cluster.verify.verdict', MEMBERS],
    ['disk-full', MEMBERS],
    ['identity.register', ALSO_LATER],
    ['identity.testify', MEMBERS],
    ['log.sign', MEMBERS],
    ['login.finish', MEMBERS],
    ['members.introduce', ALSO_LATER],
    ['membership.change', MEMBERS],
    ['membership.transfer', MEMBERS],
    ['snapshot.part', ALSO_LATER],
    ['snapshot.pull', MEMBERS],
    ['sso-test.finish', MEMBERS],
    ['state.hash', ALSO_LATER],
    ['upload.append', MEMBERS],
    ['upload.cancel', MEMBERS],
    ['upload.finish', MEMBERS],
    ['upload.status', MEMBERS],
  ]),
} as const
