import type { JsonLimits } from '../../model/json-limits.js'
import type { PackageRef } from '../../model/package-id.js'

/**
 * What a caller needs before its body is read and a handler runs:
 * - `anyone`: nothing. The route has no package in its answer, or a node decides by something in the request.
 * - `reader`: a role if the registry is private.
 * - `token`: also a token that is in force.
 * - `publisher`: also one that can change packages.
 */
export type RouteRole = 'anyone' | 'reader' | 'token' | 'publisher'

/** The body that a route takes. */
export interface BodyRule extends JsonLimits {
  /**
   * What the handler gets: the parsed value, `URLSearchParams`, or a `Buffer`. Of `bytes`, those with a JSON media type are checked as JSON.
   * Of `envelopes`, it gets an `AsyncIterable` of the messages of a Connect stream, which are read only as it takes them.
   * Of `stream`, it gets a `StreamedBody`.
   */
  readonly format: 'json' | 'form' | 'bytes' | 'envelopes' | 'stream'
  /** Counted after decompression. */
  readonly bytesMax: number
  /** Time for the whole body to arrive, or for each `stepBytes` of it. */
  readonly arrivalMs: number
  /** If set, the body can take any time while it moves. A client cannot hold its memory by sending a byte now and then. */
  readonly stepBytes?: number
  readonly takesGzip?: boolean
  /** The refusal of a larger body, if the route can say more than the sizes. */
  readonly tooLarge?: { readonly what: string; readonly help: string }
}

/** A row of the route table. */
export interface RouteRule {
  readonly role: RouteRole
  /** Set if a token for scans passes, whatever its role. A node lets it attach SBOMs, and do nothing else. */
  readonly admitsScanners?: true
  /**
   * How new the state must be by which the caller is authorized. Default: linearizable, and at a mirror what that has.
   * - `linearizable`: also at a mirror.
   * - `header`: the default, unless the header `Registry-Consistency` asks for another one.
   */
  readonly consistency?: 'linearizable' | 'header'
  /** Absent: a body is never read. */
  readonly body?: BodyRule
  /** Whether the header `Authorization` may have a signed proof instead of a token. A node decides about that. */
  readonly takesProof?: boolean
  /** Another header, in lower case, in which clients send their token. It counts before `Authorization`, unless it has something else. */
  readonly tokenHeader?: string
  /** Whether a browser whose session has ended goes on anonymously. */
  readonly isPage?: boolean
  /** Whether load balancers call it. It answers for every `Host`, and other requests do not use up its rate limit. */
  readonly isHealthCheck?: boolean
  /** Whether the handler also runs for a caller who was refused, and refuses each part of its answer by itself. */
  readonly refusesInParts?: boolean
  /** Whether a request without credentials gets 401 in every registry. No node is asked. */
  readonly alwaysChallenges?: boolean
  /** Whether clients come here after a 401 to a request without credentials. If they have an account, the throttle forgets that request. */
  readonly followsChallenge?: boolean
  /** Returns the package that the path names. */
  readonly packageIn?: (params: Readonly<Record<string, string>>) => PackageRef
}

declare module 'fastify' {
  interface FastifyContextConfig {
    rule?: RouteRule
  }
}

/** Options of a route that needs no row, because it only says which methods and paths there are. */
export const EXPLAINS = { config: { rule: { role: 'anyone' } } } as const
