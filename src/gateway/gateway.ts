import { randomBytes } from 'node:crypto'
import type { IncomingMessage, Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { SecureContextOptions } from 'node:tls'
import Fastify, {
  type FastifyHttpOptions,
  type FastifyInstance,
  type FastifyPluginAsync,
  type FastifyRequest,
} from 'fastify'
import { splitAddress } from '../model/address.js'
import type { Door } from '../model/door.js'
import type { Clock } from '../runtime/clock.js'
import { listenError } from '../runtime/listen-error.js'
import type { Logger } from '../runtime/logger.js'
import type { SharedCache } from '../runtime/shared-cache.js'
import type { Tracer } from '../runtime/tracer.js'
import { ArchiveCache } from './archive-cache.js'
import { BodyRoom } from './body-room.js'
import { Callers, type Connect, type GatewayCaller } from './callers.js'
import { cargoRoutes } from './cargo/cargo-routes.js'
import { connectRoutes } from './connect/connect-routes.js'
import { notFound } from './gateway-error.js'
import { graphqlRoutes } from './graphql/graphql-routes.js'
import { LocalPackages } from './local-packages.js'
import { logRoutes } from './log-routes.js'
import { npmRoutes, npmUrl } from './npm/npm-routes.js'
import { PackageShelf } from './package-shelf.js'
import { refuse } from './refusal.js'
import { refuseForeign, refuseOpenToken } from './request-guard.js'
import { traceRequests } from './request-trace.js'
import { restRoutes } from './rest/rest-routes.js'
import { SecureServer } from './secure-server.js'
import { sessionIn } from './session-cookie.js'
import { SharedDocuments } from './shared-documents.js'
import { signInRoutes } from './sign-in/sign-in-routes.js'
import { UpstreamShelf } from './upstream-shelf.js'

export interface GatewayOptions {
  /** Address to listen on, host:port. Port 0 picks a free port. */
  readonly listen: string
  /** Address that clients use, without a slash at the end. Lock files keep it. Default: `http://localhost:PORT`. */
  readonly publicUrl?: string | undefined
  /** Certificate for encrypted connections. If another object is returned, it is used from then on. Absent: plain text. */
  readonly certificate?: (() => SecureContextOptions) | undefined
  /** Addresses and networks of proxies whose X-Forwarded headers are believed, separated by commas. */
  readonly trustedProxies?: string | undefined
  /** What issuers want to hear from this registry when people sign in, by the name of the OAuth client. */
  readonly clientSecrets?: ReadonlyMap<string, string> | undefined
  /** Folder with the packages of a node on this machine. */
  readonly packages?: string | undefined
  /** Shared with other gateways. This one does not close it. */
  readonly cache?: SharedCache | undefined
  /** The pages for people, at the addresses that nothing else has. Absent: there are none. */
  readonly pages?: ((parts: GatewayParts) => FastifyPluginAsync) | undefined
  /** The gateway closes the clients. */
  readonly connect: Connect
  readonly clock: Clock
  readonly logger: Logger
  /** Absent if the gateway records no traces. */
  readonly tracer?: Tracer | undefined
}

/** Limits on what any client can occupy. */
export const GATEWAY_LIMITS = {
  headerBytesMax: 16 * 1024,
  connectionsMax: 4_096,
  headersMs: 10_000,
  /** A request or an answer that moves no byte for this long ends. */
  silenceMs: 60_000,
  keepAliveMs: 30_000,
  /** An npm package of 100 MB in base64, with its manifest. */
  npmBodyBytesMax: 140 * 1024 * 1024,
  /** A crate of 100 MB, with its description. */
  crateBodyBytesMax: 104 * 1024 * 1024,
  /** Bodies of packages that arrive at the same time. */
  arrivingBytesMax: 300 * 1024 * 1024,
  /** Documents about packages, compressed. */
  documentBytesMax: 256 * 1024 * 1024,
  /** Documents about packages of upstream registries, compressed. */
  upstreamDocumentBytesMax: 128 * 1024 * 1024,
  /** Small packages that were asked for lately. */
  archiveBytesMax: 64 * 1024 * 1024,
  /** A client has this long to send a whole request. */
  requestMs: 10 * 60_000,
} as const

/** What the routes of every protocol work with. */
export interface GatewayParts {
  /** Returns the address that clients use for a path of the gateway. */
  url(path: string): string
  readonly shelf: PackageShelf
  readonly upstreams: UpstreamShelf
  readonly logger: Logger
  readonly clock: Clock
  readonly local: LocalPackages | undefined
  readonly archives: ArchiveCache
  /** For the bodies of publishes. */
  readonly room: BodyRoom
  readonly connect: Connect
  /** Makes calls without a token. */
  readonly stranger: GatewayCaller
  /**
   * Returns who sent a request.
   * @param authorization instead of the header of the request, if the token is elsewhere
   * @throws CALLER_UNKNOWN if it is no token
   */
  callerOf(request: FastifyRequest, authorization?: string): GatewayCaller
}

/** Serves the registry to the tools that people already have, over HTTP. */
export class Gateway implements AsyncDisposable {
  private constructor(
    private readonly app: FastifyInstance,
    private readonly callers: Callers,
    /** Address that clients use. */
    readonly publicUrl: string,
    private readonly secure: SecureServer | undefined,
  ) {}

  /** @throws PORT_IN_USE, CONFIG_INVALID */
  static async start(options: GatewayOptions): Promise<Gateway> {
    const { clock, logger, listen } = options
    const callers = new Callers(options.connect)
    const { certificate, trustedProxies } = options
    const secure = certificate && new SecureServer(certificate)
    const settings: FastifyHttpOptions<Server> = {
      ...(secure && { serverFactory: (handler) => secure.listenTo(handler) }),
      trustProxy: trustedProxies ?? false,
      genReqId: requestIds(),
      rewriteUrl: ({ url = '/' }: IncomingMessage) => npmUrl(url),
      bodyLimit: GATEWAY_LIMITS.npmBodyBytesMax,
      frameworkErrors: (error, request, reply) => refuse(error, request, reply, logger),
      connectionTimeout: GATEWAY_LIMITS.silenceMs,
      requestTimeout: GATEWAY_LIMITS.requestMs,
      keepAliveTimeout: GATEWAY_LIMITS.keepAliveMs,
      forceCloseConnections: true,
      routerOptions: { maxParamLength: 1_024 },
      http: { maxHeaderSize: GATEWAY_LIMITS.headerBytesMax, headersTimeout: GATEWAY_LIMITS.headersMs },
    }
    const app = Fastify(settings)
    app.server.maxConnections = GATEWAY_LIMITS.connectionsMax
    const known = new WeakMap<FastifyRequest, GatewayCaller>()
    const scheme = secure === undefined ? 'http' : 'https'
    let found: string | undefined
    const publicUrl = () => {
      // The port is known only when the server listens.
      found ??= options.publicUrl ?? `${scheme}://localhost:${(app.server.address() as AddressInfo).port}`
      return found
    }
    let host: string | undefined
    const archives = new ArchiveCache(GATEWAY_LIMITS.archiveBytesMax, options.cache)
    const { cache } = options
    const documents = cache?.secret && new SharedDocuments(cache, cache.secret, publicUrl)
    const shelf = new PackageShelf(clock, GATEWAY_LIMITS.documentBytesMax, documents)
    const parts: GatewayParts = {
      url: (path) => `${publicUrl()}${path}`,
      shelf,
      upstreams: new UpstreamShelf(clock, GATEWAY_LIMITS.upstreamDocumentBytesMax, archives, shelf),
      logger,
      clock,
      connect: options.connect,
      local: options.packages === undefined ? undefined : new LocalPackages(options.packages),
      archives,
      room: new BodyRoom(GATEWAY_LIMITS.arrivingBytesMax),
      stranger: callers.enter(undefined, 'http'),
      callerOf(request, authorization = request.headers.authorization ?? sessionIn(request)) {
        if (authorization !== undefined) refuseOpenToken(request)
        const caller = known.get(request) ?? callers.enter(authorization, doorOf(request))
        known.set(request, caller)
        return caller
      },
    }
    if (options.tracer !== undefined) traceRequests(app, options.tracer)
    app.addHook('onRequest', async (request, reply) => {
      reply.header('x-request-id', request.id).header('x-content-type-options', 'nosniff')
      host ??= new URL(publicUrl()).hostname
      refuseForeign(request, host)
    })
    app.addHook('onResponse', async (request, reply) => {
      const caller = known.get(request)
      if (caller !== undefined) callers.leave(caller)
      // The route, not the URL: some clients put tokens into paths.
      const { method, id, routeOptions } = request
      const fields = {
        method,
        route: routeOptions.url,
        status: reply.statusCode,
        request: id,
        key: caller?.keyId,
      }
      logger.debug({ ...fields, ms: Math.round(reply.elapsedTime) }, 'answered a request')
    })
    app.setErrorHandler((error, request, reply) => refuse(error, request, reply, logger))
    app.setNotFoundHandler((request, reply) =>
      refuse(
        notFound(
          `there is no ${request.method} here`,
          `npm uses ${parts.url('/npm/')}, cargo sparse+${parts.url('/cargo/index/')}, and ${parts.url('/api/openapi.json')} lists what programs can use`,
        ),
        request,
        reply,
        logger,
      ),
    )
    app.register(npmRoutes(parts), { prefix: '/npm' })
    app.register(cargoRoutes(parts), { prefix: '/cargo' })
    app.register(restRoutes(parts), { prefix: '/api' })
    app.register(signInRoutes(parts, options.clientSecrets), { prefix: '/sign-in' })
    app.register(logRoutes(parts), { prefix: '/log' })
    app.register(connectRoutes(parts))
    app.register(graphqlRoutes(parts))
    if (options.pages !== undefined) app.register(options.pages(parts))
    try {
      await app.listen(splitAddress(listen))
    } catch (cause) {
      await app.close()
      throw listenError(listen, 'gateway', 'listen.gateway', cause)
    }
    return new Gateway(app, callers, publicUrl(), secure)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.secure?.stop()
    await this.app.close()
    await this.callers[Symbol.asyncDispose]()
  }
}

/** Returns a function that names requests: no two of a gateway have the same name, and hardly any of two gateways. */
function requestIds(): () => string {
  const start = randomBytes(5).toString('hex')
  let count = 0
  return () => `${start}-${(count++).toString(36)}`
}

function doorOf({ url }: FastifyRequest): Door {
  if (url.startsWith('/cargo/')) return 'cargo'
  return url.startsWith('/npm/') ? 'npm' : 'http'
}
