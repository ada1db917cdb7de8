import { spawn } from 'node:child_process'
import { setPriority } from 'node:os'
import { createInterface } from 'node:readline'
import type { Scrypt } from '../../../client/password.js'
import { MarketplaceError } from '../../../model/error.js'
import { quietly } from '../../../model/quietly.js'
import type { Clock, Timer } from '../../../runtime/clock.js'

/** Reads the arguments of each call from standard input: other users of the machine can see those of a command. It ends with that input. */
const PROGRAM = `require('node:readline').createInterface({ input: process.stdin })
  .on('line', (line) => console.log(require('node:crypto').scryptSync(...JSON.parse(Buffer.from(line, 'hex'))).toString('hex')))`
/** Below the gateway and its node, yet not starved by them. */
const NICENESS = 5
/** Starting a process stalls the gateway for some milliseconds, so it stays for the next call. */
const SCRYPT_IDLE_MS = 10_000

interface Running {
  send(line: string): void
  end(): void
  readonly lines: AsyncIterator<string, undefined>
}

/**
 * Runs scrypt in a process of its own with a lower priority. Anybody can ask for it, and it takes 128 MiB and half a second of a processor. So
 * requests go first, and if memory runs out, the system ends this process and not the gateway.
 */
export class ScryptProcess {
  #running: Running | undefined
  #idle: Timer | undefined

  constructor(private readonly clock: Clock) {}

  /** Make one call at a time. @throws OVERLOADED */
  readonly derive: Scrypt = async (...given) => {
    this.#idle?.cancel()
    this.#running ??= start()
    // In hex, since a password may have characters that end a line.
    this.#running.send(Buffer.from(JSON.stringify(given)).toString('hex'))
    const { value } = await this.#running.lines.next()
    if (value !== undefined) {
      this.#idle = this.clock.after(SCRYPT_IDLE_MS, () => this.stop())
      return Buffer.from(value, 'hex')
    }
    this.stop()
    throw new MarketplaceError({
      reason: 'OVERLOADED',
      message: 'the gateway could not check the password, probably for lack of memory',
      help: 'try again, or log in with a token',
    })
  }

  /** Ends the process. The next call starts another. */
  stop(): void {
    this.#idle?.cancel()
    this.#running?.end()
    this.#running = undefined
  }
}

function start(): Running {
  const child = spawn(process.execPath, ['--input-type=commonjs', '-e', PROGRAM], {
    stdio: ['pipe', 'pipe', 'ignore'],
    // Whatever options preload could write to standard output.
    env: { ...process.env, NODE_OPTIONS: undefined },
  })
  // Whatever fails, there is no answer.
  child.on('error', () => {}).stdin.on('error', () => {})
  // It fails if the gateway has a lower priority already. Then the process has inherited that.
  quietly(() => child.pid !== undefined && setPriority(child.pid, NICENESS))
  return {
    send: (line) => void child.stdin.write(`${line}\n`),
    end: () => void child.stdin.end(),
    lines: createInterface({ input: child.stdout })[Symbol.asyncIterator](),
  }
}
