import { MarketplaceError } from '../../src/model/error.js'
import { parsePackageId } from '../../src/model/package-id.js'
import { listSigners, newestCheckpoint, proveVersions } from '../../src/registry/transparency/transparency.js'
import { parseCheckpoint } from '../../src/trust/transparency/checkpoint.js'
import {
  judgeCheckpoint,
  type KnownLog,
  needsSigners,
  type OfferedCheckpoint,
  provenEvent,
} from '../../src/trust/transparency/known-log.js'
import type { TreeHead } from '../../src/trust/transparency/tree-proof.js'
import { NoAnswer, notUp, within } from './no-answer.js'
import type { SeededRandom } from './seeded-random.js'
import type { SimClock } from './sim-clock.js'
import type { SimNode } from './sim-node.js'
import { SIM_VERIFIER } from './sim-trust.js'

const TRY_MS = 3_000
const PAUSE_MS_MAX = 1_500

export interface LogFollowerOptions {
  readonly nodes: readonly SimNode[]
  readonly clock: SimClock
  readonly random: SeededRandom
  readonly trace: (line: string) => void
  readonly violate: (text: string) => void
  /** Told of each checkpoint that was accepted. */
  readonly saw: (what: string) => void
}

/** Follows the transparency log as a client does, at any node: it remembers the last checkpoint, and accepts only what grew from it. */
export class LogFollower {
  #known: KnownLog | undefined
  #stopped = false

  constructor(private readonly options: LogFollowerOptions) {}

  stop(): void {
    this.#stopped = true
  }

  async run(): Promise<void> {
    const { clock, random, nodes, trace } = this.options
    while (!this.#stopped) {
      await new Promise<void>((resolve) => clock.schedule(random.below(PAUSE_MS_MAX), resolve))
      const node = random.pick(nodes)
      try {
        await within(clock, TRY_MS, () => this.#follow(node))
      } catch (error) {
        if (!(error instanceof MarketplaceError) && !(error instanceof NoAnswer)) throw error
        trace(`log at ${node.id}: ${error.message}`)
      }
    }
  }

  /** Whether these versions are in a checkpoint, with what their signers signed. Call it when all is well again. */
  async prove(node: SimNode, keys: readonly string[]): Promise<void> {
    const context = contextOf(node)
    const known = this.#known
    const offered = await proveVersions(
      context,
      keys.map((key) => parsePackageId(key)),
      sizeOf(known),
    )
    const head = await this.#judge(node, known, offered)
    if (head === undefined) return
    await using view = await context.state.view({ consistency: 'stale' })
    for (const [at, key] of keys.entries()) {
      const leaf = offered.leaves[at]
      const path = leaf?.path.map((place) => offered.hashes[place] as Uint8Array) ?? []
      const event = leaf && provenEvent(head, { ...leaf, path })
      const signed = view.version(parsePackageId(key))?.signedFormSha256
      if (event?.action !== 'publish' || event.proofSha256 !== signed)
        this.options.violate(`${node.id} does not prove that ${key} is in the log`)
    }
  }

  async #follow(node: SimNode): Promise<void> {
    await node.reached()
    const known = this.#known
    await this.#judge(node, known, await newestCheckpoint(contextOf(node), sizeOf(known)))
  }

  /** @param known what was known when the node was asked */
  async #judge(
    node: SimNode,
    known: KnownLog | undefined,
    offered: OfferedCheckpoint,
  ): Promise<TreeHead | undefined> {
    const sets = needsSigners(known, offered.note, SIM_VERIFIER)
      ? await listSigners(contextOf(node), known?.sets ?? 0)
      : []
    // Others may have shown more while this answer was on its way. Then its proof begins at an older size.
    if (this.#known !== known) return undefined
    const verdict = judgeCheckpoint(known, offered, sets, SIM_VERIFIER)
    if (verdict.accepted) {
      this.#known = verdict.log
      this.options.saw('checkpoint accepted')
      return verdict.head
    }
    // A node whose state somebody has altered may show anything, and its client finds out.
    if (!node.states.isAltered) this.options.violate(`${node.id} shows a log that is ${verdict.fault}`)
    return undefined
  }
}

function contextOf(node: SimNode) {
  const { node: state, log, clock } = node
  if (state === undefined || log === undefined || clock === undefined) throw notUp(node)
  return { state, log, clock, isMirror: false }
}

function sizeOf(known: KnownLog | undefined): number {
  return (known && parseCheckpoint(known.note)?.head.size) ?? 0
}
