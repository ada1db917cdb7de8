import { hasReason, MarketplaceError } from '../../model/error.js'
import type { NodeId } from '../../model/node-id.js'
import type { StartMark } from '../../model/start-mark.js'
import { type Clock, pause, type Timer } from '../../runtime/clock.js'
import type { Logger } from '../../runtime/logger.js'
import type { IdentityFolder, IncarnationRegistry } from './incarnation-registry.js'
import { isStarting } from './member-list.js'

export interface FolderAdmissionOptions {
  /** How long a start waits for members that neither answer nor are known to be unreachable, once enough have confirmed it. */
  readonly graceMs: number
  /** Pause before a member that did not confirm is asked again, while this start waits for it. */
  readonly retryMs: number
  /** The same pause once this start is admitted, and for a member that does not know this node as a member. */
  readonly laterRetryMs: number
  /** How often a running folder draws a new mark, so that a copy taken while the node runs becomes an older one too. */
  readonly renewMs: number
}

export const FOLDER_ADMISSION_DEFAULTS: FolderAdmissionOptions = {
  graceMs: 2_000,
  retryMs: 200,
  laterRetryMs: 1_000,
  renewMs: 10 * 60_000,
}

/**
 * How many marks are kept for nodes that were shown this folder but are not in this node's log. The log names a new
 * member again once it has caught up, which takes a start or two. It never names a removed member again, so that member
 * is forgotten after this many marks.
 */
export const UNNAMED_MARKS_KEPT = 16

export interface OtherMember {
  readonly id: NodeId
  readonly voter: boolean
}

/** How far a member has confirmed this start. */
interface Witness {
  /** Only a voter's confirmation counts: an absent learner must not hold up the start. */
  voter: boolean
  /** The newest of this folder's marks that the member is known to remember. */
  confirmed: StartMark | undefined
  /** The member could not be asked at the last try. */
  away: boolean
  asking: boolean
}

/**
 * Makes this folder known to the other members before this node votes or acknowledges anything. Each start draws a mark
 * and shows it to them. Only the confirmations of voters count:
 * - A fresh folder waits until enough of the **other** voters remember it that any two such groups share one. With n
 *   voters that is more than half of the n − 1 others: both of them at the very first start of three nodes.
 * - An admitted folder waits until the voters that confirm it are a majority together with this node. Waiting for more
 *   would cost availability. But every voter that can be reached is asked, and one refusal is enough: any member that
 *   saw a later start refuses an older copy.
 *
 * The members that the log names may all have been replaced while this node was off. Then a majority of a later
 * configuration is enough, which one of its members reports. They know this folder, because that knowledge was handed
 * on to them (FolderTestimonies).
 *
 * Members that did not answer are asked until each has. If one refuses later, this node stops. One case stays
 * undetected: an older copy, if no living member knows of any later start.
 *
 * Old marks are dropped, but not while another node may still remember one as the newest mark of this folder. If that
 * node did not find it here any more, it would conclude that its own folder is an older copy, and stop (`we-are-older`
 * in start-mark.ts). Nodes that this node's log does not name can remember a mark too, and may be named again:
 * - a new member, if a crash or another leader has removed the entry that adds it from this node's log;
 * - a removed member, if the entry that removes it is not committed, and another leader replaces it.
 *
 * So marks are kept for such nodes as well, up to {@link UNNAMED_MARKS_KEPT}.
 */
export class FolderAdmission {
  readonly #witnesses = new Map<NodeId, Witness>()
  /** Nodes that were shown this folder but are not in the log, each with the newest mark when that was noticed. */
  readonly #unnamed = new Map<NodeId, StartMark | undefined>()
  /** Members of a later configuration than the log's. */
  #introduced: readonly OtherMember[] = []
  #admitted = false
  #showing = false
  #graceEndMs = 0
  #over = false
  #refusal: MarketplaceError | undefined
  #onRefused: ((refusal: MarketplaceError) => void) | undefined
  #onNotAMember: (() => void) | undefined
  #renewTimer: Timer | undefined
  /** Ends the wait in `#news`. */
  #wake: () => void = () => {}

  constructor(
    private readonly folder: IdentityFolder,
    private readonly registry: IncarnationRegistry,
    private readonly clock: Clock,
    private readonly logger: Logger,
    private readonly options: FolderAdmissionOptions,
  ) {}

  /** Draws a mark for this start, and makes it durable before any other node hears of it. */
  async begin(others: readonly OtherMember[]): Promise<void> {
    for (const peer of this.folder.shownTo) this.#unnamed.set(peer, this.folder.startMarks.at(-1))
    this.follow(others)
    await this.#drawMark()
  }

  /** Takes changed members: new ones are shown this folder too, and the start no longer waits for those that left. */
  follow(others: readonly OtherMember[]): void {
    this.#introduced = []
    for (const peer of this.#witnesses.keys()) {
      if (others.some((member) => member.id === peer)) continue
      this.#witnesses.delete(peer)
      this.#unnamed.set(peer, this.folder.startMarks.at(-1))
    }
    for (const { id, voter } of others) {
      this.#unnamed.delete(id)
      const witness = this.#witnesses.get(id)
      if (witness !== undefined) witness.voter = voter
      else this.#witnesses.set(id, { voter, confirmed: undefined, away: false, asking: false })
      if (this.#showing) void this.#show(id)
    }
    if (this.#admitted) this.#dropOldMarks()
    this.#wake()
  }

  /** Whether a folder that was in use before waits for confirmation. */
  get waits(): boolean {
    return this.#showing && this.folder.admitted && !this.#admitted && !this.#over
  }

  /**
   * Takes the members of a later configuration than the log's, and shows them this folder too.
   * Replaces an earlier such list.
   */
  introduce(others: readonly OtherMember[]): void {
    this.#introduced = others
    this.#graceEndMs = this.clock.monotonicMs() + this.options.graceMs
    this.logger.info(
      { members: others.map(({ id }) => id) },
      'the members have changed: asking the current ones to confirm this start',
    )
    for (const { id } of others) {
      this.#unnamed.delete(id)
      if (!this.#witnesses.has(id))
        this.#witnesses.set(id, { voter: false, confirmed: undefined, away: false, asking: false })
      void this.#show(id)
    }
    this.#wake()
  }

  /**
   * Resolves once this folder may vote.
   * @param onUnconfirmed gets advice for the operator, if a folder that was in use before has to wait for long
   * @throws IDENTITY_LOST if this folder was emptied or is an older copy; HISTORY_MISMATCH if a member was recovered or
   *   restored without this one; SHUTTING_DOWN
   */
  async admit(stopped: () => boolean, onUnconfirmed: (advice: string) => void = () => {}): Promise<void> {
    this.#showing = true
    for (const peer of this.#witnesses.keys()) void this.#show(peer)
    this.#graceEndMs = this.clock.monotonicMs() + this.options.graceMs
    for (let round = 0; !this.#isKnown(); round++) {
      if (stopped()) {
        this.stop()
        throw stoppedWaiting()
      }
      if (round % 100 === 99) this.#tellWhoIsMissing(onUnconfirmed)
      await this.#news()
      if (this.#refusal !== undefined) throw this.#refusal
    }
    await this.folder.markAdmitted()
    if (this.#refusal !== undefined) throw this.#refusal
    this.#admitted = true
    this.#dropOldMarks()
    this.#renewLater()
  }

  /** Calls the listener once, now or later, if a member refuses this folder after all. */
  onRefused(listener: (refusal: MarketplaceError) => void): void {
    this.#onRefused = listener
    if (this.#refusal !== undefined) listener(this.#refusal)
  }

  /** Calls the listener each time a member answers that this node is not a member. */
  onNotAMember(listener: () => void): void {
    this.#onNotAMember = listener
  }

  /** Whether it has been stopped, or refused. */
  get over(): boolean {
    return this.#over
  }

  /** Stops asking members. */
  stop(): void {
    this.#over = true
    this.#renewTimer?.cancel()
  }

  /** Whether enough members remember the newest mark, and there are no more answers to wait for. */
  #isKnown(): boolean {
    const named = this.#namedVoters()
    const later = this.#laterVoters()
    const confirmed = (voters: readonly Witness[]) =>
      voters.filter((witness) => this.#isWitness(witness)).length
    if (!this.folder.admitted) return confirmed(named) >= neededByFresh(named.length)
    const isEnough = [named, later].some(
      (voters) => voters !== undefined && confirmed(voters) >= neededByAdmitted(voters.length),
    )
    if (!isEnough) return false
    if (this.clock.monotonicMs() >= this.#graceEndMs) return true
    return [...named, ...(later ?? [])].every((witness) => witness.away || this.#isWitness(witness))
  }

  #namedVoters(): readonly Witness[] {
    return [...this.#witnesses.values()].filter((witness) => witness.voter)
  }

  /** Undefined if no later configuration is known. */
  #laterVoters(): readonly Witness[] | undefined {
    if (this.#introduced.length === 0) return undefined
    return this.#introduced.flatMap(({ id, voter }) => (voter ? (this.#witnesses.get(id) ?? []) : []))
  }

  #isWitness({ confirmed }: Witness): boolean {
    return confirmed !== undefined && confirmed === this.folder.startMarks.at(-1)
  }

  /** Shows the newest mark to one member until the member remembers it. */
  async #show(peer: NodeId): Promise<void> {
    const witness = this.#witnesses.get(peer)
    if (witness === undefined || witness.asking) return
    witness.asking = true
    const isWanted = () => !this.#over && this.#witnesses.get(peer) === witness && !this.#isWitness(witness)
    while (isWanted()) {
      let pauseMs = this.#admitted ? this.options.laterRetryMs : this.options.retryMs
      const newest = this.folder.startMarks.at(-1)
      try {
        await this.folder.willShow(peer)
        await this.registry.register(peer)
        witness.confirmed = newest
        witness.away = false
      } catch (error) {
        if (this.registry.isRefusal(error) || (!this.#admitted && isOfAnotherHistory(error)))
          this.#refused(error)
        witness.away = isAway(error)
        if (hasReason(error, 'NOT_A_MEMBER')) {
          // A member that lags behind may want a proof. This node need not be added for that.
          if (error.details.unproven === undefined) this.#onNotAMember?.()
          pauseMs = this.options.laterRetryMs
        }
      }
      this.#wake()
      if (isWanted()) await pause(this.clock, pauseMs)
    }
    witness.asking = false
    if (this.#admitted) this.#dropOldMarks()
  }

  #refused(refusal: MarketplaceError): void {
    if (this.#refusal !== undefined) return
    this.#refusal = refusal
    this.stop()
    this.#onRefused?.(refusal)
  }

  /** Waits until a member has answered or could not be reached, or for one pause. */
  async #news(): Promise<void> {
    const answered = new Promise<void>((resolve) => {
      this.#wake = resolve
    })
    await Promise.race([answered, pause(this.clock, this.options.retryMs)])
  }

  async #drawMark(): Promise<void> {
    if (await this.folder.drawStartMark()) return
    const missing = [...this.#witnesses].filter(([, witness]) => !this.#isWitness(witness)).map(([id]) => id)
    this.logger.error(
      { marks: this.folder.startMarks.length, missing },
      'no new start mark: a member has not confirmed any for too long. Start it, or copies of this folder made from now on will not be recognised as older',
    )
  }

  /**
   * Drops the marks before the newest one once every member has confirmed that one. Marks that an unnamed node may
   * remember are kept for a while.
   */
  #dropOldMarks(): void {
    const { startMarks } = this.folder
    const newest = startMarks.at(-1)
    if (newest === undefined || startMarks.length === 1) return
    if (![...this.#witnesses.values()].every((witness) => this.#isWitness(witness))) return
    const kept = startMarks.slice(-UNNAMED_MARKS_KEPT)
    const forgotten = [...this.#unnamed].flatMap(([peer, mark]) =>
      mark === undefined || kept.includes(mark) ? [] : [peer],
    )
    for (const peer of forgotten) this.#unnamed.delete(peer)
    this.folder
      .dropMarksBefore(this.#unnamed.size === 0 ? newest : (kept[0] ?? newest), forgotten)
      .catch((error: unknown) => this.logger.warn({ error }, 'old start marks could not be dropped'))
  }

  #renewLater(): void {
    if (this.#over) return
    this.#renewTimer = this.clock.after(this.options.renewMs, () => {
      this.#drawMark()
        .then(() => {
          for (const peer of this.#witnesses.keys()) void this.#show(peer)
        })
        .catch((error: unknown) => this.logger.warn({ error }, 'no new start mark could be written'))
        .finally(() => this.#renewLater())
    })
  }

  #tellWhoIsMissing(onUnconfirmed: (advice: string) => void): void {
    const firstStart = !this.folder.admitted
    const voters = this.#laterVoters() ?? this.#namedVoters()
    const missing = [...this.#witnesses].flatMap(([id, witness]) =>
      voters.includes(witness) && !this.#isWitness(witness) ? [id] : [],
    )
    const needed = firstStart ? neededByFresh(voters.length) : neededByAdmitted(voters.length)
    this.logger.warn(
      { missing, needed, firstStart },
      firstStart
        ? 'waiting for other members to confirm this start: start them too'
        : 'waiting for other members to confirm this start: start them too. If they were replaced, a majority of the current members ' +
            'can confirm it as soon as they reach this node: make sure that they find it at its peer address. If they refuse it, the log says so. If most members have new addresses, keep the old ones ' +
            'leading to them until `ggen-market cluster add ID=HOST:PORT --move` has told each',
    )
    if (firstStart) return
    onUnconfirmed(
      `${missing.join(', ')} did not confirm this start: start them too. If they are gone for good and the cluster runs without ` +
        'them, start this machine with an empty data folder, a new id and --join. Then `ggen-market cluster replace` puts it in the place of this node',
    )
  }
}

/** Any two groups of this size among the others share a member. */
function neededByFresh(others: number): number {
  return others === 0 ? 0 : Math.floor(others / 2) + 1
}

/** How many others must confirm, so that they are a majority together with this node. */
function neededByAdmitted(others: number): number {
  return Math.floor((others + 1) / 2)
}

/** Whether not to wait for this member now: no node answers, or one that may not speak for the member. */
function isAway(error: unknown): boolean {
  return (
    error instanceof MarketplaceError &&
    !isStarting(error) &&
    ['UNREACHABLE', 'IDENTITY_LOST', 'NOT_A_MEMBER'].includes(error.reason)
  )
}

/**
 * Whether a member continues in another history. This ends a start, which could bring the old history back.
 * Running nodes ignore it.
 */
function isOfAnotherHistory(error: unknown): error is MarketplaceError {
  return hasReason(error, 'HISTORY_MISMATCH')
}

function stoppedWaiting(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message: 'this node was stopped while it waited for other members to confirm its start',
    help: 'start it again together with a majority of the members',
  })
}
