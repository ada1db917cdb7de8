import { quietly } from '../model/quietly.js'
import type { OutboundStream } from '../runtime/outbound/outbound.js'

/** Of the body of a refusal. */
const BODY_BYTES_MAX = 4 * 1024
const REASON_LENGTH_MAX = 300

/** What an upstream says when it throttles a request. */
export interface RateLimit {
  /** From `Retry-After`. */
  readonly waitMs: number | undefined
  /** In its own words. */
  readonly reason: string | undefined
  /** Whether a quota is used up, so that no retry within seconds helps. */
  readonly isUsedUp: boolean
}

/** Reads status 429, or a server error with `Retry-After`. Returns undefined for every other answer, whose body stays unread. */
export async function readRateLimit(
  { status, headers, body }: Omit<OutboundStream, 'close'>,
  nowMs: number,
): Promise<RateLimit | undefined> {
  if (status !== 429 && status < 500) return undefined
  const waitMs = retryAfterMs(headers, nowMs)
  if (status !== 429 && waitMs === undefined) return undefined
  const reason = reasonIn(await startOf(body))
  // Docker Hub states what is left of its window, as in `0;w=21600`.
  const isUsedUp =
    /^0;w=\d{3,}/.test(String(headers['ratelimit-remaining'])) || /pull rate limit/i.test(reason ?? '')
  return { waitMs, reason, isUsedUp }
}

/** Reads seconds or a date (RFC 9110 §10.2.3). A date counts from that of the answer, since clocks differ. */
export function retryAfterMs(headers: OutboundStream['headers'], nowMs: number): number | undefined {
  const text = String(headers['retry-after'])
  const waitMs = /^\d+(\.\d+)?$/.test(text)
    ? Number(text) * 1000
    : Date.parse(text) - (Date.parse(String(headers.date)) || nowMs)
  return Number.isNaN(waitMs) ? undefined : Math.max(waitMs, 0)
}

/** A body that breaks off gives what has arrived: the status says enough. */
async function startOf(body: AsyncIterable<Uint8Array>): Promise<string> {
  let start = Buffer.alloc(0)
  try {
    for await (const chunk of body) {
      start = Buffer.concat([start, chunk.subarray(0, BODY_BYTES_MAX - start.length)])
      if (start.length === BODY_BYTES_MAX) break
    }
  } catch {}
  return start.toString()
}

/** Knows the errors of OCI, cargo and npm, and plain text. The result goes to terminals, so it has only printable ASCII. */
function reasonIn(text: string): string | undefined {
  const json = quietly(() => JSON.parse(text))
  const [first] = Array.isArray(json?.errors) ? json.errors : []
  const said = json === undefined ? text : (first?.message ?? first?.detail ?? json?.error ?? json?.message)
  if (typeof said !== 'string' || /^\s*[<{]|[\0\uFFFD]/.test(said)) return undefined
  const printable = said.replace(/[^!-~]+/g, ' ').trim()
  return printable.slice(0, REASON_LENGTH_MAX) || undefined
}
