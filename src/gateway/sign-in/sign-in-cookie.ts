import { quietly } from '../../model/quietly.js'

/** What the gateway needs to know again when the browser comes back from the issuer. The browser keeps it, so any gateway can go on. */
export interface StartedSignIn {
  readonly issuer: string
  readonly state: string
  readonly nonce: string
  /** Proves that the same browser began (RFC 7636). */
  readonly verifier: string
}

const NAME = 'ggen_sign_in'
/** The user has this long to log in at the issuer. */
const SECONDS = 600

/** @param address of the routes that read it, for clients */
export function setCookie(started: StartedSignIn, address: string): string {
  const value = Buffer.from(JSON.stringify(started)).toString('base64url')
  return `${NAME}=${value}; ${attributes(SECONDS, address)}`
}

export function endCookie(address: string): string {
  return `${NAME}=; ${attributes(0, address)}`
}

function attributes(seconds: number, address: string): string {
  const { protocol, pathname } = new URL(address)
  // Lax: the browser sends it when it comes back from the issuer, which is another site.
  return `Path=${pathname}; Max-Age=${seconds}; HttpOnly; SameSite=Lax${protocol === 'https:' ? '; Secure' : ''}`
}

/** Returns what the browser kept; undefined if it has nothing that this gateway wrote. */
export function readCookie(header: string | undefined): StartedSignIn | undefined {
  const value = header
    ?.split(';')
    .map((each) => each.trim())
    .find((each) => each.startsWith(`${NAME}=`))
    ?.slice(NAME.length + 1)
  if (!value) return undefined
  const found = quietly(() => JSON.parse(Buffer.from(value, 'base64url').toString()))
  const { issuer, state, nonce, verifier } = found ?? {}
  const isWhole = [issuer, state, nonce, verifier].every((each) => typeof each === 'string' && each !== '')
  return isWhole ? { issuer, state, nonce, verifier } : undefined
}
