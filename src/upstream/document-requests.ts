import { FORMATS } from '../model/format.js'
import type { Clock } from '../runtime/clock.js'
import type { ContentPool, ContentReader } from '../runtime/content/content-reader.js'
import { upstreamSender } from '../runtime/content/content-reader.js'
import { decoded, isEncoded } from './download.js'
import type { ReachedUpstream, UpstreamClient, UpstreamRequest, UpstreamResponse } from './upstream-client.js'
import type { ReadDocument } from './upstream-document.js'
import { UpstreamFailure } from './upstream-failure.js'

/** How an adapter asks one registry, and reads its answers. */
export interface DocumentRequests {
  readonly upstream: ReachedUpstream
  /** On the wall clock. */
  readonly nowMs: number
  /** The last answer to the same question, if it is cached. */
  readonly previous?: ReadDocument | undefined
  /** Returns what the registry says about itself, such as its other addresses. A format has one such answer, which is cached. */
  settings<T>(read: () => Promise<T>): Promise<T>
  /**
   * @param path follows the address of the registry, unless it is a whole address
   * @param isAbsent default: {@link saysAbsent}
   * @returns undefined if the registry has nothing there
   */
  get<T>(
    path: string,
    headers: UpstreamRequest['headers'],
    read: (response: UpstreamResponse) => Promise<T>,
    isAbsent?: AbsenceTest,
  ): Promise<T | undefined>
  /** Runs a reader of content under its budget. */
  read<Read extends ContentReader['read']>(
    reader: ContentReader<Read>,
    ...input: Parameters<Read>
  ): Promise<Awaited<ReturnType<Read>>>
}

/** Tells "not here" from "blocked" and "broken". */
export type AbsenceTest = (
  response: UpstreamResponse,
  requests: DocumentRequests,
) => boolean | Promise<boolean>

/** They answer 403 only to a caller or a package that they block. */
const PUBLIC_REGISTRIES: ReadonlySet<string> = new Set([
  'repo.maven.apache.org',
  'repo1.maven.org',
  'dl.google.com',
  'maven.google.com',
  'plugins.gradle.org',
  'proxy.golang.org',
  'api.nuget.org',
  'pypi.org',
])

/** Whether an answer says that a registry lacks what was asked for. */
export function saysAbsent({ status, url }: UpstreamResponse, requests: DocumentRequests): boolean {
  // Cargo registries may also say so with 410 and 451.
  if (status === 404 || status === 410 || status === 451) return true
  if (status !== 403 || !mayDenyWhatItLacks(requests)) return false
  // A registry of files may be a bucket, which answers 403 for a file that it lacks.
  const { protocol, url: base } = requests.upstream
  const isPublic = [base, url].some((each) => PUBLIC_REGISTRIES.has(new URL(each).hostname))
  return FORMATS[protocol].files !== undefined && !isPublic
}

/** With credentials, or for something that was there before, 401 and 403 are refusals. */
export function mayDenyWhatItLacks({ upstream, previous }: DocumentRequests): boolean {
  return upstream.token === undefined && previous === undefined
}

export interface RequestParts {
  readonly client: Pick<UpstreamClient, 'get'>
  readonly clock: Pick<Clock, 'wallMs'>
  readonly content: ContentPool
}

export interface RequestOptions
  extends Pick<UpstreamRequest, 'retryWithinMs' | 'silenceMs'>,
    Partial<Pick<DocumentRequests, 'previous' | 'settings'>> {
  /** Is told the status of each answer that counts as "not here". */
  readonly onAbsent?: (status: number) => void
}

export function requestsTo(
  upstream: ReachedUpstream,
  { client, clock, content }: RequestParts,
  { previous, settings = (read) => read(), onAbsent, ...limits }: RequestOptions = {},
): DocumentRequests {
  const requests: DocumentRequests = {
    upstream,
    nowMs: clock.wallMs(),
    previous,
    settings,
    get(path, headers, read, isAbsent = saysAbsent) {
      return client.get(upstream, { url: addressAt(upstream, path), headers, ...limits }, async (sent) => {
        const response = asRequested(upstream, headers, sent)
        if (!(await isAbsent(response, requests))) return read(response)
        onAbsent?.(response.status)
        return undefined
      })
    },
    read: (reader, ...input) => content.run(upstreamSender(upstream.upstream), reader, ...input),
  }
  return requests
}

/** An object store sends what was uploaded with gzip in that form, also for a request that takes no encoding. */
function asRequested(
  upstream: ReachedUpstream,
  asked: UpstreamRequest['headers'],
  response: UpstreamResponse,
): UpstreamResponse {
  const takesPlainWhole = asked?.['accept-encoding'] === 'identity' && asked.range === undefined
  if (!takesPlainWhole || !isEncoded(response)) return response
  const { 'content-encoding': _encoding, 'content-length': _length, ...headers } = response.headers
  return { ...response, headers, body: decoded(response.body, (why) => new UpstreamFailure(upstream, why)) }
}

/** Returns the address that `DocumentRequests.get` asks for. */
export function addressAt({ url }: ReachedUpstream, path: string): string {
  return /^https?:\/\//.test(path) ? path : `${url}/${path}`
}
