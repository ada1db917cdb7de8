import { gunzipSync, gzipSync } from 'node:zlib'
import { XmlProblem } from '../../../archive/xml-tree.js'
import {
  headersOfFile,
  jsonDocument,
  lastModifiedIn,
  probeBaseAddress,
  UNENCODED,
} from '../../../upstream/look-up.js'
import type { DocumentRequests, UpstreamAdapter } from '../../../upstream/upstream-adapter.js'
import { readBody, type UpstreamResponse } from '../../../upstream/upstream-client.js'
import type { MergedPart, ReadDocument, Source } from '../../../upstream/upstream-document.js'
import { UpstreamFailure, unexpectedStatus } from '../../../upstream/upstream-failure.js'
import { readMetadata } from '../archive/read-metadata.js'
import { folderOf, splitName, type UpstreamListing } from '../model/maven-format.js'
import { METADATA_FILE } from '../model/maven-path.js'
import { MAVEN_CONTENTS } from './maven-contents.js'

const METADATA_BYTES_MAX = 4 * 1024 * 1024
const CHECKSUM_BYTES_MAX = 4 * 1024

/** What an upstream says about one file. It is the document about that file, and is kept beside the cached bytes. */
interface RemoteFile {
  /** As it follows the address of the upstream. */
  readonly path: string
  /** In hex. Empty if the upstream names none. */
  readonly sha1: string
}

/** The metadata of a Maven repository lists versions, and no files. Some have no metadata at all. So each file is looked up by itself. */
export const MAVEN_ADAPTER: UpstreamAdapter = {
  functions: { find: findFile, merge: mergeListings },
  lookUp: (name, requests) => (name.split('/').length > 2 ? lookUpFile : lookUpMetadata)(name, requests),
  documentOfFile: (name, file) => `${name}/${file}`,
  // The prefixes of plugins.
  isAlwaysMerged: (name, versions) =>
    !name.includes('/') && versions.every(({ version }) => version === METADATA_FILE),
  listsYanked: false,
  async sourceOf({ find, upstream }) {
    const source = await find()
    return source && { ...source, url: `${upstream.url}/${source.url}` }
  },
  contents: MAVEN_CONTENTS,
  hashIn: (manifest) => (JSON.parse(manifest) as RemoteFile).sha1,
  takesWeakHashes: true,
  deniesMissing: true,
  licenseIn: 'archive',
  hasNpmKeys: false,
  // Builds remember a missing version, and not a failure. But most name their versions, and only look whether those are listed.
  listsCachedAfter: (kind) => kind !== 'throttled' && kind !== 'unusable',
  probe: probeBaseAddress,
}

/** @param name `GROUP:ARTIFACT`, perhaps followed by `/SNAPSHOT` or by `/VERSION/FILE` */
function pathOf(name: string): string {
  const [artifact = '', ...rest] = name.split('/')
  const path = [folderOf(artifact), ...rest, ...(rest.length < 2 ? [METADATA_FILE] : [])].join('/')
  // Object stores read a bare plus as a blank.
  return path.replaceAll('+', '%2B')
}

async function lookUpMetadata(
  name: string,
  { upstream, get }: DocumentRequests,
): Promise<ReadDocument | undefined> {
  const [artifact = ''] = name.split('/')
  const { artifactId } = splitName(artifact)
  const body = await get(pathOf(name), UNENCODED, async (response) => {
    if (response.status !== 200) throw unexpectedStatus(upstream, name, response.status)
    return readBody(upstream, response, METADATA_BYTES_MAX)
  })
  if (body === undefined) return undefined
  try {
    const { versions, ...others } = readMetadata(body)
    const files = versions.map((version) => `${version}/${artifactId}-${version}.pom`)
    const listing: UpstreamListing = { files, ...others }
    // A document without entries would count as missing.
    const hasMore = others.plugins.length > 0 || others.snapshot !== undefined
    const entries = hasMore ? [...files, METADATA_FILE] : files
    return { document: jsonDocument(listing), versions: entries.map((version) => ({ version })) }
  } catch (cause) {
    if (!(cause instanceof XmlProblem)) throw cause
    throw new UpstreamFailure(upstream, `its metadata of ${name} ${cause.message}`, { cause })
  }
}

/** Central names the checksum in the headers of a file. */
async function lookUpFile(name: string, requests: DocumentRequests): Promise<ReadDocument | undefined> {
  const { upstream, get } = requests
  const path = pathOf(name)
  const headers = await headersOfFile(requests, path)
  if (headers === undefined) return undefined
  const readChecksum = async (response: UpstreamResponse) => {
    const isPage = /^text\/html/.test(String(response.headers['content-type']))
    if (response.status !== 200 || isPage) return undefined
    return sha1In(String(await readBody(upstream, response, CHECKSUM_BYTES_MAX)))
  }
  const sha1 =
    sha1In(String(headers['x-checksum-sha1'])) ?? (await get(`${path}.sha1`, UNENCODED, readChecksum)) ?? ''
  const file: RemoteFile = { path, sha1 }
  const version = name.slice(name.indexOf('/') + 1)
  return {
    document: jsonDocument(file),
    versions: [{ version, hash: sha1, publishedAtMs: lastModifiedIn(headers) }],
  }
}

/** Some tools write the name of the file before or after it. */
export function sha1In(text: string): string | undefined {
  return /(?<=^|\s)[0-9a-f]{40}(?=$|\s)/i.exec(text)?.[0].toLowerCase()
}

/** Returns the path of a file in place of its address. */
function findFile(document: Uint8Array): Source | undefined {
  const manifest = gunzipSync(document).toString()
  const { path, sha1 }: Partial<RemoteFile> = JSON.parse(manifest)
  // A listing says nothing about a file.
  if (path === undefined) return undefined
  return { url: path, integrity: sha1 ? `sha1-${Buffer.from(sha1, 'hex').toString('base64')}` : '', manifest }
}

function mergeListings(parts: readonly MergedPart[]): Uint8Array {
  const listings: UpstreamListing[] = parts.map(({ document }) => JSON.parse(gunzipSync(document).toString()))
  const merged = {
    ...listings[0],
    files: parts.flatMap(({ versions }) => versions.filter((each) => each.includes('/'))),
    plugins: listings.flatMap(({ plugins }) => plugins),
  }
  return new Uint8Array(gzipSync(JSON.stringify(merged)))
}
