// Reads a feed of protocol 3: https://learn.microsoft.com/nuget/api/overview. Servers put their resources at different addresses, so each is found
// through the service index.
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import { asTable, entryOf, type Table, textOf, textsOf } from '../../../archive/plain-value.js'
import { exceededJsonLimit } from '../../../model/json-limits.js'
import type { DocumentRequests } from '../../../upstream/upstream-adapter.js'
import { type ReachedUpstream, readBody, type UpstreamResponse } from '../../../upstream/upstream-client.js'
import { UpstreamFailure, unexpectedStatus } from '../../../upstream/upstream-failure.js'

/** Of one answer, also unpacked. */
const JSON_BYTES_MAX = 32 * 1024 * 1024
const JSON_LIMITS = { depthMax: 64, valuesMax: 2_000_000 } as const

export const JSON_HEADERS = { accept: 'application/json', 'accept-encoding': 'gzip' } as const

/** The first two also list versions with dotted labels. */
const REGISTRATIONS = ['/3.6.0', '/Versioned', '/3.4.0', '/3.0.0-rc', '/3.0.0-beta', ''].map(
  (each) => `RegistrationsBaseUrl${each}`,
)
const SEARCH = ['/3.5.0', '/3.0.0-rc', '/3.0.0-beta', ''].map((each) => `SearchQueryService${each}`)

/** The addresses of a feed, without a slash at the end. */
export interface Resources {
  readonly registrations: string
  readonly content: string | undefined
  readonly search: string | undefined
}

/** @throws UPSTREAM_FAILED */
export function resourcesOf({ upstream, get, settings }: DocumentRequests): Promise<Resources> {
  return settings(async () => {
    const resources = await get(upstream.url, JSON_HEADERS, (response) =>
      readServiceIndex(upstream, response),
    )
    if (resources === undefined) throw noServiceIndex(upstream, 'it has nothing at its address')
    return resources
  })
}

/** @throws UPSTREAM_FAILED */
export async function readServiceIndex(
  upstream: ReachedUpstream,
  response: UpstreamResponse,
): Promise<Resources> {
  if (response.status === 404) throw noServiceIndex(upstream, 'it has nothing at its address')
  const index = await readJson(upstream, response, 'its service index').catch((error: unknown) => {
    const isOtherText = error instanceof UpstreamFailure && error.cause instanceof SyntaxError
    throw isOtherText ? noServiceIndex(upstream, 'its address gives no JSON') : error
  })
  const listed = tablesOf(index, 'resources')
  const addressOf = (types: readonly string[]) =>
    types
      .flatMap((type) => listed.filter((each) => textsOf(each, '@type').includes(type)))
      .flatMap((each) => addressIn(each, '@id')?.replace(/\/+$/, '') ?? [])[0]
  const registrations = addressOf(REGISTRATIONS)
  if (registrations === undefined) throw noServiceIndex(upstream, 'its service index names no registrations')
  return { registrations, content: addressOf(['PackageBaseAddress/3.0.0']), search: addressOf(SEARCH) }
}

/** Is told the sizes of an answer before that is parsed, and throws to refuse it. */
export type SizeCheck = (receivedBytes: number, unpackedBytes: number) => void

/** @returns undefined if the feed has nothing there @throws UPSTREAM_FAILED */
export function fetchJson(
  { upstream, get }: DocumentRequests,
  url: string,
  check?: SizeCheck,
): Promise<Table | undefined> {
  return get(url, JSON_HEADERS, (response) => readJson(upstream, response, new URL(url).pathname, check))
}

async function readJson(
  upstream: ReachedUpstream,
  response: UpstreamResponse,
  what: string,
  check?: SizeCheck,
): Promise<Table> {
  if (response.status !== 200) throw unexpectedStatus(upstream, what, response.status)
  const body = await readBody(upstream, response, JSON_BYTES_MAX)
  try {
    // Static feeds keep their files compressed, and some do not say so.
    const isGzip = body[0] === 0x1f && body[1] === 0x8b
    const bytes = isGzip ? await promisify(gunzip)(body, { maxOutputLength: JSON_BYTES_MAX }) : body
    check?.(body.length, bytes.length)
    const exceeded = exceededJsonLimit(bytes, JSON_LIMITS)
    if (exceeded !== undefined) throw new Error(`it ${exceeded}`)
    return asTable(JSON.parse(new TextDecoder().decode(bytes))) ?? {}
  } catch (cause) {
    const why = cause instanceof SyntaxError ? 'it is no JSON' : (cause as Error).message
    throw new UpstreamFailure(upstream, `asked for ${what}, it gives an answer of no use: ${why}`, { cause })
  }
}

export function tablesOf(table: Table | undefined, name: string): Table[] {
  const list = entryOf(table, name)
  return Array.isArray(list) ? list.map(asTable).filter((each) => each !== undefined) : []
}

export function addressIn(table: Table | undefined, name: string): string | undefined {
  const url = textOf(table, name)
  return url !== undefined && /^https?:\/\//.test(url) && URL.canParse(url) ? url : undefined
}

function noServiceIndex(upstream: ReachedUpstream, why: string): UpstreamFailure {
  const help = 'name the service index of a feed with protocol 3. Its address ends with index.json'
  return new UpstreamFailure(upstream, why, { help })
}
