// A second thread of each worker process. It needs nothing of the first one, which may be in an endless loop.
import { writeSync } from 'node:fs'
import { parentPort } from 'node:worker_threads'
import type { Budget, Resource } from './budget.js'

const POLL_MS = 10
const STANDARD_OUTPUT = 1

function usage(): Budget {
  const { user, system } = process.cpuUsage()
  return { processorMs: (user + system) / 1_000, memoryBytes: process.memoryUsage.rss() }
}

/** Returns the usage of the process at which a job that starts now has spent its budget. */
export function ceilingFor(budget: Budget): Budget {
  const { processorMs, memoryBytes } = usage()
  return { processorMs: processorMs + budget.processorMs, memoryBytes: memoryBytes + budget.memoryBytes }
}

/** Gets a ceiling at the start of each job, and undefined at its end. Above the ceiling, it prints the resource and kills the process. */
export function watchBudgets(): void {
  let timer: NodeJS.Timeout | undefined
  parentPort?.on('message', (ceiling: Budget | undefined) => {
    clearInterval(timer)
    if (ceiling !== undefined) timer = setInterval(check, POLL_MS, ceiling)
  })
  parentPort?.postMessage('ready')
}

function check(ceiling: Budget): void {
  const used = usage()
  const resource = (Object.keys(ceiling) as Resource[]).find((each) => used[each] > ceiling[each])
  if (resource === undefined) return
  try {
    writeSync(STANDARD_OUTPUT, resource)
  } finally {
    // The write fails if the parent is gone.
    process.kill(process.pid, 'SIGKILL')
  }
}
