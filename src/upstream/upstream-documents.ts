import { LRUCache } from 'lru-cache'
import { readCargoSettings } from '../formats/cargo/upstream/cargo-settings.js'
import { defined } from '../model/assert.js'
import type { Clock } from '../runtime/clock.js'
import type { ContentPool } from '../runtime/content/content-reader.js'
import { upstreamSender } from '../runtime/content/content-reader.js'
import type { Supply } from './group-documents.js'
import { addressAt } from './look-up.js'
import type { DocumentRequests } from './upstream-adapter.js'
import { looksUpFiles, UPSTREAM_ADAPTERS } from './upstream-adapters.js'
import type { UpstreamResponse as HttpResponse } from './upstream-client.js'
import { type ReachedUpstream, readBody, type UpstreamClient } from './upstream-client.js'
import type { MergedPart, ReadDocument } from './upstream-document.js'
import { UpstreamFailure, unexpectedStatus } from './upstream-failure.js'
import { UPSTREAM_READERS } from './upstream-readers.js'

export const DOCUMENT_LIMITS = {
  /** A document is used for this long before the upstream is asked whether it is still right. */
  freshMs: 60_000,
  /** Somebody may wait for a package that was just published there. */
  absentMs: 10_000,
  /** The settings of a registry hardly ever change. */
  settingsMs: 10 * 60_000,
  /** If there is a stale document, retries end after this long. */
  refreshRetryMs: 3_000,
  /** A caller waits this long, a little less than the gateway lets a request be silent. The download goes on for the next caller. */
  waitMs: 50_000,
  /** The same if the upstream is down, and the caller has something else to serve. */
  waitWhileDownMs: 1_000,
  /** The same for a person who opens a page. */
  waitForPageMs: 3_000,
  /** Compressed documents that are cached in memory. */
  cachedBytesMax: 128 * 1024 * 1024,
  /** A document whose text has up to this size is read on the main thread. */
  smallTextBytesMax: 32 * 1024,
  bodyBytesMax: 256 * 1024 * 1024,
  textBytesMax: 512 * 1024 * 1024,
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
      /** Set after a 403, or a 404 to a token. Registries also answer so for a private package if the token is missing or has expired. */
      readonly isDoubtful?: boolean
      /** Set if it has a page without files. */
      readonly status?: ReadDocument['status']
    }
  /** The upstream does not answer, or not usefully. */
  | { readonly kind: 'away'; readonly error: unknown }

interface Known {
  readonly outcome: Exclude<UpstreamResponse, { kind: 'away' }>
  readonly askedMs: number
  /** Header with which the upstream says whether the document has changed. */
  readonly etag?: string | undefined
}

export interface DocumentParts {
  readonly client: Pick<UpstreamClient, 'get' | 'isDown' | 'lastFailure'>
  readonly clock: Clock
  readonly content: ContentPool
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
  readonly #reduced = new WeakMap<Uint8Array, Uint8Array>()
  /** By the first of their documents. */
  readonly #merged = new WeakMap<Uint8Array, { from: readonly MergedPart[]; merged: ReadDocument }>()
  /** The last one of each document: the tabs of a page all need the same. */
  readonly #manifests = new WeakMap<Uint8Array, { version: string; manifest: string | undefined }>()

  constructor(private readonly parts: DocumentParts) {}

  async find(upstream: ReachedUpstream, name: string, options: FindOptions = {}): Promise<UpstreamResponse> {
    const { client, clock } = this.parts
    const key = keyOf(upstream, name)
    const known = this.#known.get(key)
    // Builds ask for many files that do not exist, and upstreams count those requests too.
    const isBrieflyKnown = known?.outcome.kind === 'absent' && !looksUpFiles(upstream.protocol)
    const freshMs = isBrieflyKnown ? DOCUMENT_LIMITS.absentMs : DOCUMENT_LIMITS.freshMs
    if (options.isNew !== true && known !== undefined && clock.monotonicMs() - known.askedMs < freshMs)
      return known.outcome
    const stale = known?.outcome.kind === 'document' ? known.outcome : undefined
    // Who asks anew has found the cached document of no use, and needs all retries.
    const canUseStale = stale !== undefined && options.isNew !== true
    const asking = this.#asking.get(key) ?? this.#ask(upstream, name, key, canUseStale)
    this.#asking.set(key, asking)
    const isBrief = client.isDown(upstream) && (stale !== undefined || options.hasFallback === true)
    const usual = options.isForPage === true ? 'waitForPageMs' : 'waitMs'
    const outcome = await this.#within(upstream, asking, isBrief ? 'waitWhileDownMs' : usual)
    return outcome.kind === 'away' && stale !== undefined
      ? { ...stale, staleBecause: outcome.error }
      : outcome
  }

  /** Returns the last answer, however old, and asks nobody. */
  peek(upstream: ReachedUpstream, name: string): UpstreamResponse | undefined {
    return this.#known.peek(keyOf(upstream, name))?.outcome
  }

  /** Returns what a document says about a version, and asks nobody. */
  async manifestIn(upstream: ReachedUpstream, document: Uint8Array, version: string) {
    const last = this.#manifests.get(document)
    if (last?.version === version) return last.manifest
    const settings = async () => ({ template: '', isAuthRequired: false })
    const { manifest } = (await this.sourceOf(upstream, document, version, settings)) ?? {}
    this.#manifests.set(document, { version, manifest })
    return manifest
  }

  /** Returns where the archive of a version is; undefined if the document does not say so. @throws UPSTREAM_FAILED */
  sourceOf(
    upstream: ReachedUpstream,
    document: Uint8Array,
    version: string,
    settings = () => this.#settingsOf(upstream, () => readCargoSettings(this.parts.client, upstream)),
  ) {
    const { protocol } = upstream
    const reader = UPSTREAM_READERS[`${protocol}.find`]
    const find = async (template = '') =>
      isSmall(document)
        ? reader.read(document, version, template)
        : this.parts.content.run(upstreamSender(upstream.upstream), reader, document, version, template)
    return UPSTREAM_ADAPTERS[protocol].sourceOf({ find, upstream, settings })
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
    const { upstream, protocol } = first.upstream
    const document = await this.parts.content.run(
      upstreamSender(upstream),
      UPSTREAM_READERS[`${protocol}.merge`],
      parts,
    )
    // Tags come from the first upstream alone.
    const later = supplies.slice(1).flatMap(({ versions }) => versions.map((each) => ({ ...each, tags: [] })))
    const merged = { document, versions: [...first.versions, ...later] }
    this.#merged.set(first.document, { from: parts, merged })
    return merged
  }

  /** Returns a document with only what installers read. */
  async reduced(protocol: ReachedUpstream['protocol'], document: Uint8Array): Promise<Uint8Array> {
    if (UPSTREAM_ADAPTERS[protocol].functions.reduce === undefined) return document
    const reduced =
      this.#reduced.get(document) ??
      (await this.parts.content.run(
        upstreamSender(protocol),
        UPSTREAM_READERS[`${protocol}.reduce`],
        document,
      ))
    this.#reduced.set(document, reduced)
    return reduced
  }

  #within(
    upstream: ReachedUpstream,
    asking: Promise<UpstreamResponse>,
    limit: 'waitMs' | 'waitWhileDownMs' | 'waitForPageMs',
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
    name: string,
    key: string,
    canUseStale: boolean,
  ): Promise<UpstreamResponse> {
    try {
      const next = await this.#read(upstream, name, this.#known.get(key), canUseStale)
      this.#known.set(key, { ...next, askedMs: this.parts.clock.monotonicMs() })
      return next.outcome
    } catch (error) {
      return { kind: 'away', error }
    } finally {
      this.#asking.delete(key)
    }
  }

  #read(
    upstream: ReachedUpstream,
    name: string,
    before: Known | undefined,
    canUseStale: boolean,
  ): Promise<Omit<Known, 'askedMs'>> {
    const adapter = UPSTREAM_ADAPTERS[upstream.protocol]
    const headers = {
      'accept-encoding': 'gzip, br',
      ...adapter.headers,
      ...(before?.etag !== undefined && { 'if-none-match': before.etag }),
    }
    const retryWithinMs = canUseStale ? DOCUMENT_LIMITS.refreshRetryMs : undefined
    if (adapter.lookUp !== undefined) return this.#lookUp(upstream, name, before, retryWithinMs)
    const request = { url: `${upstream.url}/${adapter.pathOf?.(name)}`, headers, retryWithinMs }
    return this.parts.client.get(upstream, request, async (response) => {
      const { status, headers } = response
      if (status === 304 && before !== undefined) return before
      const absence = absenceIn(status, upstream, before)
      if (absence !== undefined) return { outcome: absence }
      const fromHead = adapter.readHead?.(response, name, this.parts.clock.wallMs())
      const document = fromHead ?? (await this.#readBody(upstream, name, response))
      const outcome = outcomeOf(document)
      return { outcome, etag: typeof headers.etag === 'string' ? headers.etag : undefined }
    })
  }

  async #lookUp(
    upstream: ReachedUpstream,
    name: string,
    before: Known | undefined,
    retryWithinMs: number | undefined,
  ): Promise<Omit<Known, 'askedMs'>> {
    const { lookUp, silenceMs } = UPSTREAM_ADAPTERS[upstream.protocol]
    let absence: Known['outcome'] | undefined
    const get: DocumentRequests['get'] = (path, headers, read) =>
      this.parts.client.get(
        upstream,
        { url: addressAt(upstream, path), headers, retryWithinMs, silenceMs },
        async (response) => {
          absence = absenceIn(response.status, upstream, before)
          return absence === undefined ? read(response) : undefined
        },
      )
    const document = await lookUp?.(name, {
      upstream,
      get,
      nowMs: this.parts.clock.wallMs(),
      settings: (read) => this.#settingsOf(upstream, read),
    })
    return { outcome: document === undefined ? (absence ?? { kind: 'absent' }) : outcomeOf(document) }
  }

  /** @throws UPSTREAM_FAILED */
  async #readBody(upstream: ReachedUpstream, name: string, response: HttpResponse): Promise<ReadDocument> {
    const { status, headers } = response
    const { mayExpand } = UPSTREAM_ADAPTERS[upstream.protocol]
    const reader = UPSTREAM_READERS[`${upstream.protocol}.read`]
    if (status !== 200) throw unexpectedStatus(upstream, name, status)
    const body = await readBody(upstream, response, DOCUMENT_LIMITS.bodyBytesMax)
    const encoding = String(headers['content-encoding'] ?? 'identity')
    const page = { url: response.url, type: String(headers['content-type']) }
    const { smallTextBytesMax, textBytesMax } = DOCUMENT_LIMITS
    const inPlace = async () => reader.read(body, encoding, name, smallTextBytesMax, page)
    const inWorker = async () => {
      const sender = upstreamSender(upstream.upstream)
      const read = await this.parts.content.run(sender, reader, body, encoding, name, textBytesMax, page)
      // The document is cached, and must not keep the whole message of the worker in memory.
      return { ...read, document: new Uint8Array(read.document) }
    }
    // A body that unpacks to more fails in place, and gets its real limit in the worker.
    const reading = mayExpand || body.length > smallTextBytesMax ? inWorker() : inPlace().catch(inWorker)
    return reading.catch((cause: Error) => {
      const why = `asked for ${name}, it gives an answer of no use: ${cause.message}`
      throw new UpstreamFailure(upstream, why, { cause })
    })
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

/** @param document one that this node has compressed, so its last four bytes truly state the size of its text */
function isSmall(document: Uint8Array): boolean {
  return Buffer.from(document.subarray(-4)).readUInt32LE() <= DOCUMENT_LIMITS.smallTextBytesMax
}

/** Returns undefined unless a status says that an upstream lacks what was asked for. */
function absenceIn(
  status: number,
  { protocol, token }: ReachedUpstream,
  before: Known | undefined,
): Known['outcome'] | undefined {
  // Cargo registries may also say so with 410 and 451.
  if (status === 404 || status === 410 || status === 451)
    return { kind: 'absent', isDoubtful: status === 404 && token !== undefined }
  // With a token, or for a package that was there before, it is more likely a refusal.
  const isRefusal = token !== undefined || before?.outcome.kind === 'document'
  const isMissing = status === 403 && UPSTREAM_ADAPTERS[protocol].deniesMissing && !isRefusal
  return isMissing ? { kind: 'absent', isDoubtful: true } : undefined
}

/** A package that was taken back as a whole still has a document, without versions. */
function outcomeOf(document: ReadDocument): Known['outcome'] {
  if (document.versions.length > 0) return { kind: 'document', ...document }
  return { kind: 'absent', ...(document.status && { status: document.status }) }
}

/** Two upstreams at one address may have tokens for different packages. */
function keyOf({ upstream, protocol, url }: ReachedUpstream, name: string): string {
  return `${upstream} ${protocol} ${url} ${name}`
}

const ENTRY_BYTES = 200

function sizeOf({ outcome }: Known): number {
  if (outcome.kind === 'absent') return ENTRY_BYTES
  return outcome.document.length + outcome.versions.length * ENTRY_BYTES
}

/** It may work, so this is no outage. */
function tooSlow(upstream: ReachedUpstream, waitedMs: number): UpstreamFailure {
  return new UpstreamFailure(upstream, `its answer has not ended after ${waitedMs / 1000} s`)
}
