import type { FastifyReply, FastifyRequest } from 'fastify'
import type { VNode } from 'preact'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import type { GatewayParts } from '../../src/gateway/gateway.js'
import type { VersionFiles } from '../files/version-files.js'
import type { Readmes } from '../readmes.js'

/** What a group of routes needs of the web UI. */
export interface PageParts {
  readonly gateway: GatewayParts
  /** What `console/build.mjs` made. */
  readonly folder: string
  readonly files: VersionFiles
  readonly readmes: Readmes
  /** Returns the path of a page for browsers. */
  path(path: string, request: FastifyRequest): string
  /** Shows a page to whoever asks for it. */
  show(
    request: FastifyRequest,
    reply: FastifyReply,
    read: (caller: GatewayCaller) => Promise<VNode>,
    status?: number,
  ): Promise<FastifyReply>
}

/** A request with a query. */
export interface Asked {
  readonly Querystring: Readonly<Record<string, string | undefined>>
}

/** Returns the fields of a query that are not empty. A signed call leaves out the others. */
export function filledIn(query: Asked['Querystring']): Record<string, string> {
  const fields = Object.entries(query).map(([name, value]) => [name, value?.trim() ?? ''])
  return Object.fromEntries(fields.filter(([, value]) => value !== ''))
}
