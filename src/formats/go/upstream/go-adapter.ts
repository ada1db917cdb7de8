import { asTable, textOf } from '../../../archive/plain-value.js'
import { unshared } from '../../../model/codec.js'
import { quietly } from '../../../model/quietly.js'
import type { Version } from '../../../model/version.js'
import { defineReaders } from '../../../runtime/content/content-reader.js'
import { defineDocumentReaders } from '../../../runtime/content/expansion.js'
import type { AbsenceTest, DocumentRequests } from '../../../upstream/document-requests.js'
import { addressAt, saysAbsent } from '../../../upstream/document-requests.js'
import { jsonDocument } from '../../../upstream/document-text.js'
import { integrityFromHex } from '../../../upstream/integrity.js'
import {
  failUnusable,
  headersOfFile,
  lastModifiedIn,
  probeBaseAddress,
  UNENCODED,
} from '../../../upstream/look-up.js'
import type { FileId, UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { readBody, type UpstreamResponse } from '../../../upstream/upstream-client.js'
import type { ReadDocument, UpstreamEntry } from '../../../upstream/upstream-document.js'
import { UpstreamFailure, unexpectedStatus } from '../../../upstream/upstream-failure.js'
import { MODULE_LIMITS } from '../archive/module-files.js'
import {
  CHECKSUM_DATABASE,
  CHECKSUM_SUPPORT,
  HASH_BYTES,
  pathOfTile,
  tileOfVersion,
} from '../model/checksum-database.js'
import { type FileKind, fileName, LATEST, type ResolvedQuery, splitFile } from '../model/go-format.js'
import { INCOMPATIBLE, isCanonical } from '../model/go-versions.js'
import { escaped } from '../model/module-path.js'
import { inspectCachedModule, namesModule } from './go-contents.js'
import { mergeGoLists, NO_FILE, readGoList } from './go-list.js'

const PUBLIC_PROXY = 'https://proxy.golang.org'
/** Of the text that explains a 404. */
const REASON_BYTES_MAX = 64 * 1024

/** What an upstream says about one file. It is kept beside the cached bytes. */
interface RemoteFile {
  /** As it follows the address of the upstream. */
  readonly path: string
  /** In hex. Empty if the upstream names none. */
  readonly sha256: string
}

export const GO_UPSTREAM_READERS = {
  ...defineDocumentReaders({ readGoList, mergeGoLists, namesModule }),
  ...defineReaders({ inspectCachedModule }),
}

/** A proxy lists only tagged versions, and serves every commit. So each file is looked up by itself. */
export const GO_ADAPTER: UpstreamAdapter = {
  list,
  lookUpFile,
  merge: GO_UPSTREAM_READERS.mergeGoLists,
  entryOf: ({ manifest }) => ({ hash: (JSON.parse(manifest) as RemoteFile).sha256 }),
  inspect: ({ version, manifest }, content, { read }) =>
    read(GO_UPSTREAM_READERS.inspectCachedModule, version, content, manifest),
  // Go repeats no request.
  listsCachedAfter: () => true,
  probe: probeBaseAddress,
}

/** The public proxy also answers 404 while it is still fetching a version from its origin. @throws UPSTREAM_FAILED then */
const isAbsent: AbsenceTest = async (response, requests) => {
  if (!saysAbsent(response, requests)) return false
  const { upstream } = requests
  if (!/\.(mod|zip)$/.test(response.url)) return true
  const reason = String(await readBody(upstream, response, REASON_BYTES_MAX).catch(() => ''))
  if (!reason.includes('fetch timed out')) return true
  throw new UpstreamFailure(upstream, 'it is still fetching this version from its origin', {
    kind: 'timeout',
  })
}

/** @param name `PATH` or `PATH@QUERY` */
async function list(name: string, requests: DocumentRequests): Promise<ReadDocument | undefined> {
  if (name === CHECKSUM_SUPPORT) {
    const isServed = requests.upstream.url === PUBLIC_PROXY || (await mirrorsChecksums(requests))
    return isServed ? { document: jsonDocument({}), versions: [NO_FILE] } : undefined
  }
  const [module = '', query] = name.split('@')
  if (query !== undefined) return lookUpQuery(module, query, requests)
  const found = await fetchSmall(requests, pathAtProxy(module, 'list'))
  return (
    found && requests.read(GO_UPSTREAM_READERS.readGoList, found.bytes).catch(failUnusable(requests, name))
  )
}

/** Returns the path of a file at a proxy. Object stores read a bare plus as a blank. */
export function pathAtProxy(module: string, file: string): string {
  return escaped(`${module}/@v/${file}`).replaceAll('+', '%2B')
}

/** Returns the versions that a proxy lists, the lowest first; undefined if it lacks the module. @throws UPSTREAM_FAILED */
export async function listedVersions(
  module: string,
  requests: DocumentRequests,
): Promise<Version[] | undefined> {
  const found = await list(module, requests)
  return found?.versions.flatMap(({ version }) => splitFile(version)?.version ?? [])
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
  { name: module, version: file }: FileId,
  requests: DocumentRequests,
): Promise<UpstreamEntry | undefined> {
  const { version = '', kind } = splitFile(file) ?? {}
  if (kind === undefined) return undefined
  const path = pathAtProxy(module, file)
  const small = kind === 'zip' ? undefined : await fetchSmallFile(module, version, kind, requests)
  const { headers } = (kind === 'zip' ? await headersOfFile(requests, path, isAbsent) : small) ?? {}
  if (headers === undefined) return undefined
  if (kind === 'info' && small !== undefined && !isInfoOf(version, small.bytes)) return undefined
  const sha256 = (kind === 'zip' && /^[0-9a-f]{64}$/.exec(String(headers['x-checksum-sha256']))?.[0]) || ''
  const remote: RemoteFile = { path, sha256 }
  return {
    version: file,
    hash: sha256,
    publishedAtMs: lastModifiedIn(headers) ?? requests.nowMs,
    source: {
      url: addressAt(requests.upstream, path),
      integrity: integrityFromHex('sha256', sha256),
      mayOverrideHash: true,
      content: small && unshared(small.bytes),
      manifest: JSON.stringify(remote),
    },
  }
}

async function fetchSmallFile(module: string, version: string, kind: FileKind, requests: DocumentRequests) {
  const isGoMod = (bytes: Buffer) =>
    !isWebPage(bytes) && requests.read(GO_UPSTREAM_READERS.namesModule, bytes)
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
async function checksumDatabaseOf(requests: DocumentRequests): Promise<string> {
  const isMirrored =
    requests.upstream.url !== PUBLIC_PROXY || (await requests.settings(() => mirrorsChecksums(requests)))
  return isMirrored ? `sumdb/${CHECKSUM_DATABASE}` : `https://${CHECKSUM_DATABASE}`
}

async function mirrorsChecksums({ upstream, get }: DocumentRequests): Promise<boolean> {
  const path = `sumdb/${CHECKSUM_DATABASE}/supported`
  const status = await get(path, {}, async (response) => response.status)
  if (status === 401 || status === 403) throw unexpectedStatus(upstream, path, status)
  return status === 200
}

/** A page for signing in would otherwise be cached for ever. @returns undefined if the file is missing @throws UPSTREAM_FAILED */
export function fetchSmall(
  { upstream, get }: DocumentRequests,
  path: string,
  isRight = (bytes: Buffer): boolean | Promise<boolean> => !isWebPage(bytes),
) {
  const receive = async (response: UpstreamResponse) => {
    if (response.status !== 200) throw unexpectedStatus(upstream, path, response.status)
    const bytes = await readBody(upstream, response, MODULE_LIMITS.manifestBytesMax)
    if (await isRight(bytes)) return { bytes, headers: response.headers }
    throw new UpstreamFailure(
      upstream,
      `asked for ${path}, it answers with ${isWebPage(bytes) ? 'a web page' : 'something else'}`,
    )
  }
  return get(path, UNENCODED, receive, isAbsent)
}

function isWebPage(bytes: Buffer): boolean {
  return /^\s*</.test(bytes.toString('latin1', 0, 100))
}

const INFO_BYTES_MAX = 64 * 1024

function isInfo(bytes: Buffer): boolean {
  return isCanonical(versionInInfo(bytes))
}

/** A proxy may answer with the last commit of a branch that has the name of the version. That must not be cached, because the tag can follow. */
function isInfoOf(version: string, bytes: Buffer): boolean {
  return [version, version + INCOMPATIBLE].includes(versionInInfo(bytes))
}

function versionInInfo(bytes: Buffer): string {
  const info =
    bytes.length <= INFO_BYTES_MAX ? asTable(quietly(() => JSON.parse(bytes.toString()))) : undefined
  return textOf(info, 'Version') ?? ''
}
