/** Some firewalls refuse requests without one, and crates.io asks for it. */
export const USER_AGENT = 'ggen-market'

/** Time to connect to one address of a host before the next is tried. Node's default of 250 ms is less than a round trip to a far server. */
export const ADDRESS_ATTEMPT_MS = 2_500

/** A request to a server outside the cluster. */
export interface OutboundRequest {
  readonly method: 'GET' | 'POST'
  readonly url: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | Uint8Array
  /** From the first byte sent to the last one received. */
  readonly timeoutMs: number
  /** Of the body of the answer. 0: only the status and the headers count, so the answer is complete before its body. */
  readonly answerBytesMax: number
  /** Whether an admin allows an address of this machine or of a private network, and plain HTTP. */
  readonly mayBePrivate: boolean
}

export interface OutboundAnswer {
  readonly status: number
  /** By lower-case name. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>
  readonly body: Uint8Array
}

/** A download, which may be long. */
export interface OutboundDownload extends Pick<OutboundRequest, 'url' | 'headers' | 'mayBePrivate'> {
  /** Default: GET. */
  readonly method?: 'HEAD' | undefined
  /** It ends if nothing arrives for this long. */
  readonly silenceMs: number
}

/** An answer whose body still arrives. Whoever gets it must close it. */
export interface OutboundStream extends Omit<OutboundAnswer, 'body'> {
  /** Throws UNREACHABLE or DEADLINE if it breaks off. */
  readonly body: AsyncIterable<Uint8Array>
  /** Drops what was not read. If that is little, the connection can be used again. */
  close(): void
}

/** Sends requests to addresses that users have entered, such as those of webhooks and of issuers. */
export interface Outbound {
  /**
   * Returns the answer, whatever its status is. Redirects are not followed.
   * @throws INVALID_ARGUMENT if the URL is none; NOT_ALLOWED if it leads to a private address, or to plain HTTP; UNREACHABLE, DEADLINE;
   *   LIMIT_EXCEEDED if the answer is too long
   */
  send(request: OutboundRequest): Promise<OutboundAnswer>
  /**
   * Begins a download, and returns as soon as its headers are there. Redirects are not followed.
   * @throws INVALID_ARGUMENT, NOT_ALLOWED, UNREACHABLE, DEADLINE, as {@link send} does
   */
  open(download: OutboundDownload): Promise<OutboundStream>
  /** Ends idle connections. */
  close(): void
}
