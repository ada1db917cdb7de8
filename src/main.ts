#!/usr/bin/env node
// The program `ggen-market`. It puts the command line and the web UI together.
import { endSignals } from './cli/end-signal.js'
import { run } from './cli/program.js'
import { tuneForCommand, tuneForServer } from './runtime/v8-tuning.js'

if (['start', 'serve', 'gateway'].includes(process.argv[2] ?? '')) tuneForServer()
else tuneForCommand()

// A closed pipe (`| head`) is not an error. Any other failure is reported once, on standard error.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(0)
  process.stderr.write(`error: cannot write to standard output: ${error.message}\n`)
  process.exit(1)
})

// A command with its own listeners (`serve`) stops gracefully by itself. Any other command exits at once and restores the terminal.
process.stderr.on('error', (error: NodeJS.ErrnoException) => {
  if (process.stderr.listenerCount('error') === 1) process.exit(error.code === 'EPIPE' ? 0 : 1)
})
const signals = endSignals(process.env)
if (!signals.some(([signal]) => signal === 'SIGHUP')) process.on('SIGHUP', () => {})
for (const [signal, code] of signals) {
  process.on(signal, () => {
    if (process.listenerCount(signal) > 1) return
    if (process.stderr.isTTY) process.stderr.write('\x1b[?25h\x1b[?7h\n')
    process.exit(code)
  })
}

/** Returns the answer, or an empty string if the input ends or is interrupted. */
async function askAtTerminal(question: string, { hidden = false } = {}): Promise<string> {
  const { createInterface } = await import('node:readline/promises')
  const { Writable } = await import('node:stream')
  // The terminal itself shows nothing while readline edits the line, and readline writes it to its output.
  const nowhere = new Writable({ write: (_bytes, _encoding, done) => done() })
  const output = hidden ? nowhere : process.stderr
  if (hidden) process.stderr.write(question)
  const terminal = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 })
  const ended = new Promise<undefined>((resolve) => terminal.once('close', () => resolve(undefined)))
  const answer = await Promise.race([terminal.question(hidden ? '' : question), ended])
  if (hidden || answer === undefined) process.stderr.write('\n')
  terminal.close()
  return answer ?? ''
}

process.exitCode = await run(process.argv.slice(2), {
  env: process.env,
  workFolder: process.cwd(),
  stdout: process.stdout,
  stderr: process.stderr,
  stdin: process.stdin,
  loadPages: async (assets) => (await import('../console/routes.js')).consolePages(assets),
  ask: process.stdin.isTTY && process.stderr.isTTY ? askAtTerminal : undefined,
})
