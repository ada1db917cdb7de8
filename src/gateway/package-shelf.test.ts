import { setImmediate as turn } from 'node:timers/promises'
import { beforeEach, expect, test } from 'vitest'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import type { ChangesAnswer, PackageAnswer } from '../interface/registry.js'
import { type ErrorReason, MarketplaceError } from '../model/error.js'
import type { HistoryId } from '../model/node-id.js'
import { parsePackageId, parsePackageRef } from '../model/package-id.js'
import type { ReadDemand } from '../model/read-demand.js'
import type { WatchedChange } from '../model/watched-change.js'
import type { Clock } from '../runtime/clock.js'
import { GatewayCaller } from './callers.js'
import { makeDocument, textOf } from './document.js'
import { PackageAbsent, PackageShelf } from './package-shelf.js'
import { SharedDocuments } from './shared-documents.js'

const web = parsePackageRef('acme/web')
const net = parsePackageRef('acme/net')
let nowMs = 0
const clock: Clock = { monotonicMs: () => nowMs, wallMs: () => nowMs, after: () => ({ cancel() {} }) }

/** A registry of a few numbers: what it was asked, and what it answers. */
class FakeRegistry {
  index = 1
  historyId = 'one'
  accessIndex = 0
  changes: { readonly index: number; readonly change: WatchedChange }[] = []
  complete = true
  /** How it refuses linearizable reads. */
  refusal: ErrorReason | undefined
  readonly asked: string[] = []
  readonly revoked = new Set<string>()
  readonly absent = new Set<string>()
  /** Holds back the answers to `listChanges`. */
  gate: Promise<void> = Promise.resolve()
  /** Holds back the linearizable ones. */
  majority: Promise<void> = Promise.resolve()

  publish(id: string): void {
    this.index++
    this.changes.push({ index: this.index, change: { kind: 'published', id: parsePackageId(id) } })
  }

  caller(name: string): GatewayCaller {
    const check = () => {
      if (this.revoked.has(name)) throw refusal('KEY_REVOKED')
    }
    const registry = {
      listChanges: async (after: number, { consistency, historyId }: ReadDemand): Promise<ChangesAnswer> => {
        this.asked.push(`${name} changes ${consistency === 'stale' ? 'stale' : after}`)
        const { index } = this
        const changes = this.changes.filter((each) => each.index > after).map(({ change }) => change)
        await this.gate
        if (consistency !== 'stale') await this.majority
        check()
        if (this.refusal !== undefined && consistency !== 'stale') throw refusal(this.refusal)
        if (historyId !== undefined && historyId !== this.historyId) throw refusal('HISTORY_MISMATCH')
        return {
          index,
          historyId: this.historyId as HistoryId,
          accessIndex: this.accessIndex,
          complete: this.complete,
          changes,
        }
      },
      getPackage: async (ref: typeof web, { minIndex = 0 }: ReadDemand): Promise<PackageAnswer> => {
        this.asked.push(`${name} package ${ref.name}`)
        check()
        if (minIndex > this.index) throw refusal('INDEX_NOT_REACHED')
        if (this.absent.has(ref.name)) throw refusal('PACKAGE_NOT_FOUND')
        return {
          ref,
          changedIndex: this.index,
          index: this.index,
          historyId: this.historyId,
        } as PackageAnswer
      },
    }
    return new GatewayCaller({ registry } as unknown as MarketplaceClient, undefined)
  }
}

function refusal(reason: ErrorReason): MarketplaceError {
  return new MarketplaceError({ reason, message: reason, help: '' })
}

let registry: FakeRegistry
let shelf: PackageShelf
beforeEach(() => {
  nowMs = 0
  registry = new FakeRegistry()
  shelf = new PackageShelf(clock, 100)
})

/** Finds a thing that says at which index it was made. */
async function find(caller: GatewayCaller, ref = web, sizeBytes = 10, in_ = shelf) {
  const { item, stale } = await in_.find('thing', ref, caller, async ({ changedIndex }) => ({
    sizeBytes,
    madeAt: changedIndex,
  }))
  return stale ? `stale ${item.madeAt}` : item.madeAt
}

test('what was made once serves until its package changes', async () => {
  const ada = registry.caller('ada')
  expect(await find(ada)).toBe(1)
  registry.publish('acme/net@1.0.0')
  expect(await find(ada)).toBe(1)
  registry.publish('acme/Web@1.0.0')
  expect(await find(ada)).toBe(3)
  expect(registry.asked.filter((each) => each.includes('package'))).toHaveLength(2)
})

test('everything is made again if changes are missing, access changed, or the history is another', async () => {
  const ada = registry.caller('ada')
  const alter: (() => void)[] = [
    () => {
      registry.complete = false
    },
    () => {
      registry.complete = true
      registry.accessIndex = 5
    },
    () => {
      registry.historyId = 'two'
    },
  ]
  expect(await find(ada)).toBe(1)
  for (const [at, change] of alter.entries()) {
    registry.index++
    change()
    expect(await find(ada)).toBe(at + 2)
  }
})

test('a document of another gateway serves until its package or the access changes', async () => {
  const entries = new Map<string, Buffer>()
  const cache = {
    get: async (key: string) => entries.get(key),
    put: (key: string, value: Buffer) => void entries.set(key, value),
    async [Symbol.asyncDispose]() {},
  }
  const documents = new SharedDocuments(cache, new Uint8Array(32), () => 'http://packages.example')
  const ada = registry.caller('ada')
  /** Asks a gateway that has just started. */
  const ask = async () => {
    const fresh = new PackageShelf(clock, 10_000, documents)
    const made = (found: PackageAnswer) => makeDocument('text/plain', `${found.changedIndex}`)
    return textOf((await fresh.findDocument('text', web, ada, made)).item)
  }
  expect(await ask()).toBe('1')
  registry.publish('acme/net@1.0.0')
  expect(await ask()).toBe('1')
  registry.publish('acme/web@1.0.0')
  expect([await ask(), await ask()]).toEqual(['3', '3'])
  registry.index = 4
  registry.accessIndex = 4
  expect(await ask()).toBe('4')
  registry.complete = false
  registry.index = 5
  expect(await ask()).toBe('5')
  expect(registry.asked.filter((each) => each.includes('package'))).toHaveLength(4)
})

test('requests that arrive while a question is under way share the next one, which knows every earlier write', async () => {
  const ada = registry.caller('ada')
  await find(ada)
  registry.asked.length = 0
  let open = () => {}
  registry.gate = new Promise((resolve) => {
    open = resolve
  })
  const first = find(ada)
  await turn()
  registry.publish('acme/web@1.0.0')
  const later = Array.from({ length: 50 }, () => find(ada))
  open()
  expect(await first).toBe(1)
  expect(new Set(await Promise.all(later))).toEqual(new Set([2]))
  expect(registry.asked.filter((each) => each.includes('changes'))).toHaveLength(2)
})

test('a caller without access is refused, and others who wait for its question are not', async () => {
  const [ada, bob] = [registry.caller('ada'), registry.caller('bob')]
  await Promise.all([find(ada), find(bob)])
  registry.revoked.add('ada')
  const results = await Promise.allSettled([find(ada), find(bob), find(ada), find(bob)])
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled', 'rejected', 'fulfilled'])
})

test('a stranger is checked by the registry, even if somebody else has just read the same', async () => {
  await find(registry.caller('ada'))
  registry.revoked.add('eve')
  await expect(find(registry.caller('eve'))).rejects.toMatchObject({ reason: 'KEY_REVOKED' })
})

test('without a majority, readers get what is known, marked as stale, until there is one again', async () => {
  const ada = registry.caller('ada')
  expect(await find(ada)).toBe(1)
  registry.refusal = 'NO_QUORUM'
  expect(await find(ada)).toBe('stale 1')
  await turn()
  registry.refusal = undefined
  registry.publish('acme/web@1.0.0')
  nowMs += 1_000
  expect(await find(ada)).toBe(2)
})

test('only the first reader waits while a majority is looked for', async () => {
  const ada = registry.caller('ada')
  registry.refusal = 'NO_QUORUM'
  expect(await find(ada)).toBe('stale 1')
  await turn()
  let found = () => {}
  registry.majority = new Promise((resolve) => {
    found = resolve
  })
  registry.asked.length = 0
  for (const _ of 'abc') {
    expect(await find(ada)).toBe('stale 1')
    nowMs += 2_000
  }
  expect(registry.asked.filter((each) => !each.includes('stale'))).toHaveLength(1)
  registry.refusal = undefined
  found()
  await turn()
  expect(await find(ada)).toBe(1)
})

test('the last node serves what it has although it is behind, and that is made again once a majority is back', async () => {
  const ada = registry.caller('ada')
  registry.publish('acme/web@1.0.0')
  expect(await find(ada, net)).toBe(2)
  const { index, changes } = registry
  Object.assign(registry, { index: 1, changes: [], refusal: 'NO_LEADER' })
  expect(await find(ada)).toBe('stale 1')
  await turn()
  Object.assign(registry, { index, changes, refusal: undefined })
  nowMs += 1_000
  expect(await find(ada)).toBe(2)
})

test('an answer that began before the shelf went back to an older index leaves nothing old on it', async () => {
  const [ada, bob] = [registry.caller('ada'), registry.caller('bob')]
  registry.publish('acme/web@1.0.0')
  await find(ada, net)
  let answer = () => {}
  registry.majority = new Promise((resolve) => {
    answer = resolve
  })
  const slow = shelf.refresh(bob)
  await turn()
  const { index, changes } = registry
  Object.assign(registry, { index: 1, changes: [], refusal: 'NO_LEADER', majority: Promise.resolve() })
  expect(await find(ada)).toBe('stale 1')
  await turn()
  Object.assign(registry, { index, changes, refusal: undefined })
  answer()
  await slow
  nowMs += 1_000
  expect(await find(ada)).toBe(2)
})

test('other failures reach the reader', async () => {
  registry.refusal = 'CALLER_UNKNOWN'
  await expect(find(registry.caller('ada'))).rejects.toMatchObject({ reason: 'CALLER_UNKNOWN' })
})

test('a failure to make something is not kept', async () => {
  const ada = registry.caller('ada')
  const failing = shelf.find('thing', web, ada, () => Promise.reject(refusal('PACKAGE_NOT_FOUND')))
  await expect(failing).rejects.toMatchObject({ reason: 'PACKAGE_NOT_FOUND' })
  expect(await find(ada)).toBe(1)
})

test('an absence is remembered until the package is published, and is no failure to make something', async () => {
  const ada = registry.caller('ada')
  shelf = new PackageShelf(clock, 10_000)
  registry.absent.add('web')
  for (const _ of 'ab') await expect(find(ada)).rejects.toBeInstanceOf(PackageAbsent)
  expect(registry.asked.filter((each) => each.includes('package'))).toHaveLength(1)
  registry.absent.clear()
  registry.publish('acme/web@1.0.0')
  expect(await find(ada)).toBe(2)
  const failing = shelf.find('other', web, ada, () => Promise.reject(refusal('PACKAGE_NOT_FOUND')))
  await expect(failing).rejects.not.toBeInstanceOf(PackageAbsent)
})

test('above the limit, the package that was asked for longest ago goes', async () => {
  const ada = registry.caller('ada')
  await find(ada, web, 60)
  await find(ada, net, 60)
  registry.index = 9
  expect(await find(ada, net, 60)).toBe(1)
  expect(await find(ada, web, 60)).toBe(9)
})
