import { bytesEqual } from '../model/codec.js'
import { LOGIN_LIMITS } from './login-limits.js'

/** A login that has got its token. */
export interface FinishedLogin {
  /** Encrypted for the client that began the login. Absent once its time to collect it is over. */
  readonly sealedToken?: Uint8Array | undefined
}

/** Tokens on their way from a browser to a package manager. They are in memory only, and never in the Raft log. */
export class FinishedLogins {
  /** The oldest first. */
  readonly #logins = new Map<string, { readonly sealedToken: Uint8Array; readonly atMs: number }>()

  constructor(
    private readonly nowMs: () => number,
    private readonly entriesMax: number = LOGIN_LIMITS.finishedMax,
  ) {}

  /** @returns false if the login has another token already */
  finish(id: string, sealedToken: Uint8Array): boolean {
    this.#forgetOld()
    const known = this.#logins.get(id)?.sealedToken
    if (known !== undefined) return bytesEqual(known, sealedToken)
    // A copy, since the bytes may be part of a large message.
    this.#logins.set(id, { sealedToken: Uint8Array.from(sealedToken), atMs: this.nowMs() })
    this.#forgetOld()
    return true
  }

  /** Returns undefined for a login that has no token yet. */
  find(id: string): FinishedLogin | undefined {
    this.#forgetOld()
    const found = this.#logins.get(id)
    if (found === undefined) return undefined
    return this.nowMs() - found.atMs < LOGIN_LIMITS.collectMs ? { sealedToken: found.sealedToken } : {}
  }

  #forgetOld(): void {
    for (const [id, { atMs }] of this.#logins) {
      if (this.nowMs() - atMs < LOGIN_LIMITS.loginMs && this.#logins.size <= this.entriesMax) return
      this.#logins.delete(id)
    }
  }
}
