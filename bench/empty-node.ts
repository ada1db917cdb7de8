import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { Bed } from './bed.js'
import { type Figure, valueFigure } from './figure.js'
import { memoryMib, rootFile } from './nodes.js'
import { freeAddress } from './python-peers.js'

const SETTLE_MS = 20_000
const RESIDENT_MIB_MAX = 170

/** The first `ggen-market start` of a new user, who has set no variable. */
export async function emptyNode(bed: Bed): Promise<Figure[]> {
  const port = (await freeAddress()).replace(/.*:/, '')
  const beganMs = performance.now()
  const child = spawn(fileURLToPath(rootFile('bin/ggen-market')), ['start', '--port', port], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { PATH: `${dirname(process.execPath)}:${process.env.PATH}`, HOME: join(bed.folder, 'home') },
  })
  process.once('exit', () => child.kill('SIGKILL'))
  const ended = once(child, 'exit')
  // It prints its address when it serves.
  await Promise.race([once(child.stdout, 'data'), ended])
  const startMs = performance.now() - beganMs
  await pause(SETTLE_MS)
  if (child.exitCode !== null) throw new Error(`ggen-market start ended with ${child.exitCode}`)
  const processes = withDescendants(child.pid ?? 0)
  const sum = (field: string) => processes.reduce((mib, pid) => mib + memoryMib(pid, field), 0)
  const figures = [
    valueFigure(`resident, sum of ${processes.length} processes`, sum('VmRSS'), 'MiB', RESIDENT_MIB_MAX),
    valueFigure('the same without mapped files', sum('RssAnon'), 'MiB'),
    valueFigure('from the command to serving', startMs / 1_000, 's'),
  ]
  child.kill('SIGTERM')
  await ended
  return figures
}

function withDescendants(pid: number): number[] {
  const children = readdirSync(`/proc/${pid}/task`).flatMap(
    (thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').match(/\d+/g) ?? [],
  )
  return [pid, ...children.flatMap((child) => withDescendants(Number(child)))]
}
