// Makes a history from a seed. Only the model takes part, so a seed gives the same history whatever the registry does.
import { SeededRandom } from '../sim/seeded-random.js'
import { ADMIN, ANONYMOUS, applyChange, type Change, isPossible, newWorld, OUTSIDER } from './changes.js'
import { formatOf } from './formats.js'
import { mayEnter, mayPublish, mayRead, scopesInsideRestriction, type World } from './model.js'
import { type ProbeKind, READS, WRITES } from './probe.js'
import { applyQuestion, isAskable, type Question } from './question.js'
import { RandomChanges } from './random-changes.js'
import { PROBES, type RouteProbe } from './routes.js'

export type Step = Change | Question | { readonly do: 'restart the gateway' }

const CHANGES_PER_HISTORY = 8

export function historyOf(seed: number): Step[] {
  return [...new HistoryWriter(new SeededRandom(seed)).write(), ...endingOf(seed)]
}

/** Chance would miss some of the many routes that are about no package. So consecutive seeds end with each of them in turn. */
function endingOf(seed: number): Step[] {
  const probes = PROBES.filter(({ kind }) => kind === 'enter')
  const probe = probes[seed % probes.length] as RouteProbe
  const questions = [ADMIN, ANONYMOUS].map(
    (caller): Step => ({ do: 'ask', caller, probe, name: 'npm:@acme/absent', atOldAddress: false }),
  )
  return [{ do: 'set mode', mode: 'private' }, ...questions]
}

export function callerKindOf(world: World, caller: string): string {
  const credential = world.credentials.get(caller)
  if (credential === undefined || caller === OUTSIDER) return caller
  if (credential.isRevoked) return 'revoked'
  if (credential.untilHour <= world.hour) return 'expired'
  return credential.limits === undefined ? 'key' : 'token'
}

class HistoryWriter {
  readonly #world = newWorld()
  readonly #steps: Step[] = []
  readonly #changes: RandomChanges

  constructor(private readonly random: SeededRandom) {
    this.#changes = new RandomChanges(random, this.#world)
  }

  write(): Step[] {
    for (const change of this.#changes.opening()) this.#change(change)
    // The other names stay free for later.
    for (const name of this.#changes.names.slice(0, 3)) {
      const publishers = [ADMIN, ...this.#callers().filter((caller) => mayPublish(this.#world, caller, name))]
      this.#ask(this.#question(this.random.pick(publishers), name, ['publish']))
    }
    for (let count = 0; count < CHANGES_PER_HISTORY; count++) this.#changeAndAsk(this.#changes.next())
    return this.#steps
  }

  #changeAndAsk(change: Change): void {
    const affected = this.#questionsAffectedBy(change)
    // The caches then have the answer that the change makes wrong.
    for (const question of affected)
      if (READS.includes(question.probe.kind) && this.random.chance(600)) this.#ask(question)
    this.#change(change)
    if (this.random.chance(10)) this.#steps.push({ do: 'restart the gateway' })
    const others = this.#callerOfEachKind().map((caller) => this.#anyQuestion(caller))
    for (const question of this.#shuffled([...affected, ...others, ...this.#questionsNextToARight()])) {
      const isHidden =
        READS.includes(question.probe.kind) && !mayRead(this.#world, question.caller, question.name)
      // The caches then have the answer for somebody else.
      if (isHidden && mayEnter(this.#world, question.caller) && this.random.chance(500))
        this.#ask({ ...question, caller: ADMIN })
      this.#ask(question)
    }
  }

  /** Returns some of the questions whose answer a change reverses. */
  #questionsAffectedBy(change: Change): Question[] {
    const before = this.#world
    const after = structuredClone(before)
    applyChange(after, change)
    const pairs = this.#shuffled(
      this.#callers().flatMap((caller) => this.#changes.names.map((name) => ({ caller, name }))),
    )
    const reversed = (may: typeof mayRead) =>
      pairs.filter(({ caller, name }) => may(before, caller, name) !== may(after, caller, name))
    const reads = reversed(mayRead).filter(({ name }) => before.packages.has(name))
    return [
      ...reads.slice(0, 2).map(({ caller, name }) => this.#question(caller, name, READS)),
      ...reversed(mayPublish)
        .slice(0, 1)
        .map(({ caller, name }) => this.#question(caller, name, WRITES)),
    ]
  }

  /** A right is likeliest to reach too far next to where it holds. So a reader of one restricted name asks for a hidden one of that format. */
  #questionsNextToARight(): Question[] {
    const world = this.#world
    const restricted = [...world.packages].filter(
      (name) => scopesInsideRestriction(world, name) !== undefined,
    )
    for (const caller of this.#shuffled(this.#callers())) {
      const formats = restricted.filter((name) => mayRead(world, caller, name)).map(formatOf)
      const hidden = restricted.filter(
        (name) => !mayRead(world, caller, name) && formats.includes(formatOf(name)),
      )
      if (hidden.length > 0) return [this.#question(caller, this.random.pick(hidden), READS)]
    }
    return []
  }

  #anyQuestion(caller: string): Question {
    const { random } = this
    const world = this.#world
    const kind = callerKindOf(world, caller)
    if (random.chance(kind === 'token' || kind === 'key' ? 350 : 120))
      return this.#question(caller, random.pick(this.#changes.names), WRITES)
    return this.#question(caller, random.pick([...world.packages]), random.chance(250) ? ['enter'] : READS)
  }

  #question(caller: string, name: string, wanted: readonly ProbeKind[]): Question {
    const kinds = this.#world.packages.has(name) ? wanted : ['publish']
    const fitting = PROBES.filter(
      ({ kind, formats }) => kinds.includes(kind) && formats.includes(formatOf(name)),
    )
    // The routes that all formats share would crowd out the few of this one.
    const own = fitting.filter(({ formats }) => formats.length === 1)
    const probe = this.random.pick(own.length > 0 && this.random.chance(400) ? own : fitting)
    return { do: 'ask', caller, probe, name, atOldAddress: own.includes(probe) && this.random.chance(250) }
  }

  #callers(): string[] {
    return [ANONYMOUS, ...this.#world.credentials.keys()].filter((caller) => caller !== ADMIN)
  }

  #callerOfEachKind(): string[] {
    const byKind = new Map(
      this.#shuffled(this.#callers()).map((caller) => [callerKindOf(this.#world, caller), caller]),
    )
    return [...byKind.values()]
  }

  #shuffled<T>(values: readonly T[]): T[] {
    const shuffled: T[] = []
    for (const value of values) shuffled.splice(this.random.below(shuffled.length + 1), 0, value)
    return shuffled
  }

  #change(change: Change): void {
    if (!isPossible(this.#world, change)) return
    this.#steps.push(change)
    applyChange(this.#world, change)
  }

  #ask(question: Question): void {
    if (!isAskable(this.#world, question)) return
    this.#steps.push(question)
    applyQuestion(this.#world, question)
  }
}

export function formatStep(step: Step): string {
  if (step.do === 'ask')
    return `${step.caller} asks ${step.probe.id} about ${step.name}${step.atOldAddress ? ', at the old address if it has one' : ''}`
  const { do: action, ...rest } = step
  return `${action} ${JSON.stringify(rest).slice(1, -1).replaceAll('":', '=').replaceAll('"', '').replaceAll(',', ' ')}`
}
