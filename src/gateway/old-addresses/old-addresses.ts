import type { IncomingMessage } from 'node:http'
import type { FastifyPluginAsync } from 'fastify'
import { MarketplaceError } from '../../model/error.js'
import { fileFormatNamed } from '../../model/format.js'
import {
  hasOldRoot,
  isAtOrBelow,
  OLD_ADDRESS_CACHED_MS,
  OLD_PATH_LENGTH_MAX,
  type OldAddress,
} from '../../model/old-address.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { Clock } from '../../runtime/clock.js'
import type { GatewayCaller } from '../callers.js'
import { EXPLAINS } from '../edge/route-rule.js'
import { notFound } from '../gateway-error.js'
import { pathOf, routedUrl, withFolder } from './old-urls.js'

/** The route of a request whose address is not in the cache. */
const LOOKUP = '/old-address'

interface CachedAddress {
  readonly address: OldAddress
  /** The time is that of the monotonic clock. */
  readonly expiresMs: number
}

/**
 * Gives a request to an old address the URL of a route, before the router sees it. So it passes the same row of the route table, and the same
 * handler, as one to the address of its format.
 */
export class OldAddresses {
  /** By path, as anonymous callers get them. */
  readonly #cached = new Map<string, CachedAddress>()
  /** By path, with the folders that only some callers are told. */
  readonly #cachedByCaller = new WeakMap<GatewayCaller, Map<string, CachedAddress>>()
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

  /**
   * Puts the folder into the URL of a request, if anonymous callers are not told it. All paths of plain files have the same routes, so this can
   * wait until the caller is authorized.
   * @throws PACKAGE_NOT_FOUND, or NOT_ALLOWED for an upload, if the caller is not told it either
   */
  async addFolder(raw: IncomingMessage, caller: GatewayCaller): Promise<void> {
    const routed = this.of(raw)
    if (routed?.folder !== '' || fileFormatNamed(routed.format)?.identifiedBy !== 'path') return
    const address = await this.#findWithFolder(routed.path, caller)
    if (address === undefined) throw folderHidden(routed.path, raw.method)
    this.#ofRequest.set(raw, address)
    raw.url = withFolder(address, raw.url ?? '')
  }

  async #findWithFolder(path: string, caller: GatewayCaller): Promise<OldAddress | undefined> {
    const cache = this.#cachedByCaller.get(caller) ?? new Map<string, CachedAddress>()
    this.#cachedByCaller.set(caller, cache)
    const nowMs = this.clock.monotonicMs()
    const cached = cache.get(path)
    if (cached !== undefined && nowMs < cached.expiresMs) return cached.address
    // A node that is behind may lack a role that was just granted.
    const address =
      (await askForFolder(caller, path, { consistency: 'stale' })) ?? (await askForFolder(caller, path))
    if (address !== undefined) cache.set(path, { address, expiresMs: nowMs + OLD_ADDRESS_CACHED_MS })
    return address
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

/** Returns undefined if the caller is not told the folder. */
async function askForFolder(
  { client }: GatewayCaller,
  path: string,
  demand?: ReadDemand,
): Promise<OldAddress | undefined> {
  const address = await client.upstreams.findOldAddress(path, demand)
  return address?.path === path && address.folder !== '' ? address : undefined
}

function folderHidden(path: string, method: string | undefined): MarketplaceError {
  if (method !== 'PUT')
    return notFound(`${path} has no such file`, 'check the path, and that you may read it')
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    message: `you may not publish at ${path}`,
    help: 'an admin can grant you a role for its folder, which `ggen-market import addresses` shows',
  })
}

/** Returns the path and query of a target. A proxy may send the whole URL (RFC 9112 §3.2.2). */
export function originForm(target: string): string {
  return target.replace(/^https?:\/\/[^/?#]*\/?/i, '/')
}
