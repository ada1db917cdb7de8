import { gunzipSync, gzipSync } from 'node:zlib'
import { asTable, textOf } from '../../../archive/plain-value.js'
import type { StoredFile } from '../../../archive/stored-file.js'
import { readRange } from '../../../archive/zip-file.js'
import { MarketplaceError, undefinedOn } from '../../../model/error.js'
import { quietly } from '../../../model/quietly.js'
import {
  headersOfFile,
  jsonDocument,
  lastModifiedIn,
  probeBaseAddress,
  UNENCODED,
} from '../../../upstream/look-up.js'
import type { CachedContents, DocumentRequests, UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { readBody } from '../../../upstream/upstream-client.js'
import type { MergedPart, ReadDocument, Source } from '../../../upstream/upstream-document.js'
import { UpstreamFailure, unexpectedStatus } from '../../../upstream/upstream-failure.js'
import { readGoMod } from '../archive/go-mod.js'
import { MODULE_LIMITS } from '../archive/module-files.js'
import { dependenciesOf, downloadProblem, readModuleZip } from '../archive/module-zip.js'
import { CHECKSUM_DATABASE, HASH_BYTES, pathOfTile, tileOfVersion } from '../model/checksum-database.js'
import {
  type FileKind,
  fileName,
  GO,
  LATEST,
  type ResolvedQuery,
  splitFile,
  type VersionList,
} from '../model/go-format.js'
import { GO_VERSIONS, isCanonical } from '../model/go-versions.js'
import { escaped, unescaped } from '../model/module-path.js'

const PUBLIC_PROXY = 'https://proxy.golang.org'
/** Between the module and the file, in the name of a document as in its address. */
const FILES = '/@v/'
/** The entry of a document that has no file. Without one, an empty list would count as a missing module. */
const NO_FILE = { version: 'none' } as const

/** What an upstream says about one file. Without `content`, it is kept beside the cached bytes. */
interface RemoteFile {
  /** As it follows the address of the upstream. */
  readonly path: string
  /** In hex. Empty if the upstream names none. */
  readonly sha256: string
  /** In base64. Only a zip is downloaded later. */
  readonly content?: string
}

const GO_CONTENTS: CachedContents = {
  async inspect(name, file, manifest) {
    const withFacts = (facts: object) => JSON.stringify({ ...JSON.parse(manifest), ...facts })
    const requiresIn = (goMod: Uint8Array | undefined) =>
      dependenciesOf(readGoMod(Buffer.from(goMod ?? []).toString())).map((each) => [
        GO.nativeName(each),
        each.originalRequirement,
      ])
    if (name.endsWith('.mod'))
      return { manifest: withFacts({ requires: requiresIn(await readRange(file, 0, file.sizeBytes)) }) }
    if (!name.endsWith('.zip')) return {}
    await checkDownload(file, JSON.parse(manifest))
    const zip = await readModuleZip(file).catch(undefinedOn('ARCHIVE_INVALID'))
    if (zip === undefined) return {}
    return {
      license: zip.license,
      manifest: withFacts({ license: zip.license, requires: requiresIn(zip.goMod) }),
    }
  },
}

/** Most proxies name no hash, and a cached version never changes. So a zip that was cut would fail every build for ever. @throws UPSTREAM_FAILED */
async function checkDownload(file: StoredFile, { path }: RemoteFile): Promise<void> {
  const address = unescaped(decodeURIComponent(path)) ?? ''
  const release = address.replace(FILES, '@').replace(/\.zip$/, '')
  const problem = await downloadProblem(file, `${release}/`)
  if (problem === undefined) return
  throw new MarketplaceError({
    reason: 'UPSTREAM_FAILED',
    message: `the upstream's zip of ${release} is damaged: ${problem}`,
    help: 'nothing was cached. Try again, and tell whoever runs that registry if it stays so',
  })
}

/** A proxy lists only tagged versions, and serves every commit. So each file is looked up by itself. */
export const GO_ADAPTER: UpstreamAdapter = {
  functions: { find: findFile, merge: mergeLists },
  lookUp,
  // It clones the repository when a version is first asked for. Callers wait 50 s.
  silenceMs: 45_000,
  documentOfFile: (name, file) => name + FILES + file,
  // The time in `.info` is that of the commit, which its author chooses.
  datingFileOf(file) {
    const { version = '', kind } = splitFile(file) ?? {}
    return kind === 'zip' || kind === 'mod' || kind === 'info' ? fileName(version, 'mod') : undefined
  },
  listsYanked: false,
  async sourceOf({ find, upstream }) {
    const source = await find()
    return source && { ...source, url: `${upstream.url}/${source.url}` }
  },
  contents: GO_CONTENTS,
  hashIn: (manifest) => (JSON.parse(manifest) as RemoteFile).sha256,
  takesWeakHashes: true,
  deniesMissing: true,
  licenseIn: 'archive',
  hasNpmKeys: false,
  // Go repeats no request.
  listsCachedAfter: () => true,
  probe: probeBaseAddress,
}

/** @param name `PATH`, `PATH@QUERY` or `PATH/@v/FILE` */
function lookUp(name: string, requests: DocumentRequests): Promise<ReadDocument | undefined> {
  const [module = '', file] = name.split(FILES)
  if (file !== undefined) return lookUpFile(module, file, requests)
  const [path = '', query] = name.split('@')
  return query === undefined ? lookUpList(path, requests) : lookUpQuery(path, query, requests)
}

/** Returns the path of a file at a proxy. Object stores read a bare plus as a blank. */
export function pathAtProxy(module: string, file: string): string {
  return escaped(module + FILES + file).replaceAll('+', '%2B')
}

/** Returns the versions that a proxy lists, the lowest first; undefined if it lacks the module. @throws UPSTREAM_FAILED */
export async function listedVersions(module: string, requests: DocumentRequests) {
  const list = await fetchSmall(requests, pathAtProxy(module, 'list'))
  const words = list?.bytes
    .toString()
    .split('\n')
    .map((line) => line.trim().split(/\s/, 1)[0] ?? '')
  return words && [...new Set(words)].filter(isCanonical).sort(GO_VERSIONS.compare)
}

async function lookUpList(module: string, requests: DocumentRequests): Promise<ReadDocument | undefined> {
  const files = (await listedVersions(module, requests))?.map((version) => fileName(version, 'zip'))
  if (files === undefined) return undefined
  const list: VersionList = { files }
  return { document: jsonDocument(list), versions: [...files.map((version) => ({ version })), NO_FILE] }
}

async function lookUpQuery(
  module: string,
  query: string,
  requests: DocumentRequests,
): Promise<ReadDocument | undefined> {
  const path =
    query === LATEST ? `${escaped(module)}/@${LATEST}` : pathAtProxy(module, fileName(query, 'info'))
  const found = await fetchSmall(requests, path, isInfo)
  const resolved: ResolvedQuery | undefined = found && { info: found.bytes.toString() }
  return resolved && { document: jsonDocument(resolved), versions: [NO_FILE] }
}

async function lookUpFile(
  module: string,
  file: string,
  requests: DocumentRequests,
): Promise<ReadDocument | undefined> {
  const { version = '', kind } = splitFile(file) ?? {}
  if (kind === undefined) return undefined
  const path = pathAtProxy(module, file)
  const small = kind === 'zip' ? undefined : await fetchSmallFile(module, version, kind, requests)
  const headers = kind === 'zip' ? await headersOfFile(requests, path) : small?.headers
  if (headers === undefined) return undefined
  const sha256 = (kind === 'zip' && /^[0-9a-f]{64}$/.exec(String(headers['x-checksum-sha256']))?.[0]) || ''
  const remote: RemoteFile = { path, sha256, ...(small && { content: small.bytes.toString('base64') }) }
  const publishedAtMs = lastModifiedIn(headers) ?? requests.nowMs
  return { document: jsonDocument(remote), versions: [{ version: file, hash: sha256, publishedAtMs }] }
}

async function fetchSmallFile(module: string, version: string, kind: FileKind, requests: DocumentRequests) {
  if (kind === 'info' || kind === 'mod')
    return fetchSmall(
      requests,
      pathAtProxy(module, fileName(version, kind)),
      kind === 'info' ? isInfo : isGoMod,
    )
  if (kind === 'sum') {
    const isRecord = (bytes: Buffer) => /^\d+\n/.test(bytes.toString())
    const lookup = `lookup/${escaped(`${module}@${version}`).replaceAll('+', '%2B')}`
    return fetchSmall(requests, `${await checksumDatabaseOf(requests)}/${lookup}`, isRecord)
  }
  const tile = module === CHECKSUM_DATABASE ? tileOfVersion(version) : undefined
  const isWhole = (bytes: Buffer) => bytes.length === (tile?.width ?? 0) * HASH_BYTES
  return tile && fetchSmall(requests, `${await checksumDatabaseOf(requests)}/${pathOfTile(tile)}`, isWhole)
}

/** Only for the public proxy may the database itself be asked. Another upstream can have private modules. */
async function checksumDatabaseOf({ upstream, get, settings }: DocumentRequests): Promise<string> {
  const mirrored = `sumdb/${CHECKSUM_DATABASE}`
  if (upstream.url !== PUBLIC_PROXY) return mirrored
  const isMirrored = await settings(() =>
    get(`${mirrored}/supported`, {}, async ({ status }) => status === 200),
  )
  return isMirrored ? mirrored : `https://${CHECKSUM_DATABASE}`
}

/** A page for signing in would otherwise be cached for ever. @returns undefined if the file is missing @throws UPSTREAM_FAILED */
export function fetchSmall(
  { upstream, get }: DocumentRequests,
  path: string,
  isRight = (bytes: Buffer) => !isWebPage(bytes),
) {
  return get(path, UNENCODED, async (response) => {
    if (response.status !== 200) throw unexpectedStatus(upstream, path, response.status)
    const bytes = await readBody(upstream, response, MODULE_LIMITS.manifestBytesMax)
    if (isRight(bytes)) return { bytes, headers: response.headers }
    throw new UpstreamFailure(
      upstream,
      `asked for ${path}, it answers with ${isWebPage(bytes) ? 'a web page' : 'something else'}`,
    )
  })
}

function isWebPage(bytes: Buffer): boolean {
  return /^\s*</.test(bytes.toString('latin1', 0, 100))
}

/** Go refuses a dependency whose `go.mod` names no module. */
function isGoMod(bytes: Buffer): boolean {
  return !isWebPage(bytes) && readGoMod(bytes.toString()).module !== undefined
}

const INFO_BYTES_MAX = 64 * 1024

function isInfo(bytes: Buffer): boolean {
  const info =
    bytes.length <= INFO_BYTES_MAX ? asTable(quietly(() => JSON.parse(bytes.toString()))) : undefined
  return isCanonical(textOf(info, 'Version') ?? '')
}

/** Returns the path of a file in place of its address. */
function findFile(document: Uint8Array): Source | undefined {
  const { path, sha256, content }: Partial<RemoteFile> = JSON.parse(gunzipSync(document).toString())
  // A list says nothing about a file.
  if (path === undefined) return undefined
  return {
    url: path,
    integrity: sha256 ? `sha256-${Buffer.from(sha256, 'hex').toString('base64')}` : '',
    content: content === undefined ? undefined : new Uint8Array(Buffer.from(content, 'base64')),
    manifest: JSON.stringify({ path, sha256 }),
  }
}

/** The answer to a query is that of the first upstream. */
function mergeLists(parts: readonly MergedPart[]): Uint8Array {
  const [first] = parts.map(({ document }) => JSON.parse(gunzipSync(document).toString()))
  const files = parts.flatMap(({ versions }) => versions.filter((each) => each.endsWith('.zip')))
  return new Uint8Array(gzipSync(JSON.stringify({ ...first, files })))
}
