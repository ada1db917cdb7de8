import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'

const GRACE_MS = 10_000

/** Stops a server with SIGTERM, and with SIGKILL after the grace period. Gitea can close its port and then never exit. */
export async function stopProcess(child: ChildProcess, graceMs = GRACE_MS): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const exited = once(child, 'exit')
  child.kill('SIGTERM')
  const timer = setTimeout(() => child.kill('SIGKILL'), graceMs)
  await exited
  clearTimeout(timer)
}
