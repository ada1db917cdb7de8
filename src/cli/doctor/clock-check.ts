import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { counted } from '../../model/count.js'
import { inWords } from '../../model/duration.js'
import { type Finding, ok, problem, warning } from './finding.js'

/** Synchronised clocks differ by milliseconds. */
const APART_MS_LOW = 1_000
/** A leader whose clock is this far from the majority's accepts no writes: `clockSkewMaxMs` in `node/node-options.ts`. */
export const APART_MS_MAX = 60_000

/** When the status arrived, by the clock of this machine. */
export interface AskedAt {
  readonly nowMs: number
  /** How much the offset may be wrong: half of the time that the question took. */
  readonly marginMs: number
}

interface ShownClock {
  /** Undefined: this machine. */
  readonly node: string | undefined
  /** How far it is ahead of the clock of the node that answered. */
  readonly aheadMs: number
}

/** Compares the clocks of the members with each other, and that of this machine with them. */
export function judgeClocks(status: ClusterStatus, { nowMs, marginMs }: AskedAt): readonly Finding[] {
  const { clockMs, nodes } = status
  if (clockMs === undefined) return []
  const members = nodes.flatMap(({ id, clockAheadMs }): ShownClock[] =>
    clockAheadMs === undefined ? [] : [{ node: id, aheadMs: clockAheadMs }],
  )
  const here = nowMs - clockMs
  const right = medianOf(
    members.map(({ aheadMs }) => aheadMs),
    here,
  )
  const apart = (aheadMs: number) => aheadMs - right
  const wrong = members.filter(({ aheadMs }) => Math.abs(apart(aheadMs)) >= APART_MS_LOW)
  const mine = Math.abs(apart(here)) - marginMs >= APART_MS_LOW ? [{ node: undefined, aheadMs: here }] : []
  if (wrong.length + mine.length > 0)
    return [...wrong, ...mine].map(({ node, aheadMs }) => clockFinding(node, apart(aheadMs)))
  return [ok('clock', `the clocks of ${counted(members.length, 'member')} and of this machine agree`)]
}

function clockFinding(node: string | undefined, apartMs: number): Finding {
  const whose = node === undefined ? 'the clock of this machine' : `the clock of ${node}`
  const message = `${whose} is ${inWords(Math.abs(apartMs))} ${apartMs > 0 ? 'ahead of' : 'behind'} the others`
  const help = 'synchronise it: turn on systemd-timesyncd, chrony or ntpd on that machine'
  if (node !== undefined && Math.abs(apartMs) >= APART_MS_MAX)
    return problem('clock', `${message}: it accepts no writes as the leader`, help, node)
  return warning('clock', message, help, node)
}

/** Returns the middle clock. If there are two, returns the one that is nearer to this machine's. */
function medianOf(clocks: readonly number[], here: number): number {
  const sorted = clocks.toSorted((a, b) => a - b)
  const middle = (sorted.length - 1) / 2
  const low = sorted[Math.floor(middle)] ?? here
  const high = sorted[Math.ceil(middle)] ?? here
  return Math.abs(low - here) <= Math.abs(high - here) ? low : high
}
