import { setTimeout as pause } from 'node:timers/promises'
import type { ClusterStatus } from '../client/cluster/cluster-status.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import type { WaitingLine } from './waiting-line.js'

/** A wait shorter than this is not explained. */
const FIRST_LOOK_MS = 700
const LOOK_MS = 1_000

/** Waits for the work, and shows meanwhile what it is waiting for, according to the status of the cluster. */
export async function whileWaiting<T>(
  line: WaitingLine,
  client: Pick<MarketplaceClient, 'clusterStatus'>,
  work: Promise<T>,
  waitsFor: (status: ClusterStatus) => string,
): Promise<T> {
  const over = new AbortController()
  const ended = work.then(
    () => over.abort(),
    () => over.abort(),
  )
  const look = async (afterMs: number) => {
    await pause(afterMs, undefined, { signal: over.signal }).catch(() => {})
    if (over.signal.aborted) return
    // This call ends before the client is closed. Otherwise it would retry on a closed client.
    const status = await client.clusterStatus().catch(() => undefined)
    if (over.signal.aborted) return
    line.show(status === undefined ? 'waiting for the cluster to answer' : `waiting ${waitsFor(status)}`)
  }
  try {
    for (let afterMs = FIRST_LOOK_MS; !over.signal.aborted; afterMs = LOOK_MS) await look(afterMs)
    await ended
    return await work
  } finally {
    line.end()
  }
}
