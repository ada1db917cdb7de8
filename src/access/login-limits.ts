/** Limits on logins that wait for a browser. */
export const LOGIN_LIMITS = {
  /** From the start of a login to its end. */
  loginMs: 10 * 60_000,
  /** Between two questions of a client whether the user is done. */
  pollMs: 2_000,
  /** Life of the token that npm or cargo gets. */
  tokenDays: 90,
  /** Life of a key that an expiring key approves. */
  keyDays: 30,
  /** The client can collect its token for this long, also again if it lost the answer. */
  collectMs: 60_000,
  /** Above that, the oldest is forgotten. */
  finishedMax: 4_000,
  idLengthMax: 64,
  sealedBytesMax: 256,
  /** Test sign-ins whose claims wait for an admin. Above that, the oldest is forgotten. */
  ssoTestsMax: 100,
  ssoTestBytesMax: 60_000,
} as const

/** Wrong passwords for one account. More machines do not help to guess. */
export const WRONG_PASSWORDS = { perSecond: 1 / 30, burst: 10, what: 'wrong passwords' } as const
