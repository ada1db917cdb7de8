// Reads a feed of protocol 3: https://learn.microsoft.com/nuget/api/overview. Servers put their resources at different addresses, so each is found
// through the service index.

import { asTable, entryOf, type Table, textOf, textsOf } from '../../../archive/plain-value.js'
import { quietly } from '../../../model/quietly.js'
import { defineDocumentReaders, unpackedText } from '../../../runtime/content/expansion.js'
import type { DocumentRequests } from '../../../upstream/document-requests.js'
import { receiveDocument } from '../../../upstream/look-up.js'
import type { ReachedUpstream, UpstreamResponse } from '../../../upstream/upstream-client.js'
import { UpstreamFailure } from '../../../upstream/upstream-failure.js'

/** Of one answer, also unpacked. */
export const JSON_BYTES_MAX = 32 * 1024 * 1024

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
  readonly vulnerabilities?: string | undefined
}

export const FEED_READERS = defineDocumentReaders({ readServiceIndex })

/** @throws UPSTREAM_FAILED */
export function resourcesOf(requests: DocumentRequests): Promise<Resources> {
  const { upstream } = requests
  return requests.settings(async () => {
    const receive = (response: UpstreamResponse) =>
      receiveDocument(requests, 'its service index', response, JSON_BYTES_MAX)
    const answer = await requests.get(upstream.url, JSON_HEADERS, receive, ({ status }) => status === 404)
    if (answer === undefined) throw noServiceIndex(upstream, 'it has nothing at its address')
    return requests.read(FEED_READERS.readServiceIndex, answer.body).catch(({ message }: Error) => {
      throw noServiceIndex(upstream, message)
    })
  })
}

/** @throws Error that says what is wrong with it */
function readServiceIndex(body: Uint8Array): Resources {
  const text = feedText(body)
  const index = quietly(() => parseFeedJson(text))
  if (index === undefined) throw new Error('its address gives no JSON')
  const listed = tablesOf(index, 'resources')
  const addressOf = (types: readonly string[]) =>
    types
      .flatMap((type) => listed.filter((each) => textsOf(each, '@type').includes(type)))
      // Without the lookbehind, each slash of a long run would start a search to its end.
      .flatMap((each) => addressIn(each, '@id')?.replace(/(?<!\/)\/+$/, '') ?? [])[0]
  const registrations = addressOf(REGISTRATIONS)
  if (registrations === undefined) throw new Error('its service index names no registrations')
  return {
    registrations,
    content: addressOf(['PackageBaseAddress/3.0.0']),
    search: addressOf(SEARCH),
    vulnerabilities: addressOf(['VulnerabilityInfo/6.7.0']),
  }
}

/** @returns undefined if the feed has nothing there @throws UPSTREAM_FAILED */
export async function fetchFeedBody(
  requests: DocumentRequests,
  url: string,
): Promise<Uint8Array | undefined> {
  const answer = await requests.get(url, JSON_HEADERS, (response) =>
    receiveDocument(requests, new URL(url).pathname, response, JSON_BYTES_MAX),
  )
  return answer?.body
}

/** Static feeds keep their files compressed, and some do not say so. */
export function feedText(body: Uint8Array, bytesMax = JSON_BYTES_MAX): string {
  const isGzip = body[0] === 0x1f && body[1] === 0x8b
  return unpackedText(body, isGzip ? 'gzip' : 'identity', Math.min(bytesMax, JSON_BYTES_MAX))
}

/** It may begin with a byte order mark. */
export function parseFeedJson(text: string): Table {
  const value = quietly(() => JSON.parse(text.trimStart()))
  if (value === undefined) throw new Error('it is no JSON')
  return asTable(value) ?? {}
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
