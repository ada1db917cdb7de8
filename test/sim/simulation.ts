import { createHash } from 'node:crypto'
import { bytesToHex } from '../../src/model/codec.js'
import type { Digest } from '../../src/model/content-hash.js'
import { MarketplaceError } from '../../src/model/error.js'
import { type NodeId, toNodeId } from '../../src/model/node-id.js'
import { membersOf } from '../../src/node/identity/member-list.js'
import { LEASE_DRIFT_PPM_MAX } from '../../src/node/lease-clock.js'
import type { KnownCluster } from '../../src/node/open-node.js'
import { checkLinearizable, describeFailure } from '../history/linearizability.js'
import type { Operation } from '../history/operation.js'
import { AccessAudit } from './access-audit.js'
import { Administrator, newPerson, type Person } from './administrator.js'
import { CopyCount } from './copy-count.js'
import { describePlan, drawPlan, type FaultPlan, isMemberAct, narrowed, type Variant } from './fault-plan.js'
import { FileLedger, findSecret } from './file-ledger.js'
import { forbidRealWorld, quiet, turn } from './forbidden-globals.js'
import { isHeldWhole, lacksOf } from './held-content.js'
import { ImagePusher } from './image-pusher.js'
import { Intruders } from './intruders.js'
import { KeySpace } from './key-space.js'
import { LogFollower } from './log-follower.js'
import { Nemesis } from './nemesis.js'
import { Observer } from './observer.js'
import { openHandles } from './open-handles.js'
import { Operator } from './operator.js'
import { Remover } from './remover.js'
import { SeededRandom } from './seeded-random.js'
import { SightingCounter, type Sightings } from './sightings.js'
import { SimClient } from './sim-client.js'
import { SimClock } from './sim-clock.js'
import { SimNetwork } from './sim-network.js'
import { SIM_NODE_OPTIONS, SimNode, type SimNodeOptions } from './sim-node.js'
import { Tally } from './tally.js'

/** The longest that a healed cluster may take to agree. */
const CALM_MS = 60_000
/** A lease lasts longer by as much as the clock of its node was ahead of log time. This covers three of the largest jumps. */
const JUMPS_MS = 360_000
/** How long after its cause a fault may still show. */
const LATE_FAULTS_MS = 500
const EVENTS_MAX = 3_000_000
const TRACED_CHARS_MAX = 64 * 1024
/** How long blobs are promised where garbage is collected: longer than a client goes on trying. */
const LEASE_MS = 12_000
/** So short that evicted files go while they are fetched again. */
const EVICTION_LEASE_MS = 2_500
/** Between two searches of all disks. */
const SEARCH_MS = 500

export interface SimulationOptions {
  /** Told every line of the trace. */
  readonly trace?: (line: string) => void
  /** Told of all but the single messages, for people. */
  readonly story?: (line: string) => void
  /** Only a part of what the seed has drawn. */
  readonly variant?: Variant
  /** Whether nodes that are no members send messages. Default true. */
  readonly intruders?: boolean
}

export interface SimulationResult {
  /** What must never be; empty on a clean run. */
  readonly violations: readonly string[]
  readonly history: readonly Operation[]
  readonly simulatedMs: number
  readonly events: number
  /** All that the seed has drawn, whatever part of it the variant took. */
  readonly plan: FaultPlan
  /** What was seen to happen, and how often. */
  readonly seen: Sightings
  /** Of all lines of the trace: equal for two runs of one seed. */
  readonly traceHash: string
}

/** One cluster's life from one seed: a storm of faults under load, then calm, then every promise is checked. */
export async function runSimulation(seed: number, options: SimulationOptions): Promise<SimulationResult> {
  const allowRealWorld = forbidRealWorld()
  try {
    await turn()
    const before = openHandles()
    const result = await new Simulation(seed, options).run()
    await turn()
    const grown = [...openHandles()].filter(([name, count]) => count > (before.get(name) ?? 0))
    if (grown.length === 0) return result
    const left = grown.map(([name]) => name).join(', ')
    return { ...result, violations: [...result.violations, `real handles were left open: ${left}`] }
  } finally {
    allowRealWorld()
  }
}

class Simulation {
  readonly #clock = new SimClock()
  readonly #random: SeededRandom
  readonly #nodes: SimNode[]
  readonly #network: SimNetwork
  readonly #observer: Observer
  readonly #intruders: Intruders
  readonly #history: Operation[] = []
  readonly #tally = new Tally()
  readonly #drawn: FaultPlan
  readonly #sightings = new SightingCounter()
  readonly #violations: string[] = []
  readonly #traceHash = createHash('sha256')
  /** Not hashed yet: a piece at a time costs less than each line. */
  #traced = ''
  #events = 0
  readonly #copies: CopyCount
  readonly #ledger: FileLedger
  readonly #remover: Remover | undefined
  readonly #pusher: ImagePusher | undefined
  readonly #operator: Operator
  readonly #audit = new AccessAudit()
  /** Those who publish; each has a key of their own if somebody claims the registry. */
  readonly #people: Person[] = []
  readonly #administrator: Administrator | undefined
  /** Follow the transparency log, which a third of the seeds have. */
  readonly #followers: LogFollower[] = []
  /** Whether blobs are let go of within this run; a third of the seeds. */
  readonly #collectsGarbage: boolean

  constructor(
    private readonly seed: number,
    private readonly options: SimulationOptions,
  ) {
    this.#random = new SeededRandom(seed)
    this.#drawn = drawPlan(this.#random)
    const { leases, removals, images = false } = this.#drawn
    this.#collectsGarbage = removals ? removals === 'collected' : this.#random.fork('garbage').below(3) === 0
    const acts = this.#drawn.acts.map(({ act }) => act)
    const membersChange = acts.some((act) => typeof act === 'string' && isMemberAct(act))
    // Members hand over to new ones before they change, which the operator here does not ask for.
    const signsLog = !membersChange && this.#random.fork('log').below(3) === 0
    const count = this.#random.pick([3, 3, 3, 3, 3, 5, 1])
    const syncMsMax = this.#random.pick([2, 5, 40])
    const tailEntries = this.#random.pick([0, 5, 20])
    const ids = Array.from({ length: count }, (_, i) => toNodeId(`node-${i + 1}`))
    const trace = (line: string) => this.#trace(line)
    this.#network = new SimNetwork({
      clock: this.#clock,
      random: this.#random.fork('network'),
      trace: (line) => this.#traceWire(line),
    })
    const members = ids.map((id) => ({ id, address: `${id}:7500` }))
    const machine = (id: NodeId, join?: SimNodeOptions['join']) => {
      const random = this.#random.fork(id)
      return new SimNode({
        id,
        seed: { clusterToken: `seed ${seed}`, members },
        ...(join !== undefined && { join }),
        clock: this.#clock,
        network: this.#network,
        random,
        syncMsMax,
        tailEntries,
        skewMs: random.below(2_000) - 1_000,
        driftPpm: leases
          ? random.pick([-LEASE_DRIFT_PPM_MAX, 0, LEASE_DRIFT_PPM_MAX])
          : random.below(400) - 200,
        readLease: leases,
        signsLog,
        ...(this.#collectsGarbage && { leaseMs: removals ? EVICTION_LEASE_MS : LEASE_MS }),
        sweeps: removals !== undefined,
        cleans: images,
        onCollected: (by, digest) => {
          this.#sightings.saw('garbage removed')
          this.#copies.collected(by, digest)
          this.#remover?.collected(by, digest)
          this.#pusher?.collected(by, digest)
        },
        heard: (message, fields) => this.#sightings.heard(message, fields),
        trace,
        traceDetail: (line) => this.#traceWire(line),
      })
    }
    this.#nodes = ids.map((id) => machine(id))
    if (this.#drawn.claimed || removals || images)
      this.#administrator = new Administrator({
        nodes: this.#nodes,
        clock: this.#clock,
        random: this.#random.fork('administrator'),
        people: this.#people,
        trace,
        saw: (what) => this.#sightings.saw(what),
      })
    this.#operator = new Operator({
      nodes: this.#nodes,
      clock: this.#clock,
      trace,
      newcomer: (id) => {
        const node = machine(id, () => this.#knownCluster(id))
        this.#nodes.push(node)
        return node
      },
      approve: async (request) => this.#administrator?.approve(request),
      onChanged: (outcome, askedMs) => this.#copies.changed(outcome, askedMs),
    })
    if (signsLog)
      for (const name of ['one', 'other'])
        this.#followers.push(
          new LogFollower({
            nodes: this.#nodes,
            clock: this.#clock,
            random: this.#random.fork(`${name} follower`),
            trace,
            violate: (text) => this.#violate(text),
            saw: (what) => this.#sightings.saw(what),
          }),
        )
    this.#copies = new CopyCount(this.#nodes, this.#clock, (text) => this.#violate(text), {
      disksLie: acts.some((act) => typeof act !== 'string'),
      membersChange,
    })
    this.#ledger = new FileLedger(this.#copies)
    if (removals && this.#administrator !== undefined)
      this.#remover = new Remover({
        nodes: this.#nodes,
        clock: this.#clock,
        random: this.#random.fork('remover'),
        administrator: this.#administrator,
        ledger: this.#ledger,
        leaseMs: this.#collectsGarbage ? EVICTION_LEASE_MS : undefined,
        tally: this.#tally,
        trace,
        saw: (what) => this.#sightings.saw(what),
      })
    if (images && this.#administrator !== undefined)
      this.#pusher = new ImagePusher({
        nodes: this.#nodes,
        clock: this.#clock,
        random: this.#random.fork('pusher'),
        administrator: this.#administrator,
        copies: this.#copies,
        trace,
        violate: (text) => this.#violate(text),
      })
    this.#intruders = new Intruders({
      nodes: this.#nodes,
      network: this.#network,
      random: new SeededRandom(seed).fork('intruders'),
      violate: (text) => this.#violate(text),
      saw: (kind) => this.#sightings.saw(`${kind} at the peer port`),
    })
    this.#observer = new Observer(this.#nodes, (text) => this.#violate(text))
  }

  async run(): Promise<SimulationResult> {
    const plan = narrowed(this.#drawn, this.options.variant ?? {})
    this.#trace(`seed ${this.seed}: ${this.#nodes.length} nodes, ${describePlan(plan)}`)
    const nemesis = new Nemesis(
      this.#nodes,
      this.#network,
      this.#clock,
      this.#random.fork('nemesis'),
      plan,
      this.#operator,
      (line) => this.#trace(line),
      (act) => this.#sightings.saw(act),
    )
    if (plan.leases) this.#sightings.saw('reads under leases')
    const clients = this.#clients()
    try {
      for (const node of this.#nodes) node.boot()
      // The first start admits every folder by the others; what follows may do without any of them.
      await this.#until(() => this.#leader() !== undefined, CALM_MS, 'no leader at the beginning')
      const working = clients.map((client) => client.run())
      if (plan.leases) working.push((clients[0] as SimClient).watch())
      if (this.#administrator !== undefined)
        working.push(plan.claimed ? this.#administrator.run() : this.#administrator.claim())
      if (this.#remover !== undefined) working.push(this.#remover.run())
      if (this.#pusher !== undefined) working.push(this.#pusher.run())
      for (const follower of this.#followers) working.push(follower.run())
      for (const work of working)
        work.catch((error: unknown) => this.#violate(`a client broke: ${describe(error)}`))
      nemesis.start()
      const stormEnd = this.#clock.now + plan.stormMs
      await this.#until(() => this.#clock.now >= stormEnd, plan.stormMs * 2, 'the storm does not end')
      for (const client of clients) client.stop()
      this.#administrator?.stop()
      this.#remover?.stop()
      this.#pusher?.stop()
      for (const follower of this.#followers) follower.stop()
      nemesis.heal()
      await this.#until(() => nemesis.idle, CALM_MS, 'a node does not stop')
      // A write that had failed by then may take its node down a little later.
      const quietFrom = this.#clock.now + LATE_FAULTS_MS
      await this.#until(() => this.#clock.now >= quietFrom, CALM_MS, 'time stands still')
      nemesis.heal()
      await this.#answered(working)
      await this.#until(() => this.#leader() !== undefined, CALM_MS, 'no leader after healing')
      this.#switchOff()
      const client = clients[0] as SimClient
      const publishOwn = (name: string) => client.publishOwn(name, this.#administrator?.admin?.signer)
      await this.#settle(() => publishOwn('after-the-storm'))
      if (this.#remover !== undefined) await this.#checkRemovals(this.#remover, publishOwn)
      if (plan.alters && this.#nodes.length > 1) {
        nemesis.alter()
        await this.#settle(() => publishOwn('after-the-alteration'))
      }
      await this.#check()
      if (this.#pusher !== undefined) await this.#checkImages(this.#pusher)
    } catch (error) {
      if (!(error instanceof Over))
        this.#violate(error instanceof Stuck ? error.message : `the simulation broke: ${describe(error)}`)
    }
    for (const node of this.#nodes) node.crash('kill')
    for (const node of this.#nodes) for (const text of node.unexpected) this.#violate(text)
    return {
      violations: this.#violations,
      history: this.#history,
      simulatedMs: this.#clock.now,
      events: this.#events,
      plan: this.#drawn,
      seen: this.#sightings.counts(),
      traceHash: this.#traceHash.update(this.#traced).digest('hex').slice(0, 16),
    }
  }

  #clients(): SimClient[] {
    const keys = new KeySpace()
    // Those who push images take the place of two.
    const count = (this.#drawn.images ? 1 : 3) + this.#random.below(3)
    if (this.#drawn.claimed)
      for (let i = 0; i < count; i++)
        this.#people.push(newPerson(`client-${i}`, this.#random.fork(`key of client ${i}`)))
    return Array.from(
      { length: count },
      (_, number) =>
        new SimClient({
          number,
          nodes: this.#nodes,
          clock: this.#clock,
          random: this.#random.fork(`client ${number}`),
          keys,
          history: this.#history,
          tally: this.#tally,
          key: () => this.#people[number]?.signer,
          judged: (answer) => this.#audit.judged(answer),
          leavesGarbage: this.#collectsGarbage,
          trace: (line) => this.#trace(line),
          violate: (text) => this.#violate(text),
          onPublished: (key, digest) => this.#copies.acknowledged(key, digest),
          committed: () => this.#observer.highestCommit,
        }),
    )
  }

  /** What some node that is up says of the members, as a client would be told. */
  async #knownCluster(asking: NodeId): Promise<KnownCluster> {
    for (const { node, id, isSuspended } of this.#nodes) {
      if (id === asking || isSuspended || node === undefined || node.status().fault !== undefined) continue
      const { configuration } = node.status().raft
      return { clusterId: node.clusterId, historyId: node.historyId, members: membersOf(configuration) }
    }
    throw new MarketplaceError({ reason: 'UNREACHABLE', message: 'nobody is up', help: 'wait' })
  }

  /** Machines that are no members, or not any more, are off from now on; those that were to move elsewhere in vain are back. */
  #switchOff(): void {
    const configuration = this.#operator.configuration()
    if (configuration === undefined) return
    for (const node of this.#nodes) {
      const member = membersOf(configuration).find(({ id }) => id === node.id)
      if (member?.address === node.address) continue
      if (member !== undefined) {
        node.address = member.address
        node.crash('kill')
        node.boot()
        continue
      }
      this.#trace(`${node.id} is no member at the end`)
      node.retired = true
      node.crash('kill')
    }
  }

  /** Those that are to agree in the end. */
  #alive(): SimNode[] {
    return this.#nodes.filter((node) => node.refused === undefined && !node.retired)
  }

  /** After the harm ends every client gets its answer. */
  async #answered(working: readonly Promise<void>[]): Promise<void> {
    let finished = 0
    for (const work of working) work.finally(() => finished++).catch(() => {})
    await this.#until(() => finished === working.length, CALM_MS, 'a client got no answer after healing')
  }

  /** After the harm ends a right cluster works, agrees, and holds every blob everywhere. */
  async #settle(publish: () => Promise<void>): Promise<void> {
    await this.#until(() => this.#leader() !== undefined, CALM_MS, 'no leader after healing')
    await this.#until(() => this.#leader() !== undefined, CALM_MS, 'no leader after healing')
    await this.#until(
      () =>
        this.#nodes.every((node) => node.lost === undefined || node.refused !== undefined || node.leaving),
      CALM_MS,
      'a node that lost its promises was not refused',
    )
    await this.#await(publish, 'no publish succeeds after healing')
    const alive = () => this.#alive()
    await this.#until(
      () => alive().every(({ states }) => !states.isRotten && !states.isAltered),
      CALM_MS,
      'a damaged state is not found',
    )
    await this.#until(
      () => {
        const applied = alive().map((node) => node.node?.status())
        const first = applied[0]?.commitIndex
        // A new leader's own entry counts too: it must not be committed on some in the middle of the comparison.
        return applied.every(
          (status) =>
            status !== undefined &&
            [status.appliedIndex, status.commitIndex, status.raft.lastIndex].every(
              (index) => index === first,
            ),
        )
      },
      CALM_MS,
      'the nodes do not catch up after healing',
    )
    await this.#until(
      () =>
        alive().every(
          ({ repair, feed }) => repair?.scrubbed === true && feed?.behind === false && repair.missing() === 0,
        ),
      CALM_MS,
      'blobs are missing after healing',
    )
    await this.#until(
      () => this.#operator.configuration()?.outgoing.length === 0,
      CALM_MS,
      'the members stay between two configurations after healing',
    )
    for (const node of alive()) await this.#heal(node, this.#tally.acknowledged.values())
    const limit = SIM_NODE_OPTIONS.compactEntries + SIM_NODE_OPTIONS.tailEntries
    await this.#until(
      () =>
        alive().every((node) => {
          const raft = node.node?.status().raft
          return raft !== undefined && raft.lastIndex - raft.firstIndex < limit
        }),
      CALM_MS,
      'a log was not compacted',
    )
    await this.#until(
      () => this.#network.calls === 0 && alive().every((node) => node.states.openSnapshots === 0),
      CALM_MS,
      'views or calls stay open when all is quiet',
    )
  }

  /** Damaged copies are found by reading them, set aside, and fetched again. */
  async #heal({ id, blobs, repair }: SimNode, digests: Iterable<Digest>): Promise<void> {
    if (blobs === undefined || repair === undefined) return
    await this.#await(async () => {
      for (const digest of digests) {
        while (!(await isHeldWhole(blobs, digest))) {
          repair.wanted([digest])
          await new Promise<void>((resolve) => this.#clock.schedule(200, resolve))
        }
      }
    }, `damaged blobs of ${id} are not fetched again`)
  }

  /** Files that were taken down leave every disk, also that of a node that dies at the worst moment. Every node has all others. */
  async #checkRemovals(remover: Remover, publishOwn: (name: string) => Promise<void>): Promise<void> {
    await this.#checkFiles()
    const victim = this.#random.fork('victim').pick(this.#alive())
    await this.#await(() => remover.takeDownAmidKill(victim), 'a takedown is not swept after healing')
    await this.#settle(() => publishOwn('after-the-takedown'))
    await this.#checkFiles()
  }

  /** Cleanup has taken all that its rules ask for and nothing else, also a day later. Every node has the bytes of the rest. */
  async #checkImages(pusher: ImagePusher): Promise<void> {
    await this.#await(() => pusher.finish(), 'images are not cleaned up after healing')
    for (const [at, simNode] of this.#alive().entries()) {
      let needed: Digest[] = []
      await this.#await(async () => {
        await using view = await simNode.node?.view()
        if (view === undefined) return this.#violate(`${simNode.id} is not up at the end`)
        const found = await pusher.ledger.check(view, (what) => at === 0 && this.#sightings.saw(what))
        for (const text of found.wrong) this.#violate(`${simNode.id}: ${text}`)
        needed = found.needed
      }, `checking the images of ${simNode.id}`)
      await this.#heal(simNode, needed)
    }
  }

  async #checkFiles(): Promise<void> {
    for (const simNode of this.#alive()) {
      const endMs = this.#clock.now + CALM_MS + JUMPS_MS
      let live: Digest[] = []
      let found: string | undefined = 'it is not up'
      while (found !== undefined) {
        await this.#await(async () => {
          await using view = await simNode.node?.view({ consistency: 'stale' })
          if (view === undefined) return
          for (const text of this.#ledger.wrongCounts(view)) this.#violate(`${simNode.id}: ${text}`)
          live = this.#ledger.liveFiles(view)
          found = findSecret(simNode, this.#ledger.secrets(view))
        }, `searching ${simNode.id}`)
        if (this.#clock.now > endMs)
          throw new Stuck(`a file that was taken down stays on ${simNode.id}: ${found}`)
        const nextMs = this.#clock.now + (found === undefined ? 0 : SEARCH_MS)
        await this.#until(() => this.#clock.now >= nextMs, CALM_MS, 'time stands still')
      }
      await this.#heal(simNode, live)
    }
  }

  async #check(): Promise<void> {
    const alive = this.#alive()
    // The leader may stamp the time at any moment: the last entry is compared where all have it.
    await this.#until(
      () => new Set(alive.map(({ node }) => node?.status().appliedIndex)).size === 1,
      CALM_MS,
      'the nodes do not apply the same entries',
    )
    const hashes = new Set(alive.map((node) => hex(node.node?.hashAt(node.node.status().appliedIndex))))
    if (hashes.size !== 1) this.#violate(`state hashes differ at the end: ${[...hashes].join(', ')}`)
    const members = new Set(alive.map(({ node }) => JSON.stringify(node?.status().raft.configuration)))
    if (members.size !== 1) this.#violate(`the members differ at the end: ${[...members].join(' and ')}`)
    for (const node of alive) await this.#checkNode(node)
    const published = [...this.#tally.acknowledged.keys()]
    for (const [at, follower] of this.#followers.entries())
      await this.#await(
        () => follower.prove(alive[at % alive.length] as SimNode, published),
        'the log is not signed after healing',
      )
    const verdict = checkLinearizable(this.#history)
    if (!verdict.ok) {
      this.#violate(
        `the history is not shown to be linearizable: ${describeFailure(verdict)}:\n${verdict.operations?.map((o) => JSON.stringify(o)).join('\n')}`,
      )
    }
  }

  async #checkNode(simNode: SimNode): Promise<void> {
    const { node } = simNode
    if (node === undefined) return this.#violate(`${simNode.id} is not up at the end`)
    await this.#await(async () => {
      await using view = await node.view({ consistency: 'stale' })
      for (const text of [...(await this.#tally.check(view)), ...lacksOf(simNode, view, this.#tally)])
        this.#violate(`${simNode.id}: ${text}`)
      const wrong = await this.#audit.check(view, this.#observer.memberChanges)
      if (wrong !== undefined) this.#violate(`${simNode.id}: ${wrong}`)
    }, `checking ${simNode.id}`)
  }

  /** Runs events until the work is done. */
  async #await(work: () => Promise<void>, what: string): Promise<void> {
    let done = false
    let failure: unknown
    work().then(
      () => {
        done = true
      },
      (error: unknown) => {
        done = true
        failure = error
      },
    )
    await this.#until(() => done, CALM_MS, what)
    if (failure !== undefined) throw failure
  }

  async #until(condition: () => boolean, limitMs: number, what: string): Promise<void> {
    const limit = this.#clock.now + limitMs
    await quiet()
    while (!condition()) {
      if (this.#clock.now > limit || this.#events > EVENTS_MAX || !this.#clock.runNext()) {
        throw new Stuck(`${what} (at ${this.#clock.now.toFixed(0)} ms)\n${this.#describeNodes()}`)
      }
      this.#events++
      await quiet()
      this.#observer.look()
      if (this.options.intruders !== false) this.#intruders.act()
      if (this.#isBroken) throw new Over()
    }
  }

  /** A promise is broken already: what follows would tell nothing more. */
  get #isBroken(): boolean {
    return this.#violations.length > 0 || this.#nodes.some((node) => node.unexpected.length > 0)
  }

  #leader(): NodeId | undefined {
    return this.#nodes.find((node) => node.node?.status().role === 'leader')?.id
  }

  #describeNodes(): string {
    return this.#nodes
      .map((node) => {
        const status = node.node?.status()
        if (status === undefined)
          return `  ${node.id}: ${node.isUp ? 'opening' : 'down'} ${node.lost ?? ''} ${node.refused?.message ?? ''}`
        const { role, term, commitIndex, appliedIndex, leader, raft, fault } = status
        return `  ${node.id}: ${role} term ${term} leader ${leader} commit ${commitIndex} applied ${appliedIndex} log ${raft.firstIndex}..${raft.lastIndex} missing ${node.repair?.missing()} ${fault?.message ?? ''}`
      })
      .join('\n')
  }

  #violate(text: string): void {
    if (this.#violations.length < 20) this.#violations.push(text)
    this.#trace(`VIOLATION ${text}`)
  }

  #trace(line: string): void {
    const stamped = this.#traceWire(line)
    this.options.story?.(stamped)
  }

  /** What happens to single messages. */
  #traceWire(line: string): string {
    const stamped = `${this.#clock.now.toFixed(3)} ${line}`
    this.#traced += `${stamped}\n`
    if (this.#traced.length > TRACED_CHARS_MAX) {
      this.#traceHash.update(this.#traced)
      this.#traced = ''
    }
    this.options.trace?.(stamped)
    return stamped
  }
}

class Stuck extends Error {}
class Over extends Error {}

function hex(bytes: Uint8Array | undefined): string {
  return bytes === undefined ? 'none' : bytesToHex(bytes)
}

function describe(error: unknown): string {
  return error instanceof Error ? (error.stack ?? error.message) : String(error)
}
