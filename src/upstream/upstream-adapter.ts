import { indexPathOf } from '../format/cargo.js'
import type { PackageManager } from '../format/format.js'
import { npmArchiveUrl } from '../model/archive-url.js'
import { type CargoSettings, readCargoSettings } from './cargo-settings.js'
import { hashInManifest } from './integrity.js'
import type { Source } from './npm-document.js'
import { pingNpm } from './npm-ping.js'
import { SIMPLE_ACCEPT } from './pypi-page.js'
import { probeSimpleIndex } from './pypi-probe.js'
import type { ReachedUpstream, UpstreamClient, UpstreamRequest } from './upstream-client.js'
import type { DocumentParts } from './upstream-documents.js'
import type { UpstreamFailure } from './upstream-failure.js'

/** How the registries of one format are asked. */
interface UpstreamAdapter {
  /** Returns the path of the document of a package. */
  pathOf(name: string): string
  /** Media type of a document. */
  readonly accept: string
  /** The functions of the side thread that read a document, and that shrink it for callers that take no large answers. */
  readonly read: 'readNpmDocument' | 'readIndexDocument' | 'readPypiDocument'
  readonly reduce: 'reduceNpmDocument' | undefined
  /** The function of the side thread that joins the documents of a group. */
  readonly merge: 'mergeNpmDocuments' | 'mergeIndexDocuments' | 'mergePypiDocuments'
  /** Whether its lists can mark a version as yanked. */
  readonly listsYanked: boolean
  /** Returns where the archive of a version is; undefined if the document does not say so. @throws UPSTREAM_FAILED */
  sourceOf(
    parts: {
      thread: Pick<DocumentParts['thread'], 'run'>
      upstream: ReachedUpstream
      settings(): Promise<CargoSettings>
    },
    document: Uint8Array,
    version: string,
  ): Promise<(Source & Pick<UpstreamRequest, 'needsToken'>) | undefined>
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

export const UPSTREAM_ADAPTERS: Readonly<Record<PackageManager, UpstreamAdapter>> = {
  npm: {
    pathOf: (name) => name.replace('/', '%2f'),
    accept: 'application/json',
    read: 'readNpmDocument',
    reduce: 'reduceNpmDocument',
    merge: 'mergeNpmDocuments',
    listsYanked: false,
    async sourceOf({ thread, upstream }, document, version) {
      const source = await thread.run('findNpmSource', document, version)
      return source && { ...source, url: npmArchiveUrl(upstream.url, source.url) }
    },
    hashIn: hashInManifest,
    licenseIn: 'document',
    hasNpmKeys: true,
    listsCachedAfter: (kind) => kind === 'unreachable' || kind === 'timeout',
    probe: pingNpm,
  },
  cargo: {
    pathOf: indexPathOf,
    accept: 'text/plain',
    read: 'readIndexDocument',
    reduce: undefined,
    merge: 'mergeIndexDocuments',
    listsYanked: true,
    async sourceOf({ thread, settings }, document, version) {
      const { template, isAuthRequired } = await settings()
      const source = await thread.run('findIndexSource', document, version, template)
      return source && { ...source, needsToken: isAuthRequired }
    },
    hashIn: hashInManifest,
    spellingIn: (line) => JSON.parse(line).name,
    licenseIn: 'archive',
    hasNpmKeys: false,
    // cargo needs a list also with a lock file.
    listsCachedAfter: (kind) => kind !== 'throttled',
    probe: (...all) => readCargoSettings(...all).then(() => undefined),
  },
  pypi: {
    pathOf: (name) => `${name}/`,
    accept: SIMPLE_ACCEPT,
    read: 'readPypiDocument',
    reduce: undefined,
    merge: 'mergePypiDocuments',
    listsYanked: true,
    sourceOf: ({ thread }, document, file) => thread.run('findPypiSource', document, file),
    hashIn: (file) => JSON.parse(file).hash,
    takesWeakHashes: true,
    deniesMissing: true,
    mayExpand: true,
    licenseIn: 'archive',
    hasNpmKeys: false,
    // pip needs a list also for pinned versions.
    listsCachedAfter: (kind) => kind !== 'throttled' && kind !== 'unusable',
    probe: probeSimpleIndex,
  },
}
