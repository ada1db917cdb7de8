import { expect, test } from 'vitest'
import { runFor } from '../../test/sim/run-until.js'
import { SimClock } from '../../test/sim/sim-clock.js'
import { access, changes } from '../../test/state/access.js'
import { NOON_MS, raise, register } from '../../test/state/history.js'
import { Replica } from '../../test/state/replica.js'
import { parseAccessScope } from '../access/access-scope.js'
import { toWebhookName } from '../access/webhook.js'
import type { Command } from '../model/command.js'
import { MarketplaceError } from '../model/error.js'
import type { HistoryId } from '../model/node-id.js'
import { pause } from '../runtime/clock.js'
import { silentLogger } from '../runtime/logger.js'
import { MemoryMetrics } from '../runtime/memory-metrics.js'
import type { OutboundAnswer, OutboundRequest } from '../runtime/outbound/outbound.js'
import { sha256Hex } from '../trust/sha256.js'
import { WebhookSender } from './webhook-sender.js'
import { signedHeaders } from './webhook-signature.js'

const secret = new Uint8Array(32).fill(7)
const OK: OutboundAnswer = { status: 204, headers: {}, body: new Uint8Array() }
const HOUR_MS = 3_600_000

/** A replicated state with two nodes, whose receivers answer as the test says. */
class Stage {
  readonly simulated = new SimClock()
  readonly proposed: Command[] = []
  readonly sent: OutboundRequest[] = []
  readonly metrics = new MemoryMetrics()
  readonly #listeners = new Set<() => void>()
  leader = 'one'
  failures = 0
  /** Time until a view arrives after it was taken. */
  viewMs = 0
  answer: (request: OutboundRequest) => Promise<OutboundAnswer> = async () => OK

  constructor(readonly replica: Replica) {}

  static async open(changeFeedEntriesMax = 1_000): Promise<Stage> {
    const stage = new Stage(await Replica.open({ changeFeedEntriesMax }))
    for (const command of [raise(3), access(changes.claim('ada'), 'ada')]) await stage.apply(command)
    return stage
  }

  async apply(command: Command) {
    const result = await this.replica.apply(command, NOON_MS + Math.floor(this.simulated.now))
    for (const listener of this.#listeners) listener()
    return { result, index: this.replica.machine.appliedIndex }
  }

  async add(name: string, scope = '*'): Promise<void> {
    const webhook = {
      webhook: toWebhookName(name),
      scope: parseAccessScope(scope),
      url: `https://${name}.example/`,
    }
    const change = { action: 'setWebhook', ...webhook, events: [], mayBePrivate: false } as const
    const signedAtMs = NOON_MS + Math.floor(this.simulated.now)
    const signed = access({ ...change, secretSha256: sha256Hex(secret) }, 'ada', { signedAtMs })
    expect(await this.apply({ ...signed, attachment: secret })).toMatchObject({
      result: { changed: true },
    })
  }

  node(id: string): WebhookSender {
    const { replica, simulated } = this
    const sim = simulated.forNode()
    const state = {
      historyId: 'a0'.repeat(16) as HistoryId,
      applied: replica.machine,
      status: () => ({ role: this.leader === id ? 'leader' : 'follower' }),
      view: async () => {
        const view = replica.view()
        if (this.viewMs > 0) await pause(clock, this.viewMs)
        return view
      },
      onLanded: (listener: () => void) => {
        this.#listeners.add(listener)
        return () => this.#listeners.delete(listener)
      },
      propose: async (command: Command) => {
        if (this.failures-- > 0)
          throw new MarketplaceError({ reason: 'NOT_PROPOSED', message: 'no leader', help: 'try again' })
        this.proposed.push(command)
        return this.apply(command)
      },
    }
    const outbound = {
      send: (request: OutboundRequest) => {
        this.sent.push(request)
        return this.answer(request)
      },
      close: () => {},
    }
    const clock = {
      wallMs: () => NOON_MS + simulated.now,
      monotonicMs: () => sim.monotonicMs(),
      after: sim.after.bind(sim),
    }
    const random = { bytes: (count: number) => new Uint8Array(count), below: () => 0 }
    const { metrics } = this
    const sender = new WebhookSender({
      state,
      outbound,
      clock,
      random,
      logger: silentLogger,
      metrics,
    } as never)
    sender.start()
    return sender
  }

  /** What a receiver got, by package. */
  gotBy(name: string): string[] {
    const bodies = this.sent
      .filter(({ url }) => url.includes(name))
      .map(({ body }) => JSON.parse(String(body)))
    return bodies.map(({ type, data }) => data.package ?? type)
  }
}

test('the leader tells each webhook once, signed, and notes it once a second; nothing happens without changes', async () => {
  const stage = await Stage.open()
  stage.node('one')
  stage.node('two')
  await stage.add('ci')
  await stage.add('acme', 'acme/')
  await runFor(stage.simulated, 5_000)
  expect([stage.sent, stage.proposed]).toEqual([[], []])
  for (let request = 1; request <= 30; request++) {
    await stage.apply(register(`p${request}@1.0.0`, { request }))
    await runFor(stage.simulated, 100)
  }
  await runFor(stage.simulated, 3_000)
  expect(stage.gotBy('ci')).toEqual(Array.from({ length: 30 }, (_, at) => `p${at + 1}`))
  expect(stage.gotBy('acme')).toEqual([])
  expect(stage.proposed.length).toBeLessThan(8)
  const [first] = stage.sent
  const headers = first?.headers ?? {}
  const message = { id: headers['webhook-id'] ?? '', body: String(first?.body) }
  expect(headers).toMatchObject(signedHeaders(secret, message, Number(headers['webhook-timestamp']) * 1_000))
  const { length } = stage.proposed
  await runFor(stage.simulated, HOUR_MS)
  expect(stage.proposed).toHaveLength(length)
})

test('a receiver that hangs delays no other one, and gets everything later with the same ids', async () => {
  const stage = await Stage.open()
  stage.node('one')
  await stage.add('good')
  await stage.add('bad')
  stage.answer = async ({ url }) => {
    if (url.includes('good')) return OK
    await pause(stage.simulated.forNode(), 15_000)
    throw new MarketplaceError({ reason: 'DEADLINE', message: 'no answer', help: '' })
  }
  for (let request = 1; request <= 100; request++)
    await stage.apply(register(`p${request}@1.0.0`, { request }))
  await runFor(stage.simulated, 10_000)
  expect(stage.gotBy('good')).toHaveLength(100)
  await runFor(stage.simulated, 5 * HOUR_MS)
  const tries = stage.sent.length
  // Only 64 wait. The others are still in the feed.
  expect(new Set(stage.gotBy('bad')).size).toBe(64)
  stage.answer = async () => OK
  await runFor(stage.simulated, HOUR_MS + 60_000)
  const later = stage.sent.slice(tries).map(({ headers }) => headers?.['webhook-id'])
  expect(new Set(later).size).toBe(100)
  expect(later).toHaveLength(100)
  expect(await stage.metrics.exportPrometheus()).toContain('ggen_webhook_failures_total')
})

test('the next leader continues: nothing is lost, and what was not noted comes again with its id', async () => {
  const stage = await Stage.open()
  const one = stage.node('one')
  stage.node('two')
  await stage.add('ci')
  await stage.apply(register('a@1.0.0', { request: 1 }))
  await runFor(stage.simulated, 3_000)
  stage.failures = Number.POSITIVE_INFINITY
  await stage.apply(register('b@1.0.0', { request: 2 }))
  await runFor(stage.simulated, 500)
  expect(stage.gotBy('ci')).toEqual(['a', 'b'])
  await one[Symbol.asyncDispose]()
  stage.failures = 0
  stage.leader = 'two'
  await stage.apply(register('c@1.0.0', { request: 3 }))
  await runFor(stage.simulated, 3_000)
  expect(stage.gotBy('ci')).toEqual(['a', 'b', 'b', 'c'])
  const [, before, again] = stage.sent
  expect(again?.headers?.['webhook-id']).toBe(before?.headers?.['webhook-id'])
  expect(again?.body).toBe(before?.body)
})

test('an event that is noted while the sender reads an older state is not sent again', async () => {
  const stage = await Stage.open()
  stage.node('one')
  await stage.add('ci')
  await runFor(stage.simulated, 3_000)
  stage.viewMs = 300
  stage.answer = async () => {
    await pause(stage.simulated.forNode(), 500)
    return OK
  }
  for (let request = 1; request <= 40; request++) {
    await stage.apply(register(`p${request}@1.0.0`, { request }))
    await runFor(stage.simulated, 70 + request)
  }
  await runFor(stage.simulated, 10_000)
  expect(stage.gotBy('ci')).toEqual(Array.from({ length: 40 }, (_, at) => `p${at + 1}`))
})

test('a note that cannot be proposed is proposed again, and the event is not sent twice', async () => {
  const stage = await Stage.open()
  stage.node('one')
  await stage.add('ci')
  stage.failures = 3
  await stage.apply(register('a@1.0.0', { request: 1 }))
  await runFor(stage.simulated, 10_000)
  expect([stage.gotBy('ci'), stage.proposed.length]).toEqual([['a'], 1])
})

test('a webhook that wants none of the changes costs no log entries, and learns what the feed has lost', async () => {
  const stage = await Stage.open(10)
  stage.node('one')
  await stage.add('zeta', 'zeta/')
  for (let request = 1; request <= 30; request++) {
    await stage.apply(register(`p${request}@1.0.0`, { request }))
    await runFor(stage.simulated, 100)
  }
  expect([stage.gotBy('zeta'), stage.proposed]).toEqual([[], []])
  stage.leader = 'nobody'
  for (let request = 31; request <= 60; request++)
    await stage.apply(register(`p${request}@1.0.0`, { request }))
  stage.leader = 'one'
  await stage.apply(register('zeta/web@1.0.0', { request: 61 }))
  await runFor(stage.simulated, 3_000)
  expect(stage.gotBy('zeta')).toEqual(['changes.missing', 'zeta/web'])
})
