import { hash, timingSafeEqual } from 'node:crypto'
import { isAccountName } from '../../access/account-name.js'
import { WRONG_PASSWORDS } from '../../access/login-limits.js'
import { MarketplaceError } from '../../model/error.js'
import { CallRate } from '../../runtime/call-rate.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'

const NO_PROOF = new Uint8Array(32)

export interface LoggedIn {
  readonly index: number
  /** Seed of the login token of the account. Only the password unseals it. */
  readonly sealedSeed: Uint8Array
}

/** Checks passwords. */
export class PasswordCheck {
  readonly #failures: CallRate

  constructor(private readonly context: Pick<RegistryContext, 'state' | 'clock'>) {
    this.#failures = new CallRate(context.clock, WRONG_PASSWORDS)
  }

  /** @throws CALLER_UNKNOWN, also if there is no such account; OVERLOADED, NO_LEADER */
  async logIn(account: string, proof: Uint8Array, options: CallOptions = {}): Promise<LoggedIn> {
    const who = `account ${account.slice(0, 64)}`
    // Linearizable, also on a mirror: a password that was just replaced must not work, and the new one must not count as a failure.
    await using view = await openView(this.context, { consistency: 'linearizable' }, options)
    // After the wait, so that guesses that arrive together are counted one by one.
    this.#failures.check(who)
    const record = isAccountName(account) ? view.access.password(account) : undefined
    // The comparison takes the same time whether there is a password or not.
    const isRight = timingSafeEqual(hash('sha256', proof, 'buffer'), record?.proofSha256 ?? NO_PROOF)
    if (record !== undefined && isRight) return { index: view.appliedIndex, sealedSeed: record.sealedSeed }
    this.#failures.take(who)
    throw new MarketplaceError({
      reason: 'CALLER_UNKNOWN',
      field: 'password',
      message: 'account or password is wrong',
      help: 'an account sets its password with `ggen-market access password`',
    })
  }
}
