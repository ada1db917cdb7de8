// What nodes tell of themselves over HTTP.
import { randomInt } from 'node:crypto'
import { createServer } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'

const READY_MS = 60_000

/** Below the ephemeral ports, which any connection may take while a node is down, and below those of `TestCluster`. */
const PORTS = { first: 11_000, count: 9_000 }
let portsTried = randomInt(PORTS.count)

/** Ports that were free a moment ago. They are given out in order, so that a process gets none twice. */
export async function freePorts(count) {
  const ports = []
  while (ports.length < count) {
    const port = PORTS.first + (portsTried++ % PORTS.count)
    if (await isFree(port)) ports.push(port)
  }
  return ports
}

function isFree(port) {
  return new Promise((resolve, reject) => {
    const server = createServer()
    server.once('error', (error) => (error.code === 'EADDRINUSE' ? resolve(false) : reject(error)))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}

/** What `/readyz` says, or undefined where nobody answers. */
export async function factsOf(node) {
  try {
    const answer = await fetch(`http://${node.http}/readyz`, { signal: AbortSignal.timeout(3_000) })
    return await answer.json()
  } catch {
    return undefined
  }
}

/** @param gone whether the node has ended; `words`, the last that it said, for the error */
export async function untilReady(node, { gone, words, withinMs = READY_MS }) {
  const deadline = Date.now() + withinMs
  for (;;) {
    const facts = await factsOf(node)
    if (facts?.ready) return facts
    if (Date.now() > deadline || (await gone()))
      throw new Error(
        `${node.id} is not ready (${facts?.reasons?.join('; ') ?? 'no answer'}):\n${await words()}`,
      )
    await pause(50)
  }
}

/** The node that leads, as the highest term among the nodes says. */
export async function leaderOf(nodes) {
  const deadline = Date.now() + READY_MS
  while (Date.now() < deadline) {
    const told = await Promise.all(nodes.map(async (node) => ({ node, facts: await factsOf(node) })))
    const leaders = told
      .filter(({ facts }) => facts?.role === 'leader')
      .sort((a, b) => b.facts.term - a.facts.term)
    if (leaders[0] !== undefined) return leaders[0].node
    await pause(20)
  }
  throw new Error('no leader')
}
