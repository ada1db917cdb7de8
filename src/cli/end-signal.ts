import { readFileSync } from 'node:fs'

type Signals = readonly (readonly [NodeJS.Signals, number])[]

/** A signal that the system does not know never arrives. */
const ALL: Signals = [
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGHUP', 129],
  ['SIGQUIT', 131],
  ['SIGBREAK', 149],
]

/**
 * Returns the signals that end this process, with the exit code that shells use for each. SIGHUP is missing if the process was started to
 * outlive its terminal: by `nohup`, or from a shell that ignores SIGHUP. Node resets ignored signals when it starts, so only the environment
 * and the parent process show this.
 */
export function endSignals(env: Readonly<Record<string, string | undefined>>): Signals {
  // Shells set `_` to the command that they start.
  const outlives = /(^|\/)nohup$/.test(env._ ?? '') || doesParentIgnoreHangup()
  return outlives ? ALL.filter(([signal]) => signal !== 'SIGHUP') : ALL
}

function doesParentIgnoreHangup(): boolean {
  try {
    const status = readFileSync(`/proc/${process.ppid}/status`, 'utf8')
    const ignored = /^SigIgn:\s*[0-9a-f]*([0-9a-f])$/m.exec(status)?.[1]
    // SIGHUP is signal 1, the lowest bit.
    return Number.parseInt(ignored ?? '0', 16) % 2 === 1
  } catch {
    return false
  }
}

/** How long the process waits for connections that are still closing. */
const LINGER_MS = 1_000

/** For a server that has closed everything. A connection to a machine that has vanished can keep a process alive for minutes. */
export function endSoon(): void {
  setTimeout(() => process.exit(), LINGER_MS).unref()
}
