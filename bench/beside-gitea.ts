// What the subjects that compare one format with Gitea have in common.
import { randomBytes } from 'node:crypto'
import { formatToken } from '../src/trust/token-text.js'
import type { Bed } from './bed.js'
import { startGateway } from './gateway.js'
import { startGitea } from './gitea.js'
import { load, rounds } from './load.js'
import { claim, createToken } from './nodes.js'
import { NpmClient } from './npm-client.js'

const READS = { inFlight: 64, forMs: 2_000 }

export interface Repository {
  /** Without a slash at the end. */
  readonly url: string
  readonly token: string
}

/** One private node, and Gitea. `stops` takes whatever else must end with them. */
export async function startBoth(bed: Bed) {
  const cluster = await bed.cluster(1)
  const seed = randomBytes(32)
  {
    await using admin = await claim(await cluster.leader())
    await createToken(admin, seed, 'publisher')
  }
  const front = await startGateway(cluster)
  const gitea = await startGitea()
  const stops: (() => unknown)[] = [front.stop, gitea.stop]
  return {
    ours: { url: front.address, token: formatToken(seed) },
    gitea,
    stops,
    async [Symbol.asyncDispose]() {
      for (const stop of stops.toReversed()) await stop()
    },
  }
}

export function below({ url, token }: Repository, path: string): Repository {
  return { url: url + path, token }
}

export function atLeast(of: number) {
  return { kind: 'ratio at least', of } as const
}

/** @returns the rates of one subject in all rounds, by its position */
export async function inTurns<T>(bed: Bed, subjects: readonly T[], measure: (subject: T) => Promise<number>) {
  const results = await rounds(bed.rounds, async () => {
    const rates: number[] = []
    for (const subject of subjects) rates.push(await measure(subject))
    return rates
  })
  return (at: number) => results.map((rates) => rates[at] ?? Number.NaN)
}

/** Reads one path from each repository in turn. @returns as {@link inTurns} */
export function readRates(bed: Bed, repositories: readonly Repository[], path: string) {
  const readers = repositories.map(({ url, token }) => new NpmClient(url, token))
  return inTurns(bed, readers, async (each) => (await load(READS, () => each.get(path, '*/*'))).perSecond)
}
