// What a write costs on each node, by thread and by part of the program: `make profile`.
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { MarketplaceBuilder } from '../src/compose/marketplace-builder.js'
import { parsePackageId } from '../src/model/package-id.js'
import { median } from './figure.js'
import { load } from './load.js'
import { makeCluster, type NodeCluster, type NodeProcess, rootFile } from './nodes.js'
import { byFunction, byPart, PROFILE_FILE, type RecordedProfile, type Spent } from './processor-profile.js'
import { benchSigner, metadataOf } from './registration.js'
import { THREAD_GROUPS, type ThreadGroup, type ThreadUse, threadUse } from './threads.js'
import type { PackageArchive } from './transfer.js'

const IDLE_MS = 4_000
/** After the last write, until searches, spare segments and merges have caught up. */
const SETTLE_MS = 3_000
/** Enough for the engine to have compiled what each write runs. */
const WARM_WRITES = 12_000
const PROFILE_WAIT_MS = 30_000

const { values } = parseArgs({
  options: {
    writes: { type: 'string', default: '1500' },
    warm: { type: 'string', default: String(WARM_WRITES) },
    parts: { type: 'string', default: '12' },
    functions: { type: 'string', default: '0' },
    follower: { type: 'boolean', default: false },
    bytes: { type: 'string', default: '0' },
  },
})
const [writes, warmWrites, parts, functions, bytes] = [
  values.writes,
  values.warm,
  values.parts,
  values.functions,
  values.bytes,
].map(Number) as [number, number, number, number, number]
if (![writes, warmWrites, parts, functions, bytes].every((count) => Number.isInteger(count) && count >= 0)) {
  console.error(
    'usage: --writes N (of a spell), --warm N (before the warm spells), --parts N, --functions N (rows to show), --follower (the client talks to one), --bytes N (in each package; 0: only metadata)',
  )
  process.exit(2)
}

const folder = mkdtempSync(join(tmpdir(), 'ggen-profile-'))
process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
const preload = new URL('./profiled-node.js', import.meta.url).href
const cluster = await makeCluster({
  NODE_OPTIONS: `--import=${preload}`,
  [PROFILE_FILE]: join(folder, 'profile'),
})
// The compiled files as they are: `dist` has them bundled, and a profile could not tell their folders.
cluster.program = fileURLToPath(rootFile('.build/src/main.js'))
try {
  await cluster.start()
  await report(cluster)
} finally {
  await cluster.close()
}
process.exit(0)

async function report({ nodes }: NodeCluster): Promise<void> {
  const lead = await cluster.leader()
  const followers = nodes.filter((node) => node !== lead)
  const asked = values.follower ? (followers[0] as NodeProcess) : lead
  const client = new MarketplaceBuilder().withCluster([asked.client]).build()
  let made = 0
  const { packageArchive } = (await import(rootFile('test/chaos/package-archive.mjs'))) as {
    packageArchive: PackageArchive
  }
  const write = (count: number, inFlight: number) =>
    load({ inFlight, forMs: 120_000, callsMax: count }, async () => {
      if (bytes === 0)
        return client.register({ metadata: metadataOf('profile', made++), signers: [benchSigner] })
      const id = parsePackageId(`bench/profile-${made++}@1.0.0`)
      const { metadata, content } = await packageArchive(id, randomBytes(bytes))
      return client.publish({ metadata, signers: [benchSigner] }, content)
    })
  const spell = async (name: string, count: number, inFlight: number) => {
    const result = await spent(nodes, () => write(count, inFlight))
    return () => {
      const { perSecond, latenciesMs } = result.value
      console.log(`\n${name}: ${Math.round(perSecond)} writes/s, p50 ${median(latenciesMs).toFixed(2)} ms`)
      const perWrite = nodes.map((_, at) => costs(result, idle, at, count))
      table(
        ['ms of processor time a write', ...nodes.map((node) => node.id), 'all'],
        [...THREAD_GROUPS, 'sum' as const].map((group) => {
          const each = perWrite.map((cost) => cost[group].processorMs)
          return [group, ...each, each.reduce((sum, ms) => sum + ms, 0)]
        }),
      )
      table(
        ['sleeps a write', ...nodes.map((node) => node.id)],
        THREAD_GROUPS.map((group) => [group, ...perWrite.map((cost) => cost[group].sleeps)]),
      )
    }
  }
  console.log(`the client asks ${asked.id}, ${lead.id} leads`)
  const shows = [await spell('cold, 1 in flight', 150, 1), await spell('cold, 64 in flight', 600, 64)]
  if (warmWrites > 0) await write(warmWrites, 64)
  shows.push(await spell('warm, 1 in flight', Math.ceil(writes / 3), 1))
  shows.push(await spell('warm, 64 in flight', writes, 64))
  await pause(SETTLE_MS)
  // Only now: a node that has just started still prepares spare segments of its log.
  const idle = await spent(nodes, () => pause(IDLE_MS))
  for (const show of shows) show()
  for (const [inFlight, count] of [
    [1, Math.ceil(writes / 3)],
    [64, writes],
  ] as const) {
    const profiles = await profiled(nodes, () => write(count, inFlight))
    console.log(`\nmain threads, warm, ${inFlight} in flight, ms a write (the profiler itself adds to it)`)
    table(
      ['', ...nodes.map((node) => node.id)],
      [['turns of the event loop', ...profiles.map(({ turns }) => turns / count)]],
    )
    compare(
      profiles.map(({ profile }) => byPart(profile)),
      count,
      parts,
    )
    if (functions > 0)
      compare(
        profiles.map(({ profile }) => byFunction(profile)),
        count,
        functions,
      )
  }
  await client.close()
}

/** One row for each name, those that cost most on any node first. */
function compare(nodes: readonly (readonly Spent[])[], writes: number, rows: number): void {
  const names = [...new Set(nodes.flatMap((list) => list.map(({ name }) => name)))]
  const of = (name: string) =>
    nodes.map((list) => (list.find((each) => each.name === name)?.ms ?? 0) / writes)
  const all = names.map((name) => ({ name, ms: of(name) }))
  all.sort((a, b) => Math.max(...b.ms) - Math.max(...a.ms))
  table(
    ['', ...cluster.nodes.map((node) => node.id)],
    all.slice(0, rows).map(({ name, ms }) => [name, ...ms]),
  )
}

interface Spell<T> {
  readonly value: T
  readonly ms: number
  readonly use: readonly Readonly<Record<string, ThreadUse>>[]
}

async function spent<T>(nodes: readonly NodeProcess[], work: () => Promise<T>): Promise<Spell<T>> {
  const uses = () => nodes.map((node) => threadUse(node.child?.pid ?? 0))
  const before = uses()
  const startMs = performance.now()
  const value = await work()
  const ms = performance.now() - startMs
  const use = uses().map((after, node) =>
    Object.fromEntries(
      THREAD_GROUPS.map((group) => {
        const from = before[node]?.[group] as ThreadUse
        const to = after[group]
        return [group, { processorMs: to.processorMs - from.processorMs, sleeps: to.sleeps - from.sleeps }]
      }),
    ),
  )
  return { value, ms, use }
}

/** What a node spent on each write, without what it spends when idle. */
function costs(
  spell: Spell<unknown>,
  idle: Spell<unknown>,
  node: number,
  writes: number,
): Readonly<Record<ThreadGroup | 'sum', ThreadUse>> {
  const share = spell.ms / idle.ms
  const sum = { processorMs: 0, sleeps: 0 }
  const groups = THREAD_GROUPS.map((group) => {
    const [used, rest] = [spell.use[node]?.[group] as ThreadUse, idle.use[node]?.[group] as ThreadUse]
    const use = {
      processorMs: (used.processorMs - rest.processorMs * share) / writes,
      sleeps: (used.sleeps - rest.sleeps * share) / writes,
    }
    sum.processorMs += use.processorMs
    sum.sleeps += use.sleeps
    return [group, use] as const
  })
  return { ...(Object.fromEntries(groups) as Record<ThreadGroup, ThreadUse>), sum }
}

async function profiled(
  nodes: readonly NodeProcess[],
  work: () => Promise<unknown>,
): Promise<readonly RecordedProfile[]> {
  const files = nodes.map((node) => join(folder, `profile.${node.child?.pid}`))
  for (const file of files) rmSync(file, { force: true })
  for (const node of nodes) node.child?.kill('SIGUSR2')
  await pause(500)
  await work()
  for (const node of nodes) node.child?.kill('SIGUSR2')
  const endMs = performance.now() + PROFILE_WAIT_MS
  return Promise.all(
    files.map(async (file) => {
      for (;;) {
        try {
          return JSON.parse(readFileSync(file, 'utf8')) as RecordedProfile
        } catch (error) {
          if (performance.now() > endMs)
            throw new Error(`a node wrote no profile to ${file}`, { cause: error })
          await pause(100)
        }
      }
    }),
  )
}

function table(head: readonly string[], rows: readonly (readonly (string | number)[])[]): void {
  const line = (cells: readonly (string | number)[]) =>
    cells
      .map((cell, at) =>
        at === 0 ? `  ${cell}`.padEnd(50) : (typeof cell === 'number' ? cell.toFixed(3) : cell).padStart(9),
      )
      .join(' ')
  console.log(line(head))
  for (const row of rows) console.log(line(row))
}
