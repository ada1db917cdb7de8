import { type FinishedLogin, FinishedLogins } from '../access/finished-logins.js'
import { LOGIN_LIMITS } from '../access/login-limits.js'
import { Encoder } from '../model/codec.js'
import { decodeMemberMessage } from '../model/member-message.js'
import type { NodeId } from '../model/node-id.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import type { Clock } from '../runtime/clock.js'

const CALL_MS = 1_500

interface Peers {
  readonly transport: PeerTransport
  readonly ids: () => readonly NodeId[]
}

/** Gives the result of a step in a browser to all members, so that the program that waits for it can ask any of them. */
export class Relay {
  /** @param peers absent if the node has no members to tell */
  constructor(
    private readonly procedure: string,
    private readonly results: FinishedLogins,
    private readonly peers: Peers | undefined,
  ) {
    peers?.transport.serve(procedure, async (_from, { header }) => {
      const [id, result] = decodeMemberMessage(
        procedure,
        header,
        (input) => [input.text(), input.bytes()] as const,
      )
      results.finish(id, result)
      return { header: new Uint8Array(0) }
    })
  }

  /** @returns false if the id has another result already */
  async finish(id: string, result: Uint8Array): Promise<boolean> {
    if (!this.results.finish(id, result)) return false
    const { peers, procedure } = this
    const header = new Encoder().text(id).bytes(result).finish()
    // A member that is down, or of an earlier release, goes without. The client asks again, and reaches another.
    await Promise.allSettled(
      peers?.ids().map((to) => peers.transport.call(to, procedure, { header }, { deadlineMs: CALL_MS })) ??
        [],
    )
    return true
  }

  find(id: string): FinishedLogin | undefined {
    return this.results.find(id)
  }
}

/** Relays the encrypted tokens of finished logins. */
export class LoginRelay extends Relay {
  /** The claims of test sign-ins. They are not encrypted, so only admins may ask for them. */
  readonly ssoTests: Relay

  constructor(clock: Pick<Clock, 'monotonicMs'>, peers?: Peers) {
    const nowMs = () => clock.monotonicMs()
    super('login.finish', new FinishedLogins(nowMs), peers)
    this.ssoTests = new Relay('sso-test.finish', new FinishedLogins(nowMs, LOGIN_LIMITS.ssoTestsMax), peers)
  }
}
