import { portOf } from '../../config/advertised-address.js'
import type { ServerConfig } from '../../config/server-config.js'
import { isWildcard } from '../../model/address.js'
import { holderOfPort } from '../../runtime/port-holder.js'
import { type Finding, ok, problem, warning } from './finding.js'

const ANSWER_MS = 3_000

/** The node of these settings, as it runs on this machine. */
export interface NodeHere {
  /** Undefined if this user may not see which process it is. */
  readonly processId: number | undefined
  readonly ready: boolean
  /** Why it is not ready. */
  readonly reasons: readonly string[]
}

/** Returns the running node, which answers at its port for health. Undefined if it does not run, or another node answers there. */
export async function findNodeHere({ nodeId, listen }: ServerConfig): Promise<NodeHere | undefined> {
  try {
    const answer = await fetch(`http://${localAddress(listen.http)}/readyz`, {
      signal: AbortSignal.timeout(ANSWER_MS),
    })
    const { nodeId: found, ready, reasons } = (await answer.json()) as Record<string, unknown>
    if (found !== nodeId) return undefined
    return {
      processId: holderOfPort(listen.http)?.processId,
      ready: ready === true,
      reasons: Array.isArray(reasons) ? reasons.map(String) : [],
    }
  } catch {
    return undefined
  }
}

/** Returns the address at which this machine itself reaches a server that listens on `listen`. */
export function localAddress(listen: string): string {
  return isWildcard(listen) ? `127.0.0.1:${portOf(listen)}` : listen
}

export function judgeNodeHere(nodeId: string, { processId, ready, reasons }: NodeHere): Finding {
  const name = `${nodeId}${processId === undefined ? '' : ` (process ${processId})`}`
  if (ready) return ok('node', `${name} runs and is ready`, nodeId)
  if (reasons.join() === 'opening')
    return warning('node', `${name} is still opening its data`, 'wait, and read its log', nodeId)
  return problem('node', `${name} is not ready: ${reasons.join('; ')}`, 'read its log for what to do', nodeId)
}
