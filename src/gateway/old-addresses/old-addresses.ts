import type { IncomingMessage } from 'node:http'
import type { FastifyPluginAsync } from 'fastify'
import {
  hasOldRoot,
  isAtOrBelow,
  OLD_ADDRESS_CACHED_MS,
  OLD_PATH_LENGTH_MAX,
  type OldAddress,
} from '../../model/old-address.js'
import type { Clock } from '../../runtime/clock.js'
import type { GatewayCaller } from '../callers.js'
import { EXPLAINS } from '../edge/route-rule.js'
import { notFound } from '../gateway-error.js'
import { pathOf, routedUrl } from './old-urls.js'

/** The route of a request whose address is not in the cache. */
const LOOKUP = '/old-address'

/**
 * Gives a request to an old address the URL of a route, before the router sees it. So it passes the same row of the route table, and the same
 * handler, as one to the address of its format.
 */
export class OldAddresses {
  /** By path. The time is that of the monotonic clock. */
  readonly #cached = new Map<string, { readonly address: OldAddress; readonly expiresMs: number }>()
  readonly #ofRequest = new WeakMap<object, OldAddress>()

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'>) {}

  /** Returns the address to which a request was sent, if that is an old one. */
  of(raw: object | undefined): OldAddress | undefined {
    return raw && this.#ofRequest.get(raw)
  }

  /** Returns a URL that is at no old address as it is. */
  rewrite(raw: IncomingMessage, url: string): string {
    if (!hasOldRoot(url)) return url
    const address = this.of(raw) ?? this.#find(pathOf(url))
    if (address === undefined) return LOOKUP
    this.#ofRequest.set(raw, address)
    return routedUrl(address, url, raw.method ?? 'GET') ?? url
  }

  /** Asks a node for the address of a request, and routes the request again. Its body is still unread then. */
  lookupRoute({ client }: GatewayCaller): FastifyPluginAsync {
    return async (app) => {
      for (const method of ['GET', 'PUT', 'POST', 'DELETE'])
        app.route({
          ...EXPLAINS,
          method,
          url: LOOKUP,
          handler: async ({ raw, originalUrl }, reply) => {
            const url = originForm(originalUrl)
            const path = pathOf(url).slice(0, OLD_PATH_LENGTH_MAX + 1)
            const expiresMs = this.clock.monotonicMs() + OLD_ADDRESS_CACHED_MS
            // A node that is behind may lack an address that was just set.
            const address =
              (await client.upstreams.findOldAddress(path, { consistency: 'stale' })) ??
              (await client.upstreams.findOldAddress(path))
            if (address === undefined)
              throw notFound(
                'no repository has this address',
                'check its name. An admin lists the old addresses with `ggen-market import addresses`',
              )
            this.#cached.set(address.path, { address, expiresMs })
            this.#ofRequest.set(raw, address)
            reply.hijack()
            raw.url = url
            app.routing(raw, reply.raw)
          },
        })
    }
  }

  #find(path: string): OldAddress | undefined {
    const nowMs = this.clock.monotonicMs()
    for (const { address, expiresMs } of this.#cached.values()) {
      if (expiresMs <= nowMs) this.#cached.delete(address.path)
      else if (isAtOrBelow(path, address.path)) return address
    }
    return undefined
  }
}

/** Returns the path and query of a target. A proxy may send the whole URL (RFC 9112 §3.2.2). */
export function originForm(target: string): string {
  return target.replace(/^https?:\/\/[^/?#]*\/?/i, '/')
}
