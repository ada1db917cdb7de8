import { MarketplaceError, shuttingDown } from 'ggen-marketplace/order'

/** What the SDK throws: an answer of the server with its status, or a failure on the way, which has none. */
interface RequestFailure extends Error {
  readonly code?: string
  readonly $metadata?: { readonly httpStatusCode?: number; readonly clockSkewCorrected?: boolean }
}

const BUSY = /^(SlowDown|Throttling|ThrottlingException|RequestLimitExceeded|TooManyRequests(Exception)?)$/
const PASSING = /^(RequestTimeout|TimeoutError|ConditionalRequestConflict|OperationAborted)$/
/** The way to the server is broken or closed right now. Other failures without an answer come from the settings, such as a wrong certificate. */
const NO_WAY = /^(ECONN\w+|EHOST\w+|ENET\w+|EPIPE|ETIMEDOUT|ENOTFOUND|EAI_AGAIN)$/

export function statusOf(error: unknown): number | undefined {
  return (error as RequestFailure).$metadata?.httpStatusCode
}

/** Missing objects have the same status. */
export function isBucketMissing(error: unknown): boolean {
  return (error as RequestFailure).name === 'NoSuchBucket'
}

/** Whether the same request may succeed a little later: the server is busy, restarts, or cannot be reached. */
export function isPassing(error: unknown): boolean {
  const { name, code, $metadata } = error as RequestFailure
  const status = statusOf(error)
  if (status === undefined) return name === 'TimeoutError' || NO_WAY.test(code ?? '')
  if (status >= 500 || status === 429) return status !== 501
  return BUSY.test(name) || PASSING.test(name) || $metadata?.clockSkewCorrected === true
}

/** Returns what to throw once a request has failed for good. @param place names the bucket */
export function bucketError(error: unknown, place: string): MarketplaceError {
  if (error instanceof MarketplaceError) return error
  const { name, message, code } = error as RequestFailure
  if (name === 'AbortError') return shuttingDown()
  const status = statusOf(error)
  const said = [status && `status ${status}`, name, code, message.split('\n')[0]]
  const what = [...new Set(said)]
    .filter((part) => part && !/^(Error|Unknown|UnknownError)$/.test(`${part}`))
    .join(', ')
  // The error itself is no cause to pass on: it holds the request, with its credentials.
  const parts = { details: { place, ...(status === undefined ? {} : { status: String(status) }) } }
  if (status === 429 || status === 503 || BUSY.test(name))
    return new MarketplaceError({
      ...parts,
      reason: 'OVERLOADED',
      message: `${place} is busy: ${what}`,
      help: 'try again in a minute; if it happens often, raise the limits of the S3 server',
    })
  if (isPassing(error))
    return new MarketplaceError({
      ...parts,
      reason: 'UNREACHABLE',
      message: `${place} does not answer: ${what}`,
      help: 'check that the S3 server runs and that this machine reaches it; then try again',
    })
  return new MarketplaceError({
    ...parts,
    reason: 'STORAGE_FAILED',
    message: `${place} refuses a request: ${what}`,
    help: cureOf(name, code, status),
  })
}

/** Returns the error as one of the settings: at the start, a refusal means that they are wrong. */
export function settingsError(error: unknown, place: string): MarketplaceError {
  const { reason, message, help, details } = bucketError(error, place)
  return new MarketplaceError({
    reason: reason === 'STORAGE_FAILED' ? 'CONFIG_INVALID' : reason,
    message,
    help,
    details,
  })
}

function cureOf(name: string, code: string | undefined, status: number | undefined): string {
  if (status === undefined && code !== undefined)
    return 'check whether the endpoint needs http or https; for a CA of your own, set NODE_EXTRA_CA_CERTS'
  if (status === undefined) return 'set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION, or pass them'
  if (name === 'NoSuchBucket' || status === 404) return 'create the bucket, or correct its name'
  if (/^(InvalidAccessKeyId|SignatureDoesNotMatch|ExpiredToken|InvalidToken)$/.test(name))
    return 'correct the access key and its secret'
  if (
    /^(PermanentRedirect|AuthorizationHeaderMalformed|IllegalLocationConstraint)/.test(name) ||
    status === 301
  )
    return 'correct the region or the endpoint: the bucket is elsewhere'
  if (status === 403)
    return 'allow these credentials to read, write, list and delete the objects of the bucket'
  return 'check the settings of the bucket and the log of the S3 server'
}
