import type { FastifyRequest } from 'fastify'

/** Holds the token of somebody who signed in on a page. Scripts cannot read it. */
const NAME = 'ggen_market_token'
const DAY_SECONDS = 86_400

type Asked = Pick<FastifyRequest, 'headers' | 'method'>

/**
 * Returns the token that a browser sends by itself, as a header `authorization`. Against CSRF, it counts for requests that change something only if a page of
 * this gateway makes them: a page of another site could make them too, in the name of whoever looks at it.
 */
export function sessionIn({ headers, method }: Asked): string | undefined {
  const token = tokenIn(headers.cookie)
  if (token === undefined) return undefined
  const isRead = method === 'GET' || method === 'HEAD'
  return isRead || headers['sec-fetch-site'] === 'same-origin' ? `Bearer ${token}` : undefined
}

/**
 * Returns the headers `set-cookie` that keep a token in a browser; without one, those that remove it.
 * @param publicUrl browsers send the token only below its path: the rest of the site may belong to other programs
 */
export function sessionCookies(
  token: string | undefined,
  { protocol }: Pick<FastifyRequest, 'protocol'>,
  publicUrl: URL,
): readonly string[] {
  const cookie = (path: string, value = '') => {
    const seconds = value === '' ? 0 : DAY_SECONDS / 2
    const parts = [`${NAME}=${value}`, `Path=${path}`, `Max-Age=${seconds}`, 'HttpOnly', 'SameSite=Lax']
    return [...parts, ...(protocol === 'https' ? ['Secure'] : [])].join('; ')
  }
  const path = publicUrl.pathname.replace(/(.)\/$/, '$1')
  // Gateways of release c377fdf set it for the whole site.
  return path === '/' ? [cookie(path, token)] : [cookie(path, token), cookie('/')]
}

function tokenIn(cookies: string | undefined): string | undefined {
  const found = cookies?.split(';').find((each) => each.trim().startsWith(`${NAME}=`))
  return found?.slice(found.indexOf('=') + 1).trim() || undefined
}
