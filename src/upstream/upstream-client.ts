import type { Upstream } from '../access/upstream.js'
import { MarketplaceError } from '../model/error.js'
import type { Outbound, OutboundStream } from '../runtime/outbound.js'

/** An upstream registry with its secret. */
export interface ReachedUpstream extends Upstream {
  readonly token?: string | undefined
}

const REDIRECTS_MAX = 5
/** npm, yarn and cargo wait at least 30 seconds for the registry itself. */
export const SILENCE_MS = 20_000

/**
 * Sends a request to an upstream registry, and follows redirects. Private addresses are allowed only at the upstream itself, if an admin allows them
 * there, and only the upstream gets its token.
 * @throws UPSTREAM_FAILED; UNREACHABLE and DEADLINE if it does not answer
 */
export async function requestUpstream(
  outbound: Pick<Outbound, 'open'>,
  upstream: ReachedUpstream,
  address: string,
  headers: Readonly<Record<string, string>>,
): Promise<OutboundStream> {
  let url = address
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const isOwn = URL.canParse(url) && new URL(url).origin === new URL(upstream.url).origin
    const answer = await open(outbound, upstream, {
      url,
      headers: { ...headers, ...(isOwn && authorization(upstream)) },
      silenceMs: SILENCE_MS,
      mayBePrivate: upstream.mayBePrivate && isOwn,
    })
    const { location } = answer.headers
    if (answer.status < 300 || answer.status === 304 || answer.status >= 400 || typeof location !== 'string')
      return answer
    await dropBody(answer)
    url = URL.canParse(location, url) ? new URL(location, url).href : location
  }
  throw upstreamFailed(upstream, `it redirects more than ${REDIRECTS_MAX} times`)
}

/** Ends an answer whose body nobody wants. */
export async function dropBody({ body }: OutboundStream): Promise<void> {
  await body[Symbol.asyncIterator]().return?.()
}

async function open(
  outbound: Pick<Outbound, 'open'>,
  upstream: ReachedUpstream,
  download: Parameters<Outbound['open']>[0],
): Promise<OutboundStream> {
  try {
    return await outbound.open(download)
  } catch (error) {
    // Such as an archive at an address that is not on the public internet.
    if (error instanceof MarketplaceError && ['NOT_ALLOWED', 'INVALID_ARGUMENT'].includes(error.reason))
      throw upstreamFailed(upstream, `it leads to another server: ${error.message}`, error)
    throw error
  }
}

function authorization({ token, protocol }: ReachedUpstream): { readonly authorization?: string } {
  if (token === undefined) return {}
  return { authorization: protocol === 'cargo' ? token : `Bearer ${token}` }
}

/** Returns the error for an upstream that gave a useless answer, or none. */
export function upstreamFailed({ upstream, url }: Upstream, why: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'UPSTREAM_FAILED',
    message: `the upstream registry ${upstream} (${url}) cannot help: ${why}`,
    help: 'try again later, or ask an admin whether it works at this address',
    cause,
  })
}

/** Whether an upstream gave no answer at all, so that it makes no sense to ask it for something else right now. */
export function isAway(error: unknown): boolean {
  return error instanceof MarketplaceError && (error.reason === 'UNREACHABLE' || error.reason === 'DEADLINE')
}
