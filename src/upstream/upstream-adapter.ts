import type { StoredFile } from '../archive/stored-file.js'
import type { CargoSettings } from '../formats/cargo/upstream/cargo-settings.js'
import type { CachedVersion } from '../model/upstream-package.js'
import type { ContentPool } from '../runtime/content/content-reader.js'
import type { ReachedUpstream, UpstreamClient, UpstreamRequest, UpstreamResponse } from './upstream-client.js'
import type { MergedPart, OfferedVersion, ReadDocument, Source } from './upstream-document.js'
import type { UpstreamFailure } from './upstream-failure.js'

/** The functions that work on the documents of a format. */
export interface DocumentFunctions {
  /** Reads a body as it was received. Absent if the adapter reads only headers. */
  readonly read?: (
    body: Uint8Array,
    encoding: string,
    name: string,
    textBytesMax: number,
    page: { readonly url: string; readonly type: string },
  ) => ReadDocument
  /** Finds a version in a document. @param template of download addresses, if the registry has one */
  readonly find: (document: Uint8Array, version: string, template: string) => Source | undefined
  /** Joins the documents of a group. Absent if no two upstreams can have the same name. */
  readonly merge?: (parts: readonly MergedPart[]) => Uint8Array
  /** Shrinks a document for callers that take no large answers. */
  readonly reduce?: (document: Uint8Array) => Uint8Array
}

/** What nodes read from the archives of upstreams. An archive that they cannot read is cached all the same. */
export interface CachedContents {
  /** Returns what the document does not say. */
  inspect?(
    name: string,
    file: StoredFile,
    manifest: string,
  ): Promise<Partial<Pick<CachedVersion, 'license' | 'manifest'>>>
  /** Returns the metadata file; undefined if there is none, or not the one that the manifest announces. */
  copyOut?(name: string, file: StoredFile, manifest?: string): Promise<Uint8Array | undefined>
  /**
   * Set if a file can announce another one, which clients look for and can do without. If the upstream lacks that, the manifest of the
   * first one says so as `lacks`. So every node can answer during an outage as the upstream has.
   */
  readonly announcement?: {
    in(name: string, file: StoredFile): Promise<string | undefined>
    announcerOf(name: string): string | undefined
  }
  /** Set if the license of a file is in other files. Rules for licenses then hold for downloads, and hide nothing in lists. */
  readonly licenseBeside?: {
    /** Whether a file needs no license. */
    isExempt(file: string): boolean
    /** @param fetch returns undefined for a file that no upstream has */
    find(
      of: FileId,
      content: ContentPool,
      fetch: (id: FileId) => Promise<StoredFile | undefined>,
    ): Promise<string | undefined>
  }
}

type FileId = Pick<CachedVersion, 'name' | 'version'>

/** How an adapter asks for the parts of a document. */
export interface DocumentRequests {
  readonly upstream: ReachedUpstream
  /** On the wall clock. */
  readonly nowMs: number
  /** Returns what the upstream says about itself, such as its other addresses. A format has one such answer, which is cached. */
  settings<T>(read: () => Promise<T>): Promise<T>
  /** @param path follows the address of the upstream, unless it is a whole address @returns undefined if that has nothing there */
  get<T>(
    path: string,
    headers: UpstreamRequest['headers'],
    read: (response: UpstreamResponse) => Promise<T>,
  ): Promise<T | undefined>
}

/** How the registries of one format are asked. */
export interface UpstreamAdapter {
  /** Returns the path of the document of a package. Absent if it has `lookUp`. */
  pathOf?(name: string): string
  /** Sent with the request for that. */
  readonly headers?: Readonly<Record<string, string>>
  readonly functions: DocumentFunctions
  /** For registries without documents: makes one from the head of an answer. Returns undefined for a status that it does not expect. */
  readHead?(
    response: Pick<UpstreamResponse, 'status' | 'headers'>,
    name: string,
    nowMs: number,
  ): ReadDocument | undefined
  /** Makes a document in place of one request to `pathOf`. @returns undefined if the registry lacks it */
  lookUp?(name: string, requests: DocumentRequests): Promise<ReadDocument | undefined>
  /** For registries that may first have to build what `lookUp` asks for. Default: that of `UPSTREAM_LIMITS`. */
  readonly silenceMs?: number
  /** For registries whose documents list versions, and no files: returns the name under which `lookUp` makes the document of one file. */
  documentOfFile?(name: string, file: string): string
  /**
   * For registries that may not say when they got a version: returns the small file that dates another one. The time at which that was first
   * cached here then counts as the time of the publish. Undefined for a file of no version.
   */
  datingFileOf?(file: string): string | undefined
  /** Whether a document names no version, and is joined with those of the other upstreams that are asked without a group. */
  isAlwaysMerged?(name: string, versions: readonly OfferedVersion[]): boolean
  /** Whether its lists can mark a version as yanked. */
  readonly listsYanked: boolean
  /** Returns where the archive of a version is; undefined if the document does not say so. @throws UPSTREAM_FAILED */
  sourceOf(parts: {
    /** Runs `functions.find` for the version. */
    find(template?: string): Promise<Source | undefined>
    readonly upstream: ReachedUpstream
    settings(): Promise<CargoSettings>
  }): Promise<(Source & Pick<UpstreamRequest, 'needsToken'>) | undefined>
  readonly contents?: CachedContents
  /** Returns `OfferedVersion.hash`, given `Source.manifest`. */
  hashIn(manifest: string): string
  /** Returns the name in a `Source.manifest`, if it can differ from the one that was asked for. */
  spellingIn?(manifest: string): string
  /** Whether a file needs no hash, or only MD5. Its first content then counts. */
  readonly takesWeakHashes?: true
  /** Whether a registry may be a bucket of static files, which answers 403 for one that it lacks. */
  readonly deniesMissing?: true
  /** Whether a small document can grow much as it is read, as links do by their base address. */
  readonly mayExpand?: true
  readonly licenseIn: 'document' | 'archive'
  /** Whether the registries list keys at `/-/npm/v1/keys`. */
  readonly hasNpmKeys: boolean
  /** Whether cached versions are listed after such a failure. Tools would choose among them, so one that may pass soon is passed on for a retry. */
  listsCachedAfter(kind: UpstreamFailure['kind']): boolean
  /** Tries address and token. @returns a doubt whether it is a registry, if there is one. @throws UPSTREAM_FAILED */
  probe(
    client: Pick<UpstreamClient, 'get'>,
    upstream: ReachedUpstream,
    limits: Pick<UpstreamRequest, 'retryWithinMs' | 'silenceMs'>,
  ): Promise<string | undefined>
}
