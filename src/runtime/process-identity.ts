import { readFileSync, readlinkSync } from 'node:fs'
import { hostname } from 'node:os'
import { quietly } from '../model/quietly.js'
import { readIfAny } from './absent.js'

/**
 * Returns the name of the space in which the process ids of this process are valid. In processes with the same space,
 * an id means the same process. Each container has a separate space (pid_namespaces(7)), and each start of a machine
 * makes a new one.
 */
export function processSpace(): string {
  space ??= readSpace()
  return space
}

/**
 * Returns the start time of a process in this space, in the unit of the system. The system reuses process ids, but
 * never with the same start time.
 * @returns undefined if the process does not run; `unknown` if it runs, but the system does not report its start time
 */
export function startOfProcess(pid: number): string | undefined {
  if (!answersSignals(pid)) return undefined
  const stat = areOursIn('/proc') ? readIfAny(`/proc/${pid}/stat`) : undefined
  if (stat === undefined) return UNKNOWN_START
  // See proc_pid_stat(5). The name in brackets may contain any character. Then come the state and, 19 fields later, the
  // start time.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  const hasEnded = fields[0] === 'Z' || fields[0] === 'X'
  return hasEnded ? undefined : fields[19]
}

/** Whether a process with this id runs in this space and has this start time. An `unknown` start time matches any. */
export function isRunning(pid: number, start: string = UNKNOWN_START): boolean {
  const actual = startOfProcess(pid)
  if (actual === undefined) return false
  return actual === start || [actual, start].includes(UNKNOWN_START)
}

const UNKNOWN_START = 'unknown'
let space: string | undefined

function readSpace(): string {
  const boot = quietly(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim())
  const namespace = quietly(() => readlinkSync('/proc/self/ns/pid').replace(/\D/g, ''))
  return boot === undefined || namespace === undefined
    ? encodeURIComponent(hostname())
    : `${boot}/${namespace}`
}

function answersSignals(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    // The process runs, but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}

/**
 * Whether /proc shows the process ids of this space. A container may see the /proc of its host, which has other ids.
 */
function areOursIn(proc: string): boolean {
  return quietly(() => readlinkSync(`${proc}/self`)) === `${process.pid}`
}
