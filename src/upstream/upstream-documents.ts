import { LRUCache } from 'lru-cache'
import { defined } from '../model/assert.js'
import { unshared } from '../model/codec.js'
import type { Clock } from '../runtime/clock.js'
import type { DocumentRequests, RequestOptions, RequestParts } from './document-requests.js'
import { requestsTo } from './document-requests.js'
import type { Supply } from './group-documents.js'
import type { Subject } from './upstream-adapters.js'
import { formatSubject, looksUpFiles, UPSTREAM_ADAPTERS } from './upstream-adapters.js'
import type { ReachedUpstream, UpstreamClient } from './upstream-client.js'
import type { MergedPart, ReadDocument, Source } from './upstream-document.js'
import { UpstreamFailure } from './upstream-failure.js'

export const DOCUMENT_LIMITS = {
  /** A document is used for this long before the upstream is asked whether it is still right. */
  freshMs: 60_000,
  /** Somebody may wait for a package that was just published there. */
  absentMs: 10_000,
  /** The settings of a registry hardly ever change. */
  settingsMs: 10 * 60_000,
  /** If there is a stale document, retries end after this long. */
  refreshRetryMs: 3_000,
  /** A caller waits this long, a little less than most proxies let a request be silent. The download goes on for the next caller. */
  waitMs: 50_000,
  /** The same for one file, which an upstream may first have to build from its source. */
  waitForBuildMs: 180_000,
  /** The same if the upstream is down, and the caller has something else to serve. */
  waitWhileDownMs: 1_000,
  /** The same for a person who opens a page. */
  waitForPageMs: 3_000,
  /** An upstream that builds on demand may be silent for this long before it sends a list. */
  cloneMs: 45_000,
  /** Compressed documents that are cached in memory. */
  cachedBytesMax: 128 * 1024 * 1024,
} as const

/** What an upstream says about a package: a document, none, or `away` if unavailable. */
export type UpstreamResponse =
  | ({
      readonly kind: 'document'
      /** Set if the upstream failed, and this is its last whole document. */
      readonly staleBecause?: unknown
    } & ReadDocument)
  | {
      readonly kind: 'absent'
      /** Set after a 401 or a 403, or a 404 to a token. Registries also answer so for a private package if the token is missing or has expired. */
      readonly isDoubtful?: boolean
      /** The name of an upstream that has asked for credentials, and has none. */
      readonly loginAskedBy?: string
      /** The name of an upstream that has the file, but not the manifest that the version has here. */
      readonly otherBuildAt?: string
      /** Set if it has a page without files. */
      readonly status?: ReadDocument['status']
    }
  /** The upstream does not answer, or not usefully. */
  | { readonly kind: 'away'; readonly error: unknown }

interface Known {
  readonly outcome: Exclude<UpstreamResponse, { kind: 'away' }>
  readonly askedMs: number
}

export interface DocumentParts extends RequestParts {
  readonly client: Pick<UpstreamClient, 'get' | 'isDown' | 'lastFailure'>
  readonly clock: Clock
}

export interface FindOptions {
  /** Asks the upstream even if the cached answer is fresh. */
  readonly isNew?: boolean
  /** Whether the caller has something to serve if the upstream is down. */
  readonly hasFallback?: boolean
  readonly isForPage?: boolean
}

/**
 * Asks upstream registries about packages: once at a time for each name, and not again while an answer is fresh. If the upstream fails, its last
 * document serves (`stale-if-error`, RFC 5861 §4).
 */
export class UpstreamDocuments {
  readonly #known = new LRUCache<string, Known>({
    maxSize: DOCUMENT_LIMITS.cachedBytesMax,
    // A larger document is cached too, alone.
    sizeCalculation: (known) => Math.min(sizeOf(known), DOCUMENT_LIMITS.cachedBytesMax),
  })
  readonly #asking = new Map<string, Promise<UpstreamResponse>>()
  /** By format and address. */
  readonly #settings = new Map<string, { readonly settings: unknown; readonly askedMs: number }>()
  /** By the first of their documents. */
  readonly #merged = new WeakMap<Uint8Array, { from: readonly MergedPart[]; merged: ReadDocument }>()
  /** The last one of each document: the tabs of a page all need the same. */
  readonly #manifests = new WeakMap<Uint8Array, { version: string; manifest: string | undefined }>()

  constructor(private readonly parts: DocumentParts) {}

  async find(
    upstream: ReachedUpstream,
    subject: Subject,
    options: FindOptions = {},
  ): Promise<UpstreamResponse> {
    const { client, clock } = this.parts
    const key = keyOf(upstream, subject)
    const known = this.#known.get(key)
    // Builds ask for many files that do not exist, and upstreams count those requests too.
    const isBrieflyKnown = known?.outcome.kind === 'absent' && !looksUpFiles(upstream.protocol)
    const freshMs = isBrieflyKnown ? DOCUMENT_LIMITS.absentMs : DOCUMENT_LIMITS.freshMs
    if (options.isNew !== true && known !== undefined && clock.monotonicMs() - known.askedMs < freshMs)
      return known.outcome
    const stale = known?.outcome.kind === 'document' ? known.outcome : undefined
    // Who asks anew has found the cached document of no use, and needs all retries.
    const canUseStale = stale !== undefined && options.isNew !== true
    const asking = this.#asking.get(key) ?? this.#ask(upstream, subject, key, canUseStale)
    this.#asking.set(key, asking)
    const isBrief = client.isDown(upstream) && (stale !== undefined || options.hasFallback === true)
    const longest = typeof subject === 'string' || options.hasFallback === true ? 'waitMs' : 'waitForBuildMs'
    const usual = options.isForPage === true ? 'waitForPageMs' : longest
    const outcome = await this.#within(upstream, asking, isBrief ? 'waitWhileDownMs' : usual)
    return outcome.kind === 'away' && stale !== undefined
      ? { ...stale, staleBecause: outcome.error }
      : outcome
  }

  /** Returns the last answer, however old, and asks nobody. */
  peek(upstream: ReachedUpstream, subject: Subject): UpstreamResponse | undefined {
    return this.#known.peek(keyOf(upstream, subject))?.outcome
  }

  /** Drops an answer that has turned out to be wrong. */
  forget(upstream: ReachedUpstream, subject: Subject): void {
    this.#known.delete(keyOf(upstream, subject))
  }

  /** Returns what a document says about a version, and asks nobody. */
  async manifestIn(upstream: ReachedUpstream, document: Uint8Array, version: string) {
    const last = this.#manifests.get(document)
    if (last?.version === version) return last.manifest
    const { manifest } = (await this.sourceOf(upstream, document, version)) ?? {}
    this.#manifests.set(document, { version, manifest })
    return manifest
  }

  /** Returns where the archive of a version is; undefined if the document does not say so. @throws UPSTREAM_FAILED */
  async sourceOf(
    upstream: ReachedUpstream,
    document: Uint8Array,
    version: string,
  ): Promise<Source | undefined> {
    return UPSTREAM_ADAPTERS[upstream.protocol].sourceOf?.(document, version, this.requestsTo(upstream))
  }

  requestsTo(upstream: ReachedUpstream, options?: RequestOptions): DocumentRequests {
    return requestsTo(upstream, this.parts, {
      ...options,
      settings: (read) => this.#settingsOf(upstream, read),
    })
  }

  /** Returns one document with the versions that each upstream supplies. It is made again only after a change. */
  async merged(supplies: readonly Supply[]): Promise<ReadDocument> {
    const first = defined(supplies[0], 'the first upstream of a group')
    const parts = supplies.map(({ document, versions }) => ({
      document,
      versions: versions.map(({ version }) => version),
    }))
    const last = this.#merged.get(first.document)
    const isSame = ({ document, versions }: MergedPart, at: number) =>
      document === parts[at]?.document && versions.join() === parts[at].versions.join()
    if (last?.from.length === parts.length && last.from.every(isSame)) return last.merged
    const merge = defined(UPSTREAM_ADAPTERS[first.upstream.protocol].merge, 'a way to merge documents')
    const document = await this.requestsTo(first.upstream).read(merge, parts)
    // Tags come from the first upstream alone.
    const later = supplies.slice(1).flatMap(({ versions }) => versions.map((each) => ({ ...each, tags: [] })))
    const merged = { document, versions: [...first.versions, ...later] }
    this.#merged.set(first.document, { from: parts, merged })
    return merged
  }

  #within(
    upstream: ReachedUpstream,
    asking: Promise<UpstreamResponse>,
    limit: 'waitMs' | 'waitForBuildMs' | 'waitWhileDownMs' | 'waitForPageMs',
  ): Promise<UpstreamResponse> {
    return new Promise((resolve) => {
      const timer = this.parts.clock.after(DOCUMENT_LIMITS[limit], () => {
        const error = this.parts.client.lastFailure(upstream) ?? tooSlow(upstream, DOCUMENT_LIMITS[limit])
        resolve({ kind: 'away', error })
      })
      asking.then(resolve).finally(() => timer.cancel())
    })
  }

  async #ask(
    upstream: ReachedUpstream,
    subject: Subject,
    key: string,
    canUseStale: boolean,
  ): Promise<UpstreamResponse> {
    try {
      const outcome = await this.#read(upstream, subject, this.#known.get(key)?.outcome, canUseStale)
      this.#known.set(key, { outcome, askedMs: this.parts.clock.monotonicMs() })
      return outcome
    } catch (error) {
      return { kind: 'away', error }
    } finally {
      this.#asking.delete(key)
    }
  }

  async #read(
    upstream: ReachedUpstream,
    subject: Subject,
    before: Known['outcome'] | undefined,
    canUseStale: boolean,
  ): Promise<Known['outcome']> {
    const { list, lookUpFile } = UPSTREAM_ADAPTERS[upstream.protocol]
    let absence: Known['outcome'] = { kind: 'absent' }
    const requests = this.requestsTo(upstream, {
      previous: before?.kind === 'document' ? before : undefined,
      retryWithinMs: canUseStale ? DOCUMENT_LIMITS.refreshRetryMs : undefined,
      silenceMs: this.#silenceMsFor(upstream, subject, canUseStale),
      onAbsent(status) {
        absence = absenceAfter(status, upstream)
      },
    })
    if (typeof subject === 'string') {
      const document = await list(subject, requests)
      return document === undefined ? absence : outcomeOf(document)
    }
    const entry = await lookUpFile?.(subject, requests)
    return entry === undefined ? absence : { kind: 'document', document: NO_DOCUMENT, versions: [entry] }
  }

  /** Upstreams whose files are looked up one by one may build them on demand. @returns undefined for the usual limit */
  #silenceMsFor(upstream: ReachedUpstream, subject: Subject, wasThere: boolean): number | undefined {
    if (!looksUpFiles(upstream.protocol) || wasThere || this.parts.client.isDown(upstream)) return undefined
    return typeof subject === 'string' ? DOCUMENT_LIMITS.cloneMs : DOCUMENT_LIMITS.waitForBuildMs
  }

  async #settingsOf<T>({ protocol, url }: ReachedUpstream, read: () => Promise<T>): Promise<T> {
    const key = `${protocol} ${url}`
    const known = this.#settings.get(key)
    const askedMs = this.parts.clock.monotonicMs()
    if (known !== undefined && askedMs - known.askedMs < DOCUMENT_LIMITS.settingsMs)
      return known.settings as T
    const settings = await read()
    this.#settings.set(key, { settings, askedMs })
    return settings
  }
}

/** The entry of a file that was looked up says all about it. */
const NO_DOCUMENT = new Uint8Array()

function absenceAfter(status: number, { upstream, token }: ReachedUpstream): Known['outcome'] {
  if (status === 401) return { kind: 'absent', isDoubtful: true, loginAskedBy: upstream }
  return { kind: 'absent', isDoubtful: status === 403 || (status === 404 && token !== undefined) }
}

/** A package that was taken back as a whole still has a document, without versions. */
function outcomeOf(document: ReadDocument): Known['outcome'] {
  // The document is cached, and must not keep the whole message of a worker in memory.
  if (document.versions.length > 0)
    return { kind: 'document', ...document, document: unshared(document.document) }
  return { kind: 'absent', ...(document.status && { status: document.status }) }
}

/** Two upstreams at one address may have tokens for different packages. */
function keyOf({ upstream, protocol, url }: ReachedUpstream, subject: Subject): string {
  return `${upstream} ${protocol} ${url} ${formatSubject(subject)}`
}

const ENTRY_BYTES = 200

function sizeOf({ outcome }: Known): number {
  if (outcome.kind === 'absent') return ENTRY_BYTES
  const contentBytes = outcome.versions[0]?.source?.content?.length ?? 0
  return outcome.document.length + contentBytes + outcome.versions.length * ENTRY_BYTES
}

/** It may work, so this is no outage. */
function tooSlow(upstream: ReachedUpstream, waitedMs: number): UpstreamFailure {
  return new UpstreamFailure(upstream, `its answer has not ended after ${waitedMs / 1000} s`)
}
