import { hash } from 'node:crypto'
import { bytesEqual, bytesToHex, DecodeError, Decoder, Encoder } from '../model/codec.js'
import { MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import type { HistoryId } from '../model/node-id.js'
import { checkHistory } from './read-view.js'

/** First byte of every token. */
const TOKEN_VERSION = 1
const CHECKSUM_BYTES = 4
const BINDING_BYTES = 8

/**
 * Identifies a listing: its method, and all arguments that decide which entries it has. The page
 * size is not part of it.
 */
export interface ListingQuery {
  readonly method: string
  readonly arguments: readonly string[]
}

/** The page of a listing that a caller requests. */
export interface PageDemand {
  /** 0: the default. */
  readonly size: number
  /** Empty: the first page. */
  readonly token: string
}

/**
 * Approximate limit for the texts on one page, so that an answer fits in one message even if its
 * summaries are long.
 */
const PAGE_BYTES_MAX = 2 * 1024 * 1024

/** Limits the amount of text on a page. The first entry always fits. */
export class PageBudget {
  #bytes = 0

  /** Whether an entry with these texts still fits. If so, it is counted. */
  takes(texts: readonly (string | undefined)[]): boolean {
    let bytes = 0
    for (const text of texts) if (text !== undefined) bytes += Buffer.byteLength(text)
    if (this.#bytes > 0 && this.#bytes + bytes > PAGE_BYTES_MAX) return false
    this.#bytes += bytes + ENTRY_BYTES
    return true
  }
}

/** Approximate size of an entry without its texts. */
const ENTRY_BYTES = 256

/**
 * Returns the number of entries on a page.
 * @throws LIMIT_EXCEEDED
 */
export function pageSize(demand: PageDemand): number {
  if (demand.size === 0) return LIMITS.pageEntriesDefault
  if (Number.isInteger(demand.size) && demand.size > 0 && demand.size <= LIMITS.pageEntriesMax)
    return demand.size
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'page_size',
    message: `page_size ${demand.size} is not from 1 to ${LIMITS.pageEntriesMax}`,
    help: `ask for up to ${LIMITS.pageEntriesMax} entries and follow next_page_token`,
  })
}

/**
 * Encodes a place in a listing. Any node with this history can continue from it. The token has a
 * version, the history, a hash of the query, the place and a checksum. It is opaque, but not
 * secret.
 */
export function encodePageToken(
  query: ListingQuery,
  historyId: HistoryId,
  writePlace: (out: Encoder) => void,
): string {
  const out = new Encoder(96).byte(TOKEN_VERSION).hex(historyId, 16).raw(binding(query))
  writePlace(out)
  const body = out.finish()
  const token = new Encoder(body.length + CHECKSUM_BYTES).raw(body).raw(checksum(body)).finish()
  return Buffer.from(token).toString('base64url')
}

/**
 * Returns the place in a token, or undefined for an empty token.
 * @throws PAGE_TOKEN_INVALID if it is damaged or belongs to another query; HISTORY_MISMATCH
 */
export function decodePageToken<T>(
  token: string,
  query: ListingQuery,
  historyId: HistoryId,
  readPlace: (input: Decoder) => T,
): T | undefined {
  if (token === '') return undefined
  const bytes = new Uint8Array(Buffer.from(token, 'base64url'))
  const body = bytes.subarray(0, Math.max(0, bytes.length - CHECKSUM_BYTES))
  if (token.length > TOKEN_LENGTH_MAX || !bytesEqual(checksum(body), bytes.subarray(body.length)))
    throw invalid('this registry did not make it, or it is damaged')
  try {
    const input = new Decoder(body)
    const version = input.byte()
    if (version !== TOKEN_VERSION) throw invalid(`this node does not know its version ${version}`)
    checkHistory(bytesToHex(input.raw(16)), historyId, 'page_token')
    if (!bytesEqual(input.raw(BINDING_BYTES), binding(query))) throw invalid('it belongs to another query')
    const place = readPlace(input)
    input.end()
    return place
  } catch (cause) {
    if (!(cause instanceof DecodeError)) throw cause
    throw invalid('its position cannot be decoded', cause)
  }
}

/** A place can have the longest name twice. */
const TOKEN_LENGTH_MAX = 4_096

function binding(query: ListingQuery): Uint8Array {
  const out = new Encoder(128).text(query.method)
  out.list(query.arguments, (argument) => out.text(argument))
  return hash('sha256', out.finish(), 'buffer').subarray(0, BINDING_BYTES)
}

function checksum(body: Uint8Array): Uint8Array {
  return hash('sha256', body, 'buffer').subarray(0, CHECKSUM_BYTES)
}

function invalid(why: string, cause?: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'PAGE_TOKEN_INVALID',
    field: 'page_token',
    message: `the page token cannot be used: ${why}`,
    help: 'send next_page_token of the previous page unchanged, with the same query. To start again, leave it out',
    cause,
  })
}
