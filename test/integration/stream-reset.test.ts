import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { compileCommand } from './compiled-command.js'

const PROGRAM = fileURLToPath(new URL('stream-reset.mjs', import.meta.url))
/** A process that loops in Node's HTTP/2 code takes no signal but SIGKILL, and grows by gigabytes. */
const LIMITS = { timeout: 30_000, killSignal: 'SIGKILL' } as const

test.each(['reset', 'goaway'])(
  'a caller that cancels one call because a %s has ended another on the same connection goes on',
  async (frame) => {
    await compileCommand()
    const { stdout } = await promisify(execFile)(process.execPath, [PROGRAM, frame], LIMITS)
    expect(stdout).toBe('refused: UNAVAILABLE\nother: CANCELLED\n')
  },
)
