import * as client from 'openid-client'
import { MarketplaceError } from '../model/error.js'

/** Of what an issuer says about a failure. */
const REASON_LENGTH_MAX = 300

/** Returns the OAuth error with which an issuer has refused (RFC 6749, sections 4.1.2.1 and 5.2). */
function refusalIn(
  error: unknown,
): { readonly code: string; readonly description?: string | undefined } | undefined {
  if (error instanceof client.AuthorizationResponseError || error instanceof client.ResponseBodyError)
    return { code: error.error, description: error.error_description }
  // The library reads no body after a challenge, and only a client that failed to authenticate gets one.
  if (!(error instanceof client.WWWAuthenticateChallengeError)) return undefined
  return { code: 'invalid_client', description: error.cause[0]?.parameters.error_description }
}

/** Whether an issuer has refused the client's id or secret. Keycloak calls a wrong secret `unauthorized_client`. */
export function isUnknownClient(error: unknown): boolean {
  return (
    statusIn(error) === 401 ||
    ['invalid_client', 'unauthorized_client'].includes(refusalIn(error)?.code ?? '')
  )
}

/** Whether the token endpoint has answered as OAuth says, whatever it has refused. */
export function isOauthRefusal(error: unknown): boolean {
  return refusalIn(error) !== undefined
}

function statusIn(error: unknown): number | undefined {
  const { status, cause } = Object(error)
  return cause instanceof Response ? cause.status : status
}

/** Says why a code gave no tokens. @param secret is left out, should the issuer repeat it */
export function describeRefusal(error: unknown, secret: string | undefined): string {
  const refusal = refusalIn(error)
  if (refusal === undefined) {
    const status = statusIn(error)
    const answer = status === undefined ? '' : `: its token endpoint answered with status ${status}`
    return ownErrorIn(error)?.message ?? `the issuer did not confirm who you are${answer}`
  }
  const text = [refusal.code, refusal.description].filter(Boolean).join(': ')
  const redacted = secret === undefined ? text : text.replaceAll(secret, '…')
  return `the issuer refused: ${redacted.slice(0, REASON_LENGTH_MAX).replace(/\.$/, '')}`
}

/** Says why an issuer could not be discovered. */
export function describeDiscovery(error: unknown): string {
  const isOther =
    error instanceof client.ClientError && error.code === 'OAUTH_JSON_ATTRIBUTE_COMPARISON_FAILED'
  const named: unknown = isOther ? Object(error.cause).body?.issuer : undefined
  if (typeof named !== 'string') return 'the issuer does not answer as it should: try again later'
  return `the issuer calls itself ${named.slice(0, REASON_LENGTH_MAX)}. An admin must give exactly that address to \`ggen-market sso set\``
}

/** The library wraps what the way out throws. */
export function ownErrorIn(error: unknown): MarketplaceError | undefined {
  return [error, Object(error).cause].find((each) => each instanceof MarketplaceError)
}
