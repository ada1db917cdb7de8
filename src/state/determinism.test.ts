import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Log, requestId } from '../../test/state/history.js'
import { MemoryKeyValueStore } from '../../test/state/memory-key-value-store.js'
import { newestHistory } from '../../test/state/newest-history.js'
import { commands, histories } from '../../test/state/random-history.js'
import { bytesToHex, DecodeError } from '../model/codec.js'
import { CLUSTER_VERSION } from '../model/command.js'
import { decodeCommand, encodeCommand } from '../model/command-codec.js'
import { namespacesOf } from '../model/prefix-scope.js'
import { formatQuotaScope } from '../model/quota-scope.js'
import { totalBytes } from '../model/release-file.js'
import type { Entry } from '../raft/entry.js'
import { appendLeaf, EMPTY_RANGE, rootOf } from '../trust/transparency/compact-range.js'
import { decodeEvent } from '../trust/transparency/registry-event.js'
import { leafHash } from '../trust/transparency/tree-hash.js'
import { TABLE } from './key-layout.js'
import { readSnapshot, writeSnapshot } from './snapshot/snapshot.js'
import { StateMachine } from './state-machine.js'
import { StateView } from './state-view.js'

const OPTIONS = {
  changeFeedEntriesMax: 5,
  requestTableMax: 12,
  requestMemoryMs: 60_000,
  versionsPerPackageMax: 2,
}
/** A failure is reported without shrinking, which would take minutes for these long histories. */
const RUNS = { seed: 20_260_902, numRuns: 100, endOnFailure: true }
const TIMEOUT_MS = 120_000

function replicated(store: MemoryKeyValueStore): [string, string][] {
  return store.dump().filter(([key]) => key.charCodeAt(0) !== TABLE.local)
}

/** Applies the entries in groups. Repeats the list of group sizes until all entries are applied. */
async function run(entries: readonly Entry[], sizes: readonly number[], store: MemoryKeyValueStore) {
  const machine = await StateMachine.open(store, OPTIONS)
  const results = []
  const changes = []
  let round = 0
  while (machine.appliedIndex < entries.length) {
    const from = machine.appliedIndex
    const group = machine.apply(entries.slice(from, from + (sizes[round++ % sizes.length] as number)))
    results.push(...group.results)
    changes.push(...group.changes)
    await machine.land(group)
  }
  return { machine, results, changes }
}

describe('the state as a function of the log', { timeout: TIMEOUT_MS }, () => {
  it('is the same, byte for byte, with the same results, however entries are grouped', async () => {
    const reasons = new Set<string>()
    const sizes = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 6 })
    const property = fc.asyncProperty(histories, sizes, async (entries, sizes) => {
      const one = new MemoryKeyValueStore()
      const other = new MemoryKeyValueStore()
      const singles = await run(entries, [1], one)
      const grouped = await run(entries, sizes, other)
      expect(grouped.results).toEqual(singles.results)
      expect(replicated(other)).toEqual(replicated(one))
      for (let index = 0; index <= entries.length; index++) {
        expect(grouped.machine.hashAt(index)).toEqual(singles.machine.hashAt(index))
      }
      for (const { result } of singles.results) {
        reasons.add(result?.type === 'refused' ? result.reason : String(result?.type))
      }
    })
    await fc.assert(property, RUNS)
    // Too rare here; unpublish.test.ts has it.
    reasons.delete('UNPUBLISH_REFUSED')
    // The random histories must cover all these results.
    expect([...reasons].sort()).toEqual(
      [
        'undefined',
        'registered',
        'changed',
        'ownersChanged',
        'LAST_OWNER',
        'counted',
        'ticked',
        'quotaSet',
        'QUOTA_EXCEEDED',
        'packageChanged',
        'INVALID_NAME',
        'NAME_TAKEN',
        'NOT_OWNER',
        'VERSION_EXISTS',
        'BLOB_MISSING',
        'LEASE_EXPIRED',
        'LIMIT_EXCEEDED',
        'REQUEST_ID_REUSED',
        'REQUEST_TABLE_FULL',
        'SIGNATURE_INVALID',
        'SIGNATURE_STALE',
        'PACKAGE_NOT_FOUND',
        'VERSION_NOT_FOUND',
      ].sort(),
    )
  })

  it('hands on the changes of each group as the feed stores them, with the blobs of the published versions', async () => {
    let handedOn = 0
    const property = fc.asyncProperty(histories, async (entries) => {
      const store = new MemoryKeyValueStore()
      const { changes } = await run(entries, [3], store)
      await using view = StateView.open(store)
      const stored = await view.changes.after(
        view.changes.firstRetainedIndex - 1,
        OPTIONS.changeFeedEntriesMax,
      )
      const newest = stored?.length === 0 ? [] : changes.slice(-(stored?.length ?? 0))
      expect(newest.map(({ index, logTimeMs, records }) => ({ index, logTimeMs, records }))).toEqual(stored)
      for (const { index, records, blobs } of newest)
        for (const record of records) {
          const version = record.kind === 'published' ? view.version(record.id) : undefined
          if (version?.unpublished !== undefined) continue
          const file = 'id' in record ? view.fileAt(record.id, index) : undefined
          const referred = [(version?.content ?? file)?.sha256, version?.metadata.readmeSha256]
          expect(blobs).toEqual(referred.filter((digest) => digest !== undefined))
          handedOn += blobs.length
        }
    })
    await fc.assert(property, RUNS)
    expect(handedOn).toBeGreaterThan(0)
  })

  it('hands on a published package as a view shows it afterwards', async () => {
    let handedOn = 0
    const property = fc.asyncProperty(histories, async (entries) => {
      const store = new MemoryKeyValueStore()
      const machine = await StateMachine.open(store, OPTIONS)
      for (const entry of entries) {
        const group = machine.apply([entry])
        await machine.land(group)
        for (const { published } of group.changes) {
          if (published === undefined) continue
          await using view = StateView.open(store)
          const { ref } = published.record
          expect(view.document(ref)).toEqual({
            ...view.document(ref, published),
            ref: { namespace: ref.namespace, name: ref.name },
          })
          handedOn++
        }
      }
    })
    await fc.assert(property, RUNS)
    expect(handedOn).toBeGreaterThan(0)
  })

  it('counts what each namespace holds, from the moment that use is counted as all that was there before', async () => {
    let counted = 0
    const property = fc.asyncProperty(histories, async (entries) => {
      const store = new MemoryKeyValueStore()
      const { machine } = await run(entries, [7], store)
      if (machine.clusterVersion < CLUSTER_VERSION) return
      await using view = StateView.open(store)
      const held = new Map<string, { bytes: number; versions: number }>()
      for await (const { ref, versions } of view.records())
        for (const { version } of versions) {
          const scope = formatQuotaScope(namespacesOf(ref).at(-1))
          const { bytes, versions } = held.get(scope) ?? { bytes: 0, versions: 0 }
          const sizeBytes = totalBytes(view.contents({ ...ref, version }))
          held.set(scope, { bytes: bytes + sizeBytes, versions: versions + 1 })
        }
      for (const { scope, bytes, versions } of await view.quotas.list(undefined, 10)) {
        expect({ bytes, versions }).toEqual(held.get(formatQuotaScope(scope)) ?? { bytes: 0, versions: 0 })
        held.delete(formatQuotaScope(scope))
        counted += versions
      }
      expect([...held]).toEqual([])
    })
    await fc.assert(property, RUNS)
    expect(counted).toBeGreaterThan(100)
  })

  it('has one leaf for each accepted change, in the order of the log except for what is older than the tree', async () => {
    let [newer, older] = [0, 0]
    const property = fc.asyncProperty(histories, async (entries) => {
      const store = new MemoryKeyValueStore()
      const { results } = await run(entries, [6], store)
      await using view = StateView.open(store)
      const expected: number[] = []
      let before: number[] = []
      let hasTree = false
      for (const { index, command, result } of results) {
        const isAccepted =
          (result?.type === 'registered' && result.created && result.index === index) ||
          ((result?.type === 'changed' ||
            result?.type === 'ownersChanged' ||
            result?.type === 'packageChanged') &&
            result.changed &&
            result.index === index)
        if (isAccepted) (hasTree ? expected : before).push(index)
        // A first file has a leaf beside that of its publish.
        if (command?.type === 'register' && view.storedFiles(command.metadata.id)[0]?.addedIndex === index)
          expected.push(index)
        if (command?.type === 'raiseVersion') hasTree = true
        if (command?.type !== 'backfillTree' || command.fromIndex !== 1 || !hasTree) continue
        expected.push(...before)
        older += before.length
        before = []
      }
      const { tree } = view
      const leaves = Array.from({ length: tree.size }, (_, at) => tree.leaf(at) as Uint8Array)
      expect(leaves.map((leaf) => decodeEvent(leaf).index)).toEqual(expected)
      const edge = leaves.reduce((range, leaf) => appendLeaf(range, leafHash(leaf)).range, EMPTY_RANGE)
      expect(tree.root()).toEqual(rootOf(edge))
      newer += leaves.length
    })
    await fc.assert(property, RUNS)
    expect(older).toBeGreaterThan(10)
    expect(newer - older).toBeGreaterThan(100)
  })

  it('is the same after any crash, also on a member that got a snapshot, with groups computed while earlier ones flush', async () => {
    const steps = fc.array(
      fc.record({
        action: fc.constantFrom(
          ...(['apply', 'apply', 'apply', 'apply', 'land', 'land', 'crash', 'crash', 'move'] as const),
        ),
        size: fc.integer({ min: 1, max: 7 }),
      }),
      { minLength: 10, maxLength: 40, size: 'max' },
    )
    const property = fc.asyncProperty(histories, steps, async (entries, steps) => {
      const straight = new MemoryKeyValueStore()
      const reference = await run(entries, [4], straight)
      const disk = await SlowDisk.open(new MemoryKeyValueStore())
      for (const { action, size } of steps) {
        if (action === 'apply') disk.apply(entries, size)
        else if (action === 'land') await disk.landOne()
        else if (action === 'crash') await disk.crash()
        else await disk.move()
      }
      while (disk.machine.landedIndex < entries.length) {
        disk.apply(entries, 5)
        await disk.landOne()
      }
      expect(replicated(disk.store)).toEqual(replicated(straight))
      expect(bytesToHex(disk.machine.chainHash)).toBe(bytesToHex(reference.machine.chainHash))
      expect((await StateMachine.open(disk.store)).landedIndex).toBe(entries.length)
    })
    await fc.assert(property, RUNS)
  })

  it('is the same with every command of the newest version, wherever a member crashes or gets a snapshot', async () => {
    const { entries } = newestHistory()
    const straight = new MemoryKeyValueStore()
    const { machine, results } = await run(entries, [1], straight)
    const refused = results.filter(({ result }) => result?.type === 'refused')
    expect(refused.map(({ index, result }) => [index, result])).toEqual([])
    for (let at = 1; at < entries.length; at++)
      for (const interrupt of ['crash', 'move'] as const) {
        const disk = await SlowDisk.open(new MemoryKeyValueStore())
        disk.apply(entries, at)
        await disk.landOne()
        disk.apply(entries, 2)
        await disk[interrupt]()
        expect(disk.machine.landedIndex).toBe(at)
        disk.apply(entries, entries.length)
        await disk.landOne()
        expect(replicated(disk.store)).toEqual(replicated(straight))
        expect(disk.machine.chainHash).toEqual(machine.chainHash)
      }
  })

  it('any command that decodes ends in a result, whatever is in it', async () => {
    let decoded = 0
    const flips = fc.array(fc.record({ at: fc.nat(2_000), byte: fc.nat(255) }), {
      minLength: 1,
      maxLength: 4,
    })
    const property = fc.asyncProperty(fc.array(fc.tuple(commands, flips), { maxLength: 12 }), async (all) => {
      const log = new Log().configuration()
      for (const [command, changes] of all) {
        const payload = encodeCommand(command)
        for (const { at, byte } of changes) payload[18 + (at % (payload.length - 18))] = byte
        try {
          log.command(decodeCommand(payload))
          decoded++
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError)
        }
      }
      const { results } = await run(log.entries, [3], new MemoryKeyValueStore())
      for (const each of results.slice(1)) expect(each.result?.type).toBeDefined()
    })
    await fc.assert(property, { ...RUNS, numRuns: 250 })
    expect(decoded).toBeGreaterThan(300)
  })

  it('two logs that differ in one entry differ in the hash from there on, also where the entry changes nothing', async () => {
    const property = fc.asyncProperty(histories, fc.nat(), async (entries, pick) => {
      const at = 1 + (pick % (entries.length - 1))
      const changed = entries.map((entry, position): Entry => {
        if (position !== at) return entry
        return entry.type === 'empty'
          ? { ...entry, type: 'command', payload: encodeCommand({ type: 'tick', requestId: requestId(1) }) }
          : { ...entry, type: 'empty', payload: new Uint8Array() }
      })
      const { machine: one } = await run(entries, [5], new MemoryKeyValueStore())
      const { machine: other } = await run(changed, [5], new MemoryKeyValueStore())
      for (let index = 0; index <= entries.length; index++) {
        const same =
          bytesToHex(one.hashAt(index) as Uint8Array) === bytesToHex(other.hashAt(index) as Uint8Array)
        expect(same).toBe(index <= at)
      }
    })
    await fc.assert(property, { ...RUNS, numRuns: 60 })
  })
})

/** A state machine whose disk writes one group at a time, each on request. */
class SlowDisk {
  readonly #flushing: Promise<void>[] = []

  private constructor(
    public store: MemoryKeyValueStore,
    public machine: StateMachine,
  ) {}

  static async open(store: MemoryKeyValueStore): Promise<SlowDisk> {
    const machine = await StateMachine.open(store, OPTIONS)
    store.hold = true
    return new SlowDisk(store, machine)
  }

  apply(entries: readonly Entry[], size: number): void {
    const from = this.machine.appliedIndex
    if (from >= entries.length) return
    this.#flushing.push(this.machine.land(this.machine.apply(entries.slice(from, from + size))))
  }

  async landOne(): Promise<void> {
    const oldest = this.#flushing.shift()
    if (oldest === undefined) return
    await settle(() => this.store.held.length > 0)
    expect(this.store.held).toHaveLength(1)
    this.store.held.shift()?.()
    await oldest
  }

  /** Simulates a power failure. Only groups that the disk has written remain. */
  async crash(): Promise<void> {
    await this.#continueOn(this.store.clone())
  }

  /** Continues on another member that receives what the disk has written as a snapshot. */
  async move(): Promise<void> {
    if (this.machine.landedIndex === 0) return
    const received = new MemoryKeyValueStore()
    await using snapshot = this.store.snapshot()
    await readSnapshot(writeSnapshot(snapshot), received)
    await this.#continueOn(received)
  }

  async #continueOn(store: MemoryKeyValueStore): Promise<void> {
    const after = await SlowDisk.open(store)
    this.#flushing.length = 0
    this.store = after.store
    this.machine = after.machine
  }
}

/** Waits until the condition is true. This takes only microtasks. */
async function settle(done: () => boolean): Promise<void> {
  for (let turn = 0; turn < 1_000; turn++) {
    if (done()) return
    await Promise.resolve()
  }
  throw new Error('nothing was written')
}
