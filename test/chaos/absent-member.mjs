// A member is off while all others are replaced one by one. It comes back, or says what to do.
// `node test/chaos/absent-member.mjs`
import assert from 'node:assert/strict'
import { setTimeout as pause } from 'node:timers/promises'
import { releaseOf } from './builds.mjs'
import { newBuilder } from './encryption.mjs'
import { ProcessCluster } from './process-cluster.mjs'

const PATIENCE_MS = 90_000

async function until(what, probe) {
  const endMs = Date.now() + PATIENCE_MS
  while (!(await probe().catch(() => false))) {
    assert(Date.now() < endMs, `not within ${PATIENCE_MS} ms: ${what}`)
    await pause(200)
  }
}

async function at(node, work) {
  const client = newBuilder().withCluster([node.client]).build()
  try {
    return await work(client)
  } finally {
    await client[Symbol.asyncDispose]()
  }
}

/** Starts a node, and lets it take the place of a member and the lead. So each new node is added by the one before. */
async function replace(cluster, old, through) {
  const node = await cluster.another({ join: [through.client] })
  cluster.launch(node)
  await at(through, (client) => client.addPeer(node.id, node.peer))
  await cluster.ready(node)
  await at(node, (client) => client.promotePeer(node.id, { replacing: old.id }))
  await cluster.kill(old)
  await until(`${node.id} leads`, () => at(node, (client) => client.transferLeadership(node.id)))
  return node
}

async function restart(cluster, node) {
  await cluster.stop(node)
  cluster.launch(node)
  await cluster.ready(node)
}

/** Runs a story with three founders, of which the last is off. */
async function story(name, program, tell) {
  const cluster = await ProcessCluster.make(3)
  try {
    cluster.program = program
    await cluster.start()
    await cluster.stop(cluster.nodes[2])
    await tell(cluster, ...cluster.nodes)
    console.log(`passed  ${name}`)
  } finally {
    await cluster.close()
  }
}

/** The last release whose configuration has no keys. */
const released = releaseOf('4d5fe09')

await story(
  'it comes back by the proofs of members that it never met',
  undefined,
  async (cluster, one, two, absent) => {
    const four = await replace(cluster, one, two)
    const five = await replace(cluster, two, four)
    const six = await replace(cluster, four, five)
    // The only other voter is three signatures away from what it knows, and has no majority without it.
    await cluster.kill(five)
    cluster.launch(absent)
    await Promise.all([cluster.ready(absent), cluster.ready(six)])
  },
)

await story(
  'amid an upgrade, a member that it knows introduces the new leader',
  released,
  async (cluster, one, two, absent) => {
    const four = await replace(cluster, one, two)
    cluster.program = undefined
    cluster.launch(absent)
    await cluster.ready(absent)
    for (const node of [two, four]) await restart(cluster, node)
  },
)

await story(
  'it says what to do if the others were replaced before keys were recorded',
  released,
  async (cluster, one, two, absent) => {
    const four = await replace(cluster, one, two)
    const five = await replace(cluster, two, four)
    cluster.program = undefined
    cluster.launch(absent)
    await until('it names the cure', async () => {
      const answer = await fetch(`http://${absent.http}/readyz`)
      return answer.status === 503 && (await answer.text()).includes('ggen-market cluster replace')
    })
    await replace(cluster, absent, five)
  },
)
