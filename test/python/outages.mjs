// Tools work through a balancer, while the leader is killed in the middle of uploads.
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'

const KILL_EVERY_MS = 20_000
/** A kill comes at most this long after an upload has begun. */
const INTO_UPLOAD_MS_MAX = 40

/**
 * Repeats all workers side by side, each at least once, until the last killed leader is back.
 * @param workers each is called with its `round`, and with `attempt(title, command)`. A command may fail only if a node was down while it
 * ran. It is then printed, and repeated
 */
export async function duringKills(cluster, balancer, kills, workers) {
  const broken = []
  balancer.events.on('broken', (method) => broken.push(method))
  const outage = { isOver: false, lastMs: 0 }
  const counts = new Map()
  const attempt = async (title, command) => {
    const count = counts.get(title) ?? counts.set(title, { passed: 0, failed: 0 }).get(title)
    for (;;) {
      const beganMs = performance.now()
      try {
        const result = await command()
        count.passed++
        return result
      } catch (error) {
        if (outage.lastMs < beganMs) throw error
        count.failed++
        console.log(`    while a node was down, ${error.message.replaceAll('\n', '\n      ')}`)
        await outage.ended
      }
    }
  }
  const stop = new AbortController()
  const working = workers.map(async (work) => {
    for (let round = 0; round === 0 || !outage.isOver; round++) await work(round, attempt)
  })
  const killing = killLeaders(cluster, balancer, outage, kills, stop.signal)
  try {
    await Promise.all([killing, ...working])
  } finally {
    stop.abort()
    await Promise.allSettled([killing, ...working])
  }
  for (const [title, { passed, failed }] of counts)
    console.log(`    ${title}: ${passed} passed, ${failed} failed`)
  const reads = broken.filter((method) => method === 'GET' || method === 'HEAD').length
  console.log(`    ${broken.length - reads} uploads and ${reads} reads were answered with 502 or 503`)
}

/** Keeps in `outage` when a node was last down, when it has `ended`, and whether the last one `isOver`. */
async function killLeaders(cluster, balancer, outage, kills, signal) {
  try {
    for (let killed = 0, dueMs = 0; killed < kills; killed++) {
      await pause(Math.max(0, dueMs - performance.now()), undefined, { signal })
      const leader = await cluster.leader()
      await once(balancer.events, 'upload', { signal })
      await pause(randomInt(INTO_UPLOAD_MS_MAX))
      dueMs = performance.now() + KILL_EVERY_MS
      outage.lastMs = Number.POSITIVE_INFINITY
      console.log(`    kill -9 of the leader, ${leader.id}`)
      outage.ended = cluster.kill(leader).then(() => {
        cluster.launch(leader)
        return cluster.ready(leader)
      })
      await outage.ended
      outage.lastMs = performance.now()
    }
  } finally {
    outage.isOver = true
  }
}
