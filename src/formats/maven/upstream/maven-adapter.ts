import { hash } from 'node:crypto'
import { defineDocumentReaders } from '../../../runtime/content/expansion.js'
import type { AbsenceTest, DocumentRequests } from '../../../upstream/document-requests.js'
import { addressAt, mayDenyWhatItLacks, saysAbsent } from '../../../upstream/document-requests.js'
import { integrityFromHex } from '../../../upstream/integrity.js'
import {
  failUnusable,
  headersOfFile,
  probeBaseAddress,
  receiveDocument,
  UNENCODED,
} from '../../../upstream/look-up.js'
import type { CachedEntry, FileId, UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import type { UpstreamResponse } from '../../../upstream/upstream-client.js'
import { readBody } from '../../../upstream/upstream-client.js'
import type { ReadDocument, UpstreamEntry } from '../../../upstream/upstream-document.js'
import { CATALOG_FILE, CATALOG_NAME } from '../model/archetype-catalog.js'
import { aliasOfCachedName, fromCachedName, toCachedName } from '../model/changing-file.js'
import { toIvyPath } from '../model/ivy-path.js'
import { folderOf, splitName } from '../model/maven-format.js'
import { METADATA_FILE } from '../model/maven-path.js'
import { announcesModule, isIvyDescriptor, licenseInPoms, MANIFEST_READERS } from './maven-contents.js'
import { mergeMavenListings, readArchetypeCatalog, readMavenListing } from './maven-listing.js'

const METADATA_BYTES_MAX = 16 * 1024 * 1024
const CATALOG_BYTES_MAX = 64 * 1024 * 1024
const CHECKSUM_BYTES_MAX = 4 * 1024

export const MAVEN_UPSTREAM_READERS = {
  ...defineDocumentReaders({ readMavenListing, readArchetypeCatalog, mergeMavenListings }),
  ...MANIFEST_READERS,
}

/** What an upstream says about one file. It is kept beside the cached bytes. */
interface RemoteFile extends Pick<CachedEntry, 'lacks'> {
  /** As it follows the address of the upstream. */
  readonly path: string
  /** In hex. Empty if the upstream names none. */
  readonly sha1: string
}

/** The metadata of a Maven repository lists versions, and no files. Some have no metadata at all. So each file is looked up by itself. */
export const MAVEN_ADAPTER: UpstreamAdapter = {
  list,
  lookUpFile,
  merge: MAVEN_UPSTREAM_READERS.mergeMavenListings,
  entryOf({ version, manifest }) {
    const { sha1, lacks }: RemoteFile = JSON.parse(manifest)
    return { hash: sha1, lacks, alias: aliasOfCachedName(version) }
  },
  async inspect({ version, manifest }, content, { read, isMissing }) {
    if (isIvyDescriptor(version)) {
      const about = await read(MANIFEST_READERS.inspectCachedIvyFile, version, content)
      return { license: about.license, manifest: JSON.stringify({ ...JSON.parse(manifest), ...about }) }
    }
    if (!version.endsWith('.pom')) return {}
    const module = (aliasOfCachedName(version) ?? version).replace(/pom$/, 'module')
    const lacks = (await announcesModule(content)) && (await isMissing(module)) ? module : undefined
    const about = await read(MANIFEST_READERS.inspectCachedPom, version, content)
    return { license: about.license, manifest: JSON.stringify({ ...JSON.parse(manifest), lacks, ...about }) }
  },
  licenseOf: licenseInPoms,
  // Builds remember a missing version, and not a failure. But most name their versions, and only look whether those are listed.
  listsCachedAfter: (kind) => kind !== 'throttled' && kind !== 'unusable',
  probe: probeBaseAddress,
}

/** JitPack answers 401 for a name that it does not find. Artifactory answers 409 if a snapshot is asked of a repository for releases. */
const isAbsent: AbsenceTest = (response, requests) => {
  if (response.status === 401) return mayDenyWhatItLacks(requests)
  return response.status === 409 || saysAbsent(response, requests)
}

function pathOf(artifact: string, ...below: readonly string[]): string {
  return escapedPath([folderOf(artifact), ...below].join('/'))
}

/** Object stores read a bare plus as a blank. */
function escapedPath(path: string): string {
  return path.replaceAll('+', '%2B')
}

async function fetchCatalog(requests: DocumentRequests): Promise<ReadDocument | undefined> {
  const answer = await requests.get(
    CATALOG_FILE,
    UNENCODED,
    (response) => receiveDocument(requests, CATALOG_FILE, response, CATALOG_BYTES_MAX),
    isAbsent,
  )
  if (answer === undefined) return undefined
  const reading = requests.read(MAVEN_UPSTREAM_READERS.readArchetypeCatalog, answer.body)
  return reading.catch(failUnusable(requests, CATALOG_FILE))
}

/** @param name `GROUP:ARTIFACT`, perhaps followed by `/SNAPSHOT` */
async function list(name: string, requests: DocumentRequests): Promise<ReadDocument | undefined> {
  if (name === CATALOG_NAME) return fetchCatalog(requests)
  const [artifact = '', ...snapshot] = name.split('/')
  const path = pathOf(artifact, ...snapshot, METADATA_FILE)
  const answer = await requests.get(
    path,
    UNENCODED,
    (response) => receiveDocument(requests, name, response, METADATA_BYTES_MAX),
    isAbsent,
  )
  if (answer === undefined) return undefined
  const reading = requests.read(
    MAVEN_UPSTREAM_READERS.readMavenListing,
    answer.body,
    splitName(artifact).artifactId,
  )
  return reading.catch(failUnusable(requests, name))
}

async function lookUpFile(
  { name, version }: FileId,
  requests: DocumentRequests,
): Promise<UpstreamEntry | undefined> {
  const file = fromCachedName(version)
  const ivyPath = toIvyPath(name, file)
  const path = ivyPath === undefined ? pathOf(name, file) : escapedPath(ivyPath)
  const found = await headersOfFile(requests, path, isAbsent)
  if (found === undefined) return undefined
  const { headers, sizeBytes, modifiedAtMs, validator } = found
  // Central names the checksum in the headers of a file.
  const sha1 = sha1In(String(headers['x-checksum-sha1'])) ?? (await fetchSha1(path, requests)) ?? ''
  const remote: RemoteFile = { path, sha1 }
  const alias = aliasOfCachedName(version)
  // Without a checksum, an empty archive or POM is more likely a fault of the server.
  const mustHaveBytes = sizeBytes === 0 && /\.(pom|module|[jwea]ar|zip)$/.test(file)
  return {
    version:
      alias === undefined ? version : toCachedName(file, hash('sha256', `${sha1} ${validator}`).slice(0, 16)),
    alias,
    hash: sha1,
    publishedAtMs: modifiedAtMs,
    source: {
      url: addressAt(requests.upstream, path),
      integrity: integrityFromHex('sha1', sha1),
      mayOverrideHash: true,
      sizeBytes: mustHaveBytes ? undefined : sizeBytes,
      manifest: JSON.stringify(remote),
    },
  }
}

function fetchSha1(path: string, { upstream, get }: DocumentRequests): Promise<string | undefined> {
  return get(`${path}.sha1`, UNENCODED, async (response: UpstreamResponse) => {
    if (response.status !== 200) return undefined
    const reading = readBody(upstream, response, CHECKSUM_BYTES_MAX)
    // Some servers send a web page for a missing file, and some label a checksum as one.
    const mayBePage = /^text\/html/.test(String(response.headers['content-type']))
    const text = String(await (mayBePage ? reading.catch(() => '') : reading))
    return text.includes('<') ? undefined : sha1In(text)
  })
}

/** Some tools write the name of the file before or after it. */
export function sha1In(text: string): string | undefined {
  return /(?<=^|\s)[0-9a-f]{40}(?=$|\s)/i.exec(text)?.[0].toLowerCase()
}
