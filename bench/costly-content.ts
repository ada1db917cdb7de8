import { type ChildProcess, fork } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { getPriority, setPriority } from 'node:os'
import { toAccountName } from '../src/access/account-name.js'
import { toUpstreamName } from '../src/access/upstream/upstream.js'
import type { MarketplaceClient } from '../src/client/marketplace-client.js'
import { parsePatternArgument } from '../src/client/typed-upstream.js'
import { assert, defined } from '../src/model/assert.js'
import { Ed25519Signer } from '../src/trust/signer.js'
import { formatToken } from '../src/trust/token-text.js'
import { type Figure, percentile, ratioFigure, valueFigure } from './figure.js'
import { BENCH_FORMATS, publishTo } from './format-packages.js'
import { load, openLoop } from './load.js'
import { allocatedByTreeMib, claim, makeCluster, type NodeProcess } from './nodes.js'
import { NpmClient, npmArchive } from './npm-client.js'
import { benchSigner } from './registration.js'

const CALLERS = 4
/** `QUICK=1` in the environment only shows that it runs. */
const READS = { perSecond: 100, forMs: process.env.QUICK ? 5_000 : 30_000 }
const ORDINARY_MS = READS.forMs / 3
const MEMORY_SAMPLE_MS = 50

/** A reader, alone and while publishers and an upstream send small content that is costly to read. */
export async function costlyContent(): Promise<Figure[]> {
  const cluster = await makeCluster({}, 1, { gateways: true })
  try {
    await cluster.start()
    return await measure(await cluster.leader())
  } finally {
    await cluster.close()
  }
}

async function measure(node: NodeProcess): Promise<Figure[]> {
  const url = `http://${node.gateway}`
  await using admin = await claim(node)
  const reader = new NpmClient(`${url}/npm`, await newPublisher(admin, 'reader'))
  const tokens: string[] = []
  for (let at = 0; at < CALLERS; at++) tokens.push(await newPublisher(admin, `caller${at}`))
  await reader.publish('small', '1.0.0', await npmArchive('small', '1.0.0', 100))
  const read = () => reader.get('/small')
  await load({ inFlight: 1, forMs: 3_000 }, read)
  const usualMs = percentile(await openLoop(READS, read), 99)

  const beforeMib = allocatedByTreeMib(node.child?.pid)
  const ordinaryMs = await besideOrdinaryPublishes(url, tokens, read)
  const ordinaryMib = allocatedByTreeMib(node.child?.pid)
  const callers = fork(new URL('./costly-content-main.js', import.meta.url), [url, ...tokens])
  // A process of its own takes the samples, so that they do not delay the reader.
  const sampler = fork(
    new URL('./peak-memory-main.js', import.meta.url),
    [node.child?.pid, MEMORY_SAMPLE_MS].map(String),
  )
  // Real callers pack their inputs on machines of their own.
  for (const { pid = 0 } of [callers, sampler]) setPriority(pid, getPriority() + 5)
  try {
    await admin.access.change(benchSigner, {
      action: 'setUpstream',
      upstream: toUpstreamName('costly'),
      protocol: 'nuget',
      url: await ask<string>(callers, 'upstream'),
      packages: [parsePatternArgument('nuget:*', 'packages')],
      mayBePrivate: true,
    })
    callers.send('start')
    const besideMs = percentile(await openLoop(READS, read), 99)
    const answers = await ask<Record<string, number>>(callers, 'stop')
    const peakMib = await ask<number>(sampler, 'peak')
    return [
      ratioFigure(
        'p99 of a reader',
        'ms',
        [besideMs],
        { name: 'alone', values: [usualMs] },
        { kind: 'ratio at most', of: 3 },
      ),
      ratioFigure('the same', 'ms', [besideMs], { name: 'beside ordinary publishes', values: [ordinaryMs] }),
      valueFigure('growth of node, gateway and workers, at its peak', peakMib - beforeMib, 'MiB', 300),
      valueFigure('the part of it from ordinary publishes', ordinaryMib - beforeMib, 'MiB'),
      valueFigure('their memory before', beforeMib, 'MiB'),
      ...Object.entries(answers).map(([name, count]) => valueFigure(name, count, 'times')),
    ]
  } finally {
    callers.kill()
    sampler.kill()
  }
}

/** Most costly inputs end as a publish, which takes the processors too. @returns the p99 of the reader, in milliseconds */
async function besideOrdinaryPublishes(
  url: string,
  tokens: readonly string[],
  read: () => Promise<unknown>,
): Promise<number> {
  const publishing = tokens.map((token, caller) => {
    const client = new NpmClient(url, token)
    return load({ inFlight: 1, forMs: ORDINARY_MS }, async (n) =>
      publishTo(client, await BENCH_FORMATS.go.make('ours', `team${caller}`, `n${n}`)),
    )
  })
  const [latenciesMs] = await Promise.all([openLoop({ ...READS, forMs: ORDINARY_MS }, read), ...publishing])
  return percentile(latenciesMs, 99)
}

async function ask<Answer>(child: ChildProcess, question: string): Promise<Answer> {
  assert(child.connected, 'a process of the bench has ended')
  child.send(question)
  const [answer] = await Promise.race([once(child, 'message'), once(child, 'disconnect')])
  return defined(answer, `the answer to ${question}`)
}

/** @returns the token of a new account */
async function newPublisher({ access }: MarketplaceClient, name: string): Promise<string> {
  const seed = randomBytes(32)
  await access.change(benchSigner, {
    action: 'createServiceToken',
    name: toAccountName(name),
    publicKey: Ed25519Signer.fromSeed(seed).publicKey,
    role: 'publisher',
    scope: {},
    label: 'bench',
    untilMs: Date.now() + 3_600_000,
  })
  return formatToken(seed)
}
