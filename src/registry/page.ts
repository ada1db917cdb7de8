import type { Decoder, Encoder } from '../model/codec.js'
import type { Namespace, PackageName, PackageRef } from '../model/package-id.js'
import type { RegistryContext } from './context.js'
import {
  decodePageToken,
  encodePageToken,
  type ListingQuery,
  type PageDemand,
  pageSize,
} from './page-token.js'

/** One page of a listing. */
export interface Page<Entry> {
  /** Log index that the page reflects. */
  readonly index: number
  readonly entries: readonly Entry[]
  /** Empty on the last page. */
  readonly nextPageToken: string
}

/** Encodes a place in a listing, for its page tokens. */
export interface PlaceCodec<Place> {
  write(out: Encoder, place: Place): void
  read(input: Decoder): Place
}

/** The page that a caller asked for, before it is filled. */
export interface RequestedPage<Place> {
  /** Most entries on the page. */
  readonly size: number
  /** The page starts after this place. Undefined for the first page. */
  readonly after: Place | undefined
  /**
   * Returns the token of the page after `place`. If `place` is undefined there is no such page, and
   * the token is empty.
   */
  tokenAfter(place: Place | undefined): string
}

/** @throws LIMIT_EXCEEDED, PAGE_TOKEN_INVALID, HISTORY_MISMATCH */
export function requestedPage<Place>(
  { state }: { readonly state: Pick<RegistryContext['state'], 'historyId'> },
  query: ListingQuery,
  demand: PageDemand,
  codec: PlaceCodec<Place>,
): RequestedPage<Place> {
  const { historyId } = state
  return {
    size: pageSize(demand),
    after: decodePageToken(demand.token, query, historyId, codec.read),
    tokenAfter: (place) =>
      place === undefined ? '' : encodePageToken(query, historyId, (out) => codec.write(out, place)),
  }
}

/** A package as a place in a listing. */
export const packagePlace: PlaceCodec<PackageRef> = {
  write: (out, { namespace, name }) => {
    out.text(namespace ?? '').text(name)
  },
  read: (input) => {
    const namespace = input.text()
    const name = input.text() as PackageName
    return namespace === '' ? { name } : { namespace: namespace as Namespace, name }
  },
}

/** A place that is a log index or a position. */
export const numberPlace: PlaceCodec<number> = {
  write: (out, number) => out.uint(number),
  read: (input) => input.uint(),
}
