import type { MarketplaceError } from '../../model/error.js'
import type { NodeId } from '../../model/node-id.js'
import type { Logger } from '../../runtime/logger.js'

/** Further names are ignored: a cluster has fewer members. */
const PEERS_KEPT_MAX = 16
const TEXT_LENGTH_MAX = 600

/**
 * Refusals that other nodes sent over their own connections to this node while it starts. This node may know
 * none of them: all members that its log names may have been replaced while it was off, and then no node
 * that it asks can answer.
 *
 * A refusal is shown to the operator and has no other effect. Its sender may have been removed since it got
 * its proof. So it must not stop a node whose start the known members confirm.
 */
export class PeerRefusals {
  readonly #texts = new Map<NodeId, string>()

  constructor(
    private readonly self: NodeId,
    private readonly logger: Logger,
    /** Called with the first refusal of each peer. */
    private readonly listener: (what: string) => void = () => {},
  ) {}

  take(from: NodeId, refusal: MarketplaceError): void {
    const isNew = !this.#texts.has(from)
    if (isNew && this.#texts.size >= PEERS_KEPT_MAX) return
    const { reason, message, help } = refusal
    const text = `${short(from)} refuses ${this.self} (${reason}): ${short(message)}. What to do: ${short(help)}`
    this.#texts.set(from, text)
    if (!isNew) return
    this.logger.warn(
      { peer: from, reason, message: short(message), help: short(help) },
      'a member refuses this node',
    )
    this.listener(text)
  }

  /** Takes advice for a start that too few members confirm. */
  advise(advice: string): void {
    if (this.#texts.get(this.self) === advice) return
    this.#texts.set(this.self, advice)
    this.logger.warn({ advice }, 'this node cannot take part yet')
    this.listener(advice)
  }

  /** The last refusal of each peer, to show why this node does not serve yet. */
  get reasons(): readonly string[] {
    return [...this.#texts.values()]
  }
}

/** Shortens a text and replaces its control characters, so that it is safe to show in a terminal and a log. */
function short(text: string): string {
  const plain = text.replace(/\p{Cc}+/gu, ' ')
  return plain.length <= TEXT_LENGTH_MAX ? plain : `${plain.slice(0, TEXT_LENGTH_MAX)}…`
}
