import { randomBytes } from 'node:crypto'
import { toAccountName } from '../../../access/account-name.js'
import { LOGIN_LIMITS, WRONG_PASSWORDS } from '../../../access/login-limits.js'
import type { Scrypt } from '../../../client/password.js'
import { networkOf } from '../../../gateway/edge/throttle.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { HttpError } from '../../../gateway/gateway-error.js'
import type { Signer } from '../../../interface/crypto-verifier.js'
import { hasReason } from '../../../model/error.js'
import { CallRate } from '../../../runtime/call-rate.js'
import { Ed25519Signer } from '../../../trust/signer.js'
import { formatToken } from '../../../trust/token-text.js'

const TOKEN_MS = LOGIN_LIMITS.tokenDays * 24 * 3_600_000

/** Checks of passwords that wait. */
export const PASSWORD_CHECKS = { waitingMax: 32, ofAddressMax: 10 } as const

/**
 * Makes tokens for people who know the password of their account. A password stays on this machine, and is forgotten. One is checked after the
 * other: that takes half a second and 128 MiB, and anybody can ask for it.
 */
export class PasswordLogins {
  /** By address, the one whose turn is next first. Each has the starts of its checks. */
  readonly #waiting = new Map<string, (() => void)[]>()
  #isChecking = false
  /** Nodes count too, but only after the costly part. */
  readonly #failures: CallRate

  constructor(
    private readonly parts: Pick<GatewayParts, 'anonymous' | 'connect' | 'clock'>,
    private readonly scrypt: Scrypt,
  ) {
    this.#failures = new CallRate(parts.clock, WRONG_PASSWORDS)
  }

  /** @param address of the client. @throws CALLER_UNKNOWN, OVERLOADED */
  async newToken(account: string, password: string, address: string): Promise<string> {
    const { connect, clock } = this.parts
    const signer = await this.#check(account, password, networkOf(address))
    await using client = connect(signer, 'npm')
    const seed = randomBytes(32)
    await client.access.change(signer, {
      action: 'createToken',
      name: toAccountName(account),
      publicKey: Ed25519Signer.fromSeed(seed).publicKey,
      role: 'publisher',
      scope: {},
      label: 'npm login',
      untilMs: Math.floor(clock.wallMs()) + TOKEN_MS,
    })
    return formatToken(seed)
  }

  /** Returns the key that the password gives. */
  async #check(account: string, password: string, address: string): Promise<Signer> {
    const who = `account ${account.slice(0, 64)}`
    this.#failures.check(who)
    try {
      // Only this part waits for its turn. A node that is slow to answer holds up nobody else.
      return await this.parts.anonymous.client.access.logIn(account, password, async (...given) => {
        await this.#turn(address)
        try {
          this.#failures.check(who)
          return await this.scrypt(...given)
        } finally {
          this.#next()
        }
      })
    } catch (error) {
      if (hasReason(error, 'CALLER_UNKNOWN')) this.#failures.borrow(who, 1, 0)
      throw error
    }
  }

  /** Addresses take turns, so one that asks without end delays the others by one check. @throws OVERLOADED */
  async #turn(address: string): Promise<void> {
    const own = this.#waiting.get(address) ?? []
    const { waitingMax, ofAddressMax } = PASSWORD_CHECKS
    if (own.length >= ofAddressMax || [...this.#waiting.values()].flat().length >= waitingMax)
      throw new HttpError(429, {
        reason: 'OVERLOADED',
        message: 'too many people log in with a password right now',
        help: 'try again in a few seconds',
      })
    await new Promise<void>((start) => {
      this.#waiting.set(address, [...own, start])
      if (!this.#isChecking) this.#next()
    })
  }

  #next(): void {
    const [[address, [start, ...later]] = ['', []]] = this.#waiting
    this.#waiting.delete(address)
    if (later.length > 0) this.#waiting.set(address, later)
    this.#isChecking = start !== undefined
    start?.()
  }
}
