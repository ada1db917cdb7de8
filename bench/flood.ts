import { fork } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { Agent, get } from 'node:http'
import { formatToken } from '../src/trust/token-text.js'
import type { Bed } from './bed.js'
import { type Figure, percentile, ratioFigure, valueFigure } from './figure.js'
import { startGateway } from './gateway.js'
import { load, openLoop } from './load.js'
import { claim, createToken } from './nodes.js'
import { NpmClient, npmArchive } from './npm-client.js'
import { benchSigner } from './registration.js'

const FLOOD_MS = 30_000
const READS_PER_SECOND = 100

/** A reader of a private registry, alone and while callers without a valid token send their worst from the same address. */
export async function flood(bed: Bed): Promise<Figure[]> {
  const cluster = await bed.cluster()
  const front = await startGateway(cluster)
  const agent = new Agent({ keepAlive: true })
  try {
    await new NpmClient(`${front.address}/npm`).publish(
      'small',
      '1.0.0',
      await npmArchive('small', '1.0.0', 100),
    )
    await using admin = await claim(await cluster.leader())
    await admin.access.change(benchSigner, { action: 'setAccessMode', mode: 'private' })
    const seed = randomBytes(32)
    await createToken(admin, seed, 'reader')
    const headers = { authorization: `Bearer ${formatToken(seed)}` }
    const read = () =>
      new Promise<void>((resolve, reject) => {
        get(`${front.address}/npm/small`, { agent, headers }, (answer) => {
          if (answer.statusCode !== 200) reject(new Error(`the reader got ${answer.statusCode}`))
          answer.resume().on('end', resolve)
        }).on('error', reject)
      })
    const p99 = async () =>
      percentile(await openLoop({ perSecond: READS_PER_SECOND, forMs: FLOOD_MS }, read), 99)
    await load({ inFlight: 1, forMs: 3_000 }, read)
    const usualMs = await p99()
    const mib = (field: string) =>
      Number(new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync(`/proc/${front.pid}/status`, 'utf8'))?.[1]) /
      1024
    // Resets the peak to what the process has now.
    writeFileSync(`/proc/${front.pid}/clear_refs`, '5')
    const beforeMib = mib('VmRSS')
    const callers = fork(new URL('./flood-main.js', import.meta.url), [new URL(front.address).port])
    await once(callers, 'message')
    const floodedMs = await p99().finally(() => callers.kill('SIGKILL'))
    return [
      valueFigure('growth of the gateway, at its peak', mib('VmHWM') - beforeMib, 'MiB', 64),
      valueFigure('its memory before', beforeMib, 'MiB'),
      ratioFigure(
        'p99 of a reader',
        'ms',
        [floodedMs],
        { name: 'alone', values: [usualMs] },
        { kind: 'ratio at most', of: 3 },
      ),
    ]
  } finally {
    agent.destroy()
    front.stop()
  }
}
